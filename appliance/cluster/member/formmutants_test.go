package member

import (
	"slices"
	"strings"
	"testing"
)

// formMutant is a bug that the simulation must detect.
type formMutant int

const (
	soundForm           formMutant = iota
	mutantSilentGone               // ignores nodes that do not respond
	mutantNotLowest                // every node that received all answers forms a cluster
	mutantOverLive                 // ignores the disks of other nodes
	mutantOwnDisk                  // ignores the node's own disk
	mutantForeign                  // ignores the cluster name
	mutantFirstOfTwo               // joins the first of two clusters
	mutantForcedBlind              // a forced node ignores all others
	mutantIncremented              // a node on a later port believes that it is a listed one
	mutantWorkerForms              // a worker forms a cluster
	mutantUntold                   // ignores that other nodes were forced to form a cluster
	mutantToldAlone                // a forced node ignores other forced nodes
	mutantToldFirst                // a forced node ignores a node that is forming a cluster
	mutantUnannounced              // the node with the lowest address does not announce that it forms a cluster
	mutantLookedBefore             // it announces it, but does not ask the others again
	mutantReturns                  // a node ignores that another cluster has replaced its own
	mutantAsksListed               // a node that returns asks only the listed ones
	mutantPreparedJoins            // a node with a prepared backup joins a cluster
)

// decide calls Form, or a variant with a bug.
func (w *world) decide(m *machine) Decision {
	f := *m.facts
	f.List = slices.Clone(f.List)
	each := func(do func(*ProbedAddress)) {
		for i := range f.List {
			f.List[i].Places = slices.Clone(f.List[i].Places)
			for k := range f.List[i].Places {
				if p := &f.List[i].Places[k]; p.Answer != nil {
					a := *p.Answer
					p.Answer = &a
					do(p)
				}
			}
		}
	}
	switch w.mutant {
	case mutantSilentGone:
		f.List = slices.DeleteFunc(f.List, func(e Entry) bool { return e.Places[0].Answer == nil })
	case mutantNotLowest:
		each(func(p *ProbedAddress) { p.Answer.Incremented = !p.Self })
	case mutantOverLive:
		each(func(p *ProbedAddress) { p.Answer.ClusterID = "" })
	case mutantOwnDisk:
		f.Self.ClusterID = ""
		if m.announced {
			f.Self.Forms = AsLowest
		}
		each(func(p *ProbedAddress) {
			if p.Self {
				p.Answer.ClusterID = ""
			}
		})
	case mutantReturns:
		each(func(p *ProbedAddress) { p.Answer.Replaces = nil })
	case mutantForeign:
		each(func(p *ProbedAddress) { p.Answer.ClusterName = f.Self.ClusterName })
	case mutantForcedBlind:
		if told(f.Self) {
			each(func(p *ProbedAddress) {
				if !p.Self {
					p.Answer = nil
				}
			})
		}
	case mutantIncremented:
		f.Self.Incremented = false
	case mutantWorkerForms:
		f.Self.Role = string(Hybrid)
	case mutantUntold:
		each(func(p *ProbedAddress) {
			if !told(f.Self) {
				p.Answer.Forms = ""
			}
		})
	case mutantToldAlone:
		each(func(p *ProbedAddress) {
			if told(f.Self) && told(*p.Answer) {
				p.Answer.Forms = ""
			}
		})
	case mutantToldFirst:
		each(func(p *ProbedAddress) {
			if told(f.Self) && p.Answer.Forms == AsLowest {
				p.Answer.Forms = ""
			}
		})
	}
	d := Form(f)
	switch w.mutant {
	case mutantUnannounced, mutantLookedBefore:
		if d.Do == Announce {
			m.announced = w.mutant == mutantLookedBefore
			d.Do = Bootstrap
		}
	case mutantPreparedJoins:
		if d.Do == Refuse && d.ClusterID != "" {
			d.Do = Join
		}
	}
	if w.mutant == mutantFirstOfTwo && d.Do == Refuse {
		for _, o := range d.Others {
			if o.ClusterID != "" {
				d.Do = Join
				d.ClusterID = o.ClusterID
				d.Addrs = []string{o.Addr}
			}
		}
	}
	return d
}

// Each bug is detected with the seed next to it.
func TestTheSimulationFindsBugsInTheFormation(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		mutant formMutant
		what   string
		seed   uint64
		broken string
	}{
		{mutantSilentGone, "who does not answer is taken for nobody: two bootstraps", 7, "formed two clusters"},
		{mutantNotLowest, "whoever heard everyone forms a cluster: two bootstraps", 12545, "formed two clusters"},
		{mutantOverLive, "others' disks are not looked at: a restore over live data", 11, "live data"},
		{mutantOwnDisk, "its own disk is not looked at: a restore over live data", 0, "own disk"},
		{mutantForeign, "another name is not looked at", 5, "named"},
		{mutantFirstOfTwo, "of two clusters one is joined", 20, "one of two"},
		{mutantForcedBlind, "who is forced listens to nobody", 8, "told it of one"},
		{mutantIncremented, "a node on a later port forms a cluster", 171, "later port"},
		{mutantWorkerForms, "a worker forms a cluster", 10, "worker"},
		{mutantUntold, "who is not told does not look whether others are: two bootstraps", 314, "formed two clusters"},
		{mutantToldAlone, "two nodes ordered to form a cluster ignore each other: two bootstraps", 58, "formed two clusters"},
		{mutantToldFirst, "a node ordered to form a cluster ignores one that is forming: two bootstraps", 216, "formed two clusters"},
		{mutantUnannounced, "the lowest does not say that it forms a cluster: two bootstraps", 251, "formed two clusters"},
		{mutantLookedBefore, "a node announces its bootstrap without a second check: two bootstraps", 1291, "formed two clusters"},
		{mutantReturns, "a node runs the jobs of a cluster that was recovered without it", 4, "runs the jobs"},
		{mutantAsksListed, "a node returns whose member list lacks the one that recovered its cluster", 1299, "runs the jobs"},
		{mutantPreparedJoins, "a node with a prepared backup joins another cluster", 3, "prepared for it"},
	} {
		t.Run(c.what, func(t *testing.T) {
			t.Parallel()
			if broken, _, _ := simulate(c.seed, c.mutant); broken != "" && strings.Contains(broken, c.broken) {
				return
			}
			for seed := range uint64(20000) {
				if broken, _, _ := simulate(seed, c.mutant); broken != "" && strings.Contains(broken, c.broken) {
					t.Errorf("seed %d does not find it any more; %d does: %s", c.seed, seed, broken)
					return
				}
			}
			t.Errorf("no seed finds it")
		})
	}
}
