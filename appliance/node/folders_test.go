package node

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"seikan/appliance/config"
	"seikan/db/state"
	"seikan/engine/manage/submit"
)

func TestJobsAreLimitedToTheAllowedFolders(t *testing.T) {
	inside, outside := t.TempDir(), t.TempDir()
	c := startCluster(t, 1, func(cfg *config.Config) { cfg.AllowedFolders = []string{inside} })
	if err := errors.Join(os.WriteFile(outside+"/a", []byte("a"), 0o600), os.WriteFile(inside+"/a", []byte("a"), 0o600), os.Mkdir(inside+"/links", 0o700),
		os.Symlink(outside+"/a", inside+"/links/a"), os.Symlink(outside+"/new", inside+"/dangling")); err != nil {
		t.Fatal(err)
	}
	file := func(path string) string { return fmt.Sprintf(`LocalFile { path = %q, file_format_type = text }`, path) }
	database := func(path string) string {
		return fmt.Sprintf(`Jdbc { url = "jdbc:sqlite:%s", driver = "org.sqlite.JDBC", generate_sink_sql = true, table = t }`, path)
	}
	for _, job := range []struct {
		source, sink string
		allowed      bool
	}{
		{inside + "/a", file(inside + "/out"), true}, {inside + "/a", file(inside), true}, {inside + "/a", database(inside + "/x.db"), true},
		{outside + "/a", "Console {}", false}, {inside + "/links", "Console {}", false},
		{inside + "/a", file(outside), false}, {inside + "/a", file(inside + "-2"), false}, {inside + "/a", database(inside + "/dangling"), false},
	} {
		j, err := c.nodes[0].services.Jobs.SubmitText(t.Context(), submit.Request{Format: "hocon", Text: fmt.Sprintf("env { job.retry.times = 0 }\nsource { %s }\nsink { %s }", file(job.source), job.sink)})
		if err == nil {
			j = c.ended(j.ID)
		}
		if said := fmt.Sprint(err, j.Error); (j.Status == state.Finished) != job.allowed || strings.Contains(said, "allowed-folders") == job.allowed {
			t.Errorf("%+v: %s %s", job, j.Status, said)
		}
	}
	if files, _ := os.ReadDir(outside); len(files) != 1 {
		t.Errorf("outside are %v", files)
	}
}
