//go:build lifecycle

package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/clock"
	"seikan/appliance/testbed/lifecycle/model"
	"seikan/appliance/testbed/wait"
)

// This file has the job that loads by period on a schedule. Nobody starts it: the nodes' clocks are set to the next hour.

// periods gives each ID of the source a time.
type periods struct {
	first  time.Time // when the period of the lowest IDs begins
	length time.Duration
	ids    int // how many consecutive IDs belong to one period
}

func (s scenario) scheduledPeriods() bool { return s.mode == model.Periods && s.has("schedule") }

// newPeriods returns days of the past for a backfill. For a schedule, it returns hours, of which the first is half over.
func (s scenario) newPeriods() periods {
	if s.scheduledPeriods() {
		return periods{time.Now().UTC().Add(-time.Hour / 2).Truncate(time.Minute), time.Hour, 400}
	}
	return periods{firstDay, 24 * time.Hour, dayRows}
}

// condition selects the rows of a run's period.
func (p periods) condition() string {
	at := fmt.Sprintf("timestamptz '%s' + (id - 1) / %d * interval '%.0f hours'", p.first.Format(time.RFC3339), p.ids, p.length.Hours())
	return fmt.Sprintf("where %s >= '${run_period_start}' and %[1]s < '${run_period_end}'", at)
}

func (p periods) schedule() string { return fmt.Sprint(p.first.Minute(), " * * * *") }

// endPeriod gives later rows to the next period, and returns when that begins.
func (c *cluster) endPeriod() time.Time {
	c.nextPeriod++
	c.revision = c.nextPeriod * c.periods.ids
	return c.periods.first.Add(time.Duration(c.nextPeriod) * c.periods.length)
}

// tick lets the time of the next scheduled start come.
func (c *cluster) tick() {
	start := c.endPeriod()
	c.Logf("period %d ends", c.nextPeriod)
	c.ahead = time.Until(start) + time.Second
	ctx, cancel := context.WithTimeout(c.Context(), wait.Timeout)
	defer cancel()
	for _, n := range c.nodes.Nodes {
		if n.Running() {
			wall, err := clock.Of(n.PID())
			c.check(err)
			c.check(errors.Join(wall.Shift(ctx, c.ahead), wall.Close()))
		}
	}
	c.revive()
	wait.For(c.trial, "the schedule notices its start", func() bool { return c.savedJob().NextStart > start.UnixMilli() })
	noticed := time.Now()
	wait.For(c.trial, "a run begins", func() bool { return len(c.runs()) > 0 || time.Since(noticed) > catchUpTime })
}

// startNode starts a node with the clock of the others.
func (c *cluster) startNode(n *testbed.Node) {
	if c.ahead == 0 {
		n.Start()
		return
	}
	n.StartWith(func(cmd *exec.Cmd) error {
		// This is what the script does. The clock would not survive its exec.
		dir, script := filepath.Split(cmd.Path)
		cmd.Path = filepath.Join(dir, "seikan")
		cmd.Args = slices.Concat([]string{cmd.Path, script}, cmd.Args[1:])
		return clock.Start(cmd, c.ahead)
	})
}

// missPeriods keeps all nodes down during two scheduled starts, and until the third.
func (p *play) missPeriods() {
	if p.last.ID == "" {
		p.start()
	}
	p.await()
	for _, n := range p.cluster.nodes.Nodes {
		n.Kill()
	}
	for range 2 {
		p.write(nil, p.newItems(batchRows/2))
		p.cluster.endPeriod()
	}
	p.write(nil, p.newItems(batchRows/2))
	p.start()
}

// catchUpTime is how long a job that lacks periods may stand still between two runs.
const catchUpTime = 10 * patience

// awaitPeriods waits until the job has all periods, a run has not finished, or no further one begins.
func (p *play) awaitPeriods() {
	p.eachLink((*link).release) // a further run may begin after the user has stopped watching
	active := time.Now()
	wait.For(p.trial, "the job catches up", func() bool {
		if !p.host.ended() {
			active = time.Now()
			return false
		}
		runs := p.host.runs()
		if len(runs) > 0 && runs[0].Status != "FINISHED" {
			return true
		}
		leg := p.leg
		leg.After = p.readTargets()
		limit := catchUpTime
		if len(runs) > 0 && p.model.Awaited(leg) == nil { // a period without rows may follow
			limit = patience
		}
		return time.Since(active) > limit
	})
}

// lacksPeriod reports whether the saved job says that it has not delivered a period.
func (p *play) lacksPeriod() bool {
	return p.scheduledPeriods() && p.cluster.savedJob().MissingSince != 0
}

// periodAdvice is how seikan job backfill lists a period that waits until the user has deleted its rows.
var periodAdvice = regexp.MustCompile(`-i '(run_period_start=([^']+))' -i '(run_period_end=[^']+)'\s.*delete`)

// repeatPeriod deletes the rows of the oldest period that waits for the user, and lets the next start load it.
func (p *play) repeatPeriod() {
	listed, err := p.cluster.node.Home.Command("seikan", "job", "backfill", p.jobName).CombinedOutput()
	advice := periodAdvice.FindStringSubmatch(string(listed))
	if err != nil || advice == nil {
		p.fail("stuck", "a period is missing without a remedy: %s", listed)
	}
	start, err := time.Parse("2006-01-02 15:04:05-07:00", advice[2])
	p.check(err)
	first := int(start.Sub(p.periods.first)/p.periods.length)*p.periods.ids + 1
	for _, t := range p.outputs {
		t.remove(first, first+p.periods.ids-1)
	}
	p.noteTargets()
	p.next.flags = []string{"-i", advice[1], "-i", advice[3]}
}

// restartBackfill deletes the rows of the period at which a backfill has stopped, and lets the next one begin there.
func (p *play) restartBackfill() {
	c := p.cluster
	c.nextPeriod = c.backfilled + c.savedJob().Backfill.Done
	p.check(c.jobs("backfill", p.jobName, "--cancel"))
	first := c.nextPeriod*p.periods.ids + 1
	for _, t := range p.outputs {
		t.remove(first, first+p.periods.ids-1)
	}
	p.noteTargets()
}
