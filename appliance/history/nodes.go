package history

import (
	"encoding/json"
	"slices"
	"strings"

	"seikan/db/state"
)

// NodeEventTypes are the types of events that NodeWatch records, as an SQL list.
const NodeEventTypes = "'" + state.NodeJoined + "', '" + state.NodeOffline + "', '" + state.NodeStopped + "', '" + state.NodeOnline + "', '" + state.NodeLeft + "', '" + state.NewMaster + "'"

// NodeFacts are what the master knows of a node.
type NodeFacts struct {
	ID, Addr string
	Online   bool
	Stopped  bool // it said that it stops
	Master   bool
	Tasks    int // that run on it, as last reported
}

// NodeWatch determines what happens to nodes, for the history. Only the master uses it.
type NodeWatch struct {
	known  map[string]known // by ID
	master string
}

type known struct {
	NodeFacts
	event   string // that was recorded last
	missing int    // checks in a row in which it was not online
}

// missedChecks is how many checks a node must miss to count as offline.
const missedChecks = 2

// Recall sets what an earlier master has recorded last about a node.
func (w *NodeWatch) Recall(id, event string) {
	if w.known == nil {
		w.known = map[string]known{}
	}
	if event == state.NewMaster {
		w.master = id
		return
	}
	w.known[id] = known{event: event, NodeFacts: NodeFacts{ID: id}}
}

// RecallTasks sets how many tasks ran on a node under an earlier master.
func (w *NodeWatch) RecallTasks(id string, tasks int) {
	if k, ok := w.known[id]; ok {
		k.Tasks = tasks
		w.known[id] = k
	}
}

// See compares the nodes with what is known, and returns what has happened.
func (w *NodeWatch) See(nodes []NodeFacts) (events []state.Event) {
	if w.known == nil {
		w.known = map[string]known{}
	}
	tell := func(event string, n NodeFacts, tasks int) {
		detail, err := json.Marshal(state.NodeDetail{ID: n.ID, Node: n.Addr, Tasks: tasks})
		if err != nil {
			panic("history: texts are always JSON: " + err.Error())
		}
		events = append(events, state.Event{Kind: state.NodeKind, Message: event, Detail: string(detail)})
	}
	for _, n := range nodes {
		k := w.known[n.ID]
		ran := k.Tasks
		k.NodeFacts = n
		switch {
		case n.Online:
			k.missing = 0
			switch k.event {
			case "", state.NodeLeft:
				k.event = state.NodeJoined
				tell(k.event, n, 0)
			case state.NodeOffline, state.NodeStopped:
				k.event = state.NodeOnline
				tell(k.event, n, 0)
			}
		case k.event != state.NodeOffline && k.event != state.NodeStopped:
			k.Tasks = ran
			k.missing++
			if k.missing >= missedChecks {
				k.event = state.NodeOffline
				if n.Stopped {
					k.event = state.NodeStopped
				}
				tell(k.event, n, ran)
			}
		}
		if n.Master && w.master != n.ID {
			w.master = n.ID
			tell(state.NewMaster, n, 0)
		}
		w.known[n.ID] = k
	}
	for id, k := range w.known {
		if k.event != state.NodeLeft && !slices.ContainsFunc(nodes, func(n NodeFacts) bool { return n.ID == id }) {
			k.event = state.NodeLeft
			tell(k.event, k.NodeFacts, 0)
			w.known[id] = k
		}
	}
	slices.SortStableFunc(events, func(a, b state.Event) int { return strings.Compare(a.Detail, b.Detail) })
	return events
}
