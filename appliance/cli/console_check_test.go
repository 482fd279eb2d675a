package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/labstack/echo/v4"

	"seikan/appliance/cli/checkcmd"
	"seikan/appliance/cli/clitest"
	consoleapi "seikan/web/api"
)

// alone is the backend of a console that has only its editor.
type alone struct{ consoleapi.Backend }

func (alone) Control() consoleapi.Control { return nil }

var printed = regexp.MustCompile(`(?m)^((?:error|warning)\S*: .*)\n *--> .*?(:\d+:\d+)?$`)

// What people see in the console's editor is what the command line tells them.
func TestTheEditorReportsWhatCheckReports(t *testing.T) {
	t.Parallel()
	const fake = `source { FakeSource { row.num = 5, schema { fields { id = bigint, name = string } } } }` + "\n"
	for name, text := range map[string]string{
		"brace.conf":    "env { job.mode = BATCH\n" + fake,
		"empty.conf":    "",
		"env.conf":      fake + "sink { Console {} }",
		"plugin.conf":   "env { job.mode = BATCH }\n" + fake + "sink {\n  Consol {}\n}",
		"value.conf":    "env {\n  job.mode = BATCHES\n  parallelism = 2k }\n" + fake + "sink { Console {} }",
		"option.conf":   "env { job.mode = BATCH, job.nmae = x }\nsource { FakeSource { /* 名称 */ row.mun = 5, schema { fields { id = bigint, \"名称\" = strin } } } }\nsink { Console {} }",
		"variable.conf": "env { job.mode = BATCH }\n" + fake + "sink { LocalFile { path = \"${unknown_dir}/x\" } }",
		"edge.conf":     "env { job.mode = BATCH }\n" + fake + "sink { Console { plugin_input = \"ordres\" } }",
		"query.conf":    "env { job.mode = BATCH }\n" + fake + "transform { Sql { query = \"select idd from fake\" } }\nsink { Console {} }",
		"comma.json":    "{\"env\": {\"job.mode\": \"BATCH\"},\n \"source\": [{\"plugin_name\": \"FakeSource\"},]\n \"sink\": []}",
		"option.json":   `{"env": {}, "source": [{"plugin_name": "FakeSource", "row.mun": 5, "schema": {"fields": {"id": "bigint"}}}], "sink": [{"plugin_name": "Console"}]}`,
		"table.sql":     "CREATE TABLE a (id BIGINT) WITH ('connector' = 'FakeSource', 'type' = 'source');\nINSERT INTO b SELECT id FROM a;",
		"fine.conf":     "env { job.mode = BATCH }\n" + fake + "sink { Console {} }",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := filepath.Join(t.TempDir(), name)
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			term, _, errs := clitest.Capture()
			err := checkcmd.File(t.Context(), term, path, checkcmd.Options{})
			var want []string
			for _, m := range printed.FindAllStringSubmatch(errs.String(), -1) {
				want = append(want, m[1]+m[2])
			}

			format := map[string]string{".json": "json", ".sql": "sql"}[filepath.Ext(name)]
			if format == "" {
				format = "hocon"
			}
			body, _ := json.Marshal(consoleapi.JobFile{Text: text, Format: format})
			answer := httptest.NewRecorder()
			call := consoleapi.Call{Context: echo.New().NewContext(httptest.NewRequest("POST", "/", bytes.NewReader(body)), answer)}
			if err := consoleapi.CheckJobFile.Do(consoleapi.New(alone{}, consoleapi.Config{}), &call); err != nil {
				t.Fatal(err)
			}
			var out consoleapi.JobCheck
			if err := json.Unmarshal(answer.Body.Bytes(), &out); err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, p := range out.Problems {
				word := "error"
				if p.Warning {
					word = "warning"
				}
				if p.Code != "" {
					word += "[" + p.Code + "]"
				}
				got = append(got, fmt.Sprintf("%s: %s:%d:%d", word, p.Message, p.Line, p.Column))
			}
			if strings.Join(got, "\n") != strings.Join(want, "\n") || (err == nil) != (out.Plan != nil) {
				t.Errorf("the editor shows:\n%s\nseikan check (%v) prints:\n%s", strings.Join(got, "\n"), err, errs)
			}
		})
	}
}
