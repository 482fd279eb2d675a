package jobgen_test

import (
	"errors"
	"testing"

	"seikan/engine/format/delimited"
	"seikan/engine/manage/jobgen"
	"seikan/engine/record/infer"
)

func TestATieOfDelimitersNeedsEvidence(t *testing.T) {
	t.Parallel()
	const cities = "City, country\tcount\nPorto, PT\t5\nOslo, NO\t7\n"
	for _, c := range []struct {
		files map[string]string
		want  string // "" for a tie
	}{
		{map[string]string{"a.tsv": cities}, "\t"},
		{map[string]string{"a.TSV.gz": packed(t, cities)}, "\t"},
		{map[string]string{"a.tsv": "a,b,c\td\n1,2,3\t4\n"}, "\t"},
		{map[string]string{"a.tsv": "a,b\n1,2\n"}, ","},
		{map[string]string{"a.csv": cities}, ""},
		{map[string]string{"a.txt": "a|b;c\n1|2;3\n"}, ""},
		{map[string]string{"a.csv": "1,a|b,c\n2,d|e,f\n"}, ","},
		{map[string]string{"a.csv": "1,\"a;b\"\n2,\"c;d\"\n"}, ","},
		{map[string]string{"a.csv": "1;\"a,b\"\n2;\"c,d\"\n"}, ";"},
		{map[string]string{"a.csv": "sep=;\na;b,c;d,e\nx;1,5;2,5\ny;1,5;2,5\n"}, ";"},
		{map[string]string{"a.csv": "1;1,5\n2;2,5\n", "b.csv": "3;1\n4;2\n"}, ";"},
		{map[string]string{"a.csv": cities, "b.csv": cities}, ""},
	} {
		s, err := jobgen.Inspect(t.Context(), jobgen.Local(write(t, c.files)), jobgen.FirstSample, infer.Target{})
		got := ""
		if err == nil {
			got = s.Delimiter
		}
		if isTie := errors.As(err, new(*delimited.TieError)); got != c.want || isTie != (c.want == "") {
			t.Errorf("%q: got %q, want %q: %v", c.files, got, c.want, err)
		}
	}
}
