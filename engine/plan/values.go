package plan

import (
	"slices"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit/adjust"
)

var (
	roundings = map[string]adjust.Rounding{plugin.RoundReject: adjust.RejectDigits, plugin.RoundAllow: adjust.DropDigits}
	ranges    = map[string]adjust.Range{plugin.RangeClamp: adjust.Clamp, plugin.RangeNull: adjust.Null}
)

// valuePolicy returns SinkTable.Values.
func valuePolicy(source *SourceNode, f *plugin.SinkFactory, sink plugin.ResolvedSink, opts *option.Values) adjust.Policy {
	p := adjust.Policy{Range: ranges[opts.String(plugin.OutOfRangeOption.Key)], Sentinels: source.sentinels}
	switch limited := sink.LimitedSink != nil; {
	case f.Rounds:
	case limited:
		p.Rounding = roundings[opts.String(plugin.RoundingOption.Key)]
	case source.hosted() != nil, f.Hosted != nil:
		opts.String(plugin.RoundingOption.Key) // the source applies it
	default:
		opts.Ignore(plugin.RoundingOption.Key, "the sink has no types that limit the digits of a value")
	}
	p.RemovesNUL = f.Spec.Find(plugin.RemoveNULOption.Key) != nil && opts.Bool(plugin.RemoveNULOption.Key)
	return p
}

// wantsSentinels returns the plugin.Job.Sentinels of a source.
func wantsSentinels(source *node) bool {
	return feeds(source, asksForSentinels) && !feeds(source, refusesSentinels)
}

// getsSentinels returns the plugin.Job.Sentinels of a transform: whether one of its sources may deliver them.
func (b *builder) getsSentinels(n *node) bool {
	if source := b.source[n]; source != nil {
		return source.sentinels
	}
	return slices.ContainsFunc(n.parents, b.getsSentinels)
}

// feeds reports whether the rows of n reach a plugin that meets a condition.
func feeds(n *node, meets func(*node) bool) bool {
	seen := map[*node]bool{}
	var below func(*node) bool
	below = func(child *node) bool {
		if seen[child] {
			return false
		}
		seen[child] = true
		return meets(child) || slices.ContainsFunc(child.children, below)
	}
	return slices.ContainsFunc(n.children, below)
}

func readsPlaces(n *node) bool {
	if n.kind != "transform" {
		return false
	}
	f, found := n.transformFactory()
	return found && f.ReadsPlaces != nil && f.ReadsPlaces(n.block)
}

func asksForSentinels(n *node) bool {
	if n.kind == "transform" {
		f, found := n.transformFactory()
		return found && f.Sentinels == plugin.PrintsSentinels
	}
	f, found := plugin.FindSink(n.name)
	if !found {
		return false
	}
	opts, _ := f.Spec.Parse(n.block) // problems are reported when the sink is made
	return ranges[opts.String(plugin.OutOfRangeOption.Key)] != adjust.Reject
}

// forbidsRounding reports whether a node is a sink without rounding = ALLOW.
func forbidsRounding(n *node) bool {
	f, found := plugin.FindSink(n.name)
	if n.kind != "sink" || !found {
		return n.kind == "sink"
	}
	opts, _ := f.Spec.Parse(n.block) // problems are reported when the sink is made
	return opts.String(plugin.RoundingOption.Key) != plugin.RoundAllow
}

func refusesSentinels(n *node) bool {
	f, found := n.transformFactory()
	return n.kind == "transform" && (!found || f.Sentinels == plugin.RefusesSentinels)
}
