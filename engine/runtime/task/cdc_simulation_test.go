package task

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"seikan/appliance/testbed/seeds"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/clock"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

var guarantees = []plugin.Guarantee{plugin.Idempotent, plugin.TwoPhaseCommit, plugin.Ledger}

// copying is a job that copies the tables of a simulatedDatabase and follows their changes.
type copying struct {
	*pipeline
	d      *simulatedDatabase
	target *simulatedTarget
	random *rand.Rand
	tables []string
	policy cdc.Policy
	wrong  []string
}

func newCopying(t *testing.T, seed uint64, g plugin.Guarantee) *copying {
	random := rand.New(rand.NewPCG(seed, 0))
	c := &copying{pipeline: newPipeline(t, &fakeSource{schema: table("unused")}, 1+random.IntN(3)), random: random, target: newTarget(g), tables: []string{"a", "b"}, policy: cdc.Evolve}
	c.d = newDatabase(rand.New(rand.NewPCG(seed, 1)), "a", "b", "other")
	c.interval = time.Duration(max(1, random.IntN(400))) * time.Millisecond
	c.timeout = time.Minute
	c.d.oldValues = g != plugin.Idempotent
	c.d.broken = func() bool { return c.d.number(500) == 0 }
	c.rows.recorded = func(int64) error { // the answer is lost
		if c.d.number(20) == 0 {
			return errTest
		}
		return nil
	}
	return c
}

// plan makes the plan of the next attempt, with the tables as they are.
func (c *copying) plan() {
	capture := c.d.capture(c.tables...)
	source := cdc.NewSource(cdc.Config{Database: c.d, Capture: capture, Changes: c.policy})
	node := &plan.SinkNode{Action: "Sink[0]-Target", Inputs: []int{0}, Replicas: 1, Guarantee: c.target.guarantee, Factory: &plugin.SinkFactory{Spec: &option.Spec{Name: "Target"}}}
	for _, s := range capture.schemas {
		node.Tables = append(node.Tables, plan.SinkTable{Table: s.Table(), Schema: s, ResolvedSink: plugin.ResolveSink(c.target.sink(s))})
	}
	old := c.pipeline.plan.Pipelines[0]
	p := &plan.Pipeline{ID: old.ID, Parallelism: old.Parallelism} // a pipeline caches what follows from its tables
	c.pipeline.plan.Pipelines[0] = p
	p.Source = &plan.SourceNode{Action: "Source[0]-CDC", ResolvedSource: plugin.ResolveSource(source), Tables: capture.schemas}
	p.Sinks = []*plan.SinkNode{node}
}

// attempt runs the job until it is killed after a time.
func (c *copying) attempt(life time.Duration) {
	c.plan()
	ctx, cancel := context.WithTimeout(c.t.Context(), life)
	defer cancel()
	a := c.next()
	if c.d.mutant == noHandover {
		go a.skipHandover(ctx)
	}
	if _, err := a.Run(ctx); err != nil && ctx.Err() == nil && !strings.Contains(err.Error(), errTest.Error()) {
		c.wrong = append(c.wrong, err.Error())
	}
}

// catchUp runs the job without faults, for long enough to reach the end of the log. Lost answers could postpone its checkpoints for any time.
func (c *copying) catchUp() {
	broken, recorded := c.d.broken, c.rows.recorded
	c.d.broken, c.rows.recorded = nil, nil
	c.attempt(5 * time.Second)
	c.d.broken, c.rows.recorded = broken, recorded
}

// skipHandover lets the source continue without a checkpoint.
func (a *Attempt) skipHandover(ctx context.Context) {
	for clock.Sleep(ctx, time.Microsecond) == nil { // until there is an enumeration
		a.mu.Lock()
		e := a.enumeration
		a.mu.Unlock()
		if e != nil {
			e.mu.Lock()
			e.handover.saved = false
			e.mu.Unlock()
			return
		}
	}
}

// regroup removes a table from the job, or adds one, or both.
func (c *copying) regroup(crash func()) {
	if c.random.IntN(3) == 0 {
		c.savepoint()
		c.tables = []string{"b"}
		crash()
		c.catchUp()
		c.savepoint()
		delete(c.target.tables, "a")
	}
	if c.random.IntN(3) > 0 {
		c.savepoint()
		c.d.mu.Lock()
		c.d.added = []string{"other", "a"}
		c.d.mu.Unlock()
		c.tables = []string{"b", "other", "a"}[:2+c.random.IntN(2)]
		crash()
	}
}

