package option

import (
	"slices"
	"strings"
)

// AnyPlaceholder in Option.Placeholders says that the option's own language may contain ${…}, such as a regular
// expression or a prompt.
const AnyPlaceholder = "*"

// AnyColumn in Option.Placeholders says that ${name} is the value of a column.
const AnyColumn = "column"

// Replaces reports whether the plugin replaces ${name} in this option.
func (o *Option) Replaces(name string) bool {
	return slices.ContainsFunc(o.Placeholders, func(p string) bool {
		prefix, numbered := strings.CutSuffix(p, "*")
		matchesPrefix := numbered && prefix != "" && strings.HasPrefix(name, prefix)
		return p == AnyColumn || p == name || matchesPrefix
	})
}

// At returns the option to which key leads, or nil. key has the keys of nested blocks, joined by dots. Inside an option
// whose content has no spec, it returns this option.
func (s *Spec) At(key string) *Option { return at(s.Options, key) }

func at(options []Option, key string) *Option {
	if o := find(options, key); o != nil {
		return o
	}
	for i := range options {
		o := &options[i]
		for _, name := range append([]string{o.Key}, o.Aliases...) {
			rest, ok := strings.CutPrefix(key, name+".")
			switch {
			case !ok:
			case len(o.Fields) > 0:
				return at(o.Fields, rest)
			case o.Type >= Map:
				return o
			}
		}
	}
	return nil
}

// Secret reports whether the value at key is sensitive. key leads to the option or, joined by dots, to a part of its value.
func (o *Option) Secret(key string) bool {
	return o.Sensitive || slices.ContainsFunc(o.Secrets, func(end string) bool {
		return strings.HasSuffix(strings.ToLower(key), end) || (strings.HasSuffix(end, ".") && strings.Contains("."+strings.ToLower(key), "."+end))
	})
}
