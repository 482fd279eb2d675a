package elasticsearch

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"seikan/engine/record"
)

func TestAMergeErasesTheFieldsThatNeitherSourceNorInputHas(t *testing.T) {
	const properties = `{"name":{"type":"text","copy_to":["all"]},"all":{"type":"text"},"title":{"type":"alias"},"note":{"type":"text"},
		"size":{"properties":{"w":{"type":"long"},"h":{"type":"long"}}},"doc":{"properties":{"a":{"type":"long"}}}}`
	text := record.Of(record.String)
	input := &record.Schema{Columns: []record.Column{{Name: "name", Type: text}, {Name: "doc", Type: text},
		{Name: "size", Type: record.RowOf(record.Field{Name: "w", Type: text})}}}
	for source, want := range map[string]string{
		`{}`:                "",
		`{"enabled":false}`: "note size.h",
		`{"excludes":["name","all","doc","not"]}`:  "",
		`{"excludes":["size"]}`:                    "size.h",
		`{"excludes":["*h","n*"]}`:                 "note size.h",
		`{"includes":["size"]}`:                    "note",
		`{"includes":["*"],"excludes":["size.*"]}`: "size.h",
	} {
		var s storage
		if err := json.Unmarshal([]byte(`{"_source":`+source+`,"properties":`+properties+`}`), &s); err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(slices.Sorted(maps.Keys(s.erasable(input))), " "); got != want {
			t.Errorf("%s: got %q, want %q", source, got, want)
		}
	}
}
