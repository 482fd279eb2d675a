package submit

import (
	"strings"
	"testing"

	"seikan/db/state"
)

func TestStoredJobHasTheLinesThatPeopleSee(t *testing.T) {
	t.Parallel()
	file, err := ParseStored(state.Job{TextFormat: "json", Text: `{"env":{"job.mode":"BATCH"},` +
		`"source":[{"plugin_name":"Jdbc","password":{"a":"secret","b":1},"query":"select 1\nfrom t","split.size":7}],"sink":[{"plugin_name":"Console","log.print.data":false},{"plugin_name":"Console"}]}`}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := PlaceAsShown(file); err != nil {
		t.Fatal(err)
	}
	text := Shown(file)
	if strings.Contains(text, "secret") {
		t.Errorf("a secret is shown:\n%s", text)
	}
	lines := strings.Split(text, "\n")
	for want, line := range map[string]int{"Jdbc {": file.Source[0].Pos.Line, "split.size = 7": file.Source[0].Get("split.size").KeyPos.Line,
		"log.print.data = false": file.Sink[0].Get("log.print.data").KeyPos.Line, "Console {": file.Sink[1].Get("plugin_name").KeyPos.Line} {
		if line < 1 || line > len(lines) || !strings.Contains(lines[line-1], want) {
			t.Errorf("%s is not on line %d of\n%s", want, line, text)
		}
	}
}