// savepoint stops the job so that everything is committed.
func (c *copying) savepoint() {
	c.plan()
	a := c.next()
	ctx, cancel := context.WithCancel(c.t.Context())
	go func() { // an attempt that is still being prepared ignores the request
		for clock.Sleep(ctx, time.Duration(c.d.number(500))*time.Millisecond) == nil {
			a.Savepoint()
		}
	}()
	kind, err := a.Run(ctx)
	cancel()
	switch {
	case err != nil && strings.Contains(err.Error(), errTest.Error()):
		c.savepoint()
	case err != nil || kind != record.Savepoint:
		c.wrong = append(c.wrong, fmt.Sprint(kind, err))
	}
}

// equal reports whether the target has the rows of the source.
func (c *copying) equal() error {
	c.d.mu.Lock()
	defer c.d.mu.Unlock()
	c.target.mu.Lock()
	defer c.target.mu.Unlock()
	for n, s := range c.d.schemas {
		if !slices.Contains(c.tables, s.Table()) {
			continue
		}
		want, got := c.d.rows[n], c.target.tables[s.Table()]
		if c.policy == cdc.Discard {
			want = maps.Clone(want)
			for id, row := range want {
				want[id] = values{"id": id, "v": row["v"]}
			}
		}
		for _, row := range got { // the log tells of dropped columns only with the next change
			maps.DeleteFunc(row, func(name string, _ int64) bool { return s.Index(name) < 0 })
		}
		if !maps.EqualFunc(want, got, maps.Equal) {
			return fmt.Errorf("table %s: %d rows in the source and %d in the target, or other ones", s.Table(), len(want), len(got))
		}
	}
	return nil
}

// run copies while the tables change and the job is killed repeatedly, and returns what is wrong at the end.
func (c *copying) run() []string {
	working, stop := context.WithCancel(c.t.Context())
	defer stop()
	ended := make(chan struct{})
	for range 3 {
		go func() {
			for working.Err() == nil {
				c.d.change()
				if c.d.number(200) == 0 {
					c.d.alter()
				}
			}
			ended <- struct{}{}
		}()
	}
	crash := func() {
		for range c.random.IntN(5) {
			c.attempt(time.Duration(c.random.IntN(1500)) * time.Millisecond)
		}
	}
	crash()
	if c.policy == cdc.Evolve {
		c.regroup(crash)
	}
	go func() {
		c.d.takes(2000)
		stop()
	}()
	c.attempt(5 * time.Second)
	for range 3 {
		<-ended
	}
	return c.finish()
}

// finish lets the job catch up with tables that no longer change, and returns what is wrong then.
func (c *copying) finish() []string {
	c.catchUp()
	c.wrong = append(c.wrong, c.target.problems...)
	if err := c.equal(); err != nil {
		c.wrong = append(c.wrong, err.Error())
	}
	return c.wrong
}

// seedCount returns how many seeds to play. Short runs, such as those with the race detector, leave all but one to the release check.
func seedCount(usual int) int {
	if testing.Short() {
		return seeds.Of(1, usual)
	}
	return usual
}

// TestCopyIsEqual: whatever happens, the target has the rows of the source at the end, and each change has arrived once where the
// target can tell.
func TestCopyIsEqual(t *testing.T) {
	t.Parallel()
	for _, g := range guarantees {
		t.Run(fmt.Sprint(g), func(t *testing.T) {
			seeds.Each(t, seedCount(seeds.Of(3, 6)), 600, func(t *testing.T, seed uint64) {
				synctest.Test(t, func(t *testing.T) {
					if wrong := newCopying(t, seed, g).run(); len(wrong) > 0 {
						t.Errorf("%d problems, such as %s", len(wrong), wrong[0])
					}
				})
			})
		})
	}
}

// TestTargetKeepsItsColumns: with the policy discard, columns may come and go in the source.
func TestTargetKeepsItsColumns(t *testing.T) {
	t.Parallel()
	for _, g := range []plugin.Guarantee{plugin.Idempotent, plugin.Ledger} {
		t.Run(fmt.Sprint(g), func(t *testing.T) {
			seeds.Each(t, seedCount(3), 300, func(t *testing.T, seed uint64) {
				synctest.Test(t, func(t *testing.T) {
					c := newCopying(t, seed, g)
					c.policy = cdc.Discard
					if wrong := c.run(); len(wrong) > 0 {
						t.Errorf("%d problems, such as %s", len(wrong), wrong[0])
					}
				})
			})
		})
	}
}

// TestSimulationFindsMistakes: each of these mistakes has been made in real programs.
func TestSimulationFindsMistakes(t *testing.T) {
	t.Parallel()
	for _, m := range []mutant{marksByPosition, movedAsOne, noHandover} {
		t.Run(string(m), func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(100) {
				var wrong []string
				synctest.Test(t, func(t *testing.T) {
					c := newCopying(t, seed, plugin.Ledger)
					c.d.mutant = m
					wrong = c.run()
				})
				if len(wrong) > 0 {
					t.Logf("found in run %d: %s", seed, wrong[0])
					return
				}
			}
			t.Error("not found in 100 runs")
		})
	}
}
