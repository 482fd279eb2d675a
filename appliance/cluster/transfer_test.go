package cluster

import (
	"strings"
	"testing"
)

func TestLeadershipIsTransferredToASuitableNode(t *testing.T) {
	t.Parallel()
	all := []transferCandidate{
		{id: "self", addr: "h0", voter: true, reachable: true, index: 9000},
		{id: "drained", addr: "h1", voter: true, reachable: true, draining: true, index: 9000},
		{id: "behind", addr: "h2", voter: true, reachable: true, index: 7999},
		{id: "silent", addr: "h3", voter: true, index: 9000},
		{id: "follower", addr: "h4", reachable: true, index: 9000},
		{id: "near", addr: "h5", voter: true, reachable: true, index: 8000},
		{id: "nearer", addr: "h6", voter: true, reachable: true, index: 8999},
	}
	for wanted, want := range map[string]string{"": "nearer", "near": "near", "self": "self"} {
		if got, err := successor("self", wanted, all); got != want || err != nil {
			t.Errorf("wanted %q: %q, %v", wanted, got, err)
		}
	}
	for wanted, why := range map[string]string{"drained": "is drained", "behind": "1001 log entries behind", "silent": "does not answer", "follower": "has no vote"} {
		if got, err := successor("self", wanted, all); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("wanted %q: %q, %v", wanted, got, err)
		}
	}
	if got, err := successor("self", "", all[:5]); err == nil {
		t.Errorf("%q takes over", got)
	}
}

// Of two nodes, one has the only vote. Of three, there is always another voter.
func TestTheOnlyVoteIsHandedOver(t *testing.T) {
	t.Parallel()
	self := transferCandidate{id: "self", voter: true, reachable: true, mayVote: true, index: 9000}
	near := transferCandidate{id: "near", reachable: true, mayVote: true, index: 8999}
	far := near
	worker := near
	silent := near
	voter := near
	far.id, far.index = "far", 1
	worker.id, worker.mayVote = "worker", false
	silent.id, silent.reachable = "silent", false
	voter.id, voter.voter = "voter", true
	for _, c := range []struct {
		wanted, want string
		all          []transferCandidate
	}{
		{"", "near", []transferCandidate{self, far, near, worker, silent}},
		{"near", "near", []transferCandidate{self, near}},
		{"far", "", []transferCandidate{self, far, near}},
		{"self", "", []transferCandidate{self, near}},
		{"", "", []transferCandidate{self, worker, silent, far}},
		{"", "", []transferCandidate{self, near, voter}},
		{"", "", []transferCandidate{self}},
	} {
		if got := nextVoter("self", c.wanted, c.all); got != c.want {
			t.Errorf("wanted %q of %+v: %q, want %q", c.wanted, c.all, got, c.want)
		}
	}
}
