package node

import (
	"database/sql"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"modernc.org/sqlite"

	"seikan/appliance/config"
	"seikan/db/state"
	_ "seikan/engine/connector/jdbc"
	"seikan/engine/manage/submit"
)

// sqliteOpened records the data source names of all connections that the driver has opened.
var sqliteOpened struct {
	sync.Mutex
	names []string
}

func init() {
	sqlite.RegisterConnectionHook(func(_ sqlite.ExecQuerierContext, name string) error {
		sqliteOpened.Lock()
		defer sqliteOpened.Unlock()
		sqliteOpened.names = append(sqliteOpened.names, name)
		return nil
	})
}

// TestClassloaderCacheModeKeepsConnectionsBetweenJobs runs two jobs in sequence on one node.
func TestClassloaderCacheModeKeepsConnectionsBetweenJobs(t *testing.T) {
	for _, keep := range []bool{true, false} {
		t.Run(fmt.Sprint(keep), func(t *testing.T) {
			c := startCluster(t, 1, func(cfg *config.Config) { cfg.KeepWarm = keep })
			path := filepath.Join(t.TempDir(), "out.db")
			db, err := sql.Open("sqlite", path)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := db.Exec("CREATE TABLE t (id INTEGER PRIMARY KEY)"); err != nil {
				t.Fatal(err)
			}
			if err := db.Close(); err != nil {
				t.Fatal(err)
			}
			for range 2 {
				j, err := c.nodes[0].services.Jobs.SubmitText(t.Context(), submit.Request{Format: "hocon", Text: `
					env { parallelism = 1 }
					source { FakeSource { row.num = 10, schema { fields { id = bigint }, primaryKey { name = pk, columnNames = [id] } } } }
					sink { Jdbc { url = "jdbc:sqlite:` + path + `", driver = "org.sqlite.JDBC", generate_sink_sql = true, table = t } }`})
				if err != nil {
					t.Fatal(err)
				}
				j = c.ended(j.ID)
				if j.Status != state.Finished {
					t.Fatalf("job is %s: %s", j.Status, j.Error)
				}
			}
			opened := 0
			sqliteOpened.Lock()
			for _, name := range sqliteOpened.names {
				isProbe := strings.Contains(name, "query_only") // such a connection is never kept
				if strings.Contains(name, path+"?") && !isProbe {
					opened++
				}
			}
			sqliteOpened.Unlock()
			// Each job applies its save modes, looks for rows in its target, writes, counts and completes the target, and cleans up.
			// Those after the writer may find its connection still in use, or just released.
			least, most := 6, 12
			if keep {
				least, most = 1, 3
			}
			if opened < least || opened > most {
				t.Errorf("two jobs have opened %d connections, want %d to %d", opened, least, most)
			}
		})
	}
}
