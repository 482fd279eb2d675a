// Package manual reads the pages of web/docs, so that the web console and seikan help show and search them without a network.
// Start with Pages and Search.
package manual

import (
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"seikan/engine/foundation/lazyregexp"
	"seikan/web/docs"
)

// PicturePrefix is the address of the manual's pictures, before their names.
const PicturePrefix = "/api/v1/manual/pictures/"

// Page is a page of the manual.
type Page struct {
	Name     string // in addresses, such as error-codes
	Title    string
	Question string // what it answers; "" if the page above says it
	Group    string // the part of the manual, such as Start
	Above    string // name of the page that lists it; "" for most
	Text     string // Markdown. Its links lead to pages of the web console.
	Sections []Section
	systems  string // what the page above says about it, for the search
	kind     kind
}

// kind is a part of the manual.
type kind int

const (
	guidePage kind = iota
	symptomPage
	connectorPage
	referencePage
	changelogPage
)

func kindOf(file string) kind {
	switch top, _, _ := strings.Cut(file, "/"); top {
	case "troubleshooting.md":
		return symptomPage
	case "connectors":
		return connectorPage
	case "reference", "compatibility.md", "performance.md": // these two are tables to look up, too
		return referencePage
	case "changelog.md":
		return changelogPage
	}
	return guidePage
}

// Section is a heading with the text until the next one.
type Section struct {
	Title  string
	Anchor string
	Level  int    // 1: the page's title
	text   string // without the heading
}

var (
	rowOfPage  = lazyregexp.New(`^\| \[([^\]]+)\]\(([^)]+)\) \| (.*) \|$`)
	rowOfGroup = lazyregexp.New(`^\| \*\*(.+)\*\* \| \|$`)
	anyLink    = lazyregexp.New("(?s)```.*?```|!?\\[([^\\]]*)\\]\\(([^)\\s]+)\\)") // or a code block, which has none
	reference  = lazyregexp.New(`^reference/((?:source|transform|sink)/[\w-]+)\.md$`)
	notInIDs   = lazyregexp.New(`[^a-z0-9 _-]`)
)

// Pages returns the pages in the order of the manual's README, which lists them.
var Pages = sync.OnceValue(func() []Page {
	out, listed := []Page{}, listedPages("README.md")
	for _, p := range listed {
		out = append(out, p.page())
		if path.Base(p.file) != "README.md" {
			continue
		}
		for _, below := range listedPages(p.file) { // a page that lists others
			known := slices.ContainsFunc(listed, func(l listedPage) bool { return l.file == below.file })
			if !known && strings.HasPrefix(below.file, path.Dir(p.file)+"/") {
				below.group = p.group
				below.above = nameOf(p.file)
				below.systems = below.question
				below.question = ""
				out = append(out, below.page())
			}
		}
	}
	return out
})

// Find returns a page by its name.
func Find(name string) (Page, bool) {
	i := slices.IndexFunc(Pages(), func(p Page) bool { return p.Name == name })
	if i < 0 {
		return Page{}, false
	}
	return Pages()[i], true
}

// Picture returns a picture by its name, such as overview.webp.
func Picture(name string) ([]byte, bool) {
	data, err := fs.ReadFile(docs.Files, path.Join("images", path.Base(name)))
	return data, err == nil
}

// listedPage is a row of a table of pages.
type listedPage struct{ file, title, question, group, above, systems string }

func listedPages(file string) []listedPage {
	var out []listedPage
	group := ""
	for line := range strings.Lines(read(file)) {
		line = strings.TrimSpace(line)
		if m := rowOfGroup.FindStringSubmatch(line); m != nil {
			group = m[1]
		}
		m := rowOfPage.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		p := listedPage{file: path.Join(path.Dir(file), m[2]), title: m[1], question: m[3], group: group}
		if read(p.file) != "" {
			out = append(out, p)
		}
	}
	return out
}

func (p listedPage) page() Page {
	text := linked(read(p.file), p.file)
	if strings.HasPrefix(text, "<!--") { // for those who edit the file
		_, text, _ = strings.Cut(text, "-->")
	}
	text = strings.TrimSpace(text) + "\n"
	return Page{Name: nameOf(p.file), Title: p.title, Question: p.question, Group: p.group, Above: p.above, Text: text,
		Sections: sections(text), systems: p.systems, kind: kindOf(p.file)}
}

// read returns the text of a file, and "" for one that the program doesn't hold.
func read(file string) string {
	text, err := fs.ReadFile(docs.Files, file)
	if err != nil {
		return ""
	}
	return string(text)
}

// nameOf returns the name of the page in a file.
func nameOf(file string) string {
	if file == "reference/connectors.md" { // "connectors" is the index of the connector guides
		return "connector-matrix"
	}
	name := strings.TrimSuffix(strings.TrimSuffix(file, ".md"), "/README")
	return strings.ReplaceAll(strings.TrimPrefix(name, "reference/"), "/", "-")
}

// linked makes the links between files lead to pages of the console. A link to anything else of the repository becomes plain
// text.
func linked(text, file string) string {
	return anyLink.ReplaceAllStringFunc(text, func(link string) string {
		m := anyLink.FindStringSubmatch(link)
		switch {
		case link[0] == '!':
			if name := path.Join(path.Dir(file), m[2]); read(name) != "" {
				return "![" + m[1] + "](" + PicturePrefix + path.Base(name) + ")"
			}
			return ""
		case link[0] == '`' || m[2][0] == '#' || strings.Contains(m[2], "://"):
			return link
		}
		target, anchor, _ := strings.Cut(m[2], "#")
		if anchor != "" {
			anchor = "#" + anchor
		}
		target = path.Join(path.Dir(file), target)
		plugin := reference.FindStringSubmatch(target)
		switch {
		case plugin != nil:
			return "[" + m[1] + "](/manual/options/" + plugin[1] + ")"
		case target == "README.md":
			return "[" + m[1] + "](/manual)"
		case read(target) == "":
			return m[1]
		default:
			return "[" + m[1] + "](/manual/" + nameOf(target) + anchor + ")"
		}
	})
}

// sections splits a page at its headings.
func sections(text string) []Section {
	out, seen := []Section{}, map[string]int{}
	eachLine(text, func(line string, code bool) string {
		marks, title, _ := strings.Cut(strings.TrimSpace(line), " ")
		if code || marks == "" || strings.Trim(marks, "#") != "" {
			if len(out) > 0 {
				out[len(out)-1].text += line
			}
			return line
		}
		title = strings.ReplaceAll(title, "`", "")
		anchor := strings.ReplaceAll(notInIDs.ReplaceAllString(strings.ToLower(title), ""), " ", "-")
		if n := seen[anchor]; n > 0 {
			seen[anchor]++
			anchor += "-" + strconv.Itoa(n)
		} else {
			seen[anchor] = 1
		}
		out = append(out, Section{Title: title, Anchor: anchor, Level: len(marks)})
		return line
	})
	return out
}

// eachLine changes every line of a text. Code tells whether the line belongs to a code block.
func eachLine(text string, change func(line string, code bool) string) string {
	var out strings.Builder
	code := false
	for line := range strings.Lines(text) {
		fence := strings.HasPrefix(strings.TrimSpace(line), "```")
		out.WriteString(change(line, code || fence))
		code = code != fence
	}
	return out.String()
}
