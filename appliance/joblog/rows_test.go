package joblog

import (
	"errors"
	"io"
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/config"
	"seikan/engine/foundation/advice"
)

func TestViewersGetLogsWithoutRows(t *testing.T) {
	for _, cfg := range []config.Logs{{}, {JSON: true}, {PerJob: true}, {JSON: true, PerJob: true}} {
		cfg.Dir = t.TempDir()
		cfg.FileName = "server"
		logs, err := Open(cfg, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer logs.Close()
		log := logs.Logger().With("job", "7", "pipeline", 1)
		log.Warn("retrying", "error", errors.New(`PRIVATE redacted="PRIVATE"`), "table", "orders")
		log.Warn("unknown attribute", "cursor", "PRIVATE")
		advice.Warn(log, advice.New("key %s", advice.Value("a\nabcd-ef-gh ij:kl:mn,opq PRIVATE")))
		log.Info("subtaskIndex=0  rowIndex=1:  SeaTunnelRow#tableId=t SeaTunnelRow#kind=INSERT : 1\n[7] PRIVATE")
		log.Warn("retrying", "error", advice.AboutSetup(errors.New("wrong password")))

		for withoutRows, want := range map[bool]int{false: 4, true: 0} {
			part, err := logs.Entries(Search{Job: "7", Limit: 9, WithoutRows: withoutRows, Match: regexp.MustCompile("PRIVATE").MatchString})
			if err != nil || len(part.Entries) != want {
				t.Errorf("%+v: %v %v", cfg, part.Entries, err)
			}
		}
		if lines, _, _, err := logs.Lines("7", 0); err != nil || strings.Contains(strings.Join(lines, ""), "withheld") {
			t.Errorf("%+v: operators get %q %v", cfg, lines, err)
		}
		file, err := logs.Open(t.Context(), "job-7.log")
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		text, err := io.ReadAll(WithoutRows(file))
		kept := regexp.MustCompile(`(?s)table=orders.*cursor=.*key .*INSERT.*wrong password`)
		if err != nil || strings.Contains(string(text), "PRIVATE") || !kept.Match(text) {
			t.Errorf("%+v: %s %v", cfg, text, err)
		}
	}
}
