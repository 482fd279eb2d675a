package verify

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// compareInZones compares instants as local times. If the source shows them in a zone, the target must have the same instants. Other local
// times and dates are compared in the zone in which the sink converts them, which may be nil for UTC. input is what the sink gets; source and
// target have the usual types.
func (t *Table) compareInZones(sinkZone *time.Location, input, source, target *record.Schema) {
	local := func(s *side, usual *record.Schema, i int) bool {
		kind := s.types[i].Kind
		if kind == record.String { // it may be read verbatim
			kind = usual.Columns[s.index[i]].Type.Kind
		}
		return kind == record.Timestamp || kind == record.Date
	}
	for i := range t.columns {
		sourceZone := input.Columns[t.source.index[i]].Zone
		targetZone := zoneOf(t.target.types[i], target.Columns[t.target.index[i]])
		switch {
		case sourceZone != nil && targetZone != nil:
			t.target.hash[i] = rezoned(t.target.hash[i], targetZone, sourceZone)
			if sourceZone.String() != targetZone.String() {
				t.source.showZone(i, sourceZone)
				t.target.showZone(i, targetZone)
			}
			t.noteShiftedKey(i, input.Columns[t.source.index[i]], cmp.Or(sinkZone, targetZone))
		case sinkZone == nil:
		case t.source.types[i].Kind == record.TimestampTZ && local(&t.target, target, i):
			t.source.hash[i] = rezoned(t.source.hash[i], time.UTC, sinkZone)
		case t.target.types[i].Kind == record.TimestampTZ && local(&t.source, source, i):
			t.target.hash[i] = rezoned(t.target.hash[i], time.UTC, sinkZone)
		}
	}
}

// zoneOf returns the zone in which a column that is read as a type shows instants, or nil if it has none.
func zoneOf(read record.Type, c record.Column) *time.Location {
	if read.Kind == record.TimestampTZ {
		return time.UTC
	}
	return c.Zone
}

// showZone adds a zone to the local times of column i in the result, which would otherwise look equal to shifted ones.
func (s *side) showZone(i int, zone *time.Location) {
	if s.types[i].Kind == record.TimestampTZ {
		return
	}
	if s.zones == nil {
		s.zones = map[int]*time.Location{}
	}
	s.zones[i] = zone
}

// withZone returns the text of a value in column i, see showZone. text is nil for null.
func (s *side) withZone(i int, text *string) *string {
	if text == nil || s.zones[i] == nil {
		return text
	}
	return new(*text + " " + s.zones[i].String())
}

// noteShiftedKey prevents repairs by a key whose instants the sink may leave shifted. They would delete the rows that they write.
func (t *Table) noteShiftedKey(i int, in record.Column, targetZone *time.Location) {
	shift, found := fit.ShiftOf(in, t.columns[i].name, targetZone)
	if found && shift.Moves() && slices.Contains(t.result.Keys, shift.Column) {
		t.shiftedKey = fmt.Errorf("the source shows the key column %s in the time zone %s, and the target in %s; empty the table, and copy it again with the column as timestamp_tz",
			shift.Column, shift.From, shift.To)
	}
}

// rezoned hashes the local times of one zone as those of another.
func rezoned(hash hashing, from, to *time.Location) hashing {
	if from.String() == to.String() {
		return hash
	}
	return func(col arrow.Array, rows []uint64) {
		times := fit.Rezone(col, from, to)
		defer times.Release()
		hash(times, rows)
	}
}
