package elasticsearch

import (
	"strings"
	"testing"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

func TestOnlyAFieldThatIsKnownToHaveNoValueIsLeftOut(t *testing.T) {
	deep := strings.Repeat("[", textvalue.MaxDepth+1) + strings.Repeat("]", textvalue.MaxDepth+1)
	for stored, want := range map[string]bool{
		`{"b":1}`:                  true,
		`{"a":null}`:               true,
		`{"a":1}`:                  false,
		`{"\ud800":1,"a":1}`:       false,
		`{"b":` + deep + `,"a":1}`: false,
	} {
		if got := withoutStored(record.Absent{"a": nil}, []byte(stored)).Lacks("a"); got != want {
			t.Errorf("%.40s: got %t", stored, got)
		}
	}
}
