package node

import (
	"context"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/report"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/master"
)

// findJarsEvery is how often a node looks for new and changed jars of the allowed plugins.
const findJarsEvery = 3 * time.Second

func (c *core) hostedGrants() submit.HostedGrants { return c.Config.Hosted.Allow }

// watchJars keeps hostedPlugins up to date until ctx ends. Hashing a jar must not delay the renewal of the lease.
func (s *Server) watchJars(ctx context.Context) {
	for pause := time.Duration(0); len(s.hostedGrants()) > 0 && clock.Sleep(ctx, pause) == nil; pause = findJarsEvery {
		var found []report.HostedPlugin
		for _, h := range plugin.HostedPlugins() {
			if s.hostedGrants().Allows(h.Name) {
				found = append(found, master.IdentifyHosted(h))
			}
		}
		s.jars.Store(found)
	}
}

// hostedPlugins returns rpc.NodeInfo.Hosted.
func (s *Server) hostedPlugins() []report.HostedPlugin {
	found, _ := s.jars.Load().([]report.HostedPlugin)
	return found
}

// ForeignPlugins implements master.Hosts.
func (h *hosts) ForeignPlugins(row state.Job) []plan.ForeignPlugin {
	file, err := submit.ParseStored(row, nil)
	if err != nil { // planning reports it
		return nil
	}
	return plan.ForeignPlugins(file)
}
