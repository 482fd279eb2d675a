package docscmd

import (
	"fmt"
	"slices"
	"strings"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/catalog"
)

// family is a group of plugins whose common options are described once, in a section of a shared page.
type family struct {
	page, title, heading string
	members              []*option.Spec
}

func families() []family {
	members := func(kind string, category catalog.Category, others ...string) (specs []*option.Spec) {
		for _, e := range catalog.All() {
			belongs := e.Category == category || slices.Contains(others, e.Name)
			if belongs && e.Kind == kind && e.Supported {
				specs = append(specs, e.Spec)
			}
		}
		return specs
	}
	return []family{
		{"file-options.md", "File options", "Reading", members("source", catalog.Files)},
		{"file-options.md", "File options", "Writing", members("sink", catalog.Files)},
		{"http-options.md", "HTTP options", "Reading", members("source", catalog.Services, "Http")},
	}
}

// addPages adds the family's section to its shared page, and the pages of its members without what that section says.
func (f family) addPages(pages map[string]string) {
	if len(f.members) == 0 {
		return
	}
	shared := f.shared()
	link := fmt.Sprintf("[%s](../%s#%s)", f.title, f.page, strings.ToLower(f.heading))
	var names []string
	for _, s := range f.members {
		pages[pageName(s)] = specPage(s, sharedPart{Spec: shared, link: link})
		names = append(names, fmt.Sprintf("[%s](%s)", s.Name, pageName(s)))
	}
	var b strings.Builder
	if pages[f.page] == "" {
		fmt.Fprintf(&b, "%s\n# %s\n\nSeveral connectors share these options. The page of each connector adds its own, such as the login, and\n"+
			"`seikan connectors NAME` lists both.\n", generated, f.title)
	}
	fmt.Fprintf(&b, "\n## %s\n\nThese options apply to the %ss %s.\n", f.heading, f.members[0].Kind, strings.Join(names, ", "))
	if shared.Doc != "" {
		fmt.Fprintf(&b, "\n%s\n", shared.Doc)
	}
	optionTable(&b, shared.Options, shared.Options, shared.Rules, "")
	pages[f.page] += b.String()
}

// shared returns the paragraphs, options and rules that read the same for all members. An option whose default differs is not among them.
func (f family) shared() option.Spec {
	first := f.members[0]
	doc := paragraphsOf(first)
	shared := option.Spec{Options: slices.Clone(first.Options), Rules: slices.Clone(first.Rules)}
	for _, s := range f.members[1:] {
		doc = slices.DeleteFunc(doc, func(p string) bool { return !slices.Contains(paragraphsOf(s), p) })
		shared.Options = slices.DeleteFunc(shared.Options, func(o option.Option) bool { return optionEntry(s, o.Key) != optionEntry(first, o.Key) })
		shared.Rules = slices.DeleteFunc(shared.Rules, func(r option.Rule) bool {
			same := slices.ContainsFunc(s.Rules, func(other option.Rule) bool { return other.Text() == r.Text() })
			return !same && !r.MustBeGiven() // such a rule only marks rows as required, and the rows were compared
		})
	}
	shared.Doc = strings.Join(doc, "\n\n")
	return shared
}

func paragraphsOf(s *option.Spec) []string { return strings.Split(s.Doc, "\n\n") }

// optionEntry returns all that the reference says about an option, or "" if the plugin lacks it.
func optionEntry(s *option.Spec, key string) string {
	o := s.Find(key)
	if o == nil {
		return ""
	}
	var b strings.Builder
	required := slices.DeleteFunc(slices.Clone(s.Rules), func(r option.Rule) bool { return !r.MustBeGiven() })
	optionTable(&b, []option.Option{*o}, s.Options, required, "")
	return b.String()
}

// sharedPart is what the page of a plugin replaces with a link. The zero value replaces nothing.
type sharedPart struct {
	option.Spec
	link string
}
