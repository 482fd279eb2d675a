package node

import (
	"context"
	"path/filepath"
	"sync"
	"time"

	"seikan/appliance/cluster"
	"seikan/appliance/cluster/member"
	"seikan/appliance/history"
	"seikan/db/views"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/outage"
)

// leavingNodes are the nodes that have said that they stop. Every node remembers them, since the master itself may stop.
type leavingNodes struct {
	mu    sync.Mutex
	nodes map[string]bool
}

func (g *leavingNodes) has(node string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.nodes[node]
}

// listen remembers goodbyes until ctx ends.
func (g *leavingNodes) listen(ctx context.Context, gossip *cluster.Gossip) {
	for gossip.List() == nil { // this node has not joined a cluster
		if clock.Sleep(ctx, time.Second) != nil {
			return
		}
	}
	for e := range gossip.List().Events(ctx) {
		g.mu.Lock()
		if g.nodes == nil {
			g.nodes = map[string]bool{}
		}
		g.nodes[e.Member.NodeID] = e.Kind == member.Left
		g.mu.Unlock()
	}
}

// watchNodes records what happens to nodes, while this node is master.
func (l *leader) watchNodes(ctx context.Context) {
	if clock.Sleep(ctx, time.Second) != nil { // a master that steps down at once records nothing
		return
	}
	var watch history.NodeWatch
	l.recallNodes(ctx, &watch)
	failures := outage.Log{To: l.Log, What: "events of nodes cannot be recorded"}
	for clock.Sleep(ctx, time.Second) == nil {
		if events := watch.See(l.nodeFacts()); len(events) > 0 {
			failures.Note(ctx, l.Master.Jobs.AddEvents(ctx, events))
		}
	}
}

// members describes the nodes, without their tasks.
func (l *leader) members() []history.NodeFacts {
	members, err := l.Raft.Members()
	if err != nil {
		return nil
	}
	online := map[string]bool{l.Raft.ID(): true}
	for _, m := range l.quorum.Gossip.Members() {
		online[m.NodeID] = true
	}
	out := make([]history.NodeFacts, len(members))
	for i, m := range members {
		out[i] = history.NodeFacts{ID: m.ID, Addr: m.Addr, Online: online[m.ID], Stopped: l.goodbyes.has(m.ID), Master: m.ID == l.Raft.ID()}
	}
	return out
}

func (l *leader) nodeFacts() []history.NodeFacts {
	out, tasks := l.members(), l.Master.TaskCounts()
	for i := range out {
		out[i].Tasks = tasks[out[i].ID]
	}
	return out
}

// recallNodes reads what earlier masters have recorded, so that nothing is recorded twice.
func (l *leader) recallNodes(ctx context.Context, watch *history.NodeWatch) {
	db, err := views.Open(filepath.Join(l.Config.StateDir, views.File))
	if err != nil {
		return
	}
	defer func() { _ = db.Close() }()
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	begin := time.Now().UnixMilli()
	for copied := int64(0); copied < begin; { // the history is a second or two behind
		if clock.Sleep(ctx, 200*time.Millisecond) != nil {
			return
		}
		_ = db.QueryRowContext(ctx, "SELECT snapshot_ms FROM schema_info").Scan(&copied) // the file may not exist yet
	}
	rows, err := db.QueryContext(ctx, "SELECT node_id, event_type FROM events WHERE node_id <> '' AND event_type IN ("+history.NodeEventTypes+") ORDER BY event_ms, CAST(event_id AS INTEGER)")
	if err != nil { // a new node
		return
	}
	defer func() { _ = rows.Close() }()
	for rows.Next() {
		var id, event string
		if rows.Scan(&id, &event) == nil {
			watch.Recall(id, event)
		}
	}
	if err := rows.Err(); err != nil {
		l.Log.Debug("earlier events of nodes cannot be read", "error", err)
	}
	used, err := db.QueryContext(ctx, "SELECT node_id, count(*) FROM slots GROUP BY node_id")
	if err != nil {
		return
	}
	defer func() { _ = used.Close() }()
	for used.Next() {
		var id string
		var tasks int
		if used.Scan(&id, &tasks) == nil {
			watch.RecallTasks(id, tasks)
		}
	}
	if err := used.Err(); err != nil {
		l.Log.Debug("the tasks of nodes cannot be read", "error", err)
	}
}
