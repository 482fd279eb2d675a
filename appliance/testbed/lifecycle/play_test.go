//go:build lifecycle

package lifecycle

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"seikan/appliance/testbed/lifecycle/model"
	"seikan/appliance/testbed/wait"
)

// play is the user who lives through a scenario, and tells the model what can be seen.
type play struct {
	*trial
	scenario
	site    *site
	name    string // of what the job has on the shared servers
	env     []string
	input   source
	outputs []target
	host    host
	cluster *cluster // the host, if it is one
	model   *model.Model

	database     *database // of the source
	warehouse    *database // of the targets, often the same
	databases    int       // how many were created
	installation []string  // the statements that have prepared the targets' database

	jobName     string
	stateName   string            // the state directory without a cluster
	spellings   map[string]string // the present name of each address or database that has got another one
	connections [][]string        // the arguments of seikan connection set
	connected   []string          // those that the host has got

	items    []item // of the source
	revision int
	periods  periods
	pending  bool // the source has changed in a way that the next start must see, even without new rows
	open     bool // a transaction of the source is open
	widened  bool // the source has got a column
	edits    int
	vouched  bool // the file of a saved job says that its source is the same

	leg        model.Leg
	running    bool // the leg has not been judged
	expected   bool // an event explains it if the leg does not complete
	complete   bool // the last leg has completed
	unfinished bool // the last leg has ended before that
	traceless  bool // the host has lost all that it knew of the job, which has not run since
	visiting   bool // the leg uses a second state directory, and a refusal sends the user back to the first
	last       run
	next       remedy
	remedies   int // that were followed since the last event
}

func newPlay(t *trial, shared *site, s scenario) *play {
	p := &play{trial: t, scenario: s, site: shared, name: fmt.Sprintf("life%012x", rand.Uint64N(1<<48)), model: model.New(s.promises())}
	p.jobName, p.stateName = p.name, "state"
	p.spellings = map[string]string{}
	p.periods = s.newPeriods()
	p.input = sourceMakers[s.source](p)
	for i, kind := range s.targets {
		p.outputs = append(p.outputs, p.newTarget(fmt.Sprint("t", i+1), kind))
	}
	p.write(nil, p.newItems(runRows))
	p.leg.After = p.readTargets()
	p.host = &machine{play: p}
	if s.onCluster() {
		p.cluster = newCluster(p)
		p.host = p.cluster
	}
	return p
}

// all plays the steps. Then the job must get going again, and deliver what is left.
func (p *play) all() {
	ended := false
	defer func() {
		p.trial.outcome = p.model.Outcome()
		p.trial.outcome.Wrong = p.trial.outcome.Wrong || !ended
	}()
	for _, s := range p.steps {
		p.take(s)
	}
	if p.complete && !p.pending && p.mode.Advances() {
		p.write(nil, p.newItems(batchRows))
	}
	p.start()
	p.finish()
	if p.mode.Advances() { // a resumed run leaves the newest rows to the next one
		p.start()
		p.finish()
	}
	p.checkBystanders()
	ended = true
}

func (p *play) readTargets() (rows [][]model.Row) {
	for _, t := range p.outputs {
		rows = append(rows, p.decode(t.read()))
	}
	return rows
}

// start begins a leg, unless one is running.
func (p *play) start() {
	if p.running {
		return
	}
	sources := [][]model.Row{p.sourceRows()}
	if p.continuous() { // a log also has what happened while the job was down
		sources = p.leg.Sources
	}
	p.leg = model.Leg{Sources: sources, Before: p.leg.After, Open: p.open, Disturbances: p.leg.Disturbances}
	p.running, p.complete = true, false
	p.pending = false
	p.setConnections()
	p.host.start(p.next)
	p.next = remedy{}
}

// finish lets the job complete a leg, by further starts and remedies if necessary.
func (p *play) finish() {
	for !p.complete || p.pending {
		p.start()
		if p.continuous() {
			p.catchUp()
		}
		p.await()
	}
}

// catchUp waits until the targets of a continuous job have a new row and all before it, and stops the job with a savepoint.
func (p *play) catchUp() {
	p.write(nil, p.newItems(1))
	err := wait.Poll(func() error {
		if p.host.ended() {
			return nil
		}
		p.leg.After = p.readTargets()
		if awaited := p.model.Awaited(p.leg); awaited != nil {
			return fmt.Errorf("the job does not catch up: %v", awaited)
		}
		p.leg.Complete = true
		return nil
	})
	if err != nil {
		p.fail("missing", "%v", err)
	}
	p.stopJob(true)
}

