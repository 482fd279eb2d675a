package config

import (
	"maps"

	"seikan/engine/jobfile/option"
)

func text(key, def, doc string) option.Option {
	return option.Option{Key: key, Type: option.String, Default: def, Doc: doc}
}

func toggle(key string, def bool, doc string) option.Option {
	return option.Option{Key: key, Type: option.Bool, Default: def, Doc: doc}
}

// off is the switch of an optional section.
func off(doc string) option.Option {
	return option.Option{Key: "enabled", Type: option.Bool, Doc: doc}
}

// whole is a whole number. If high is below low, there is no upper limit; if both are 0, there is none at all.
func whole(key string, def int64, low, high float64, doc string) option.Option {
	return option.Option{Key: key, Type: option.Int, Default: def, Min: low, Max: high, Doc: doc}
}

func choice(key, def, doc string, choices ...string) option.Option {
	return option.Option{Key: key, Type: option.Enum, Default: def, Choices: choices, Doc: doc}
}

func mapping(key, doc string) option.Option {
	return option.Option{Key: key, Type: option.Map, Doc: doc}
}

func list(key, doc string) option.Option {
	return option.Option{Key: key, Type: option.List, Doc: doc}
}

func section(key, doc string, fields ...option.Option) option.Option {
	return option.Option{Key: key, Type: option.Object, Doc: doc, Fields: fields}
}

// noEffect is an option that is checked but changes nothing.
func noEffect(o option.Option, reason string) option.Option {
	o.NoEffect = reason
	return o
}

// allNoEffect are options of any type that have no effect, for one reason.
func allNoEffect(reason string, keys ...string) []option.Option {
	out := make([]option.Option, len(keys))
	for i, key := range keys {
		out[i] = option.Option{Key: key, Type: option.Any, NoEffect: reason}
	}
	return out
}

// anyLater is allNoEffect for options of a later SeaTunnel, which are worth a warning.
func anyLater(reason string, keys ...string) []option.Option {
	out := allNoEffect(reason, keys...)
	for i := range out {
		out[i].Later = true
	}
	return out
}

// Specs returns the description of all keys of all files, for the reference pages.
func Specs() []*option.Spec {
	var out []*option.Spec
	for _, s := range []*option.Spec{seatunnelSpec, hazelcastSpec, clientSpec} {
		page := s.With(nil)
		page.Kind = "configuration"
		out = append(out, page)
	}
	return out
}

// JVMOptions returns the JVM options that have an effect, and which.
func JVMOptions() map[string]string { return maps.Clone(jvmNotes) }
