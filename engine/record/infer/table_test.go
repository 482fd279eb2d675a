package infer_test

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/record/infer"
	"seikan/engine/record/textvalue"
)

func TestANoteSaysWhyAnObjectIsReadAsText(t *testing.T) {
	t.Parallel()
	var members []string
	for i := range 501 {
		members = append(members, fmt.Sprintf(`"k%d":1`, i))
	}
	for want, row := range map[string]string{
		"it has more than 500 fields":                `{"o":{` + strings.Join(members, ",") + `}}`,
		"its field names are not valid column names": `{"o":{"":1}}`,
	} {
		table := infer.NewTable(textvalue.Options{})
		if err := table.AddJSON([]byte(row)); err != nil {
			t.Fatal(err)
		}
		declared, err := table.Declare(infer.Target{Flat: true})
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(declared.Notes); !strings.Contains(got, want) {
			t.Errorf("got the notes %s, want %q", got, want)
		}
	}
}
