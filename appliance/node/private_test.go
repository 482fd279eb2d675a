package node

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/db/state"
	_ "seikan/engine/connector/console"
	_ "seikan/engine/connector/localfile"
	"seikan/engine/manage/submit"
)

// TestAJobCannotReachTheNodesOwnFiles: jobs run with the permissions of the node's user, who can read the
// cluster key and write the state.
func TestAJobCannotReachTheNodesOwnFiles(t *testing.T) {
	c := startCluster(t, 1)
	own, out := c.nodes[0].Config.StateDir, t.TempDir()
	if err := os.WriteFile(filepath.Join(own, "secret"), []byte("the cluster's key"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(own, filepath.Join(out, "link")); err != nil {
		t.Fatal(err)
	}
	read := `source { LocalFile { path = "%s", file_format_type = text, schema { fields { line = string } } } }
sink { Console {} }`
	write := `source { FakeSource { row.num = 1, schema { fields { id = int } } } }
sink { LocalFile { path = "%s", file_format_type = text, data_save_mode = DROP_DATA } }`
	for name, text := range map[string]string{
		"read":                fmt.Sprintf(read, own+"/secret"),
		"read by a link":      fmt.Sprintf(read, out+"/link/secret"),
		"environment":         fmt.Sprintf(read, "/proc/self/environ"),
		"write":               fmt.Sprintf(write, own+"/raft"),
		"empty what is above": fmt.Sprintf(write, filepath.Dir(own)),
		"database": `source { FakeSource { row.num = 1, schema { fields { id = int } } } }
sink { Jdbc { url = "jdbc:sqlite:` + own + `/x.db", driver = "org.sqlite.JDBC", generate_sink_sql = true, table = t } }`,
	} {
		t.Run(name, func(t *testing.T) {
			j, err := c.nodes[0].jobAPI.Submit(t.Context(), submit.Request{Format: "hocon", Text: "env { parallelism = 1 }\n" + text})
			if err == nil {
				j = c.ended(j.ID)
				err = fmt.Errorf("%s: %s", j.Status, j.Error)
			}
			if j.Status == state.Finished || !strings.Contains(err.Error(), "jobs must not reach") {
				t.Errorf("%v", err)
			}
		})
	}
	if _, err := os.Stat(filepath.Join(own, "secret")); err != nil {
		t.Error(err)
	}
}
