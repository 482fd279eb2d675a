package history

import (
	"context"
	"log/slog"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/db/views"
)

// audited records an action of each user.
func (p *bygone) audited(users ...string) {
	p.t.Helper()
	for _, user := range users {
		if err := p.rows(p.store).Audit(p.t.Context(), state.SignedIn, "", state.AuditDetail{Actor: state.Actor{Name: user}}); err != nil {
			p.t.Fatal(err)
		}
	}
}

// expireEvents lets retention delete all events but the newest.
func (p *bygone) expireEvents() {
	p.t.Helper()
	p.now = p.now.Add(2 * time.Hour)
	if err := p.retention(p.store, p.blobs).Pass(p.t.Context()); err != nil {
		p.t.Fatal(err)
	}
}

// restore turns the state into a backup that has one event and no restored incarnation, and begins an incarnation.
func (p *bygone) restore(incarnation string) {
	p.t.Helper()
	p.now = p.now.Add(time.Minute)
	_, err := p.store.Write(p.t.Context(), db.S("DELETE FROM event WHERE id > 1"), db.S("DELETE FROM incarnation WHERE restored_from <> ''"))
	if err == nil {
		err = p.rows(p.store).AfterRestore(p.t.Context(), state.RestoredState{Incarnation: incarnation, From: "backup"})
	}
	if err != nil {
		p.t.Fatal(err)
	}
}

// poller reads the events of any node as the manual says.
type poller struct {
	last   string
	actors []string
}

func (p *poller) poll(c *copied) {
	c.t.Helper()
	newer := " FROM events WHERE event_no > " + p.last + " ORDER BY event_no"
	actors, err := lines(c.t.Context(), c.read, "SELECT actor"+newer)
	if err != nil {
		c.t.Fatal(err)
	}
	numbers, err := lines(c.t.Context(), c.read, "SELECT event_no"+newer)
	if err != nil {
		c.t.Fatal(err)
	}
	p.actors = append(p.actors, actors...)
	if len(numbers) > 0 {
		p.last = numbers[len(numbers)-1]
	}
}

func (p *poller) expect(c *copied, actors ...string) {
	c.t.Helper()
	p.poll(c)
	if !slices.Equal(p.actors, actors) {
		c.t.Fatalf("the poller has %v, want %v", p.actors, actors)
	}
}

func numbered(n int) (names []string) {
	for i := range n {
		names = append(names, strconv.Itoa(i))
	}
	return names
}

func TestAPollerSeesNoEventBeforeTheEarlierOnes(t *testing.T) {
	t.Parallel()
	c, p := newCopied(t, 0), &poller{last: "0"}
	users := numbered(12) // as text, 10 would sort before 9
	c.past.audited(users[:9]...)
	if err := c.start(t.Context()); err != nil { // a new file copies new events first
		t.Fatal(err)
	}
	c.past.audited(users[9])
	if err := c.Copy.pass(t.Context()); err != nil {
		t.Fatal(err)
	}
	c.expect("SELECT actor, event_no FROM events", "9 <nil>")
	p.expect(c)
	c.pass()
	p.expect(c, users[:10]...)

	c.reopen()
	c.past.audited(users[10:]...)
	count := state.Event{At: c.past.now.Add(-countFor), Kind: state.AuditKind, Message: state.HistoryQueried, Detail: `{"actor":"late"}`}
	if err := c.Jobs.AddEvents(t.Context(), []state.Event{count}); err != nil {
		t.Fatal(err)
	}
	c.pass()
	p.expect(c, append(users, "late")...)
}

func TestAPollerMissesNothingAfterRestores(t *testing.T) {
	t.Parallel()
	c, p := newCopied(t, 0), &poller{last: "0"}
	if err := c.Jobs.BeginIncarnation(t.Context(), "first"); err != nil {
		t.Fatal(err)
	}
	c.past.audited("a", "b", "c")
	c.pass()
	p.expect(c, "a", "b", "c")

	c.past.restore("second")                  // while the copy runs
	c.past.now = c.past.now.Add(-time.Second) // the clock of another node
	c.past.audited("d", "e")
	c.pass()
	p.expect(c, "a", "b", "c", "d", "e")

	c.past.restore("third") // the same backup again
	c.past.audited("f")
	c.reopen()
	c.pass()
	p.expect(c, "a", "b", "c", "d", "e", "f")
}

func TestIncarnationsOfEarlierReleasesKeepTheirNumbers(t *testing.T) {
	t.Parallel()
	c := newCopied(t, 0)
	if err := c.Jobs.BeginIncarnation(t.Context(), "first"); err != nil {
		t.Fatal(err)
	}
	c.past.audited("a")
	c.past.restore("second")
	c.past.audited("b")
	if _, err := c.past.store.Write(t.Context(), db.S("DELETE FROM incarnation_start")); err != nil {
		t.Fatal(err)
	}
	c.pass()
	c.expect("SELECT event_id, event_no FROM events ORDER BY event_no", "1 1", "1099511627778 1099511627778")
}

func TestAPollerWaitsForEventsThatOnlyAnotherNodeHas(t *testing.T) {
	t.Parallel()
	behind, p := newCopied(t, 0), &poller{last: "0"}
	past := behind.past
	other := &copied{t: t, past: past, path: filepath.Join(t.TempDir(), views.File)}
	other.reopen()
	past.audited("a")
	behind.pass()
	p.expect(behind, "a")
	past.audited("b", "c")
	other.pass()
	past.expireEvents()

	ctx := t.Context()
	behind.missed = func(ctx context.Context) error { return widenGap(ctx, behind.To) }
	behind.pass()
	behind.expect("SELECT actor FROM events ORDER BY event_ms", "a", "c")
	p.expect(behind, "a")

	since, err := findGap(ctx, behind.To, past.now)
	if err != nil || since.IsZero() {
		t.Fatalf("there is no gap: %v", err)
	}
	past.audited("d") // which the other node copies first
	other.pass()
	part := filepath.Join(t.TempDir(), "part")
	if err := views.Extract(ctx, other.path, part, "1.2.3", since, past.now.Add(time.Second)); err != nil {
		t.Fatal(err)
	}
	if err := behind.To.Merge(ctx, part); err != nil {
		t.Fatal(err)
	}
	k := &Keeper{Copy: behind.Copy, Gap: &Gap{}, Log: slog.New(slog.DiscardHandler)}
	if err := k.merge(ctx); err != nil { // notes that the gap is filled
		t.Fatal(err)
	}
	p.expect(behind, "a", "b", "c")
	p.expect(other, "a", "b", "c", "d")
}
