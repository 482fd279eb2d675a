// Package catalog lists the connectors and transforms of this build, and those that only SeaTunnel 2.3.9 has. Checks of
// job files, `seikan connectors`, the reference pages and the web console read it.
//
// Start reading at [All]. names.go has SeaTunnel's plugins, alternatives.go the advice for unsupported ones, and
// delivery.go derives the guarantee of a sink. The package never imports a connector: whether a plugin is supported
// follows from the registry alone.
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
	Spec       *option.Spec // nil if this build does not have the plugin
	Supported  bool
	Instead    string // what to use instead of an unsupported plugin; may be ""
}

// All returns all entries, sorted by name.
func All() []Entry {
	var out []Entry
	for _, s := range plugin.Specs("") {
		out = append(out, entry(s.Kind, s.Name))
	}
	addUnsupported := func(kind, names string) {
		for name := range strings.FieldsSeq(names) {
			if nativeSpec(kind, name) == nil {
				out = append(out, entry(kind, name))
			}
		}
	}
	for _, c := range connectors {
		addUnsupported("source", c.sources)
		addUnsupported("sink", c.sinks)
	}
	addUnsupported("transform", transforms)
	slices.SortFunc(out, func(a, b Entry) int {
		return cmp.Or(strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)), strings.Compare(a.Kind, b.Kind))
	})
	return out
}

// Missing returns the entry of a plugin that SeaTunnel has and Seikan does not support, by name, ignoring case.
func Missing(kind, name string) (Entry, bool) {
	if _, seaTunnelName := find(kind, name); seaTunnelName == "" {
		return Entry{}, false
	}
	e := entry(kind, name)
	return e, !e.Supported
}

func entry(kind, name string) Entry {
	e := Entry{Kind: kind, Name: name, Spec: nativeSpec(kind, name)}
	category, seaTunnelName := find(kind, name)
	e.Category = category
	e.Supported = e.Spec != nil && e.Spec.Example != "" // a plugin that is registered only to be rejected has no example
	switch {
	case e.Spec != nil:
		e.Name = e.Spec.Name
		e.Category = cmp.Or(Category(e.Spec.Category), category)
	case seaTunnelName != "":
		e.Name = seaTunnelName
	}
	if !e.Supported {
		e.Instead = alternative(e.Name)
	}
	return e
}
