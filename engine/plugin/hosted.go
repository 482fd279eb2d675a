package plugin

import (
	"context"
	"slices"

	"seikan/engine/jobfile/option"
)

// Hosted describes a connector of SeaTunnel that runs from the user's jar, in a child JVM.
type Hosted struct {
	Kind, Name string
	Jar        string // path
	// Digest returns the SHA-256 of the jar in hexadecimal. It reads the jar again only after a change.
	Digest func() (string, error)
	// MemoryBytes is what one JVM may take, including its heap.
	MemoryBytes int64
	// Describe returns the options that the jar declares, for display. It may start a JVM.
	Describe func(ctx context.Context) (*option.Spec, error)
}

// Host finds the hosted plugins that are installed and allowed. Its methods ignore case and start no JVM.
type Host interface {
	// Source and Sink return nil if there is no such plugin.
	Source(name string) *SourceFactory
	Sink(name string) *SinkFactory
	// List returns all plugins, including those that a native one hides.
	List() []*Hosted
	// Explain returns the step that makes a plugin available, or nil if the installation does not mention the plugin.
	Explain(kind, name string) error
	// Overrides reports whether a test has asked for the hosted plugin instead of the native one.
	Overrides(name string) bool
}

var host Host

// RegisterHost makes the registry fall back to h for sources and sinks. Call it from init.
func RegisterHost(h Host) { host = h }

// winsOverHosted is true for every native plugin that works. One that is registered only to be refused has no example.
func winsOverHosted(native *option.Spec) bool {
	return native.Example != "" && !host.Overrides(native.Name)
}

// FindHosted returns nil unless FindSource or FindSink finds a hosted plugin.
func FindHosted(kind, name string) *Hosted {
	switch kind {
	case "source":
		if f, ok := FindSource(name); ok {
			return f.Hosted
		}
	case "sink":
		if f, ok := FindSink(name); ok {
			return f.Hosted
		}
	}
	return nil
}

// HostedPlugins lists the hosted plugins that jobs can use.
func HostedPlugins() []*Hosted {
	if host == nil {
		return nil
	}
	return slices.DeleteFunc(host.List(), func(h *Hosted) bool { return FindHosted(h.Kind, h.Name) == nil })
}

// WhyNotHosted is Host.Explain.
func WhyNotHosted(kind, name string) error {
	if host == nil {
		return nil
	}
	return host.Explain(kind, name)
}
