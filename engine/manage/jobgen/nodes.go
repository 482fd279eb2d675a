package jobgen

import (
	"slices"
	"strconv"
	"strings"

	"seikan/engine/jobfile/conf"
)

// Keys of job files.
const (
	nameKey        = "plugin_name"
	saveModeKey    = "data_save_mode"
	maxRejectedKey = "dirty.max-count"
	retriesKey     = "job.retry.times"
	rateLimitKey   = "read_limit.rows_per_second"
	evolvesKey     = "schema-changes.enabled"
	keylessKey     = "keyless-tables"
)

// keylessIfListed is the default of keylessKey for a source with table-names.
const keylessIfListed = "append"

// valueOf returns the value of an option, or nil.
func valueOf(block *conf.Node, key string) *conf.Node {
	if f := block.Lookup(key); f != nil {
		return f.Value
	}
	return nil
}

// textOf returns the text of a scalar option, or "".
func textOf(block *conf.Node, key string) string {
	if value := valueOf(block, key); value != nil && value.Kind != conf.Null {
		return value.Text
	}
	return ""
}

// numberOf returns a whole number, which is 0 for a missing option. It returns false for another value.
func numberOf(block *conf.Node, key string) (int, bool) {
	n, err := strconv.Atoi(textOf(block, key))
	return n, err == nil || valueOf(block, key) == nil
}

// itemsOf returns the items of a list, or nil for another option.
func itemsOf(block *conf.Node, key string) []*conf.Node {
	if value := valueOf(block, key); value != nil {
		return value.Items
	}
	return nil
}

// fieldsOf returns the fields of an object, or nil for another option.
func fieldsOf(block *conf.Node, key string) []*conf.Field {
	if value := valueOf(block, key); value != nil {
		return value.Fields
	}
	return nil
}

// namesOf returns a list of names, which is nil for a missing option. It returns false for another value, and for variables.
func namesOf(block *conf.Node, key string) (names []string, _ bool) {
	for _, item := range itemsOf(block, key) {
		if item.Text == "" || strings.Contains(item.Text, "${") {
			return nil, false
		}
		names = append(names, item.Text)
	}
	return names, names != nil || valueOf(block, key) == nil
}

// hasOnly reports whether a node is an object without other keys than some.
func hasOnly(node *conf.Node, keys ...string) bool {
	isOther := func(f *conf.Field) bool { return !slices.Contains(keys, f.Key) }
	return node.Kind == conf.Object && !slices.ContainsFunc(node.Fields, isOther)
}

// without returns an object with the fields of another, except for some.
func without(node *conf.Node, keys ...string) *conf.Node {
	isListed := func(f *conf.Field) bool { return slices.Contains(keys, f.Key) }
	return &conf.Node{Kind: conf.Object, Fields: slices.DeleteFunc(slices.Clone(node.Fields), isListed)}
}
