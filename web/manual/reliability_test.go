package manual

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestReliabilityNamesExistingTests fails for a test that the testbed's README names and the repository does not have, as
// after a rename.
func TestReliabilityNamesExistingTests(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../appliance/testbed/README.md")
	if err != nil {
		t.Fatal(err)
	}
	tests := testNames(t, filepath.Join("..", ".."))
	named := regexp.MustCompile("`(Test[A-Z]\\w+)`").FindAllStringSubmatch(string(page), -1)
	if len(named) < 20 {
		t.Errorf("appliance/testbed/README.md names only %d tests", len(named))
	}
	for _, m := range named {
		if !slices.Contains(tests, m[1]) {
			t.Errorf("appliance/testbed/README.md names %s, which does not exist: was it renamed?", m[1])
		}
	}
}

// testNames returns the names of all tests below a directory.
func testNames(t *testing.T, root string) []string {
	t.Helper()
	declared := regexp.MustCompile(`(?m)^func (Test\w+)\(`)
	var names []string
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (d.Name() == "build" || d.Name() == "node_modules" || d.Name() == ".git"):
			return filepath.SkipDir
		case d.IsDir() || !strings.HasSuffix(path, "_test.go"):
			return nil
		}
		text, err := os.ReadFile(path)
		for _, m := range declared.FindAllSubmatch(text, -1) {
			names = append(names, string(m[1]))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}
