// Package feed decides how a start of a job continues what earlier runs have delivered (P17).
//
// A feed is the past of a job with a position. The state holds the position: a checkpoint, or cursors and lists of delivered files.
// A [Record] in each SQL target tells whether that position still applies, and who else writes the table.
//
// Start reading at [Decide]. A start asks it for the run before the job is planned, and for each target table afterwards. Callers
// gather facts and carry out the outcome; they must not decide themselves. The package does no I/O.
package feed

// Facts are what is known about a start. The zero value of each field means that nothing stands in the way.
type Facts struct {
	Request
	Last  Run
	Claim Claim
	Table Table
}

// Request is what the user has asked for.
type Request struct {
	// StartsOver gives up the position, and is the consent to overwrite what other jobs have written.
	StartsOver bool
	// Resumes asks to continue the last run if that is unfinished.
	Resumes bool
	// Insists indicates that a new run is no substitute for a failed one, because it may read other data or fail at the same row.
	Insists bool
	// AcceptsRepeats lets a run be completed although that may repeat rows.
	AcceptsRepeats bool
	// Confirmed lets a copy expose what an earlier one has masked or excluded.
	Confirmed bool
}

// End is how a run has ended.
type End uint8

// The ends.
const (
	Over    End = iota // it has finished or was canceled, or there is no run
	Failed             // by an error or a crash
	Paused             // at a savepoint, or with its process
	Dropped            // it was streaming, and a cancel or the retention has deleted its position
	CutOver            // it has handed its targets to an application
)

// Run is the last run of the job.
type Run struct {
	End End
	// Obsolete indicates that resuming the run would not do what the start is meant to do.
	Obsolete bool
}

// Claim is the new data that an interrupted batch run has reserved and not delivered.
type Claim struct {
	Open bool // there is such a run
	// Appended indicates that a target which only appends may have a part of the data.
	Appended bool
	// Exact indicates that the run can continue directly after that part.
	Exact bool
	// Abandoned indicates that the last run has lost its claim, together with the position from which it began.
	Abandoned bool
}

// Standing is how the record in a target compares with the position.
type Standing uint8

// The standings.
const (
	Agrees   Standing = iota // or nothing is known
	Older                    // the target is new or was restored, and lacks deliveries
	Newer                    // the target has deliveries that the position lacks
	Reloaded                 // another job has replaced the deliveries, perhaps with rows beyond the position
)

// Rival is another feed that has a record for the same table.
type Rival struct {
	Source Likeness // None if there is no such feed
	// Inheritable indicates that this state has the position of the feed, and that no other job needs it.
	Inheritable bool
	// Writes indicates a stream that may still write the table.
	Writes bool
}

// Table is a target table, with the source table that fills it.
type Table struct {
	Appends bool // a row that is written again does not replace itself
	HasRows bool // and the run keeps them, or this is unknown
	// Mirrors indicates a new run that deletes the rows which its source lacks.
	Mirrors bool

	CutOver     bool // the table has rows, and belongs to an application
	Superseded  bool // another feed has taken the table from this run
	FeedsSource bool // a stream from the target's database writes the source table
	Unmasks     bool // a copy writes a column in clear that its earlier run has masked
	WasExcluded bool // a cutover selects the table, and its earlier run did not
	LostCursor  bool // earlier runs have delivered rows, and their position is lost

	// Source compares the source with that of the earlier runs. It is None if the address is the same, or may vary by design.
	Source Likeness
	Record Standing
	Rival  Rival
}

// Outcome is how a start continues.
type Outcome uint8

// The outcomes.
const (
	Begin     Outcome = iota // a new run, from the position if the job keeps one
	Resume                   // continue the last run
	Complete                 // continue the run of the Claim, then begin
	Inherit                  // continue the Rival's feed, which is the same job under another name
	Supersede                // fence the Rival, and begin
	Displace                 // release the Rival's record, and begin
	Refill                   // copy the table again if that duplicates nothing, and otherwise report it as out of sync
	Repeat                   // continue, and report the repeated rows

	RefuseCutOver
	RefuseSuperseded
	RefuseBackwards
	RefuseOtherSource
	RefuseUnmasked
	RefuseExcluded
	RefuseUnsureSource
	RefuseUnknownFeed
	RefuseLostPosition
	RefuseReloaded
	RefuseUnfinished
)

// Decide returns how a start continues. The first rule that matches wins.
func Decide(f Facts) Outcome {
	t, rival := f.Table, f.Table.Rival
	mustComplete := f.Claim.Open && f.Claim.Appended
	wouldDuplicate := t.Appends && t.HasRows
	hasOtherWriter := rival.Source == Other || rival.Source == Unsure
	unfinished := (f.Last.End == Failed || f.Last.End == Paused) && !f.Last.Obsolete && !f.Claim.Abandoned
	// A new run also finds the rows that were corrected or added since.
	readsAgain := f.Claim.Open && f.Last.End == Failed && !f.Insists
	switch {
	case mustComplete && (f.Claim.Exact || f.AcceptsRepeats):
		return Complete
	case mustComplete:
		return RefuseUnfinished
	case t.Unmasks && !f.Confirmed:
		return RefuseUnmasked
	case f.StartsOver:
		return takeOver(t)

	case t.CutOver, f.Last.End == CutOver:
		return RefuseCutOver
	case t.Superseded:
		return RefuseSuperseded
	case t.Mirrors && t.FeedsSource:
		return RefuseBackwards
	case t.Mirrors && t.HasRows && hasOtherWriter:
		return RefuseOtherSource
	case t.WasExcluded && !f.Confirmed:
		return RefuseExcluded
	case t.Source == Unsure && wouldDuplicate:
		return RefuseUnsureSource
	case f.Last.End == Dropped, t.LostCursor && t.Appends:
		return RefuseLostPosition

	case rival.Source == Same && rival.Inheritable:
		return Inherit
	case rival.Source == Same && wouldDuplicate:
		return RefuseUnknownFeed
	case rival.Source != None:
		return takeOver(t)

	case t.Record == Reloaded && wouldDuplicate:
		return RefuseReloaded
	case t.Record == Older, t.Record == Reloaded && t.Appends:
		return Refill
	case t.Record == Newer && t.Appends:
		return Repeat
	case f.Resumes && unfinished && !readsAgain:
		return Resume
	}
	return Begin
}

// takeOver returns how a new run deals with a Rival. Only a mirror is exclusive. A rival from another source whose rows are gone is
// not fenced, because it may be healthy in its other tables.
func takeOver(t Table) Outcome {
	switch rival := t.Rival; {
	case rival.Source == None:
		return Begin
	case t.Mirrors && rival.Writes && (rival.Source == Same || t.HasRows):
		return Supersede
	case t.Mirrors, t.Appends && rival.Source == Same:
		return Displace
	}
	return Begin
}
