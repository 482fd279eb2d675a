package cli_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/cli"
)

// named matches a command that a message or a page of the manual tells people to run.
var named = regexp.MustCompile("(?:`|run |see )seikan ([a-z][a-z-]+)(?: ([a-z][a-z-]+))?")

// TestEveryNamedCommandExists: who follows a message must not read "seikan has no command".
func TestEveryNamedCommandExists(t *testing.T) {
	t.Parallel()
	const root = "../.."
	all := cli.Root()
	all.InitDefaultCompletionCmd()
	count := 0
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			if n := d.Name(); n == "node_modules" || n == "build" || n == "bin" || (path != root && strings.HasPrefix(n, ".")) {
				return filepath.SkipDir
			}
			return nil
		}
		if ext := filepath.Ext(path); (ext != ".go" && ext != ".md" && ext != ".sh" && ext != ".yaml") || strings.HasSuffix(path, "_test.go") {
			return nil
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		for _, m := range named.FindAllStringSubmatch(string(text), -1) {
			if m[1] == "on" { // "run seikan on that host"
				continue
			}
			count++
			c, _, err := all.Find(m[1:2])
			if err != nil || (c.Name() != m[1] && !c.HasAlias(m[1])) {
				t.Errorf("%s: there is no command %q", path, m[0])
				continue
			}
			if m[2] != "" && c.HasSubCommands() && !c.Runnable() {
				if sub, _, err := c.Find(m[2:3]); err != nil || sub == c {
					t.Errorf("%s: there is no command %q", path, m[0])
				}
			}
		}
		return nil
	})
	if err != nil || count < 50 {
		t.Errorf("%d commands are named, %v", count, err)
	}
}
