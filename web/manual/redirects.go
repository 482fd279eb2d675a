package manual

import (
	_ "embed"
	"slices"
	"strings"
	"sync"
)

//go:embed redirects.txt
var redirectsFile string

// redirects has the new address of each former one, such as sql#limits.
var redirects = sync.OnceValue(func() map[string]string {
	out := map[string]string{}
	for line := range strings.Lines(redirectsFile) {
		if fields := strings.Fields(line); len(fields) == 2 && line[0] != '#' {
			out[join(split(fields[0]))] = join(split(fields[1]))
		}
	}
	return out
})

// split returns the page's name and the anchor of an address, which may name the page by its file.
func split(address string) (name, anchor string) {
	file, anchor, _ := strings.Cut(address, "#")
	return nameOf(file), anchor
}

func join(name, anchor string) string { return strings.TrimSuffix(name+"#"+anchor, "#") }

// section returns the index of the section with an anchor, or -1.
func (p Page) section(anchor string) int {
	return slices.IndexFunc(p.Sections, func(s Section) bool { return s.Anchor == anchor })
}

// Resolve returns the page and the heading to which a present or former address leads, such as sql#limits or connectors/jdbc.md.
// An unknown heading leads where its page does. The anchor is "" for a whole page.
func Resolve(address string) (page Page, anchor string, ok bool) {
	name, heading := split(address)
	address = join(name, heading)
	for _, candidate := range []string{address, redirects()[address], name, redirects()[name]} {
		target, anchor := split(candidate)
		if p, found := Find(target); found && (anchor == "" || p.section(anchor) >= 0) {
			return p, anchor, true
		}
	}
	return Page{}, "", false
}

// Moved returns the new addresses of the former headings of a page, by their anchors. The anchor "" stands for the page itself.
func Moved(name string) map[string]string {
	out := map[string]string{}
	for from := range redirects() {
		page, heading := split(from)
		if page != name {
			continue
		}
		if p, anchor, ok := Resolve(from); ok && join(p.Name, anchor) != from {
			out[heading] = join(p.Name, anchor)
		}
	}
	return out
}
