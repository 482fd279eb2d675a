package schedule

import (
	"cmp"
	"slices"

	"seikan/db/state"
	"seikan/engine/jobfile/job"
)

// maxGaps is how many gaps a job remembers, the newest ones.
const maxGaps = 200

// Gaps returns the periods of a job that were skipped or have failed, the oldest first. Those that run or wait are no gaps.
func Gaps(s state.SavedJob, f Facts) []state.Gap {
	settlePeriod(&s, f)
	c := s.Origin.Coverage
	if s.Times != "" {
		last := PeriodAt(s, s.Done)
		if s.Paused {
			last = PeriodAt(s, f.Now)
		}
		if s.Request == state.RequestCatchUp {
			last.To = last.From
		}
		c = skippedUntil(c, last.To, s.Zone)
	}
	gaps := c.Gaps.List()
	if f.Running && deliversPeriod(s) {
		gaps = without(gaps, s.Origin.Period)
	}
	for _, start := range s.Queued.Starts() {
		gaps = without(gaps, cmp.Or(start.Period, PeriodAt(s, start.At)))
	}
	return gaps
}

// skippedUntil returns c with a gap from its end to a later time.
func skippedUntil(c state.Coverage, until int64, zone string) state.Coverage {
	if c.Until == 0 {
		return c
	}
	return withGap(c, state.Gap{Period: state.Period{From: c.Until, To: until, Zone: zone}})
}

// extended returns c after the start of a period.
func extended(c state.Coverage, p state.Period) state.Coverage {
	return withGap(skippedUntil(c, p.From, p.Zone), state.Gap{Period: p, Started: true})
}

// withGap returns c with a gap that begins at its end. It ignores a gap that c already accounts for.
func withGap(c state.Coverage, gap state.Gap) state.Coverage {
	if gap.To <= c.Until {
		return c
	}
	gaps := c.Gaps.List()
	if last := len(gaps) - 1; last >= 0 && gaps[last].To == gap.From && gaps[last].Started == gap.Started {
		gaps[last].To = gap.To
	} else {
		gaps = append(gaps, gap)
	}
	c.Until = gap.To
	c.Gaps = state.GapsOf(gaps[max(0, len(gaps)-maxGaps):])
	return c
}

// settlePeriod closes the gaps in the period of the last run, if that has finished. Calling it again changes nothing.
func settlePeriod(s *state.SavedJob, f Facts) {
	if f.Last.Status != state.Finished || !deliversPeriod(*s) {
		return
	}
	c, p := s.Origin.Coverage, s.Origin.Period
	if p.To <= s.Started.Unix() { // the run may have made up for starts that were skipped since c.Until
		c = skippedUntil(c, p.To, p.Zone)
	}
	if c.Gaps != "" {
		c.Gaps = state.GapsOf(without(c.Gaps.List(), p))
	}
	s.Origin.Coverage = c
}

// deliversPeriod reports whether the last run is that of the newest start, and has the defaults of the declared parameters.
func deliversPeriod(s state.SavedJob) bool {
	for name := range s.Origin.Given.Values() {
		if !slices.Contains(job.StartVariables, name) {
			return false
		}
	}
	return s.JobID != s.Origin.Coverage.Earlier && s.Origin.Period.From < s.Origin.Period.To
}

// without returns the parts of gaps that are outside a period.
func without(gaps []state.Gap, p state.Period) (out []state.Gap) {
	for _, gap := range gaps {
		before, after := gap, gap
		before.To = min(gap.To, p.From)
		after.From = max(gap.From, p.To)
		out = append(out, before, after)
	}
	return slices.DeleteFunc(out, func(gap state.Gap) bool { return gap.From >= gap.To })
}
