package raft

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"seikan/db"
)

// survey is which members responded at a time without a leader.
type survey struct {
	peers []Peer
	at    time.Time
}

// surveyValid is how long a survey explains why there is no leader. It is repeated every few
// seconds meanwhile.
const surveyValid = 15 * time.Second

// outage determines why there is no leader, and adapts this node to slow disks.
type outage struct {
	*clusterLink
	lastSeen atomic.Pointer[survey] // the members, when there was no leader
	loss     atomic.Value           // string: see ReportLoss
	reported string                 // the reason that was logged last; only the rejoiner uses it
}

// WhyNoLeader says for users why the cluster has no leader, and so no master.
func (n *Node) WhyNoLeader() string {
	if reason := n.rejoiner.outage.reason(); reason != "" {
		return reason
	}
	return "no master: one is being elected; retry in a few seconds"
}

// NoLeader returns the error of a call that needs a leader while there is none.
func (n *Node) NoLeader() error {
	return &db.NoLeaderError{Reason: n.WhyNoLeader(), Err: &NotLeaderError{}}
}

// ReportLoss gives the reason why the cluster will not elect a leader again. Users and joining nodes see it; "" withdraws it.
func (n *Node) ReportLoss(why string) { n.rejoiner.outage.loss.Store(why) }

// Loss returns the reason given to ReportLoss.
func (n *Node) Loss() string { return n.rejoiner.outage.lost() }

func (o *outage) lost() string {
	why, _ := o.loss.Load().(string)
	return why
}

// reason is a reported loss, or noLeaderReason of the last survey; "" if that is too old.
func (o *outage) reason() string {
	if why := o.lost(); why != "" {
		return why
	}
	last := o.lastSeen.Load()
	if last == nil || time.Since(last.at) > surveyValid {
		return ""
	}
	return noLeaderReason(last.peers)
}

// report logs once that offline nodes cost the cluster its master.
func (o *outage) report(peers []Peer) {
	voters, offline := votes(peers)
	lacksMajority := voters > 0 && voters-len(offline) <= voters/2
	if reason := noLeaderReason(peers); lacksMajority && reason != o.reported {
		o.reported = reason
		o.cfg.Log.Error(reason)
	}
}

// explainNoLeader adds to the error of a call that found no leader which voters are offline.
func (o *outage) explainNoLeader(err error) error {
	var notLeader *NotLeaderError
	if !errors.As(err, &notLeader) || notLeader.Addr != "" {
		return err
	}
	if reason := o.reason(); reason != "" {
		return &db.NoLeaderError{Reason: reason, Err: err}
	}
	return err
}

// NoSpare warns if the loss of one more voter would stop the cluster because others are offline; "" if not.
func NoSpare(peers []Peer) string {
	voters, offline := votes(peers)
	if online := voters - len(offline); len(offline) > 0 && online == voters/2+1 {
		return fmt.Sprintf("%d of %d voting nodes are online: if another one fails, the cluster stops. Start or replace %s", online, voters, strings.Join(offline, ", "))
	}
	return ""
}

// votes counts the voters and names those that are offline.
func votes(peers []Peer) (voters int, offline []string) {
	for _, p := range peers {
		if !p.Voter {
			continue
		}
		voters++
		if !p.Reachable {
			offline = append(offline, p.Addr)
		}
	}
	return voters, offline
}

// noLeaderReason says why the members have no leader, "" if that is unknown.
func noLeaderReason(peers []Peer) string {
	voters, offline := votes(peers)
	online, needed := voters-len(offline), voters/2+1
	switch {
	case voters == 0:
		return ""
	case online >= needed:
		return fmt.Sprintf("no master: %d of %d voting nodes are online and electing one; retry in a few seconds", online, voters)
	}
	verb, start := "are", strings.Join(offline, " or ")
	if online == 1 {
		verb = "is"
	}
	if needed-online > 1 {
		start = fmt.Sprintf("%d of %s", needed-online, strings.Join(offline, ", "))
	}
	return fmt.Sprintf("no master: only %d of %d voting nodes %s online, and %d are needed. Start %s", online, voters, verb, needed, start)
}

// adaptElectionTimeout sets the election timeout by the slowest disk of the voters that respond. It
// is called while there is no leader, which slow disks may cause.
func (o *outage) adaptElectionTimeout() {
	if err := o.measureDisk(); err != nil {
		o.cfg.Log.Warn("could not adapt the election timeout to the speed of the disks", "error", err)
		return
	}
	o.publishInfo() // the other nodes use it for their timeouts
	slowest := time.Duration(o.sync.Load())
	peers, _ := o.Replicas(o.ctx, time.Second) // none while the node is closing
	o.lastSeen.Store(&survey{peers, time.Now()})
	o.report(peers)
	for _, p := range peers {
		if p.Voter {
			slowest = max(slowest, p.DiskSync)
		}
	}
	conf := o.inner().ReloadableConfig()
	was := conf.ElectionTimeout
	conf.ElectionTimeout = o.electionTimeout(slowest)
	if conf.ElectionTimeout == was {
		return
	}
	if err := o.inner().ReloadConfig(conf); err != nil {
		o.cfg.Log.Warn("could not adapt the election timeout to the speed of the disks", "error", err)
		return
	}
	o.cfg.Log.Info("no leader: adapted the election timeout to the speed of the disks", "disk_sync", slowest, "was", was, "is", conf.ElectionTimeout)
}
