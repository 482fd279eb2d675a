package json

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"seikan/engine/format/delimited"
	"seikan/engine/record"
)

func TestUsualRowsAgreeWithTheGeneralScanner(t *testing.T) {
	t.Parallel()
	s := newRowScanner(&record.Schema{Columns: []record.Column{{Name: "a", Type: record.Of(record.String)}, {Name: "a name with more than 16 bytes"}, {Name: "c"}}})
	values := []string{`0`, `10.25`, `-1`, `123456789.123456789`, `1e5`, `""`, `"a text of some length"`, `"\""`, `null`, `[1]`, `{"$oid":"x"}`, `{}`,
		`12345678`, `1234567890123456`, `1767225600000.5`, `1234567890123456789e2`, `0123456789`, `"x" `, `"x"        `, `1                   `}
	r, accepted := rand.New(rand.NewPCG(1, 2)), 0
	for range 200_000 {
		line := fmt.Appendf(nil, `{"a":%s,"a name with more than 16 bytes":%s,"c":%s}`, values[r.IntN(len(values))], values[r.IntN(len(values))], values[r.IntN(len(values))])
		if r.IntN(2) == 0 {
			line[r.IntN(len(line))] = "0.,}\"\\ x\n"[r.IntN(9)]
		}
		data := append(line, "\n"+strings.Repeat(`"}`, r.IntN(40))...)
		end := bytes.IndexByte(data, '\n')
		got := &delimited.Grid{Max: 1, Columns: 3, Cells: make([]delimited.Cell, 3)}
		want := &delimited.Grid{Max: 1, Columns: 3, Cells: make([]delimited.Cell, 3)}
		if end == 0 || usualRow(s.usual[0], slices.Clip(data), 0, end, got) != end {
			continue
		}
		accepted++
		if behind, err := s.row(data[:end], 0, want); err != nil || behind != end || !slices.Equal(got.Cells, want.Cells) {
			t.Fatalf("%s: got %v, want %v, %v", line, got.Cells, want.Cells, err)
		}
	}
	if accepted < 10_000 {
		t.Errorf("only %d rows took the fast path", accepted)
	}
}
