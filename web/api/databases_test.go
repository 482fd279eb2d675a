//go:build databases

package api

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	_ "seikan/engine/connector/console"

	"seikan/appliance/testbed/parts"
	"seikan/web/rest/resttest"
)

// The console tests a connection to each kind of server, and shows ten rows of a table that every server has.
func TestTheEditorSeesDatabases(t *testing.T) {
	t.Parallel()
	for part, table := range map[string]string{"postgres": "pg_catalog.pg_type", "postgres17": "pg_catalog.pg_type", "mysql": "information_schema.collations", "mariadb": "information_schema.COLLATIONS"} {
		t.Run(part, func(t *testing.T) {
			t.Parallel()
			name := strings.ToUpper(part)
			e := parts.Env(t, part, name+"_JDBC_URL", name+"_USER", name+"_PASSWORD")
			b := &editing{alone: alone{jobs: resttest.New(t).Jobs()}}
			file := JobFile{Format: "hocon", Text: fmt.Sprintf("env { job.mode = BATCH }\nsource { Jdbc { url = %q, user = %q, password = %q\n query = \"select * from %s\" } }\nsink { Console { } }",
				e[name+"_JDBC_URL"], e[name+"_USER"], e[name+"_PASSWORD"], table)}
			status, answer := ask(t, b, TestConnection, ConnectionTest{JobFile: file, Kind: "source"})
			if status != 200 || !strings.Contains(answer, `"option":"table_path"`) {
				t.Errorf("connection: %d %s", status, answer)
			}
			status, answer = ask(t, b, PreviewJob, file)
			var out Preview
			if err := json.Unmarshal([]byte(answer), &out); err != nil || status != 200 {
				t.Fatalf("preview: %d %.500s", status, answer)
			}
			if len(out.Tables) != 1 || len(out.Tables[0].Rows) != 10 {
				t.Errorf("preview: %.500s", answer)
			}
		})
	}
}
