package member

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// world simulates a few machines. Their nodes start, ask each other and receive answers late or never, decide,
// act on outdated decisions, crash, and lose their disks. Some start with the disks of one or two earlier
// clusters. An administrator may force a node to form a cluster without those that do not respond, or prepare a
// backup on a stopped one. Forming a cluster takes a while, in which a backup is restored if there is one.
type world struct {
	rng    *rand.Rand
	mutant formMutant
	nodes  []*machine
	backup bool
	// restores is set if administrators prepare backups on nodes.
	restores bool
	loss     float64
	next     int                 // cluster id
	founded  map[string]founding // by cluster ID
	trace    []string
	ends     bool   // all nodes ended in one cluster, as required; see usual
	broken   string // the violated invariant
}

type founding struct {
	by      int  // machine
	without bool // an administrator forced it, and not all listed nodes had responded
}

type machine struct {
	up      bool
	answer  Answer
	list    []int
	data    bool   // its disk has the state of an earlier cluster
	was     string // that cluster
	unasked []int
	facts   *Facts // answers received so far
	pending *Decision
	// Requests of an administrator: by a backup on the disk, or until the next start.
	prepared, forced bool
	announced        bool
	forming          *founding // the cluster that it is forming
}

// says returns the machine's identity.
func (m *machine) says() Answer {
	a := m.answer
	switch {
	case a.ClusterID != "":
	case m.prepared:
		a.Forms = ByRestore
	case m.forced:
		a.Forms = ByForce
	case m.announced:
		a.Forms = AsLowest
	}
	return a
}

// start resets everything that is not on the machine's disk.
func (m *machine) start() {
	m.up = true
	m.pending = nil
	m.facts = nil
	m.forced = false
	m.announced = false
	m.forming = nil
}

// ask gives m the answer of the next machine on its list.
func (w *world) ask(m *machine) {
	if m.facts == nil {
		m.facts = &Facts{Self: m.says(), List: make([]Entry, len(m.list))}
		m.unasked = slices.Clone(m.list)
		w.rng.Shuffle(len(m.unasked), func(i, k int) { m.unasked[i], m.unasked[k] = m.unasked[k], m.unasked[i] })
	}
	i := m.unasked[0]
	m.unasked = m.unasked[1:]
	o := w.nodes[i]
	place := ProbedAddress{Addr: netip.MustParseAddrPort(o.answer.Addr)}
	switch {
	case o == m:
		a := m.facts.Self
		place.Self, place.Answer = true, &a
	case o.up && w.rng.Float64() >= w.loss:
		a := o.says()
		place.Answer = &a
	}
	m.facts.List[slices.Index(m.list, i)] = Entry{Text: o.answer.Addr, Places: []ProbedAddress{place}}
}

// act carries out a decision and checks it.
func (w *world) act(m *machine) string {
	d := m.pending
	m.pending = nil
	if w.mutant != mutantLookedBefore || d.Do != Bootstrap {
		m.announced = d.Do == Announce || (d.Do == Bootstrap && w.mutant != mutantUnannounced)
	}
	switch d.Do {
	case Announce:
		return "says that it will form a cluster"
	case Bootstrap:
		w.check(m)
		m.forming = &founding{by: slices.Index(w.nodes, m), without: m.withoutSome() || (told(m.facts.Self) && len(m.list) < len(w.nodes))}
		return "begins to form a cluster"
	case Join:
		if m.prepared {
			w.break_("%s joins a cluster although a backup was prepared for it", m.answer.Addr)
		}
		for _, o := range w.nodes {
			if !o.up || o.answer.Addr != d.Addrs[0] || o.answer.ClusterID != d.ClusterID || w.rng.Float64() < w.loss {
				continue
			}
			if o.answer.ClusterName != m.answer.ClusterName {
				w.break_("a node of %q joins a cluster named %q", m.answer.ClusterName, o.answer.ClusterName)
			}
			if w.severalHeard(m) {
				w.break_("%s joins one of two clusters of one name", m.answer.Addr)
			}
			m.answer.ClusterID, m.answer.Replaces = d.ClusterID, d.Replaces
			return "joins " + d.ClusterID
		}
	}
	return "does not " + string(d.Do)
}

// form completes a Bootstrap.
func (w *world) form(m *machine) string {
	w.next++
	id, from := fmt.Sprint("c", w.next), ""
	w.founded[id] = *m.forming
	m.answer.ClusterID = id
	m.data = false
	m.forming = nil
	switch {
	case m.prepared:
		from = " from what was prepared"
	case w.backup:
		from = " from the newest backup"
	}
	m.prepared = false
	return "has formed " + id + from
}

// withoutSome reports whether m was forced to form a cluster and not all listed nodes have responded.
func (m *machine) withoutSome() bool {
	return told(m.facts.Self) && slices.ContainsFunc(m.facts.List, func(e Entry) bool { return e.Places[0].Answer == nil })
}

