package master

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/rpc"
)

// Unverified is the PlanSummary.Delivery of a job with a hosted plugin.
const Unverified = "unverified"

const installHosted = "copy the jar to $SEATUNNEL_HOME/connectors, and list the plugin under seatunnel.seikan.hosted-connectors.allow " +
	"in seatunnel.yaml; seikan doctor on the node says what is missing"

// addHosted adds the hosted plugins of a plan, and the memory of their JVMs. A job reserves the same memory on each of its nodes, so
// this counts all JVMs that one node can get.
func (s *PlanSummary) addHosted(p *plan.Plan) {
	add := func(action string, h *plugin.Hosted) {
		if h == nil {
			return
		}
		identity := IdentifyHosted(h)
		identity.Action = action
		s.Hosted = append(s.Hosted, identity)
		s.MemoryBytes += h.MemoryBytes
	}
	for _, pipeline := range p.Pipelines {
		add(pipeline.Source.Action, pipeline.Source.Factory.Hosted)
		for _, sink := range pipeline.Sinks {
			add(sink.Action, sink.Factory.Hosted)
		}
		if p.Dirty != nil {
			add(p.Dirty.Action, p.Dirty.Factory.Hosted)
		}
	}
	isUnverified := func(pipeline *plan.Pipeline) bool { return len(pipeline.HostedPlugins()) > 0 }
	if slices.ContainsFunc(p.Pipelines, isUnverified) {
		s.Delivery = Unverified
		s.DeliveryReason = plan.NotVerified
	}
}

// IdentifyHosted returns what nodes compare of a hosted plugin. SHA256 is empty if the jar cannot be read.
func IdentifyHosted(h *plugin.Hosted) report.HostedPlugin {
	digest, _ := h.Digest() // planning and seikan doctor report the error
	return report.HostedPlugin{Kind: h.Kind, Name: h.Name, Jar: filepath.Base(h.Jar), SHA256: digest}
}

// digestOn returns the digest of the jar with which a node runs a hosted plugin, or "" if it cannot.
func digestOn(node *rpc.NodeInfo, kind, name string) string {
	for _, h := range node.Hosted {
		if h.Kind == kind && strings.EqualFold(h.Name, name) {
			return h.SHA256
		}
	}
	return ""
}

// lacksJars says why a node cannot run the hosted plugins of a plan. Each node with a task plans the whole job, so it needs all of them.
func lacksJars(node *rpc.NodeInfo, planned []report.HostedPlugin) rejection {
	for _, h := range planned {
		switch digest := digestOn(node, h.Kind, h.Name); {
		case digest == "":
			return rejection{is: fmt.Sprintf("lacking the hosted connector %s (%s)", h.Name, installHosted)}
		case digest != h.SHA256:
			return rejection{has: fmt.Sprintf("another jar for %s (copy %s with the SHA-256 %.12s… to $SEATUNNEL_HOME/connectors, or stop the job "+
				"and start it again)", h.Name, h.Jar, h.SHA256)}
		}
	}
	return rejection{}
}

// hostsAll reports whether a node can run all hosted plugins of the job.
func (f nodeFacts) hostsAll(n *Examined) bool {
	return !slices.ContainsFunc(f.plugins, func(p plan.ForeignPlugin) bool { return digestOn(&n.Info, p.Kind, p.Name) == "" })
}

// withHosted corrects a choice, so that a worker with the job's hosted plugins plans the job. Its jars are then those of the run.
func (f nodeFacts) withHosted(c Choice) Choice {
	isSettled := !c.Wait.IsZero() || c.Refusal != "" || (c.Node != nil && f.hostsAll(c.Node))
	if len(f.plugins) == 0 || isSettled || f.isAlone() { // the only node fails the job, with the exact cause
		return c
	}
	var names []string
	for _, p := range f.plugins {
		names = append(names, p.Name)
	}
	needed := strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ", ")
	if slices.Contains([]string{HasInput, HasEarlierRuns, WasMovedThere}, c.Why) {
		return Choice{Wait: waitForNode(c.Node.Info.Addr, "it has the job's files, but cannot host "+needed+"; "+installHosted)}
	}
	hosts := filter(f.eligible(), f.hostsAll)
	if len(hosts) == 0 {
		return Choice{Wait: Wait{Detail: "waiting for a worker that hosts " + needed + "; " + installHosted}}
	}
	chosen := prefer(hosts, func(n *Examined) bool { return !n.Info.Draining })
	if c.Why == "" {
		return Choice{Node: chosen}
	}
	return f.bind(chosen, IsFirstEligible)
}

// chooseHost is Preview for a job without local data.
func (l Locator) chooseHost(ctx context.Context, tags map[string]string) (Located, error) {
	if len(l.Plugins) == 0 {
		return Located{}, nil
	}
	f := nodeFacts{tags: tags, plugins: l.Plugins}
	f.nodes, f.offline = l.examine(ctx, l.Hosts.Members(), nil)
	return Located{Choice: f.withHosted(Choice{}), facts: f}, ctx.Err()
}
