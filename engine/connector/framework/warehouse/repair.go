package warehouse

import (
	"errors"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// RepairSink implements plugin.RepairableSink.
func (s *Sink) RepairSink() (plugin.Sink, error) {
	if !s.Upsert {
		return nil, errors.New("the job does not replace rows by their key; " + s.UpsertHint)
	}
	return s.RetrySink(), nil
}

// RetrySink implements plugin.RepairableSink.
func (s *Sink) RetrySink() plugin.Sink {
	direct := *s
	direct.Direct = true
	direct.Job.AllowsRejected = true // the caller decides what a refused row means
	return &direct
}

// asGiven returns a row of a load as the writer got it, so that the row can be retried. It returns false if the load
// does not keep its input, or if a transform has given several rows the same number.
func (l Load) asGiven(batch, row int) (given *record.Batch, givenRow int, found bool) {
	if l.given == nil {
		return nil, 0, false
	}
	given = l.given[batch]
	ordinal := l.Rows[batch].Ordinal(row)
	matches := 0
	for i := range given.Rows() {
		if given.Ordinal(i) == ordinal {
			givenRow = i
			matches++
		}
	}
	return given, givenRow, matches == 1
}
