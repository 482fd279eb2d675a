package member

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"strconv"
	"strings"

	"github.com/hashicorp/memberlist"

	"seikan/engine/foundation/release"
)

// metaDelegate implements memberlist.Delegate, which provides this node's metadata.
type metaDelegate struct{ l *List }

func (t metaDelegate) NodeMeta(int) []byte             { return *t.l.meta.Load() }
func (metaDelegate) GetBroadcasts(int, int) [][]byte   { return nil }
func (metaDelegate) LocalState(bool) []byte            { return nil }
func (metaDelegate) MergeRemoteState(_ []byte, _ bool) {}

func (t metaDelegate) NotifyMsg(text []byte) {
	var g leaveMessage
	if err := json.Unmarshal(text, &g); err == nil && g.NodeID != "" {
		t.l.board.leaving(g)
	}
}

// admissionDelegate implements memberlist.AliveDelegate and MergeDelegate, which reject nodes of other
// clusters.
type admissionDelegate struct{ l *List }

// NotifyAlive also keeps a node offline whose streams the port rejects for its release: its packets still arrive.
func (a admissionDelegate) NotifyAlive(n *memberlist.Node) error {
	if m, err := decode(n); err == nil && m.expired() {
		return fmt.Errorf("node %s (%s) runs %s, which is older than %s: upgrade it", m.NodeID, m.RaftAddr, m.Version, release.Previous)
	}
	return a.checkCluster(n)
}

// expired reports whether the port rejects the member. Up to 0.3.0, the handshake has only the version, although gossip may have
// the release. The version of a later release does not count, because a packager may have chosen it.
func (m Member) expired() bool {
	return release.Expired(m.Version) && release.Expired(cmp.Or(m.Release, m.Version))
}

func (a admissionDelegate) checkCluster(n *memberlist.Node) error {
	m, err := decode(n)
	if err != nil {
		return err
	}
	own := own(a.l)
	if m.ClusterID != "" && own != "" && m.ClusterID != own {
		return fmt.Errorf("node %s (%s) is in cluster %s, and this node is in cluster %s: two clusters named %q exist and cannot merge",
			m.NodeID, m.RaftAddr, m.ClusterID, own, a.l.cfg.ClusterName)
	}
	return nil
}

func (a admissionDelegate) NotifyMerge(peers []*memberlist.Node) error {
	for _, n := range peers {
		if err := a.checkCluster(n); err != nil {
			return err
		}
	}
	return nil
}

// own returns this node's cluster ID as other nodes see it. It must not call Self: UpdateMeta holds its lock
// and ends up here.
func own(l *List) string {
	m, err := decode(&memberlist.Node{Name: l.cfg.Self.NodeID, Meta: *l.meta.Load()})
	if err != nil {
		return ""
	}
	return m.ClusterID
}

// eventDelegate implements memberlist.EventDelegate and ConflictDelegate. memberlist holds its locks during
// these calls.
type eventDelegate struct{ l *List }

func (d eventDelegate) post(kind EventKind, n *memberlist.Node) {
	m, err := decode(n)
	if err != nil {
		return // admissionDelegate has rejected and logged it
	}
	addr := net.JoinHostPort(n.Addr.String(), strconv.Itoa(int(n.Port)))
	if kind == Failed {
		d.l.tr.forget(addr)
	} else {
		d.l.tr.call(addr, m.RaftAddr)
	}
	kind = d.l.board.post(Event{kind, m})
	if m.NodeID != d.l.cfg.Self.NodeID && kind != Updated {
		level, text := slog.LevelInfo, "node "+string(kind)
		if kind == Failed {
			level, text = slog.LevelWarn, "node stopped responding"
		}
		d.l.cfg.Log.Log(context.Background(), level, text, "node", m.NodeID, "addr", m.RaftAddr, "role", string(m.Role), "version", m.Version)
	}
}

func (d eventDelegate) NotifyJoin(n *memberlist.Node)   { d.post(Joined, n) }
func (d eventDelegate) NotifyUpdate(n *memberlist.Node) { d.post(Updated, n) }
func (d eventDelegate) NotifyLeave(n *memberlist.Node) {
	d.post(Failed, n) // the board turns it into Left if the node left gracefully
}

func (d eventDelegate) NotifyConflict(existing, other *memberlist.Node) {
	d.l.cfg.Log.Error("two nodes use one id: was a state directory copied? Empty it on one of them, and it takes a new id",
		"node", existing.Name, "addrs", strings.Join([]string{existing.Address(), other.Address()}, ", "))
}