// stopJob cancels the job or takes a savepoint, unless the job ends first.
func (p *play) stopJob(savepoint bool) {
	wait.NoError(p.trial, "the job is stopped", func() error {
		if p.host.ended() {
			return nil
		}
		runs := p.host.runs()
		at := slices.IndexFunc(runs, run.active)
		if at < 0 {
			return fmt.Errorf("no run is active: %v", runs)
		}
		return p.host.stop(runs[at].ID, savepoint)
	})
}

// await waits for the end of the leg, and judges it. After a failure that no event explains, it looks for the remedy.
func (p *play) await() {
	if !p.running {
		return
	}
	if p.scheduledPeriods() {
		p.awaitPeriods()
	}
	wait.For(p.trial, "the job ends", p.host.ended)
	runs, output := p.host.outcome()
	expected := p.expected
	p.judge(runs)
	if p.complete {
		p.remedies = 0
		return
	}
	p.Logf("%.1500s", output)
	// A savepoint cancels a run that is still being planned.
	stoppedOnRequest := p.leg.Run != "" && among(p.last.Status, "SAVEPOINT_DONE", "CANCELED")
	if !expected && !stoppedOnRequest {
		p.follow(output)
	}
}

// judge ends the leg.
func (p *play) judge(runs []run) {
	status := ""
	if len(runs) > 0 {
		p.last = runs[0]
		p.leg.Run, status = p.last.ID, p.last.Status
	}
	for _, r := range runs {
		r.Report.Failed = !among(r.Status, "FINISHED", "SAVEPOINT_DONE")
		p.leg.Reports = append(p.leg.Reports, r.Report)
		p.Logf("run %s is %s: %+v", r.key(), r.Status, r.Report)
	}
	p.leg.Complete = status == "FINISHED" || (p.leg.Complete && status == "SAVEPOINT_DONE")
	p.leg.Complete = p.leg.Complete && !p.lacksPeriod()
	p.leg.Canceled = status == "CANCELED"
	p.releaseLinks(!among(status, "FINISHED", "SAVEPOINT_DONE"))
	p.running, p.expected = false, false
	p.complete, p.unfinished = p.leg.Complete, !p.leg.Complete
	p.leg.After = p.readTargets()
	p.leg.Unfilled = p.unfilledRows()
	hasWritten := !slices.EqualFunc(p.leg.Before, p.leg.After, slices.Equal) // a start that is refused disturbs nothing
	p.leg.Broken = p.leg.Broken || p.leg.Canceled || (status == "FAILED" && hasWritten)
	p.traceless = p.traceless && !hasWritten && !p.leg.Canceled
	for i, rows := range p.leg.After {
		p.Logf("target %d has %d rows", i+1, len(rows))
	}
	if found := p.model.Judge(p.leg); found != nil {
		var details []string
		for _, v := range found {
			details = append(details, v.Detail)
		}
		p.violate(found[0].Kind, "%s", strings.Join(details, "; "))
	}
	p.leg.Disturbances = model.Disturbances{}
	if status == "CANCELED" && p.continuous() {
		p.model.Forget()
	}
}

func (p *play) links() []*link {
	links := []*link{p.input.link}
	for _, t := range p.outputs {
		links = append(links, t.link)
	}
	return slices.DeleteFunc(links, func(l *link) bool { return l == nil })
}

// releaseLinks ends any stall. After a run that was broken off, it makes sure that none of its writes arrives later.
func (p *play) releaseLinks(brokenOff bool) {
	if !brokenOff {
		p.eachLink((*link).release)
		return
	}
	p.eachLink((*link).cut)
	for _, t := range p.outputs {
		if t.link != nil {
			wait.For(p.trial, "the target has closed its connections", t.link.settled)
		}
	}
}

func (p *play) eachLink(do func(*link)) {
	for _, l := range p.links() {
		do(l)
	}
}

func (p *play) checkBystanders() {
	hasNewTarget := p.meets("new-target") || (p.meets("reinstall-target") && p.meets("target-alias", "target-port"))
	if p.source == "cdc" && !hasNewTarget && !p.meets("cancel", "stop", "lose-state", "lose-disk", "restore-disk", "second-state") {
		if slots := strings.Fields(p.database.sql("SELECT slot_name FROM pg_replication_slots WHERE database = current_database()")); len(slots) > 1 {
			p.fail("slot", "the job has the replication slots %v", slots)
		}
	}
	if got := p.decode(p.input.read()); !slices.Equal(got, p.sourceRows()) {
		p.fail("source", "the source has changed to %v", got)
	}
	for i, t := range p.outputs {
		if got := p.decode(t.neighbor()); !slices.Equal(got, p.decode(jsonLines(foreignItems))) {
			p.fail("neighbor", "the neighbor of target %d has changed to %v", i+1, got)
		}
	}
}
