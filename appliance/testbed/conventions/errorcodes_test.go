package conventions

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
)

// TestEveryErrorCodeIsDescribed fails for a code that the program uses and conf.Codes does not explain, and for one that
// is explained and not used.
func TestEveryErrorCodeIsDescribed(t *testing.T) {
	t.Parallel()
	code := regexp.MustCompile(`"([A-Z]{3,}-\d{3})"`)
	used := map[string]string{} // code to a file that uses it
	err := filepath.WalkDir(repository, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") ||
			strings.HasSuffix(path, filepath.Join("engine", "jobfile", "conf", "codes.go")) {
			return err
		}
		text, err := os.ReadFile(path)
		for _, m := range code.FindAllSubmatch(text, -1) {
			used[string(m[1])] = path
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range conf.Codes {
		if used[c.ID] == "" {
			t.Errorf("%s is described in engine/jobfile/conf/codes.go and not used", c.ID)
		}
		delete(used, c.ID)
		if c.Title == "" || c.Cause == "" || c.Fix == "" {
			t.Errorf("%s lacks a title, a cause or a fix", c.ID)
		}
		if i > 0 && c.ID <= conf.Codes[i-1].ID {
			t.Errorf("%s is listed behind %s", c.ID, conf.Codes[i-1].ID)
		}
	}
	undescribed := make([]string, 0, len(used))
	for id, path := range used {
		undescribed = append(undescribed, id+" in "+path)
	}
	slices.Sort(undescribed)
	if len(undescribed) > 0 {
		t.Errorf("describe these codes in engine/jobfile/conf/codes.go: %s", strings.Join(undescribed, ", "))
	}
}
