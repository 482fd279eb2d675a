package task

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
)

// folder finds files in batches of 64, as file sources do.
type folder struct {
	files, found int
	asked        int
	again        time.Duration
	most         int // splits waiting at once
	waiting      func() int
}

func (f *folder) Discover(context.Context) (plugin.Discovery, error) {
	var d plugin.Discovery
	f.asked++
	for range 64 {
		if f.found == f.files {
			d.Done = f.again == 0
			break
		}
		d.Splits = append(d.Splits, plugin.Split{ID: fmt.Sprint(f.found)})
		f.found++
	}
	d.Again = f.again
	f.most = max(f.most, f.waiting()+len(d.Splits))
	return d, nil
}

func (f *folder) Snapshot() (plugin.State, error) { return plugin.State{}, nil }
func (f *folder) Close() error                    { return nil }

// A source that has more does not wait between batches, and never runs far ahead of its readers.
func TestDiscoveryPausesOnlyWithoutSplits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := &folder{files: 10_000}
		e := NewEnumeration(f, 2, checkpoint.Enumeration{})
		f.waiting = func() int {
			e.mu.Lock()
			defer e.mu.Unlock()
			return len(e.waiting)
		}
		began := time.Now()
		done := make(chan error, 1)
		go func() { done <- e.Run(t.Context()) }()
		for next := 0; next < f.files; {
			changed := e.Changed()
			s, ok, _ := e.Next(t.Context(), 0, 0)
			if !ok {
				<-changed
				continue
			}
			if s.ID != fmt.Sprint(next) {
				t.Fatalf("split %s comes in place of %d", s.ID, next)
			}
			e.Finished(s.ID, record.Position{Done: true}, 0)
			next++
		}
		if err := <-done; err != nil || !e.Drained() {
			t.Errorf("drained: %v, %v", e.Drained(), err)
		}
		if paused := time.Since(began) / time.Second; paused > 0 {
			t.Errorf("%d pauses of a second for %d files", paused, f.files)
		}
		if f.most > maxWaitingSplits+64 {
			t.Errorf("%d splits waited at once, the bound is %d", f.most, maxWaitingSplits)
		}
	})
}

func TestDiscoveryPausesAsLongAsTheSourceSays(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := &folder{files: 100, again: time.Minute, waiting: func() int { return 0 }}
		e := NewEnumeration(f, 1, checkpoint.Enumeration{})
		ctx, cancel := context.WithTimeout(t.Context(), 150*time.Second)
		defer cancel()
		if err := e.Run(ctx); err != context.DeadlineExceeded {
			t.Error(err)
		}
		if f.found != 100 || f.asked != 3 {
			t.Errorf("found %d of 100 files, asked %d times in two and a half minutes", f.found, f.asked)
		}
	})
}

// TestFinishedSplitsAreForgotten: a job without checkpoints may have millions. One that was taken
// after a barrier belongs into the snapshot of that barrier, however soon it is read.
func TestFinishedSplitsAreForgotten(t *testing.T) {
	t.Parallel()
	e := NewEnumeration(nil, 1, checkpoint.Enumeration{Done: true, Splits: []plugin.Split{{ID: "a"}, {ID: "b"}, {ID: "c"}}})
	read := func(passed int64) {
		t.Helper()
		s, ok, err := e.Next(t.Context(), 0, passed)
		if !ok || err != nil {
			t.Fatal(ok, err)
		}
		e.Finished(s.ID, record.Position{Done: true}, passed)
	}
	kept := func(n int) {
		t.Helper()
		if len(e.assigned) != n {
			t.Errorf("%d splits are remembered, not %d", len(e.assigned), n)
		}
	}
	read(0)
	kept(0)
	read(7) // its reader had passed barrier 7, of which others have yet to answer
	kept(1)
	if s := e.Snapshot(7); len(s.Splits) != 2 {
		t.Errorf("the snapshot has %v, not b and c", s.Splits)
	}
	e.Snapshot(8)
	kept(0)
	read(8)
	kept(0)
}

// follower reads two parts of a table, and then the log from where they ended.
type follower struct {
	Ends  map[string]int64
	Found bool
}

func (f *follower) SplitsRead(_ context.Context, splits []plugin.Split) error {
	for _, s := range splits {
		f.Ends[s.ID] = s.At.Rows
	}
	return nil
}

func (f *follower) Discover(context.Context) (plugin.Discovery, error) {
	switch {
	case !f.Found:
		f.Found = true
		return plugin.Discovery{Splits: []plugin.Split{{ID: "a"}, {ID: "b"}}, Again: time.Hour}, nil
	case len(f.Ends) < 2:
		return plugin.Discovery{Again: time.Hour}, nil
	}
	return plugin.Discovery{Splits: []plugin.Split{{ID: "log", At: record.Position{Rows: min(f.Ends["a"], f.Ends["b"])}}}, Done: true}, nil
}

func (f *follower) Snapshot() (plugin.State, error) {
	text, err := json.Marshal(f)
	return plugin.State{Data: text}, err
}
func (f *follower) Close() error { return nil }

// A source learns where its splits ended, also if a checkpoint is taken and restored at any moment in between.
func TestSourceLearnsWhereSplitsEnded(t *testing.T) {
	t.Parallel()
	ends := map[string]int64{"a": 70, "b": 50}
	for restored := range 8 {
		synctest.Test(t, func(t *testing.T) {
			f := &follower{Ends: map[string]int64{}}
			e := NewEnumeration(f, 1, checkpoint.Enumeration{})
			run := func() {
				go func(e *Enumeration) { _ = e.Run(t.Context()) }(e)
			}
			step, barrier := 0, int64(0)
			// restore continues the enumeration of a checkpoint, at one of the steps, before or after the source has heard the news.
			restore := func() {
				step++
				if step != restored {
					return
				}
				barrier++
				saved := e.Snapshot(barrier)
				f = &follower{}
				if err := json.Unmarshal(saved.State.Data, f); err != nil {
					t.Fatal(err)
				}
				e = NewEnumeration(f, 1, saved)
				run()
			}
			run()
			synctest.Wait()
			for log := false; !log; {
				restore()
				s, ok, _ := e.Next(t.Context(), 0, barrier)
				if !ok {
					t.Fatalf("no split after %v (restored at step %d)", f.Ends, restored)
				}
				log = s.ID == "log"
				if log {
					if s.At.Rows != 50 {
						t.Errorf("the log is read from %d", s.At.Rows)
					}
					break
				}
				end := record.Position{Rows: ends[s.ID], Done: true}
				if s.At.Done && s.At.Rows != end.Rows {
					t.Errorf("%s is restored at %v", s.ID, s.At)
				}
				e.Finished(s.ID, end, barrier)
				restore()
				synctest.Wait()
			}
		})
	}
}

func TestSplitsMayWaitForAllSubtasks(t *testing.T) {
	e := NewEnumeration(nil, 2, checkpoint.Enumeration{Done: true, Splits: []plugin.Split{{ID: "a"}, {ID: "b"}}})
	e.awaitAllSubtasks()
	if _, ok, _ := e.Next(t.Context(), 0, 0); ok {
		t.Fatal("a subtask has got a split while another one may still fail to connect")
	}
	changed := e.Changed()
	if _, ok, _ := e.Next(t.Context(), 1, 0); !ok {
		t.Fatal("the last subtask has got no split")
	}
	<-changed
	if _, ok, _ := e.Next(t.Context(), 0, 0); !ok {
		t.Error("the first subtask has got no split")
	}
}
