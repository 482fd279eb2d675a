//go:build lifecycle

package lifecycle

import (
	"regexp"

	"seikan/appliance/testbed/lifecycle/model"
)

// remedy is how the next start differs from the usual one.
type remedy struct {
	restore   string // the ID of a run
	startOver bool
	flags     []string // of the command that starts the job
}

// mostRemedies is how many errors in a row a user puts up with.
const mostRemedies = 1

// The remedies that the user understands.
var (
	restoreAdvice    = regexp.MustCompile(`(?:seikan jobs? restore|--restore) (\d+)`)
	sameSourceAdvice = regexp.MustCompile(`--same-source`)
	rereadAdvice     = regexp.MustCompile(`on_changed_file ?= ?"?read`)
	forgetAdvice     = regexp.MustCompile(`seikan jobs? forget`)
	backfillAdvice   = regexp.MustCompile(`delete those rows, cancel the backfill`)
	dropSlotAdvice   = regexp.MustCompile(`pg_drop_replication_slot\('\w+'\)`)
	flagAdvice       = regexp.MustCompile(`--yes|--restart`)
	startOverAdvice  = regexp.MustCompile(`(?i)start[- ](it |the job )?over|(start|submit|as) a new (job|run)|rerun the job|run the (job|same command) again`)
)

// follow does what an error advises, if the model permits that the job needs a person.
func (p *play) follow(output string) {
	if found := p.model.JudgeRefusal(); found != nil {
		p.violate(found[0].Kind, "%s: %s", found[0].Detail, output)
	}
	if p.remedies++; p.remedies > mostRemedies {
		p.fail("stuck", "the remedy does not get the job going: %s", output)
	}
	restore := restoreAdvice.FindStringSubmatch(output)
	restoreHasFailed := restore != nil && restore[1] == p.leg.Run
	mustReload := p.traceless && p.mode == model.Incremental && among("table-append", p.targets...)
	switch {
	case p.visiting: // the user returns to the first state
	case p.lacksPeriod():
		p.repeatPeriod()
	case backfillAdvice.MatchString(output):
		p.restartBackfill()
	case mustReload:
		p.emptyTables()
		p.next.startOver = true
	case p.starter == "saved" && sameSourceAdvice.MatchString(output):
		p.vouched = true
		p.host.edit()
	case p.starter != "rest" && sameSourceAdvice.MatchString(output):
		p.next.flags = []string{"--same-source"}
	case p.meets("changed-file") && rereadAdvice.MatchString(output):
		p.input.rereadChangedFiles()
		p.host.edit()
	case restore != nil && !restoreHasFailed:
		p.next.restore = restore[1]
	case forgetAdvice.MatchString(output):
		p.check(p.host.jobs("forget", p.last.Name))
		p.model.Forget()
		p.emptyTables()
		p.next.startOver = true
	case dropSlotAdvice.MatchString(output):
		p.postgres().sql("SELECT %s", dropSlotAdvice.FindString(output))
		p.startOver()
	case p.starter == "copy" && flagAdvice.MatchString(output):
		p.next.flags = []string{flagAdvice.FindString(output)}
		p.startOver()
	case startOverAdvice.MatchString(output):
		p.startOver()
	default:
		p.fail("stuck", "the job fails without a remedy: %s", output)
	}
}

// startOver gives up the run, but not the cursor of an incremental job.
func (p *play) startOver() {
	p.next.startOver = true
	if p.mode != model.Incremental {
		p.model.Forget()
	}
}
