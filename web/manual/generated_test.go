package manual

import (
	"flag"
	"fmt"
	"os"
	"path"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite llms.txt and the sample queries")

// checkGenerated compares a generated file with its expected text, or rewrites the file with -update.
func checkGenerated(t *testing.T, file, want string) {
	t.Helper()
	name := path.Join("../docs", file)
	if *update {
		if err := os.WriteFile(name, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(name); err != nil || string(got) != want {
		t.Errorf("web/docs/%s is missing or out of date: run make generate", file)
	}
}

// TestLLMIndexIsUpToDate derives llms.txt from the manual's index pages.
func TestLLMIndexIsUpToDate(t *testing.T) {
	var b strings.Builder
	intro := strings.Split(read("README.md"), "\n\n")[1]
	fmt.Fprintf(&b, "# Seikan\n\n> %s\n", strings.Join(strings.Fields(intro), " "))
	group, seen := "", map[string]bool{}
	for _, top := range listedPages("README.md") {
		if top.group != group {
			group = top.group
			fmt.Fprintf(&b, "\n## %s\n\n", group)
		}
		list := []listedPage{top}
		if path.Base(top.file) == "README.md" {
			list = append(list, listedPages(top.file)...)
		}
		for _, p := range list {
			if !seen[p.file] {
				seen[p.file] = true
				fmt.Fprintf(&b, "- [%s](%s): %s\n", p.title, p.file, anyLink.ReplaceAllString(p.question, "$1"))
			}
		}
	}
	checkGenerated(t, "llms.txt", b.String())
}
