package cli_test

import (
	"os"
	"path/filepath"
	"testing"
)

func TestCopyKeepsIrregularValuesAsJSON(t *testing.T) {
	b := newBench(t)
	const (
		embedded = `{"id":1,"doc":{"a":1.50}}` + "\n" + `{"id":2,"doc":[1]}` + "\n"
		quoted   = `{"id":1,"doc":"{\"a\":1.50}"}` + "\n" + `{"id":2,"doc":"[1]"}` + "\n"
	)
	copied := func(from, name, want string, flags ...string) {
		t.Helper()
		to := filepath.Join(b.dir, name)
		b.run(append([]string{"copy", from, to}, flags...)...).check(t, 0, nil, nil)
		if got, err := os.ReadFile(to); err != nil || string(got) != want {
			t.Errorf("%s %q: %s, %v; want %s", name, flags, got, err, want)
		}
	}
	lines, parquet := b.file("in.jsonl", embedded), filepath.Join(b.dir, "docs.parquet")
	b.run("copy", lines, parquet, "--strict").check(t, 0, nil, nil)
	copied(parquet, "other.jsonl", embedded, "--type", "id=int")
	copied(parquet, "text.jsonl", quoted, "--type", "doc=string")
	copied(parquet, "text.jsonl", quoted, "--replace")
	b.run("copy", parquet, "-", "--format", "json").check(t, 0, []string{quoted}, nil)
}