func (w *world) break_(format string, args ...any) {
	if w.broken == "" {
		w.broken = fmt.Sprintf(format, args...)
	}
}

// listed returns the other machines on m's list that have the same cluster name.
func (w *world) listed(m *machine) (out []*machine) {
	for _, i := range m.list {
		if o := w.nodes[i]; o != m && o.answer.ClusterName == m.answer.ClusterName {
			out = append(out, o)
		}
	}
	return out
}

func (w *world) severalHeard(m *machine) bool {
	ids := map[string]bool{}
	for _, e := range m.facts.List {
		for _, p := range e.Places {
			if p.Answer != nil && p.Answer.ClusterID != "" && p.Answer.ClusterName == m.answer.ClusterName {
				ids[p.Answer.ClusterID] = true
			}
		}
	}
	return len(ids) > 1
}

// check checks the invariants when m forms a cluster, and restores a backup if there is one.
func (w *world) check(m *machine) {
	if m.answer.ClusterID != "" {
		w.break_("%s forms a cluster over the data of its own disk", m.answer.Addr)
	}
	if !Role(m.answer.Role).Votes() {
		w.break_("a worker forms a cluster")
	}
	if m.answer.Incremented && !told(m.facts.Self) {
		w.break_("a node on a later port forms a cluster")
	}
	for _, o := range w.listed(m) {
		if o.data && !m.withoutSome() {
			w.break_("%s forms a cluster over the live data of %s", m.answer.Addr, o.answer.Addr)
		}
	}
	for _, e := range m.facts.List {
		for _, p := range e.Places {
			if p.Answer != nil && !p.Self && p.Answer.ClusterName == m.answer.ClusterName && p.Answer.ClusterID != "" {
				w.break_("%s forms a cluster although %s told it of one", m.answer.Addr, p.Answer.Addr)
			}
		}
	}
}

func (w *world) step() {
	i := w.rng.IntN(len(w.nodes))
	m := w.nodes[i]
	said := ""
	switch r := w.rng.IntN(20 + 4*len(w.nodes)); {
	case !m.up && !m.prepared && w.restores && m.answer.ClusterID == "" && Role(m.answer.Role).Votes() && w.rng.IntN(2) == 0:
		m.prepared = true
		said = "gets a backup to begin with"
	case !m.up:
		m.start()
		said = "starts"
	case r == 0:
		m.up = false
		said = "crashes"
		if w.rng.IntN(3) == 0 {
			m.answer.ClusterID = ""
			m.answer.Replaces = nil
			m.data = false
			m.prepared = false
			said = "crashes and loses its disk"
			for _, o := range w.nodes {
				if o.pending == nil {
					o.facts = nil // replacing a disk takes longer than one round of requests
				}
			}
		}
	case r == 1 && m.data && w.rng.IntN(2) == 0:
		w.next++
		m.answer.Replaces = append(slices.Clone(m.answer.Replaces), m.answer.ClusterID)
		m.answer.ClusterID = fmt.Sprint("r", w.next)
		m.start()
		said = "is recovered as " + m.answer.ClusterID + " and starts"
	case r == 2 && m.data && m.pending == nil:
		said = w.returns(m)
	case r == 1 && m.answer.ClusterID == "" && w.rng.IntN(4) == 0:
		m.forced = true
		said = "is told to form a cluster"
	case m.forming != nil:
		if w.rng.IntN(4) == 0 {
			said = w.form(m)
		}
	case m.pending != nil:
		said = w.act(m)
		m.facts = nil
	case m.answer.ClusterID != "" && w.mutant != mutantOwnDisk:
	case m.facts == nil || len(m.unasked) > 0:
		w.ask(m)
	default:
		d := w.decide(m)
		m.pending = &d
		said = fmt.Sprintf("decides to %s: %s", d.Do, d.Reason)
	}
	if said != "" {
		w.trace = append(w.trace, fmt.Sprintf("%s %s", m.answer.Addr, said))
	}
	w.split()
}

// split checks that the founders of two clusters do not list each other, unless an administrator forced one of
// them. Clusters from before the simulation are exempt, and must stay apart.
func (w *world) split() {
	here := map[string]founding{}
	for _, m := range w.nodes {
		if f, ok := w.founded[m.answer.ClusterID]; ok {
			here[m.answer.ClusterID] = f
		}
	}
	for x, a := range here {
		for y, b := range here {
			one, other := w.nodes[a.by], w.nodes[b.by]
			if x < y && a.by != b.by && !a.without && !b.without && one.answer.ClusterName == other.answer.ClusterName &&
				slices.Contains(one.list, b.by) && slices.Contains(other.list, a.by) {
				w.break_("%s and %s have formed two clusters", one.answer.Addr, other.answer.Addr)
			}
		}
	}
}

