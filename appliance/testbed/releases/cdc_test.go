//go:build releases

package releases

import (
	"fmt"
	"syscall"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
)

// TestLiveCopyContinues lets the previous release start a CDC job, because a replication slot or a position in a
// binary log cannot be stored as a sample.
func TestLiveCopyContinues(t *testing.T) {
	t.Parallel()
	for product, plugin := range map[string]string{"postgres": "Postgres-CDC", "mysql": "MySQL-CDC"} {
		t.Run(product, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, testbed.At(t, previous))
			source, target := s.newDatabase(product), s.newDatabase("postgres")
			for _, db := range []*database{source, target} {
				db.exec("CREATE TABLE items (id INT PRIMARY KEY, name VARCHAR(20))")
			}
			slot := ""
			if product == "postgres" {
				slot = "slot.name = " + source.name
			}
			conf := s.write("job.conf", fmt.Sprintf(`env { job.mode = STREAMING, job.name = live, checkpoint.interval = 300 }
source { %s { base-url = %q, username = %q, password = %q, table-names = ["%s.%sitems"], %s } }
sink { %s }`, plugin, source.url, source.user, source.password, source.name, source.prefix, slot, target.sink("items", "")))
			holds := func(p *process, rows ...string) {
				t.Helper()
				wait.Equal(t, "the target", func() string {
					p.mustRun()
					return difference(target.rows("SELECT id, name FROM items"), rows)
				})
			}

			source.exec("INSERT INTO items VALUES (1, 'a'), (2, 'b'), (3, 'c')")
			old := s.start("run", conf, "--job-id", "1")
			holds(old, "1,a", "2,b", "3,c")
			source.exec("INSERT INTO items VALUES (4, 'd')")
			holds(old, "1,a", "2,b", "3,c", "4,d")
			s.waitForCheckpoint("1")
			old.stop(syscall.SIGKILL)

			// A new snapshot would overwrite the mark and miss the delete.
			target.exec("UPDATE items SET name = 'mark' WHERE id = 2")
			source.exec("DELETE FROM items WHERE id = 1")
			source.exec("UPDATE items SET name = 'changed' WHERE id = 3")
			s.program = testbed.Seikan(t)
			current := s.start("run", conf, "--restore", "last")
			holds(current, "2,mark", "3,changed", "4,d")
			source.exec("INSERT INTO items VALUES (5, 'e')")
			holds(current, "2,mark", "3,changed", "4,d", "5,e")
		})
	}
}
