package node

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"seikan/appliance/testbed/wait"
)

// within is how long a loop may take to answer in tests: long enough for a busy machine.
const within = 20 * time.Second

func TestWatchdogNamesTheStuckLoop(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 1)
	s := c.nodes[0]
	p := s.Watchdog()
	if err := p.Check(within); err != nil {
		t.Fatal(err)
	}
	held, free := make(chan struct{}), make(chan struct{})
	p.worker.ask = func() error {
		close(held)
		<-free
		return nil
	}
	wait.For(t, "the check names the worker", func() bool { // on a busy machine, Raft or the master may time out first
		return strings.Contains(fmt.Sprint(p.Check(10*time.Millisecond)), "the worker hangs")
	})
	<-held
	p.worker.ask = func() error {
		t.Error("asked again while a question is under way")
		return nil
	}
	if err := p.Check(10 * time.Millisecond); err == nil {
		t.Fatal("it was fed while the first question had no answer")
	}
	close(free)
	if err := p.Check(within); err != nil {
		t.Fatalf("after it got on again: %v", err)
	}
}

func TestRaftMayStandStillOnlyWhileItTakesOverACopy(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		bytes, leads := int64(1), false
		live := func() error { return nil }
		stuck := func() error {
			<-t.Context().Done()
			return nil
		}
		p := &Watchdog{leads: func() bool { return leads }, bytes: func() int64 { return bytes },
			raft: probe{name: "Raft", ask: stuck}, master: probe{ask: live}, worker: probe{ask: live}}
		for _, step := range []struct {
			bytes int64
			leads bool
			alive bool
		}{{1, false, true}, {2, false, true}, {2, false, false}, {3, true, false}, {4, false, true}} {
			bytes, leads = step.bytes, step.leads
			if err := p.Check(within); (err == nil) != step.alive {
				t.Errorf("%+v: %v", step, err)
			}
		}
	})
}

func TestASlowDiskIsGivenTimeWhileANodeStarts(t *testing.T) {
	t.Parallel()
	for sync, want := range map[time.Duration]time.Duration{
		0:                      time.Second,
		5 * time.Millisecond:   time.Second,
		200 * time.Millisecond: 2 * time.Second,
		time.Hour:              10 * time.Second,
	} {
		p := &Watchdog{sync: func() time.Duration { return sync }}
		if got := p.Patience(); got != want {
			t.Errorf("on a disk that takes %v it is given %v, want %v", sync, got, want)
		}
	}
	c := startCluster(t, 1)
	if c.nodes[0].Watchdog().sync() <= 0 {
		t.Error("no delivery history for the disk of a node that has started")
	}
}

func TestAStepOfTheMasterThatDoesNotEndIsNoticed(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 1)
	wait.For(c.t, "the node is the master", func() bool {
		_, leads := c.nodes[0].Master.SinceLastStep()
		return leads
	})
	if ago, _ := c.nodes[0].Master.SinceLastStep(); ago > within {
		t.Errorf("the step got on %s ago", ago)
	}
	if ago := c.nodes[0].worker.SinceLastStep(); ago > within {
		t.Errorf("the worker looked %s ago", ago)
	}
}

func TestHealthNamesWhoIsWaitedFor(t *testing.T) {
	t.Parallel()
	c := &testCluster{t: t, dir: t.TempDir(), ports: freePorts(t, 2)}
	c.nodes = make([]*Server, 2)
	c.start(0)
	t.Cleanup(func() { c.nodes[0].Stop(context.Background()) })
	silent := "127.0.0.1:" + strconv.Itoa(c.ports[1])
	wait.For(c.t, "it says who is missing", func() bool { return strings.Contains(c.nodes[0].Health(t.Context()).Doing, silent) })
	if h := c.nodes[0].Health(t.Context()); h.Ready {
		t.Errorf("ready without a cluster: %+v", h)
	}
	c.start(1)
	t.Cleanup(func() { c.nodes[1].Stop(context.Background()) })
	c.waitReady(2)
	wait.For(c.t, "it is ready", func() bool { return c.nodes[0].Health(t.Context()).Ready })
	if h := c.nodes[0].Health(t.Context()); !strings.Contains(h.Doing, "master") {
		t.Errorf("%+v", h)
	}
}
