package api

import (
	"slices"
	"strings"

	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/web/manual"
)

// foundInManual is how many sections a search of the manual alone returns.
const foundInManual = 30

// excerptWidth is how many characters of a section a search shows.
const excerptWidth = 160

// searchManual finds sections of the manual.
func searchManual(q string, limit int) []Found {
	out := []Found{}
	for _, m := range manual.Search(q, limit) {
		f := Found{Kind: "manual", ID: m.Page.Name, Title: m.Page.Title, Text: m.Excerpt(excerptWidth)}
		if m.Section.Level > 1 {
			f.ID = f.ID + "#" + m.Section.Anchor
			f.Title = m.Section.Title
			f.In = m.Page.Title
		}
		out = append(out, f)
	}
	return out
}

// searchPlugins finds connectors and transforms by name, and options by their key, in which blanks stand for underscores.
func searchPlugins(q string) []Found {
	var connectors, options [3][]Found // exactly q, those that begin with it, and others
	key := strings.ReplaceAll(q, " ", "_")
	rank := func(text, q string) int {
		text = strings.ToLower(text)
		switch {
		case text == q:
			return 0
		case strings.HasPrefix(text, q):
			return 1
		case strings.Contains(text, q):
			return 2
		}
		return -1
	}
	for _, s := range append([]*option.Spec{plan.EnvSpec}, plugin.Specs("")...) {
		id := s.Kind + "/" + s.Name
		name := strings.TrimPrefix(s.Name+" "+s.Kind, "env ")
		if r := rank(s.Name, q); r >= 0 {
			connectors[r] = append(connectors[r], Found{Kind: "connector", ID: id, Title: name, Text: s.Summary})
		}
		eachOption(s.Options, "", func(path string, o *option.Option) {
			r := rank(path, key)
			for _, other := range append([]string{o.Key}, o.Aliases...) { // an inner option is found by its own name as well
				if own := rank(other, key); own >= 0 && (r < 0 || own < r) {
					r = own
				}
			}
			if r == 0 && path != o.Key && !strings.Contains(key, ".") { // top-level options come first
				r = 1
			}
			if r >= 0 {
				options[r] = append(options[r], Found{Kind: "option", ID: id + "#option-" + path, Title: path, In: name, Text: o.Description()})
			}
		})
	}
	some := func(ranks [3][]Found) []Found {
		all := slices.Concat(ranks[:]...)
		return all[:min(len(all), foundOfAKind)]
	}
	return append(some(connectors), some(options)...)
}

// eachOption calls do with every option and its path, such as schema.fields.
func eachOption(options []option.Option, above string, do func(path string, o *option.Option)) {
	for i := range options {
		path := above + options[i].Key
		do(path, &options[i])
		eachOption(options[i].Fields, path+".", do)
	}
}
