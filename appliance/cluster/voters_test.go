package cluster

import (
	"bytes"
	"log/slog"
	"reflect"
	"strings"
	"testing"
	"time"

	"seikan/appliance/cluster/member"
	"seikan/db/raft"
)

// Only a node that could vote immediately is promoted.
func TestANodeThatLagsIsNoCandidate(t *testing.T) {
	t.Parallel()
	peer := func(id string, voter bool, index uint64) raft.Peer {
		return raft.Peer{Member: raft.Member{ID: id, Voter: voter}, Reachable: true, Compatible: true, CommitIndex: index}
	}
	silent := peer("silent", false, 10000)
	unfit := peer("unfit", false, 10000)
	silent.Reachable, unfit.Compatible = false, false
	peers := []raft.Peer{peer("leader", true, 10000), peer("voter", true, 5000), peer("near", false, 10000-closeBehind), peer("far", false, 10000-closeBehind-1),
		silent, unfit, peer("stranger", false, 10000), peer("worker", false, 10000)}
	var here []member.Member
	for _, p := range peers {
		if p.ID != "stranger" {
			here = append(here, member.Member{NodeID: p.ID, Role: member.Hybrid})
		}
	}
	here[len(here)-1].Role = member.Worker
	alive := map[string]bool{}
	for _, n := range Candidates(peers, here, "leader", nil) {
		alive[n.ID] = n.Alive && n.Role.Votes()
	}
	want := map[string]bool{"leader": true, "voter": true, "near": true, "far": false, "silent": false, "unfit": false, "stranger": false, "worker": false}
	if !reflect.DeepEqual(alive, want) {
		t.Errorf("candidates are %v, want %v", alive, want)
	}
}

func TestAbsenceIsCountedFromTheFirstSilence(t *testing.T) {
	t.Parallel()
	a, start := unreachableSince{}, time.Unix(1000, 0)
	look := func(at time.Duration, there bool) time.Duration {
		return a.of([]raft.Peer{{Member: raft.Member{ID: "n"}, Reachable: there}}, start.Add(at))["n"]
	}
	for _, c := range []struct {
		at    time.Duration
		there bool
		want  time.Duration
	}{{0, false, 0}, {time.Second, false, time.Second}, {9 * time.Second, false, 9 * time.Second}, {10 * time.Second, true, 0}, {11 * time.Second, false, 0}, {12 * time.Second, false, time.Second}} {
		if got := look(c.at, c.there); got != c.want {
			t.Errorf("after %v: absent for %v, want %v", c.at, got, c.want)
		}
	}
}

// TestAdviceIsGivenOnceItHolds: advice is logged once, not while nodes are still joining, and the log also says
// when it no longer applies.
func TestAdviceIsGivenOnceItHolds(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	log := slog.New(slog.NewTextHandler(&out, nil))
	var a adviceState
	for _, c := range []struct{ found, says string }{
		{"", ""}, {"one alone", ""}, {"", ""}, {"", ""}, // the node was still joining
		{"one alone", ""}, {"one alone", "level=WARN"}, {"one alone", ""},
		{"", ""}, {"", "level=INFO"}, {"", ""},
	} {
		out.Reset()
		a.tell(log, c.found)
		if (out.Len() > 0) != (c.says != "") || !strings.Contains(out.String(), c.says) {
			t.Errorf("found %q: says %q, want %q", c.found, &out, c.says)
		}
	}
}
