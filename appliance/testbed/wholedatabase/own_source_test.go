//go:build databases

package wholedatabase

import (
	"strings"
	"testing"
)

func TestP15CustomSQLDeletesNoRowsThatTheJobHasYetToRead(t *testing.T) {
	t.Parallel()
	for _, kind := range kinds {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			d := newDatabase(t, kind, "CREATE TABLE prices (season int, price int); INSERT INTO prices VALUES (1, 10), (2, 0)")
			direct, _, _ := strings.Cut(d.url, "?")
			renewing := func(source ...string) string {
				return printedJob(t, "", append(source, direct+"/prices",
					"--set", "data_save_mode=CUSTOM_PROCESSING", "--set", "custom_sql=DELETE FROM prices WHERE season = 2")...)
			}
			contains(t, seikan(t, t.TempDir(), 3, "run", renewing(direct+"/prices")), readsItself)
			contains(t, seikan(t, t.TempDir(), 3, "run", renewing(direct, "--query", "SELECT * FROM prices p WHERE p.price = 0")), readsItself)
			d.expect("SELECT * FROM prices ORDER BY season", "1 10, 2 0")

			seikan(t, t.TempDir(), 0, "run", renewing(direct, "--query", "SELECT 2 AS season, price FROM prices WHERE season = 1 OR season = 0"))
			d.expect("SELECT * FROM prices ORDER BY season", "1 10, 2 10")
		})
	}
}
