package plan

import (
	"path/filepath"

	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
)

// NotVerified is the guarantee of a path that begins or ends at a hosted plugin.
const NotVerified = "as the connector gives; not verified"

// checkHosted reports why a job cannot use the plugin of a node, if that is hosted. It returns false in that case.
func (b *builder) checkHosted(n *node) bool {
	if !b.env.Mirror || plugin.FindHosted(n.kind, n.name) == nil {
		return true
	}
	problem := conf.Diagnostic{Code: "CFG-081", Pos: n.at, Help: "remove mirror from env, or use a native connector"}
	b.problems.Add(problem.Saying("%s is a hosted connector, so Seikan cannot keep a mirror equal to its source", n.name))
	return false
}

// HostedPlugins returns the hosted source and sinks of a pipeline.
func (p *Pipeline) HostedPlugins() (out []report.HostedPlugin) {
	add := func(action string, h *plugin.Hosted) {
		if h == nil {
			return
		}
		digest, _ := h.Digest() // a jar that cannot be read fails the run
		out = append(out, report.HostedPlugin{Action: action, Kind: h.Kind, Name: h.Name, Jar: filepath.Base(h.Jar), SHA256: digest})
	}
	add(p.Source.Action, p.Source.hosted())
	for _, s := range p.Sinks {
		add(s.Action, s.hosted())
	}
	return out
}

func (s *SourceNode) hosted() *plugin.Hosted {
	if s.Factory == nil {
		return nil
	}
	return s.Factory.Hosted
}

func (s *SinkNode) hosted() *plugin.Hosted {
	if s.Factory == nil {
		return nil
	}
	return s.Factory.Hosted
}
