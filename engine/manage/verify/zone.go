package verify

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// sinkZones are the zones in which a sink converts between instants and local times.
type sinkZones struct {
	usual *time.Location            // nil for UTC
	kept  map[string]*time.Location // see plugin.ZoneKeeper
}

func zonesOf(ctx context.Context, sink plugin.ResolvedSink, input *record.Schema, w plugin.ReadBackConfig) (sinkZones, error) {
	zones := sinkZones{usual: w.Zone}
	keeper := sink.ZoneKeeper
	hasZone := func(c record.Column) bool { return c.Zone != nil || c.LocalZone != nil }
	if keeper == nil || !slices.ContainsFunc(input.Columns, hasZone) {
		return zones, nil
	}
	var err error
	zones.kept, err = keeper.KeptZones(ctx)
	return zones, err
}

// compareInZones compares instants as local times. If the source shows them in a zone, the target must have the same
// instants. Other local times and dates are compared in the zone in which the sink converts them. input is what the sink
// gets; source and target have the usual types.
func (t *Table) compareInZones(zones sinkZones, input, source, target *record.Schema) {
	local := func(s *side, usual *record.Schema, i int) bool {
		kind := s.types[i].Kind
		if kind == record.String { // it may be read verbatim
			kind = usual.Columns[s.index[i]].Type.Kind
		}
		return kind == record.Timestamp || kind == record.Date
	}
	for i := range t.columns {
		in := input.Columns[t.source.index[i]]
		kept := zones.kept[in.Name]
		targetZone := zoneOf(t.target.types[i], target.Columns[t.target.index[i]])
		if stored := target.Columns[t.target.index[i]]; in.Type.Kind == record.TimestampTZ {
			t.target.watchRepeatedHours(i, stored.Zone)
		} else if targetZone != nil {
			t.source.watchRepeatedHours(i, in.Zone)
		}
		switch {
		case t.columns[i].parsed:
		case in.Zone != nil && targetZone != nil:
			t.target.hash[i] = rezoned(t.target.hash[i], targetZone, in.Zone)
			if in.Zone.String() != targetZone.String() {
				t.source.showZone(i, in.Zone)
				t.target.showZone(i, targetZone)
			}
			t.noteShiftedKey(i, in.Zone, cmp.Or(zones.usual, targetZone),
				"empty the table, and copy it again with the column as timestamp_tz")
		case kept != nil && targetZone != nil: // the target takes those local times for the ones of another zone
			t.source.hash[i] = rezoned(t.source.hash[i], time.UTC, targetZone)
			t.target.showZone(i, targetZone)
			t.refuseKey(i, fmt.Errorf("the key column %s gets the local times of %s in place of instants; "+
				"drop the target, and copy it again", in.Name, kept))
		case kept != nil:
			t.compareAsLocalTimes(i, cmp.Or(in.Zone, time.UTC), kept)
		case in.LocalZone != nil && local(&t.target, target, i):
			t.compareAsLocalTimes(i, time.UTC, cmp.Or(targetZone, zones.usual, time.UTC))
		case zones.usual == nil:
		case t.source.types[i].Kind == record.TimestampTZ && local(&t.target, target, i):
			t.source.hash[i] = rezoned(t.source.hash[i], time.UTC, zones.usual)
		case t.target.types[i].Kind == record.TimestampTZ && local(&t.source, source, i):
			t.target.hash[i] = rezoned(t.target.hash[i], time.UTC, zones.usual)
		}
	}
}

// watchRepeatedHours notes whether column i, which shows instants in a zone, has a local time that stands for two. zone may be nil.
func (s *side) watchRepeatedHours(i int, zone *time.Location) {
	if zone == nil || s.types[i].Kind != record.Timestamp || !fit.OffsetVaries(zone) {
		return
	}
	hash, isClear := s.hash[i], fit.Unambiguous(zone)
	s.hash[i] = func(times arrow.Array, rows []uint64) {
		hash(times, rows)
		for row := 0; row < times.Len() && !slices.Contains(s.ambiguous, i); row++ {
			if times.IsValid(row) && !isClear(times, row) {
				s.ambiguous = append(s.ambiguous, i)
			}
		}
	}
}

// compareAsLocalTimes compares a column whose instants the source shows in one zone, and the target in another.
func (t *Table) compareAsLocalTimes(i int, from, to *time.Location) {
	if from.String() == to.String() {
		return
	}
	t.source.hash[i] = rezoned(t.source.hash[i], from, to)
	t.source.showZone(i, from)
	t.target.showZone(i, to)
	t.noteShiftedKey(i, from, to, "drop the table, and copy it again with native types and a sink in UTC")
}

// zoneOf returns the zone in which a column that is read as a type shows instants, or nil if it has none.
func zoneOf(read record.Type, c record.Column) *time.Location {
	if read.Kind == record.TimestampTZ {
		return time.UTC
	}
	return c.TextZone() // a sink writes local times unchanged to a field that is read in record.PlainUTC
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

// noteShiftedKey prevents repairs by a key that the two sides show in different zones. They would delete the wrong rows.
func (t *Table) noteShiftedKey(i int, from, to *time.Location, remedy string) {
	if from.String() != to.String() && (fit.Shift{From: from, To: to}).Moves() {
		t.refuseKey(i, fmt.Errorf("the source shows the key column %s in the time zone %s, and the target in %s; %s",
			t.columns[i].name, from, to, remedy))
	}
}

// refuseKey prevents repairs if column i is part of the key.
func (t *Table) refuseKey(i int, reason error) {
	if slices.Contains(t.result.Keys, t.columns[i].name) {
		t.shiftedKey = reason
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
