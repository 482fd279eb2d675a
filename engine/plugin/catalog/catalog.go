// Package catalog lists the connectors and transforms of this build, and those that only SeaTunnel 2.3.9 has. Checks of
// job files, `seikan connectors`, the reference pages and the web console read it.
package catalog

import (
	"cmp"
	"slices"
	"strings"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// Entry is a source, transform or sink.
type Entry struct {
	Kind, Name string
	Category   Category
	Spec       *option.Spec // nil if this build does not have it
	Supported  bool
	Instead    string // what to use instead of an unsupported one, if there is something
}

// All returns all entries by name.
func All() []Entry {
	var out []Entry
	for _, s := range plugin.Specs("") {
		out = append(out, entry(s.Kind, s.Name))
	}
	add := func(kind, names string) {
		for _, name := range strings.Fields(names) {
			if plugin.FindSpec(kind, name) == nil {
				out = append(out, entry(kind, name))
			}
		}
	}
	for _, c := range connectors {
		add("source", c.sources)
		add("sink", c.sinks)
	}
	add("transform", transforms)
	slices.SortFunc(out, func(a, b Entry) int {
		return cmp.Or(strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)), strings.Compare(a.Kind, b.Kind))
	})
	return out
}

// Missing returns the entry of a plugin that SeaTunnel has and Seikan does not support, by name, ignoring case.
func Missing(kind, name string) (Entry, bool) {
	if _, known := find(kind, name); known == "" {
		return Entry{}, false
	}
	e := entry(kind, name)
	return e, !e.Supported
}

func entry(kind, name string) Entry {
	e := Entry{Kind: kind, Name: name, Spec: plugin.FindSpec(kind, name)}
	category, known := find(kind, name)
	e.Category = category
	e.Supported = e.Spec != nil && e.Spec.Example != "" // one that is only there to be rejected has no example
	switch {
	case e.Spec != nil:
		e.Name = e.Spec.Name
		e.Category = cmp.Or(Category(e.Spec.Category), category)
	case known != "":
		e.Name = known
	}
	if !e.Supported {
		e.Instead = alternative(e.Name)
	}
	return e
}
