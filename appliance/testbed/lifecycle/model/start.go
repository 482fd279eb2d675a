package model

import "slices"

// This file has what a user changes between two starts, and decides whether the next start may need a person.

// recent is what has happened since a job last completed a leg.
type recent struct {
	Disturbances
	restores    bool    // the last start was a requested restore
	otherState  bool    // the job is started with a state that does not know it
	recorded    [][]Row // for each target, the rows that its record protects from such a start; nil: none
	otherTarget bool    // a target has lost rows, and may be filled again
	respelled   bool    // the job or one of its servers has another name
	unproven    bool    // the source cannot show that it is the same under that name
	again       bool    // the user has asked for periods that were loaded before
	fromBackup  bool    // the cursors are those of a backup, which the job cannot know to be current
	widened     bool    // the source has got a column
	rewritten   []Row   // the former rows of delivered files that have changed
}

// Respell notes that the job or one of its servers has got another name, which changes nothing. If the source cannot prove that it
// is the same, the user may have to say so.
func (m *Model) Respell(proven bool) {
	m.recent.respelled = true
	m.recent.unproven = m.recent.unproven || !proven
}

// LoadAgain notes that the next backfill includes periods that the targets have.
func (m *Model) LoadAgain() { m.recent.again = true }

// RestoreList notes that the job's cursors or its list of files are left only in a current backup.
func (m *Model) RestoreList() { m.recent.fromBackup = true }

// ChangeState notes that the next start has a state that does not know the job. The position still exists.
func (m *Model) ChangeState() { m.recent.otherState = true }

// LoseState notes that nothing is left of the job but its targets.
func (m *Model) LoseState() {
	m.ChangeState()
	m.Forget()
	if m.job.Mode != Incremental || m.held == nil {
		return
	}
	m.recent.recorded = make([][]Row, len(m.held))
	for i, t := range m.job.Targets {
		if t.Records && !t.Upserts {
			m.recent.recorded[i] = m.held[i]
		}
	}
}

// ReplaceTargets notes that the user has replaced targets by new ones or by dumps, and that they now have these rows.
func (m *Model) ReplaceTargets(rows [][]Row) {
	var lost []Row
	mayCopyAgain := true
	for i, t := range m.job.Targets {
		lost = append(lost, without(m.held[i], rows[i])...)
		mayCopyAgain = mayCopyAgain && (t.Upserts || len(rows[i]) == 0)
		if m.recent.recorded != nil {
			m.recent.recorded[i] = common(m.recent.recorded[i], rows[i])
		}
		if m.current != nil {
			m.current.replace(i, rows[i])
		}
	}
	m.lost = append(m.lost, lost...)
	if mayCopyAgain {
		m.lost = nil
	}
	m.gap = m.gap || (m.job.Mode == Continuous && lost != nil)
	m.recent.otherTarget = m.recent.otherTarget || lost != nil
	m.held = rows
}

// replace forgets the rows and the reported repetitions that a target no longer has.
func (d *delivery) replace(target int, rows []Row) {
	d.before[target] = common(d.before[target], rows)
	copies := map[Row]int{}
	for _, r := range without(rows, d.before[target]) {
		copies[r]++
	}
	for r, n := range d.excused[target] {
		d.excused[target][r] = max(0, min(n, copies[r]-1))
	}
}

// JudgeRefusal is called after Judge if a start has failed, and no event explains that. It returns a violation unless the job may
// need a person.
func (m *Model) JudgeRefusal() []Violation {
	m.outcome.Person = true
	if m.mayRefuse() {
		return nil
	}
	return []Violation{{"person", "the start needs a person, although the job can continue by itself"}}
}

func (m *Model) mayRefuse() bool {
	r := m.recent
	positionGone := r.Canceled || r.PositionLost || r.otherState
	sourceChanged := r.Rewritten || (m.current != nil && m.current.sourceChanged())
	unfinished := r.Broken || r.Moved || r.PositionLost
	switch {
	case m.job.Mode == Continuous:
		return positionGone
	case m.job.Mode == Periods:
		return (m.job.Scheduled || r.Canceled) && unfinished && !m.job.eachAppending(never) && !m.job.continuesExactly(r.Disturbances)
	case m.restarted, r.rewritten != nil && !m.job.Rereads:
		return true
	case r.restores && (r.PositionLost || r.otherState || (unfinished && sourceChanged)): // the run may be impossible to restore
		return true
	case m.job.eachAppending(never):
		return false
	case m.job.Mode == Full: // a new run would add the rows of an unfinished one again
		return unfinished && (positionGone || sourceChanged || !m.job.continuesExactly(r.Disturbances))
	case m.job.Submitted && unfinished && !r.restores:
		return true
	case r.unproven, r.otherState && !m.job.eachAppending(func(t Target) bool { return !t.Records }):
		return true
	}
	return unfinished && !m.job.continuesExactly(r.Disturbances)
}

// continuesExactly reports whether the targets that append can get just the rows that an unfinished run has not delivered.
func (job Job) continuesExactly(d Disturbances) bool {
	publishesEarly := slices.ContainsFunc(job.Targets, func(t Target) bool { return !t.HoldsBack })
	publishedNothing := !publishesEarly && !job.Checkpoints && !d.Moved
	switch {
	case d.PositionLost:
		return false
	case publishedNothing:
		return true
	case !job.Replayable, d.Rewritten:
		return false
	}
	return job.eachAppending(func(t Target) bool { return t.Ledger || (t.HoldsBack && !d.Canceled) })
}

// eachAppending reports whether each target that does not upsert has a property.
func (job Job) eachAppending(has func(Target) bool) bool {
	return !slices.ContainsFunc(job.Targets, func(t Target) bool { return !t.Upserts && !has(t) })
}

func holdsBack(t Target) bool { return t.HoldsBack }

func never(Target) bool { return false }

// common returns the intersection of two multisets.
func common(a, b []Row) []Row { return without(a, without(a, b)) }
