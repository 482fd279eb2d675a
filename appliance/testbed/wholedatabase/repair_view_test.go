//go:build databases

package wholedatabase

import (
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

func TestARepairKeepsTheRowsThatHaveLeftAViewOfThePresent(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	const views = `CREATE TABLE events (id int PRIMARY KEY, day date); INSERT INTO events VALUES (1, '2020-01-01'), (2, '2999-01-01');
		CREATE VIEW Coming AS SELECT * FROM events WHERE day > current_date; CREATE VIEW nested AS SELECT * FROM Coming;
		CREATE VIEW constant AS SELECT * FROM events WHERE id = 2`
	const functions = `; CREATE FUNCTION cutoff() RETURNS date DETERMINISTIC RETURN current_date;
		CREATE FUNCTION launch() RETURNS date DETERMINISTIC RETURN DATE '2021-01-01'`
	for _, kind := range kinds {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			script, keeps := views, map[string]bool{"nested": true, "constant": false}
			if kind != "sqlite" {
				script += functions
				keeps["events WHERE day > cutoff()"] = true
				keeps["events WHERE day > launch()"] = false
			}
			if kind == "postgres" {
				script = strings.ReplaceAll(script, "DETERMINISTIC", "STABLE")
			}
			source := newDatabase(t, kind, script)
			for from, isKept := range keeps {
				target := newDatabase(t, "sqlite", "CREATE TABLE history (id int PRIMARY KEY, day date); INSERT INTO history VALUES (1, '2020-01-01')")
				job := printedJob(t, "", source.url, "sqlite:"+target.file()+"/history", "--query", "SELECT * FROM "+from, "--key", "id")
				if !isKept {
					seikan(t, t.TempDir(), 0, "verify", job, "--repair", "--yes")
					target.expect("SELECT id FROM history", "2")
					continue
				}
				contains(t, seikan(t, t.TempDir(), 1, "verify", job, "--repair", "--yes"), "not deleted, because")
				target.expect("SELECT id FROM history ORDER BY id", "1, 2")
				target.run("DELETE FROM history WHERE id = 1")
				seikan(t, t.TempDir(), 0, "verify", job, "--repair", "--yes")
			}
		})
	}
}
