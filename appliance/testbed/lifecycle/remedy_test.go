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
	flags     []string // of seikan copy
}

// mostRemedies is how many errors in a row a user puts up with.
const mostRemedies = 3

// The remedies that the user understands.
var (
	restoreAdvice   = regexp.MustCompile(`(?:seikan jobs? restore|--restore) (\d+)`)
	forgetAdvice    = regexp.MustCompile(`seikan jobs? forget`)
	dropSlotAdvice  = regexp.MustCompile(`pg_drop_replication_slot\('\w+'\)`)
	flagAdvice      = regexp.MustCompile(`--yes|--restart`)
	startOverAdvice = regexp.MustCompile(`(?i)start[- ](it |the job )?over|(start|submit|as) a new (job|run)|rerun the job|run the (job|same command) again`)
)

// follow does what an error advises. before is the run that preceded the start.
func (p *play) follow(output string, before run) {
	p.remedies++
	recoversByItself := p.starter == "saved" && p.mode == model.Incremental && p.allUpsert() && before.Status == "FAILED"
	switch {
	case recoversByItself:
		p.fail("stuck", "a saved job whose targets upsert does not recover from a failed run: %s", output)
	case p.remedies > mostRemedies:
		p.fail("stuck", "the remedies do not get the job going: %s", output)
	}
	restore := restoreAdvice.FindStringSubmatch(output)
	restoreHasFailed := restore != nil && restore[1] == p.leg.Run
	switch {
	case restore != nil && !restoreHasFailed:
		p.next.restore = restore[1]
	case forgetAdvice.MatchString(output):
		p.check(p.host.jobs("forget", p.last.Name))
		p.model.Forget()
		p.next.startOver = true
	case dropSlotAdvice.MatchString(output):
		p.postgres().sql("SELECT %s", dropSlotAdvice.FindString(output))
		p.startOver()
	case p.starter == "copy" && flagAdvice.MatchString(output):
		p.next.flags = []string{flagAdvice.FindString(output)}
		p.startOver()
	case startOverAdvice.MatchString(output):
		p.startOver()
	case p.starter == "saved" && p.leg.Run != "" && p.remedies == 1: // the next start may know what to do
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
