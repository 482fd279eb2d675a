// Package hazard decides whether a run may write to its targets (P15). Every run passes its [Guard] before the save modes, whichever
// front end has started the run, and a check asks the same guard.
//
// Start reading at decide.go, a pure function from facts to hazards. facts.go asks the sinks for these facts, history.go asks the
// state, and load.go finds the rows that an unfinished load has left. Where another feed has a part, feed.Decide decides: feeds.go
// gathers its facts, decide_feeds.go explains the outcome, and record.go carries it out. standing.go finds the warnings
// that still apply at a cutover. After the save modes, appends.go reports the rows that a run adds a second time, for which
// rerun.go, copies.go and firstrun.go find the earlier runs. Unless the files prove a repetition, appended.go notes what to
// compare, watch.go samples the rows that the writers get, and sketch.go compares the samples. masks.go protects the columns that
// other runs have masked.
//
// A front end may show hazards and ask for consent. It must never decide whether something is a hazard.
package hazard

import (
	"errors"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plan"
)

// Kind says what is at stake.
type Kind string

// The kinds of hazards.
const (
	SameTable     Kind = "same table"     // the job would overwrite what it reads
	CutOver       Kind = "cut over"       // the target belongs to an application
	OtherFeed     Kind = "other feed"     // another job writes the target, or the target feeds the source
	SameFeed      Kind = "same feed"      // the job has run under another name
	Exposure      Kind = "exposure"       // a run would write what an earlier one has masked or excluded
	NameClash     Kind = "name clash"     // see plugin.NameClash
	OutsideRows   Kind = "outside rows"   // see plugin.OutsideReference
	ExistingRows  Kind = "existing rows"  // a new mirror deletes the rows that its source lacks
	LinkedTables  Kind = "linked tables"  // the old rows are deleted before the new ones are read
	UnfitTables   Kind = "unfit tables"   // see plugin.UnfitTable
	OtherTables   Kind = "other tables"   // the rest of a plugin.Listing
	LeftRows      Kind = "left rows"      // the run would add the rows of an unfinished one again
	OtherFiles    Kind = "other files"    // a folder has files that the user may agree to delete
	ProtectedData Kind = "protected data" // any other plugin.RefusedDeletion
)

// Level says what follows from a hazard.
type Level uint8

// The levels.
const (
	Note     Level = iota
	Warning        // the run starts
	Question       // a Warning, after which a front end with a user asks whether to continue
	Refusal        // the run does not start
)

// Hazard is something that a run would do to data, and that its user may not expect.
type Hazard struct {
	Kind    Kind
	Level   Level
	Message *advice.Message // with the remedy

	// Pipeline and Sink say where the hazard is. They are nil if it concerns the whole job.
	Pipeline *plan.Pipeline
	Sink     *plan.SinkNode
}

// Error returns the message.
func (h Hazard) Error() string { return h.Message.Error() }

// Parts implements advice.Structured.
func (h Hazard) Parts() *advice.Message { return h.Message }

// Intent is what the user has said about a run, apart from its job file.
type Intent struct {
	// Copy indicates that the job is meant to copy data from one place to another. A job file may mean to update its source.
	Copy bool
	// StartsOver is the consent to overwrite tables that were cut over, or that another feed writes.
	StartsOver bool
	// Follower is the name that a batch copy would have if it followed changes, or "". A cutover of that job counts too.
	Follower string
	// Selection is feed.Record.Selection for a copy that follows changes, and Cutover indicates that the run ends that copy.
	Selection string
	Cutover   bool
	// Confirmed answers every Question, lets a Load add rows again, and allows an Exposure.
	Confirmed bool
	// Load is nil unless the job is a copy that appends to one table.
	Load *Load
	// OneFile indicates a copy into a single file or a stream, to which no later copy can add rows.
	OneFile bool
	// ReplacesFile indicates that this file exists.
	ReplacesFile bool
}

// Review is what a Guard has found.
type Review struct {
	Hazards []Hazard
	// Fills indicates that the job fills tables which an application has created in another engine.
	Fills bool
	// WhollyCutOver indicates that each table of the job was cut over. If its target has recorded that, the record must still exist.
	WhollyCutOver bool
	// A front end that can do so answers a refusal of the kind SameFeed by itself. It starts the job again with the name Continues,
	// or first resumes the run with the ID Completes. The other field is "".
	Continues, Completes string
}

// Refusal returns the first Hazard that stops the run as a permanent error, or nil.
func (r Review) Refusal() error {
	for _, h := range r.Hazards {
		if h.Level == Refusal {
			return retry.Permanent(h)
		}
	}
	return nil
}

// KindOf returns the kind of the Hazard in an error, or "".
func KindOf(err error) Kind {
	h, _ := errors.AsType[Hazard](err)
	return h.Kind
}
