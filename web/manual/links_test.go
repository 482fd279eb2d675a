package manual

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

var (
	link    = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading = regexp.MustCompile(`(?m)^#+ (.*)$`)
	dropped = regexp.MustCompile("[^a-z0-9 _-]")
)

// repository holds the files by their paths from its top, such as "web/docs/README.md".
var repository = os.DirFS("../..")

// TestEveryLinkLeadsSomewhere follows the links of the README and of the manual's pages, to the heading.
func TestEveryLinkLeadsSomewhere(t *testing.T) {
	t.Parallel()
	links := 0
	others := []string{"README.md", ".github/CONTRIBUTING.md", ".github/ARCHITECTURE.md", ".github/RELEASING.md",
		"engine/DESIGN.md", "appliance/testbed/README.md", "web/docs/llms.txt"}
	for _, page := range append(pages(t), others...) {
		for _, l := range linksOf(t, page) {
			links++
			text, err := fs.ReadFile(repository, l.target)
			switch {
			case err != nil:
				t.Errorf("%s links to %s: %v", page, l.text, err)
			case l.anchor != "" && !hasHeading(string(text), l.anchor):
				t.Errorf("%s links to %s, and the page has no such heading", page, l.text)
			}
		}
	}
	if links < 20 {
		t.Errorf("only %d links were found", links)
	}
}

// TestEveryPageIsReachableFromTheReadme fails for a page that a reader who starts at the README cannot find.
func TestEveryPageIsReachableFromTheReadme(t *testing.T) {
	t.Parallel()
	reached := map[string]bool{"README.md": true}
	for queue := []string{"README.md"}; len(queue) > 0; queue = queue[1:] {
		for _, l := range linksOf(t, queue[0]) {
			if path.Ext(l.target) == ".md" && !reached[l.target] {
				reached[l.target] = true
				queue = append(queue, l.target)
			}
		}
	}
	for _, page := range pages(t) {
		if !reached[page] {
			t.Errorf("%s cannot be reached from the README: link to it, at the latest in web/docs/README.md", page)
		}
	}
}

// pages returns the paths of the manual's pages.
func pages(t *testing.T) []string {
	t.Helper()
	var found []string
	err := fs.WalkDir(repository, "web/docs", func(name string, _ fs.DirEntry, err error) error {
		if err == nil && path.Ext(name) == ".md" {
			found = append(found, name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// pageLink is a link to a file of the repository.
type pageLink struct {
	text   string // as written
	target string // path of the file; the page itself for a link to one of its headings
	anchor string // of the heading; "" for the whole file
}

// linksOf returns the links of a page, without those to other sites. A page that cannot be read has none.
func linksOf(t *testing.T, page string) []pageLink {
	t.Helper()
	text, err := fs.ReadFile(repository, page)
	if err != nil {
		t.Errorf("read %s: %v", page, err)
		return nil
	}
	var links []pageLink
	for _, m := range link.FindAllStringSubmatch(string(text), -1) {
		if strings.Contains(m[1], "://") {
			continue
		}
		name, anchor, _ := strings.Cut(m[1], "#")
		target := page
		if name != "" {
			target = path.Join(path.Dir(page), name)
		}
		links = append(links, pageLink{text: m[1], target: target, anchor: anchor})
	}
	return links
}

// hasHeading compares anchors as GitHub makes them.
func hasHeading(page, anchor string) bool {
	for _, m := range heading.FindAllStringSubmatch(page, -1) {
		if strings.ReplaceAll(dropped.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-") == anchor {
			return true
		}
	}
	return false
}
