package node

import (
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/support"
	consoleapi "seikan/web/api"
)

// Logs implements consoleapi.Backend.
func (b consoleBackend) Logs(ctx context.Context, node string, s consoleapi.LogSearch) ([]consoleapi.LogPart, error) {
	members, err := b.s.Raft.Members()
	if err != nil {
		return nil, fmt.Errorf("list the nodes: %w", err)
	}
	var out []consoleapi.LogPart
	for _, m := range members {
		if node == "" || m.Addr == node {
			out = append(out, consoleapi.LogPart{NodeID: m.ID, Node: m.Addr})
		}
	}
	var wg sync.WaitGroup
	for i := range out { // at the same time: a node that does not respond must not delay the others
		wg.Go(func() {
			within, cancel := context.WithTimeout(ctx, 2*time.Second)
			defer cancel()
			part := out[i]
			out[i].Silent = methodConsoleLogs.Call(within, b.s.peers.To(part.Node), s, &part) != nil
			if !out[i].Silent {
				part.NodeID, part.Node = out[i].NodeID, out[i].Node
				out[i] = part
			}
		})
	}
	wg.Wait()
	return out, nil
}

// entriesHere reads entries of this node's logs.
func (l *logAPI) entriesHere(_ context.Context, q consoleapi.LogSearch) (consoleapi.LogPart, error) {
	return l.logs.ForConsole(q, q.From[l.Raft.ID()])
}

// Config implements consoleapi.Backend.
func (b consoleBackend) Config(ctx context.Context, node string) (consoleapi.NodeConfig, error) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	var out consoleapi.NodeConfig
	return out, methodConsoleConfig.Call(ctx, b.s.peers.To(node), api.Empty{}, &out)
}

// configHere returns the settings of this node and its configuration files as they are now, secrets hidden.
func (s *Server) configHere(context.Context, api.Empty) (consoleapi.NodeConfig, error) {
	scrub := support.NewScrubber(support.Secrets(s.Config))
	var out consoleapi.NodeConfig
	for _, v := range s.Config.Explain() {
		out.Settings = append(out.Settings, consoleapi.Setting{Key: v.Key, Value: scrub.Text(v.Value), SetIn: v.From})
	}
	for _, f := range s.Config.Files {
		if text, err := os.ReadFile(f.Path); f.Found && err == nil {
			out.Files = append(out.Files, consoleapi.ConfigFile{Path: f.Path, Text: scrub.Text(string(text))})
		}
	}
	return out, nil
}
