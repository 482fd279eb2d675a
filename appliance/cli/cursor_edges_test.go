package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/seeds"
)

func TestAKeylessTableThatIsPickedUpHoldsUpNoOther(t *testing.T) {
	h := newHunt(t)
	h.execute("in.db", "CREATE TABLE a (id INTEGER PRIMARY KEY); INSERT INTO a VALUES (1)")
	h.file("j.conf", `env { job.name = j }
source { Jdbc { url = "jdbc:sqlite:in.db", table_list = [{ table_path = a, incremental_column = id }, { table_path = "[^.]+", use_regex = true }] } }
sink { Jdbc { url = "jdbc:sqlite:out.db", table = "${table_name}", generate_sink_sql = true, data_save_mode = UPSERT_DATA } }`)
	const sizes = "SELECT (SELECT count(*) FROM a) || (SELECT count(*) FROM keyed) || (SELECT count(*) FROM log)"
	const skipped = "neither a key nor a cursor"
	h.execute("in.db", "CREATE TABLE keyed (id INTEGER PRIMARY KEY); CREATE TABLE log (id INT); INSERT INTO log VALUES (1)")
	if out := h.output(0, "run", "j.conf"); strings.Contains(out, skipped) {
		t.Errorf("the first run says:\n%s", out)
	}
	h.execute("in.db", "INSERT INTO a VALUES (2); INSERT INTO keyed VALUES (2); INSERT INTO log VALUES (2)")
	h.says(0, skipped, "run", "j.conf")
	h.expect("out.db", sizes, "211")
	h.execute("out.db", "DELETE FROM log")
	if out := h.output(0, "run", "j.conf"); strings.Contains(out, skipped) {
		t.Errorf("the run after the remedy says:\n%s", out)
	}
	h.expect("out.db", sizes, "212")
}

func TestAnOlderPeriodOfFilesSaysThatItMayReplaceNewerRows(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	day := func(n int) string { return time.Now().UTC().AddDate(0, 0, n-4).Format(time.DateOnly) }
	for name, c := range map[string]struct {
		keyStep, to, warnings int
	}{
		"same keys":              {0, 1, 1},
		"other keys":             {1, 1, 0},
		"up to the later period": {0, 2, 0},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHunt(t)
			node := h.startNode()
			if err := os.Mkdir(filepath.Join(h.dir, "in"), 0o755); err != nil {
				t.Fatal(err)
			}
			for n := 1; n <= 2; n++ {
				h.file("in/"+day(n)+".csv", fmt.Sprintf("%d,%d\n", n*c.keyStep, n))
			}
			h.file("j.conf", `env { job.name = j }
source { LocalFile { path = "in/${run_date}.csv", file_format_type = csv, schema { fields { id = int, total = int } } } }
sink { Jdbc { url = "jdbc:sqlite:out.db", table = t, generate_sink_sql = true, primary_keys = [id] } }`)
			h.output(0, "job", "save", "j.conf", "--schedule", "@daily")
			h.output(0, "job", "pause", "j")
			h.output(0, "job", "backfill", "j", "--from", day(1), "--to", day(2))
			h.ended(node, 2)
			h.shows(node, `j.*finished`, "job", "backfill", "j")
			h.output(0, "job", "backfill", "j", "--from", day(1), "--to", day(c.to))
			h.ended(node, 2+c.to)
			const count = "SELECT 'found ' || count(*) FROM report_differences WHERE cause LIKE '%older period%'"
			h.shows(node, fmt.Sprint("found ", c.warnings), "sql", "-c", count)
		})
	}
}

func TestAnOlderPeriodOfAHistoryTableSaysThatItMayReplaceNewerRows(t *testing.T) {
	for _, key := range seeds.Plus([]string{"id + 0 AS id"}, "id") {
		t.Run(key, func(t *testing.T) { backfillHistory(t, key) })
	}
}

func backfillHistory(t *testing.T, key string) {
	day := func(n int) string { return time.Now().UTC().AddDate(0, 0, n-4).Format(time.DateOnly) }
	h := newHunt(t)
	node := h.startNode()
	h.execute("in.db", fmt.Sprintf("CREATE TABLE history (id INT, total INT, day TEXT); INSERT INTO history VALUES (1, 1, '%s'), (1, 2, '%s')", day(1), day(2)))
	h.file("j.conf", `env { job.name = j }
source { Jdbc { url = "jdbc:sqlite:in.db", query = "SELECT `+key+`, total FROM history WHERE day = '${run_date}'" } }
sink { Jdbc { url = "jdbc:sqlite:out.db", table = t, generate_sink_sql = true, primary_keys = [id] } }`)
	h.output(0, "job", "save", "j.conf", "--schedule", "@daily")
	h.output(0, "job", "pause", "j")
	h.output(0, "job", "backfill", "j", "--from", day(1), "--to", day(2))
	h.ended(node, 2)
	h.shows(node, `j.*finished`, "job", "backfill", "j")
	h.output(0, "job", "backfill", "j", "--from", day(1), "--to", day(1))
	h.ended(node, 3)
	h.shows(node, "found 1", "sql", "-c", "SELECT 'found ' || count(*) FROM report_differences WHERE cause LIKE '%older period%'")
}