// newWorld creates a world. Most have one member list, one cluster name, and empty disks.
func newWorld(seed uint64, mutant formMutant) *world {
	rng := rand.New(rand.NewPCG(seed, 1))
	w := &world{rng: rng, mutant: mutant, founded: map[string]founding{}, backup: rng.IntN(2) == 0, loss: rng.Float64() * rng.Float64()}
	n := 1 + rng.IntN(5)
	all := rng.Perm(n)
	for i := range n {
		m := &machine{list: all, answer: Answer{ClusterName: "seatunnel", NodeID: fmt.Sprint("n", i), Role: string(Hybrid),
			// The order of addresses is unrelated to the order of the list.
			Addr: fmt.Sprintf("10.0.0.%d:5801", 1+(i*7+int(seed%5))%11)}}
		if i > 0 && rng.IntN(5) == 0 {
			m.answer.Role = string(Worker)
		}
		if n > 1 && rng.IntN(12) == 0 { // its list lacks one machine, maybe itself
			m.list = slices.DeleteFunc(slices.Clone(all), func(k int) bool { return k == all[0] })
		}
		if rng.IntN(15) == 0 {
			m.answer.ClusterName = "other"
		}
		m.answer.Incremented = i > 0 && rng.IntN(15) == 0
		w.nodes = append(w.nodes, m)
	}
	w.restores = rng.IntN(3) == 0
	switch rng.IntN(6) {
	case 0, 1: // an earlier cluster, some of whose disks are left
		for _, m := range w.nodes {
			if rng.IntN(2) == 0 {
				m.answer.ClusterID = "old"
				m.data = true
				m.was = "old"
			}
		}
	case 2: // two earlier clusters
		for _, m := range w.nodes {
			if k := rng.IntN(3); k > 0 {
				m.was = fmt.Sprint("old", k)
				m.answer.ClusterID, m.data = m.was, true
			}
		}
	}
	return w
}

// simulate returns the violated invariant and the events that led to it, and the world after a period without
// faults.
func simulate(seed uint64, mutant formMutant) (broken string, trace []string, w *world) {
	w = newWorld(seed, mutant)
	for range 80 * len(w.nodes) {
		w.step()
		if w.broken != "" {
			return w.broken, w.trace, w
		}
	}
	w.loss = 0
	for _, m := range w.nodes {
		m.start()
	}
	w.ends = w.usual()
	for range 8 {
		for _, m := range w.nodes {
			for m.answer.ClusterID == "" && (m.facts == nil || len(m.unasked) > 0) {
				w.ask(m)
			}
			if m.answer.ClusterID == "" {
				d := w.decide(m)
				m.pending = &d
				w.trace = append(w.trace, fmt.Sprintf("%s at last %s", m.answer.Addr, w.act(m)))
				m.facts = nil
				if m.forming != nil {
					w.trace = append(w.trace, fmt.Sprintf("%s at last %s", m.answer.Addr, w.form(m)))
				}
			}
		}
		w.split()
	}
	return w.broken, w.trace, w
}

// usual reports whether all machines have the same list, name, and past, at least one may form a cluster, and
// at most one is forced to. Then all must end in one cluster.
func (w *world) usual() bool {
	clusters := map[string]bool{}
	forms, told := false, 0
	for _, m := range w.nodes {
		if len(m.list) != len(w.nodes) || m.answer.ClusterName != "seatunnel" {
			return false
		}
		if m.prepared {
			told++
		}
		forms = forms || m.prepared || (Role(m.answer.Role).Votes() && !m.answer.Incremented) || m.answer.ClusterID != ""
		if m.answer.ClusterID != "" {
			clusters[m.answer.ClusterID] = true
		}
	}
	return forms && len(clusters)+told < 2
}

func (w *world) formed() bool {
	return !slices.ContainsFunc(w.nodes, func(m *machine) bool {
		return m.answer.ClusterID == "" || m.answer.ClusterID != w.nodes[0].answer.ClusterID
	})
}

// With all these faults, no two nodes that list each other each form a cluster, no backup is restored over live
// data, and clusters with different names stay apart. Without obstacles, the nodes do form a cluster.
func TestFormationKeepsClustersAndDataApart(t *testing.T) {
	t.Parallel()
	all := seeds.List(t, 10_000, 100_000)
	ended := 0
	for _, seed := range all {
		broken, trace, w := simulate(seed, soundForm)
		if broken != "" {
			seeds.Failed(t, seed)
			t.Fatalf("%s\n%s", broken, strings.Join(trace, "\n"))
		}
		if w.ends {
			ended++
			if !w.formed() {
				t.Fatalf("seed %d: not all are in one cluster in the end\n%s", seed, strings.Join(trace, "\n"))
			}
		}
	}
	if !seeds.Replaying() && ended < len(all)/4 {
		t.Errorf("only %d of %d seeds were to end with one cluster", ended, len(all))
	}
}

func TestSeedReplaysIdentically(t *testing.T) {
	t.Parallel()
	for seed := range uint64(50) {
		a, first, _ := simulate(seed, soundForm)
		b, second, _ := simulate(seed, soundForm)
		if a != b || !slices.Equal(first, second) {
			t.Fatalf("seed %d differs", seed)
		}
	}
}
