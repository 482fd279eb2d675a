package config

import (
	"slices"

	"seikan/engine/jobfile/conf"
)

// overridesVariable holds YAML that overrides the files, for containers. Its top-level keys are those of the files.
const overridesVariable = "SEIKAN_SETTINGS"

func (l *loader) readOverrides() {
	text := l.o.Env(overridesVariable)
	if text == "" {
		return
	}
	l.overrides = parse("$"+overridesVariable, []byte(text), &l.problems)
	if l.overrides == nil {
		return
	}
	for _, f := range l.overrides.Fields {
		if !slices.Contains([]string{"seatunnel", "hazelcast", "hazelcast-client"}, f.Key) || f.Value.Kind != conf.Object {
			l.fail(f.KeyPos, codeValue, "expected settings below seatunnel, hazelcast or hazelcast-client", "%s: invalid entry %q", overridesVariable, f.Key)
		}
	}
}

// overridden applies the overrides to the tree of a file, and returns the tree.
func (l *loader) overridden(root string, tree *conf.Node) *conf.Node {
	if l.overrides != nil && l.overrides.Get(root) != nil {
		override(tree.Get(root).Value, l.overrides.Get(root).Value)
	}
	return tree
}

// override merges maps, and replaces all other values, including lists.
func override(into, from *conf.Node) {
	for _, f := range from.Fields {
		if old := into.Get(f.Key); old != nil && old.Value.Kind == conf.Object && f.Value.Kind == conf.Object {
			override(old.Value, f.Value)
		} else {
			into.Set(f.Key, f.KeyPos, f.Value)
		}
	}
}
