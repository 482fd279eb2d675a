package manual

import (
	"io/fs"
	"regexp"
	"strings"
	"testing"
)

func repositoryFile(t *testing.T, name string) string {
	t.Helper()
	text, err := fs.ReadFile(repository, name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestReleasedAddressesArrive(t *testing.T) {
	t.Parallel()
	addresses := strings.Fields(repositoryFile(t, "web/manual/testdata/released-addresses.txt"))
	if len(addresses) < 500 {
		t.Fatalf("only %d addresses", len(addresses))
	}
	for _, address := range addresses {
		old := join(split(address))
		page, anchor, ok := Resolve(old)
		exact := join(page.Name, anchor) == old || redirects()[old] != ""
		pageSuffices := strings.HasPrefix(address, "reference/") || page.Name == "changelog"
		if !ok || (!exact && !pageSuffices) {
			t.Errorf("%s is gone: add its new address to redirects.txt", address)
		}
	}
}

func TestRedirectsLeadToTheirTargets(t *testing.T) {
	t.Parallel()
	for line := range strings.Lines(redirectsFile) {
		if line[0] == '#' {
			continue
		}
		from, to, _ := strings.Cut(strings.TrimSpace(line), " ")
		page, anchor, ok := Resolve(from)
		name, heading := split(from)
		if got, want := join(page.Name, anchor), join(split(to)); !ok || got != want || Moved(name)[heading] != want {
			t.Errorf("%s leads to %q, want %s", from, got, to)
		}
	}
	first := Pages()[0].Name
	if page, anchor, _ := Resolve(first + "#no-such-heading"); page.Name != first || anchor != "" {
		t.Errorf("an unknown heading leads to %s#%s", page.Name, anchor)
	}
	if _, _, ok := Resolve("no-such-page"); ok {
		t.Error("an unknown page is found")
	}
}

func TestOnlyTheHistoryNamesReleases(t *testing.T) {
	t.Parallel()
	var releases []string
	for _, m := range regexp.MustCompile(`(?m)^## \D*(\d+\.\d+\.\d+)`).FindAllStringSubmatch(read("changelog.md"), -1) {
		releases = append(releases, regexp.QuoteMeta(m[1]))
	}
	if len(releases) < 2 {
		t.Fatalf("the changelog has the releases %v", releases)
	}
	named := regexp.MustCompile(`(?m)(?:^|[^\d.])(?:` + strings.Join(releases, "|") + `)\.?(?:[^\d.]|$)`) // not part of an IP address
	for _, page := range pages(t) {
		if page == "web/docs/changelog.md" || page == "web/docs/upgrade.md" {
			continue
		}
		if found := named.FindAllString(repositoryFile(t, page), -1); found != nil {
			t.Errorf("%s names the releases %q: move the history to the changelog", page, found)
		}
	}
}
