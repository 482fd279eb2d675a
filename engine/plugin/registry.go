package plugin

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"seikan/engine/jobfile/option"
)

// registry has the factories of one kind by their names in lower case.
type registry[F any] map[string]func() *F

var (
	sources    = registry[SourceFactory]{}
	transforms = registry[TransformFactory]{}
	sinks      = registry[SinkFactory]{}
)

func (r registry[F]) add(name string, build func() *F) {
	key := strings.ToLower(name)
	if _, taken := r[key]; taken {
		panic(fmt.Sprintf("plugin: %s is registered twice", name))
	}
	r[key] = sync.OnceValue(build)
}

func (r registry[F]) find(name string) (*F, bool) {
	build, ok := r[strings.ToLower(name)]
	if !ok {
		return nil, false
	}
	return build(), true
}

// RegisterSource registers a source under its spec's name. Call it from init.
func RegisterSource(f *SourceFactory) {
	RegisterSourceFunc(f.Spec.Name, func() *SourceFactory { return f })
	sources.find(f.Spec.Name) // the caller may use the completed spec
}

// RegisterSourceFunc is RegisterSource for a large spec, which is built at its first use instead of at every start of the program.
func RegisterSourceFunc(name string, build func() *SourceFactory) {
	sources.add(name, func() *SourceFactory {
		f := build()
		f.Spec.Kind = "source"
		return f
	})
}

// RegisterTransform registers a transform under its spec's name. Call it from init.
func RegisterTransform(f *TransformFactory) {
	perTable(f.Spec)
	f.Spec.Kind = "transform"
	transforms.add(f.Spec.Name, func() *TransformFactory { return f })
}

// RegisterSink registers a sink under its spec's name. Call it from init.
func RegisterSink(f *SinkFactory) {
	RegisterSinkFunc(f.Spec.Name, func() *SinkFactory { return f })
	sinks.find(f.Spec.Name) // the caller may use the completed spec
}

// RegisterSinkFunc is RegisterSourceFunc for a sink.
func RegisterSinkFunc(name string, build func() *SinkFactory) {
	sinks.add(name, func() *SinkFactory {
		f := build()
		f.Spec.Options = slices.Clip(f.Spec.Options) // other plugins may share the array
		addLimitOptions(f.Spec)
		addTableTargets(f.Spec)
		f.Spec.Kind = "sink"
		return f
	})
}

// FindSource returns the factory of a native source, or else of a hosted one, by name, ignoring case.
func FindSource(name string) (*SourceFactory, bool) {
	f, ok := sources.find(name)
	if host == nil || (ok && winsOverHosted(f.Spec)) {
		return f, ok
	}
	f = cmp.Or(host.Source(name), f)
	return f, f != nil
}

// FindTransform returns the factory of a transform, by name, ignoring case.
func FindTransform(name string) (*TransformFactory, bool) {
	return transforms.find(name)
}

// FindSink returns the factory of a native sink, or else of a hosted one, by name, ignoring case.
func FindSink(name string) (*SinkFactory, bool) {
	f, ok := sinks.find(name)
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
			out = append(out, f().Spec)
		}
	}
	if kind == "" || kind == "transform" {
		for _, f := range transforms {
			out = append(out, f().Spec)
		}
	}
	if kind == "" || kind == "sink" {
		for _, f := range sinks {
			out = append(out, f().Spec)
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
