//go:build connectors

package cli_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
)

// markedFile is a line that testdata/marked_files.py prints.
type markedFile struct {
	Path            string
	Values, Deleted []string
	Plain           bool
}

func TestP9AStrictCopyDeliversEveryValueOrFails(t *testing.T) {
	t.Parallel()
	for _, seed := range seeds.Plus([]int{1}, 2, 3, 4, 5, 6, 7, 8) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { copyMarkedFiles(t, seed) })
	}
}

func copyMarkedFiles(t *testing.T, seed int) {
	b := newBench(t)
	writer := parts.Command("lakereaders", "python", "testdata/marked_files.py", fmt.Sprint(seed), b.dir)
	writer.Stderr = os.Stderr
	described, err := writer.Output()
	if err != nil || len(described) == 0 {
		t.Fatalf("write the files: %v", err)
	}
	for line := range bytes.Lines(described) {
		var f markedFile
		if err := json.Unmarshal(line, &f); err != nil {
			t.Fatal(err)
		}
		copied := b.run("copy", b.dir+"/"+f.Path, "-", "--format", "json", "--strict")
		if problem := f.judge(copied); problem != "" {
			t.Errorf("%s: %s\n%s%s", f.Path, problem, copied.out, copied.err)
		}
	}
}

func (f markedFile) judge(copied result) (problem string) {
	if copied.code == 1 && !f.Plain {
		return ""
	}
	if copied.code != 0 {
		return fmt.Sprint("the copy exits with ", copied.code)
	}
	for _, value := range f.Values {
		if !strings.Contains(copied.out, value) {
			return "the copy succeeds without " + value
		}
	}
	for _, value := range f.Deleted {
		if strings.Contains(copied.out, value) {
			return "the copy has the deleted " + value
		}
	}
	return ""
}
