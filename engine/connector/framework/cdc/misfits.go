package cdc

import (
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
)

// A database without a catalog of columns may have a value that does not fit the column that the job has for it. The row is delivered, but
// that column is null, so the table is out of sync. The value can turn up in the first copy, in the log, or in a page (Page.Misfit).

// MisfitDecoder is a Decoder that delivers a row although a value does not fit its column.
type MisfitDecoder interface {
	// Misfit names a column that a value did not fit since the decoder was made, as the reason for which the table is out of sync.
	// It returns "" if there is none.
	Misfit() string
}

// MisfitCapture is a Capture that delivers a row although a value does not fit its column.
type MisfitCapture interface {
	// Misfit is like MisfitDecoder.Misfit, for a finished split.
	Misfit(split plugin.Split) string
}

// misfitAdvice replaces the usual advice, because a resync alone would find the same values.
var misfitAdvice = advice.New("correct these values in the source and %s, or submit the job again with a schema whose types hold them",
	advice.Do(advice.Resync, "run seikan job resync"))

// noteMisfit puts a table out of sync, unless reason is "" or it is out of sync already.
func (f *follower) noteMisfit(table, reason string) {
	if reason != "" && f.section.States[table].Differs == "" {
		f.noteIncident(incident{Table: table, Misfit: true, What: reason})
	}
}

// noteMisfit puts the table of a split of its first copy out of sync if a value did not fit.
func (e *enumerator) noteMisfit(split plugin.Split) {
	c, ok := e.source.capture.(MisfitCapture)
	state := e.States[split.Table]
	if !ok || state.Differs != "" {
		return
	}
	state.Differs = c.Misfit(split)
	if state.Differs != "" {
		e.States.set(split.Table, state)
		e.warnOutOfSync(split.Table, state, misfitAdvice)
	}
}
