package cluster

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"seikan/appliance/cluster/member"
	"seikan/appliance/config"
	"seikan/db/raft"
)

// Quorum maintains, on the leader, the voters and the replicas. It also detects dead workers and transfers leadership.
type Quorum struct {
	*Env
	Gossip *Gossip
	Peers  *Peers

	passing atomic.Bool // the vote goes to another node, and KeepVoters would take it back
}

// How often the master checks the voters: often while there is something to change.
const (
	votersSoon   = 500 * time.Millisecond
	votersSeldom = 5 * time.Second
)

// closeBehind is how many log entries a non-voter may lack to be promoted. A voter that lags cannot contribute
// to a majority until it has caught up.
const closeBehind = 500

// KeepVoters adjusts the voters and the replicas to backup-count, one change at a time.
func (q *Quorum) KeepVoters(ctx context.Context) {
	absences, advice := unreachableSince{}, adviceState{}
	departures := &departureWatch{gossip: q.Gossip}
	for wait := votersSoon / 2; departures.sleep(ctx, wait) == nil; {
		wait = votersSoon
		peers, err := q.survey(ctx)
		if err != nil || q.passing.Load() {
			continue
		}
		leader, _ := q.Raft.Leader()
		nodes := Candidates(peers, q.Gossip.Members(), leader, absences.of(peers, time.Now()))
		step, ok := member.NextStep(nodes, q.Config.BackupCount, q.Config.VoterReplace)
		if !ok {
			step, ok = member.NextReplicaStep(nodes, raft.MinReplicas, q.Config.VoterReplace)
		}
		if !ok {
			if calm(nodes) && q.Disk.PlannedVoters() == 0 { // otherwise nodes are still joining
				wait = votersSeldom
				if len(nodes) > 1 {
					advice.tell(q.Log, member.Advice(nodes, q.Config.BackupCount))
				}
			}
			continue
		}
		what := "changing the voters"
		if step.Kind == member.AddReplica || step.Kind == member.DropReplica {
			what = "changing the replicas"
		}
		q.Log.Info(what, "step", step.Kind, "node", step.ID, "why", step.Reason)
		switch step.Kind {
		case member.Promote:
			err = q.Raft.SetVoter(ctx, step.ID, true)
		case member.Demote:
			err = q.Raft.SetVoter(ctx, step.ID, false)
		case member.Remove:
			err = q.Raft.Remove(ctx, step.ID)
		case member.AddReplica:
			err = q.Raft.AddReplica(ctx, step.ID)
		case member.DropReplica:
			err = q.Raft.DropReplica(ctx, step.ID)
		}
		if err == nil {
			wait = votersSoon / 10 // more changes may follow
		} else if ctx.Err() == nil {
			q.Log.Warn(what+" failed; retrying", "step", step.Kind, "node", step.ID, "error", err)
		}
	}
}

// survey returns the state of all members. It asks only the replicas; gossip tells which of the others are online.
func (q *Quorum) survey(ctx context.Context) ([]raft.Peer, error) {
	peers, err := q.Raft.Replicas(ctx, time.Second)
	if err != nil {
		return nil, err
	}
	members, err := q.Raft.Members()
	list := q.Gossip.List()
	for _, m := range members {
		if m.NoReplica {
			peers = append(peers, raft.Peer{Member: m, Reachable: list != nil && list.Expects(m.ID)})
		}
	}
	return peers, err
}

// adviceState is the advice that was found last, and the one that was logged last.
type adviceState struct{ found, logged string }

// tell logs new advice once two checks in a row agree. A single check may be wrong while nodes are joining.
func (a *adviceState) tell(log *slog.Logger, found string) {
	again := found == a.found
	a.found = found
	switch {
	case !again || found == a.logged:
		return
	case found == "":
		log.Info("the cluster tolerates as many failed nodes as backup-count requires")
	default:
		log.Warn("the cluster tolerates fewer failed nodes than backup-count requires", "why", found)
	}
	a.logged = found
}

// unreachableSince records since when each unreachable member has not responded.
type unreachableSince map[string]time.Time

