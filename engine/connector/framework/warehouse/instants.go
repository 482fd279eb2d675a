package warehouse

import (
	"slices"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// ExactInstants in the comment of a key column says that the column was created for instants that are not shifted. See
// fit.Shift.InKey.
const ExactInstants = "[seikan: exact instants]"

// shiftOf returns the shift of an input column in a column of t, or false if there is none.
func (s *Sink) shiftOf(t *Table, in record.Column, stored fit.Column) (fit.Shift, bool) {
	shift, found := stored.ShiftOf(in)
	if !found || !s.Job.Upgraded("0.3.0") {
		return shift, false
	}
	identifies := slices.Contains(s.KeyNames, in.Name) || slices.Contains(t.Merged, stored.Name)
	shift.InKey = identifies && !slices.Contains(t.Exact, stored.Name)
	return shift, true
}

// createsExact reports whether a new key column for an input gets the comment ExactInstants. A table that is rebuilt keeps its old keys.
func (s *Sink) createsExact(in record.Column) bool {
	_, shifted := fit.ShiftOf(in, in.Name, nil)
	mayShiftLater := in.LocalZone != nil // another run may deliver them as local times
	if !shifted && !mayShiftLater || !s.CreatesInstants || !s.Job.Upgraded("0.3.0") {
		return false
	}
	if s.rebuilt == nil {
		return true
	}
	old := s.rebuilt.Find(in.Name)
	return old == nil || slices.Contains(s.rebuilt.Exact, old.Name) || !slices.Contains(s.rebuilt.Merged, old.Name)
}

func (b *binding) reportShifts(to report.Reporter) {
	for _, shift := range b.Shifts {
		shift.Report(to, b.Schema.Table(), b.table.Path.String())
	}
}
