package node

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/cluster"
	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/outage"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/option"
)

// upgradeGate holds back the options and defaults of a release until all members of the cluster run it.
type upgradeGate struct {
	*core
	gossip *cluster.Gossip
	peers  *cluster.Peers
}

// memberRelease is the release of a member of the cluster.
type memberRelease struct {
	id, addr string
	release  string // "" if it is not known
	online   bool
}

const (
	askReleaseWithin    = 2 * time.Second
	recordReleasesEvery = 250 * time.Millisecond
)

// gossiped returns the members with the releases that gossip knows.
func (g *upgradeGate) gossiped() ([]memberRelease, error) {
	members, err := g.Raft.Members()
	if err != nil {
		return nil, fmt.Errorf("list the nodes: %w", err)
	}
	online := map[string]string{}
	for _, m := range g.gossip.Members() {
		online[m.NodeID] = cmp.Or(m.Release, release.Unreported)
	}
	online[g.Raft.ID()] = release.Current
	out := make([]memberRelease, len(members))
	for i, m := range members {
		out[i] = memberRelease{id: m.ID, addr: m.Addr, release: online[m.ID], online: online[m.ID] != ""}
	}
	return out, nil
}

// oldest returns the member with the oldest release. One that was never seen with a release counts as release.Unreported.
func (g *upgradeGate) oldest(ctx context.Context) (memberRelease, error) {
	members, err := g.gossiped()
	if err != nil {
		return memberRelease{}, err
	}
	var recorded map[string]string
	if slices.ContainsFunc(members, func(m memberRelease) bool { return !m.online }) {
		if recorded, err = g.jobs.NodeReleases(ctx); err != nil {
			return memberRelease{}, err
		}
	}
	var asking sync.WaitGroup
	for i := range members {
		m := &members[i]
		m.release = cmp.Or(m.release, recorded[m.id])
		if m.release == "" {
			asking.Go(func() { g.ask(ctx, m) })
		}
	}
	asking.Wait()
	oldest := memberRelease{release: release.Current}
	for _, m := range members {
		if !release.Includes(m.release, oldest.release) {
			oldest = m
		}
	}
	return oldest, nil
}

// has reports whether all members have a feature.
func (g *upgradeGate) has(ctx context.Context, f release.Feature) (bool, error) {
	oldest, err := g.oldest(ctx)
	return err == nil && f.In(oldest.release), err
}

// isMixed reports whether a member is known to run an earlier release.
func (g *upgradeGate) isMixed(ctx context.Context) bool {
	oldest, err := g.oldest(ctx)
	return err == nil && oldest.release != release.Current
}

// ask gets the release from a member itself. A node that has just joined is not in gossip yet.
func (g *upgradeGate) ask(ctx context.Context, m *memberRelease) {
	ctx, cancel := context.WithTimeout(ctx, askReleaseWithin)
	defer cancel()
	var about api.About
	m.release = release.Unreported
	if err := api.MethodAbout.Call(ctx, g.peers.To(m.addr), api.Empty{}, &about); err == nil && about.Node == m.id {
		m.release = cmp.Or(about.Release, release.Unreported)
		m.online = true
	}
}

// admit returns an error if a member would ignore one of the options.
func (g *upgradeGate) admit(ctx context.Context, options []option.Addition) error {
	if len(options) == 0 {
		return nil
	}
	oldest, err := g.oldest(ctx)
	if err != nil {
		return err
	}
	return oldest.admit(options)
}

// admit returns an error if this member would ignore one of the options.
func (m memberRelease) admit(options []option.Addition) error {
	for _, o := range options {
		if release.Includes(m.release, o.Since) {
			continue
		}
		remedy := fmt.Sprintf("node %s runs an earlier release; upgrade all nodes first, or remove the option", m.addr)
		if !m.online {
			remedy = fmt.Sprintf("node %[1]s is offline and has not been seen with it; upgrade and start that node, run `seikan cluster remove %[1]s`, or remove the option", m.addr)
		}
		return fmt.Errorf("%w: option %q of %s requires release %s on all nodes, but %s", errUpgrading{}, o.Key, o.Owner, o.Since, remedy)
	}
	return nil
}

// record keeps the releases of the members in the state while this node is master, so that a node counts while it is offline.
func (g *upgradeGate) record(ctx context.Context) {
	failures := outage.Log{To: g.Log, Tolerate: 20, What: "cannot record the releases of the nodes; retrying"}
	var recorded map[string]string // nil until they have been read
	for more := true; more; more = clock.Sleep(ctx, recordReleasesEvery) == nil {
		var err error
		if recorded == nil {
			recorded, err = g.Master.Jobs.NodeReleases(ctx)
		}
		if err == nil {
			recorded, err = g.recordChanges(ctx, recorded)
		}
		failures.Note(ctx, err)
	}
}

// recordChanges updates the recorded releases and returns them, or nil after an error.
func (g *upgradeGate) recordChanges(ctx context.Context, recorded map[string]string) (map[string]string, error) {
	members, err := g.gossiped()
	if err != nil {
		return nil, err
	}
	next := map[string]string{}
	for _, m := range members {
		if known := cmp.Or(m.release, recorded[m.id]); known != "" {
			next[m.id] = known
		}
	}
	if maps.Equal(next, recorded) {
		return next, nil
	}
	if err := g.Master.Jobs.SetNodeReleases(ctx, next); err != nil {
		return nil, err
	}
	return next, nil
}

// errUpgrading is a state.ErrConflict that passes with the upgrade.
type errUpgrading struct{}

func (errUpgrading) Error() string { return "the cluster is being upgraded" }
func (errUpgrading) Unwrap() error { return state.ErrConflict }
