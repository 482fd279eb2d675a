package elasticsearch

import (
	"strings"
	"testing"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin/plugintest"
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

func TestAnIndexIsAskedOnlyForItsOwnRows(t *testing.T) {
	c := mockClient(t, func(path, body string) string {
		if path != "/b/_mget" || body != `{"ids":["2"]}` {
			t.Errorf("%s is asked for %s", path, body)
		}
		return `{"docs":[{"found":false}]}`
	})
	b := plugintest.Batch(plugintest.Schema(), "split", 0, 2)
	defer b.Release()
	b.Notes = []record.RowNote{{Missing: record.Absent{"x": nil}}, {Missing: record.Absent{"x": nil}}}
	indexOf := func(row int) ([]byte, error) { return []byte{"AB"[row]}, nil }
	d := &documents{index: "b", merge: true}
	d.idOf = func(row int) ([]byte, *report.Difference, error) { return []byte{"12"[row]}, nil, nil }
	s := &sink{target: &target{client: c}}
	omitted, err := s.omittedFields(t.Context(), plugintest.Task(t, 1), b, d, indexOf)
	if err != nil || len(omitted) != 2 || !omitted[1].Lacks("x") {
		t.Errorf("got %v, error %v", omitted, err)
	}
}
