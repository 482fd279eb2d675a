package plugin

import (
	"strings"

	"seikan/engine/jobfile/option"
)

// Sensitive reports whether an option of a plugin holds a secret; the parts of key, joined by dots, lead
// into nested options. Plugin names match case-insensitively, as in job files.
func Sensitive(name, key string) bool {
	for _, kind := range []string{"source", "transform", "sink"} {
		if spec := FindSpec(kind, name); spec != nil && secretIn(spec.Options, key) {
			return true
		}
	}
	return false
}

// secretIn looks for key among options, whose own keys may hold dots.
func secretIn(options []option.Option, key string) bool {
	for i := range options {
		o := &options[i]
		for _, name := range append([]string{o.Key}, o.Aliases...) {
			if key == name && o.Sensitive {
				return true
			}
			if rest, ok := strings.CutPrefix(key, name+"."); ok && (o.Secret(rest) || secretIn(o.Fields, rest)) {
				return true
			}
		}
	}
	return false
}
