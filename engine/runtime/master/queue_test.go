package master

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

func busy(n *NodeSnapshot) { n.Info.Busy = true }

// starting adds jobs whose only pipeline was placed on a just now.
func (t *table) starting(count int) *table {
	for i := range count {
		t.job(fmt.Sprint("s", i), state.Running, streaming(1), placed(state.PipelineCreated, 0, onlyOnA))
	}
	return t
}

func onlyOnA(p *PipelineSnapshot) { delete(p.Placement, "chain-1") }

func TestANodeGetsTheNextStartWhenOneRunsFailsOrOnlyWaits(t *testing.T) {
	t.Parallel()
	const waits, begins = "next holds: waiting for its turn to start", "next/1 begins on a:5801"
	full := func(change ...func(*NodeSnapshot)) *table {
		return facts().node("a", change...).starting(fewestTurns).job("next", state.Running, streaming(1))
	}
	for name, c := range map[string]struct {
		*table
		want string
	}{
		"all turns are taken":       {full(), waits},
		"a larger node":             {full(processors(4)), begins},
		"one is half started":       {full().says("s0", "head", rpc.Running), waits},
		"one runs":                  {full().says("s0", "head", rpc.Running).says("s0", "chain-0", rpc.Running), begins},
		"one has failed":            {full().says("s0", "head", rpc.Failed).says("s0", "chain-0", rpc.Stopped), begins},
		"they wait for a server":    {full().after(time.Second), begins},
		"they wait for a processor": {full(busy).after(longStart), waits},
		"they hang on a busy node":  {full(busy).after(longStart + time.Second), begins},
	} {
		if got := c.show(); !strings.HasSuffix(got, c.want) {
			t.Errorf("%s: decided\n%s\nwant %s", name, got, c.want)
		}
	}
}

func TestResumingStreamsStartFirstAndFailingJobsLast(t *testing.T) {
	t.Parallel()
	ended := func(history state.FailureHistory) func(*JobSnapshot) {
		return placed(state.PipelineFailed, 2*time.Minute, onlyOnA, falls(history))
	}
	facts().node("a").starting(fewestTurns-2).
		job("failing", state.Running, streaming(1), ended(state.FailureHistory{Last: state.ReasonFailure, Failures: 2})).
		job("batch", state.Running).
		job("new", state.Running, streaming(1)).
		job("resumed", state.Running, streaming(1), ended(state.FailureHistory{Last: state.ReasonMoved})).
		want(t, "resumed/1 begins on a:5801\nbatch/1 begins on a:5801\nnew holds: waiting for its turn to start\nfailing holds: waiting for its turn to start")
}

func TestTheStartQueueRejectsNothingAndHoldsUpNoStop(t *testing.T) {
	t.Parallel()
	full := func() *table { return facts().node("a").starting(fewestTurns) }
	full().job("1", state.Pending).want(t, running)
	lost := placed(state.PipelineCanceled, 2*time.Minute, onlyOnA)
	full().job("1", state.Canceling, lost).want(t, "1/1 begins on a:5801")
	full().job("1", state.DoingSavepoint, lost).want(t, "1/1 begins on a:5801")
}

func TestALateNodeGetsItsShare(t *testing.T) {
	t.Parallel()
	f := facts().node("a").node("b")
	for i := range 60 {
		f.job(fmt.Sprint(i), state.Running, streaming(1))
	}
	f.step().step().node("c")
	for range 5 {
		f.step()
	}
	if got := fmt.Sprint(f.subtasks()); got != "[20 20 20]" {
		t.Errorf("the nodes have %s subtasks", got)
	}
}
