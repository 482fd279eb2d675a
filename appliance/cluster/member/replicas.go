package member

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// spares is how many non-voters hold a replica, so that a lost voter is replaced without copying the state first.
const spares = 2

// NextReplicaStep returns the next change to the nodes that hold a replica, and false if there is none. Those are the voters
// and two spares, and no fewer than least. A replica is dropped only when all spares that remain have caught up.
func NextReplicaStep(nodes []Node, least int, replaceAfter time.Duration) (Step, bool) {
	voters := 0
	var others []Node
	for _, n := range nodes {
		switch {
		case n.Voter:
			voters++
		case n.Alive || !n.NoReplica:
			others = append(others, n)
		}
	}
	voteIsWaiting := slices.ContainsFunc(nodes, isLeavingVoter)
	rank := func(n Node) int { return spareRank(n, replaceAfter, voteIsWaiting) }
	slices.SortFunc(others, func(a, b Node) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.ID, b.ID))
	})
	want := max(least, voters+spares)
	kept := others[:min(len(others), want-voters)]
	for _, n := range kept {
		if n.NoReplica {
			return Step{AddReplica, n.ID, fmt.Sprintf("it is among the %d nodes that are best suited", want)}, true
		}
	}
	if slices.ContainsFunc(kept, func(n Node) bool { return !n.Alive }) {
		return Step{}, false
	}
	for _, n := range slices.Backward(others[len(kept):]) {
		if !n.NoReplica {
			return Step{DropReplica, n.ID, fmt.Sprintf("%d other nodes hold one", want)}, true
		}
	}
	return Step{}, false
}

// spareRank orders non-voters, best first: those that may vote, then workers, then lost ones. Among equals, a replica stays. While a
// voter waits to leave, a spare that cannot take its vote makes room for a node that can.
func spareRank(n Node, replaceAfter time.Duration, voteIsWaiting bool) int {
	const worker, lost = 5, 10
	cannotTakeVote := n.Leaving || n.Absent > 0
	rank := 0
	switch {
	case !n.NoReplica && !n.Alive && n.Absent > replaceAfter:
		return lost
	case voteIsWaiting && cannotTakeVote && n.Role.Votes():
		rank = 3
		if n.NoReplica {
			rank = 4
		}
	case n.NoReplica:
		rank = 2
	case !n.Alive:
		rank = 1
	}
	if !n.Role.Votes() {
		rank += worker
	}
	return rank
}
