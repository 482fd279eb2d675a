package raft

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"seikan/db"
)

// An isolated node reports that it has no leader, and serves stale reads to callers that accept
// them.
func TestStaleReadsOnlyWithoutLeader(t *testing.T) {
	t.Parallel()
	nodes := three(t)
	alone := nodes[0]
	alone.Node.cfg.LeaderTimeout = 50 * time.Millisecond
	s, count := alone.Forwarding(), db.S("SELECT count(*) FROM op")
	write(t, s, op("a"))
	asked, may := 0, true
	own := db.StaleIfLeaderless(soon(t), func() bool {
		asked++
		return may
	})
	if rows, err := s.Query(own, count); err != nil || rows.Values[0][0] != int64(1) || asked != 0 {
		t.Errorf("with a leader the copy was read %d times: %v (%v)", asked, rows, err)
	}
	nodes[1].kill()
	nodes[2].kill()
	wait.For(t, "the leader gives up", func() bool { return !alone.IsLeader() })
	var nobody *db.Unavailable
	if _, err := s.Query(soon(t), count); !errors.As(err, &nobody) || !errors.Is(err, ErrNotLeader) {
		t.Errorf("a query that must be of the present ends with: %v", err)
	}
	if res, err := s.Write(soon(t), op("b")); !errors.As(err, &nobody) || res.Outcome != db.Refused {
		t.Errorf("a write is %v: %v", res.Outcome, err)
	}
	if rows, err := s.Query(own, count); err != nil || rows.Values[0][0] != int64(1) || asked != 1 {
		t.Errorf("the copy was read %d times: %v (%v)", asked, rows, err)
	}
	may = false
	if _, err := s.Query(own, count); !errors.As(err, &nobody) {
		t.Errorf("a copy that may not be shown is: %v", err)
	}
	if alone.leaderless() <= 0 {
		t.Error("a node without a leader does not know it")
	}
}

func TestNoLeaderErrorNamesTheOfflineVoters(t *testing.T) {
	t.Parallel()
	peer := func(addr string, voter, online bool) Peer {
		return Peer{Member: Member{ID: addr, Addr: addr, Voter: voter}, Reachable: online}
	}
	for want, peers := range map[string][]Peer{
		"": {peer("a", false, true)},
		"no master: only 1 of 3 voting nodes is online, and 2 are needed. Start b or c":          {peer("a", true, true), peer("b", true, false), peer("c", true, false), peer("d", false, true)},
		"no master: only 1 of 5 voting nodes is online, and 3 are needed. Start 2 of b, c, d, e": {peer("a", true, true), peer("b", true, false), peer("c", true, false), peer("d", true, false), peer("e", true, false)},
		"no master: 2 of 3 voting nodes are online and electing one; retry in a few seconds":     {peer("a", true, true), peer("b", true, true), peer("c", true, false)},
	} {
		if got := noLeaderReason(peers); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestOnlyVoterIsNotRemoved(t *testing.T) {
	t.Parallel()
	n := single(t)
	err := n.Remove(soon(t), n.ID())
	if err == nil || !strings.Contains(err.Error(), "it is the only voting node") {
		t.Errorf("removing the only voter: %v", err)
	}
}

// TestLostMajorityIsLoggedOnce: the node looks every few seconds while there is no leader.
func TestLostMajorityIsLoggedOnce(t *testing.T) {
	t.Parallel()
	var log lockedBuffer
	o := &outage{clusterLink: &clusterLink{replica: &replica{cfg: Config{Log: slog.New(slog.NewTextHandler(&log, nil))}}}}
	both := []Peer{{Member: Member{Addr: "a:1", Voter: true}, Reachable: true}, {Member: Member{Addr: "b:1", Voter: true}}, {Member: Member{Addr: "c:1", Voter: true}}}
	for range 3 {
		o.report(both)
	}
	o.report([]Peer{{Member: Member{Addr: "a:1", Voter: true}, Reachable: true}, {Member: Member{Addr: "b:1", Voter: true}, Reachable: true}, {Member: Member{Addr: "c:1", Voter: true}}}) // an election is normal
	if got := NoSpare(both[:1]) + NoSpare(append(both[:1:1], Peer{Member: Member{Voter: true}, Reachable: true}, Peer{Member: Member{Addr: "c:1", Voter: true}})); !strings.HasPrefix(got, "2 of 3 voting nodes are online") {
		t.Errorf("with one voter offline: %q", got)
	}
	if text := log.String(); strings.Count(text, "\n") != 1 || !strings.Contains(text, "level=ERROR") || !strings.Contains(text, "only 1 of 3 voting nodes is online") {
		t.Errorf("logged\n%s", text)
	}
}
