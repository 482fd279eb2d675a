package record

import "testing"

func TestQuotedPartsOfAPathMayHaveDots(t *testing.T) {
	for text, want := range map[string]TablePath{
		"shop.`log.2026`": {Database: "shop", Table: "log.2026"},
		`"a.b".c."d"".e"`: {Database: "a.b", Schema: "c", Table: `d".e`},
		`"a"`:             {Table: `"a"`},
		`"a.b`:            {Database: `"a`, Table: "b"},
	} {
		for _, text := range []string{text, want.Quoted()} {
			if got, err := ParseTablePath(text, false); err != nil || got != want {
				t.Errorf("%s: %#v, %v", text, got, err)
			}
		}
	}
}
