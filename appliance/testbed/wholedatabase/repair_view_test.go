//go:build databases

package wholedatabase

import "testing"

func TestARepairKeepsTheRowsThatHaveLeftAViewOfThePresent(t *testing.T) {
	t.Parallel()
	const views = `CREATE TABLE events (id int PRIMARY KEY, day date); INSERT INTO events VALUES (1, '2020-01-01'), (2, '2999-01-01');
		CREATE VIEW Coming AS SELECT * FROM events WHERE day > current_date; CREATE VIEW nested AS SELECT * FROM Coming;
		CREATE VIEW constant AS SELECT * FROM events WHERE id = 2`
	for _, kind := range kinds {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			source := newDatabase(t, kind, views)
			for view, want := range map[string]string{"nested": "1, 2", "constant": "2"} {
				target := newDatabase(t, "sqlite", "CREATE TABLE history (id int PRIMARY KEY, day date); INSERT INTO history VALUES (1, '2020-01-01')")
				job := printedJob(t, "", source.url, "sqlite:"+target.file()+"/history", "--query", "SELECT * FROM "+view, "--key", "id")
				seikan(t, t.TempDir(), 0, "verify", job, "--repair", "--yes")
				target.expect("SELECT id FROM history ORDER BY id", want)
				if view == "nested" { // the row that was kept may be a stale one
					seikan(t, t.TempDir(), 1, "verify", job)
				}
			}
		})
	}
}