func (a unreachableSince) of(peers []raft.Peer, now time.Time) map[string]time.Duration {
	out := map[string]time.Duration{}
	for _, p := range peers {
		switch since, away := a[p.ID]; {
		case p.Reachable:
			delete(a, p.ID)
		case !away:
			a[p.ID] = now
		default:
			out[p.ID] = now.Sub(since)
		}
	}
	return out
}

// Candidates returns the members as input for the choice of voters. A spare counts as alive only if it
// could vote immediately: its log is nearly up to date and its version supports the schema of the store. A node
// that gossip does not know has an unknown role, so it is not promoted, but a voter stays one.
func Candidates(peers []raft.Peer, here []member.Member, leader string, absent map[string]time.Duration) []member.Node {
	online := map[string]member.Member{}
	for _, m := range here {
		online[m.NodeID] = m
	}
	var head uint64
	for _, p := range peers {
		if p.ID == leader {
			head = p.CommitIndex
		}
	}
	var nodes []member.Node
	for _, p := range peers {
		m, met := online[p.ID]
		n := member.Node{ID: p.ID, Role: m.Role, Leaving: m.Leaving, Voter: p.Voter, Leader: p.ID == leader, Alive: p.Reachable, Absent: absent[p.ID]}
		if !met {
			n.Role = member.Hybrid
		}
		n.NoReplica = p.NoReplica
		if p.NoReplica {
			n.Alive = p.Reachable && met
		} else if !p.Voter {
			n.Alive = p.Reachable && met && !p.Filling && p.Compatible && p.CommitIndex+closeBehind >= head
		}
		nodes = append(nodes, n)
	}
	return nodes
}

func calm(nodes []member.Node) bool {
	for _, n := range nodes {
		if !n.Alive && !n.NoReplica {
			return false
		}
	}
	return true
}

// formingPatience is how long a new cluster waits for planned voters before it accepts jobs.
const formingPatience = 30 * time.Second

// plannedVoters returns how many voters a cluster formed by this node should wait for before it accepts jobs,
// because data on a single disk is not safe. 0 means that it need not wait.
func (f *Formation) plannedVoters(others []member.Answer) int {
	able := 1
	for _, o := range others {
		if member.Role(o.Role).Votes() {
			able++
		}
	}
	if planned := member.Seats(able, f.Config.BackupCount); planned > 1 {
		return planned
	}
	return 0
}

// HoldWork makes this node reject writes while it leads, until release is called.
func (f *Formation) HoldWork(planned int) (release func()) {
	if planned == 0 {
		return func() {}
	}
	return f.Raft.RefuseWrites(whyHeld(planned))
}

func whyHeld(planned int) string {
	if planned == 0 {
		return ""
	}
	return fmt.Sprintf("the cluster has just been formed, and waits until %d nodes have a vote", planned)
}

// AwaitVoters waits until the planned number of nodes vote, or until formingPatience has passed, and then lets
// the cluster accept jobs. The wait is recorded on disk, so that it continues after a restart.
func (f *Formation) AwaitVoters(ctx context.Context, planned int, release func()) {
	defer release()
	if planned == 0 {
		return
	}
	late := time.After(formingPatience)
	for Voters(f.Raft) < planned {
		select {
		case <-ctx.Done():
			return
		case <-late:
			f.Log.Warn("accepting jobs although not all planned voters have joined", "voters", Voters(f.Raft), "planned", planned)
			planned = 0
		case <-time.After(50 * time.Millisecond):
		}
	}
	if planned > 0 {
		f.Log.Info("all planned voters have joined: accepting jobs", "voters", planned)
	}
	if err := f.Disk.gathered(); err != nil {
		f.Log.Warn("cannot record that all voters have joined; after a restart this node waits for them again", "error", err)
	}
}

// Voters returns the number of members with a vote.
func Voters(n *raft.Node) (count int) {
	members, _ := n.Members() // none while the store closes
	for _, m := range members {
		if m.Voter {
			count++
		}
	}
	return count
}

// voteless reports whether nodes with this role never vote.
func voteless(r config.Role) bool { return !member.Role(r).Votes() }
