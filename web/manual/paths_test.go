package manual

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
	"testing"
)

// guides are the pages that lead through the code.
var guides = []string{
	".github/ARCHITECTURE.md", ".github/CONTRIBUTING.md", ".github/RELEASING.md",
	"engine/DESIGN.md", "engine/transform/expr/DESIGN.md", "db/DESIGN.md",
}

// TestGuidesNameExistingFiles fails for a file or folder that a guide names in backquotes and the repository does not
// have, as after a move. NAME and NNNN stand for what the reader creates, and * for any text.
func TestGuidesNameExistingFiles(t *testing.T) {
	t.Parallel()
	named := regexp.MustCompile("`((?:appliance|web|engine|storage|db|migrations|packaging|systemd)/[\\w./*-]*)`")
	created := regexp.MustCompile(`NAME|NNNN`)
	for _, page := range guides {
		text, err := fs.ReadFile(repository, page)
		if err != nil {
			t.Error(err)
			continue
		}
		found := named.FindAllStringSubmatch(string(text), -1)
		if len(found) < 3 && page != "engine/transform/expr/DESIGN.md" {
			t.Errorf("%s names only %d paths", page, len(found))
		}
		for _, m := range found {
			name := m[1]
			if i := created.FindStringIndex(name); i != nil {
				name = path.Dir(name[:i[0]] + "x")
			}
			if matches, err := fs.Glob(repository, strings.TrimSuffix(name, "/")); err != nil || len(matches) == 0 {
				t.Errorf("%s names %s, which does not exist: was it moved?", page, m[1])
			}
		}
	}
}
