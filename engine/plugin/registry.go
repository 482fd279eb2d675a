package plugin

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/jobfile/option"
)

var (
	sources    = map[string]*SourceFactory{}
	transforms = map[string]*TransformFactory{}
	sinks      = map[string]*SinkFactory{}
)

// RegisterSource registers a source under its spec's name. Call it from init.
func RegisterSource(f *SourceFactory) { register(sources, "source", f.Spec, f) }

// RegisterTransform registers a transform under its spec's name. Call it from init.
func RegisterTransform(f *TransformFactory) {
	perTable(f.Spec)
	register(transforms, "transform", f.Spec, f)
}

// RegisterSink registers a sink under its spec's name. Call it from init.
func RegisterSink(f *SinkFactory) {
	f.Spec.Options = slices.Clip(f.Spec.Options) // other plugins may share the array
	addLimitOptions(f.Spec)
	addTableTargets(f.Spec)
	register(sinks, "sink", f.Spec, f)
}

func register[F any](into map[string]F, kind string, spec *option.Spec, f F) {
	key := strings.ToLower(spec.Name)
	if _, taken := into[key]; taken {
		panic(fmt.Sprintf("plugin: %s %s is registered twice", kind, spec.Name))
	}
	spec.Kind = kind
	into[key] = f
}

// FindSource returns the factory of a native source, or else of a hosted one, by name, ignoring case.
func FindSource(name string) (*SourceFactory, bool) {
	f, ok := sources[strings.ToLower(name)]
	if host == nil || (ok && winsOverHosted(f.Spec)) {
		return f, ok
	}
	f = cmp.Or(host.Source(name), f)
	return f, f != nil
}

// FindTransform returns the factory of a transform, by name, ignoring case.
func FindTransform(name string) (*TransformFactory, bool) {
	f, ok := transforms[strings.ToLower(name)]
	return f, ok
}

// FindSink returns the factory of a native sink, or else of a hosted one, by name, ignoring case.
func FindSink(name string) (*SinkFactory, bool) {
	f, ok := sinks[strings.ToLower(name)]
	if host == nil || (ok && winsOverHosted(f.Spec)) {
		return f, ok
	}
	f = cmp.Or(host.Sink(name), f)
	return f, f != nil
}

// FindSpec returns the options of a source, transform or sink, by name, ignoring case, or nil.
func FindSpec(kind, name string) *option.Spec {
	switch kind {
	case "source":
		if f, ok := FindSource(name); ok {
			return f.Spec
		}
	case "transform":
		if f, ok := FindTransform(name); ok {
			return f.Spec
		}
	case "sink":
		if f, ok := FindSink(name); ok {
			return f.Spec
		}
	}
	return nil
}

// Specs lists the native specs of one kind (source, transform, sink) by name; "" lists all.
func Specs(kind string) []*option.Spec {
	var out []*option.Spec
	if kind == "" || kind == "source" {
		for _, f := range sources {
			out = append(out, f.Spec)
		}
	}
	if kind == "" || kind == "transform" {
		for _, f := range transforms {
			out = append(out, f.Spec)
		}
	}
	if kind == "" || kind == "sink" {
		for _, f := range sinks {
			out = append(out, f.Spec)
		}
	}
	slices.SortFunc(out, func(a, b *option.Spec) int {
		return strings.Compare(strings.ToLower(a.Name)+a.Kind, strings.ToLower(b.Name)+b.Kind)
	})
	return out
}

var chineseTexts []string

// RegisterChinese registers the content of a plugin's zh.txt: pairs of lines, first English, then Chinese. Call it from
// init.
func RegisterChinese(texts string) { chineseTexts = append(chineseTexts, texts) }

// ChineseTexts returns what RegisterChinese was given.
func ChineseTexts() []string { return slices.Clone(chineseTexts) }
