package verify

import (
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
)

// compareInZone compares instants with local times and dates in the zone in which the sink converts them. source and target have the usual types.
func (t *Table) compareInZone(zone *time.Location, source, target *record.Schema) {
	local := func(s *side, usual *record.Schema, i int) bool {
		kind := s.types[i].Kind
		if kind == record.String { // it may be read verbatim
			kind = usual.Columns[s.index[i]].Type.Kind
		}
		return kind == record.Timestamp || kind == record.Date
	}
	for i := range t.columns {
		if a := t.source.types[i]; a.Kind == record.TimestampTZ && local(&t.target, target, i) {
			t.source.hash[i] = inZone(t.source.hash[i], a, zone)
		}
		if b := t.target.types[i]; b.Kind == record.TimestampTZ && local(&t.source, source, i) {
			t.target.hash[i] = inZone(t.target.hash[i], b, zone)
		}
	}
}

// inZone hashes instants as the local times of a zone.
func inZone(hash hashing, t record.Type, zone *time.Location) hashing {
	unit, perSecond := arrow.Microsecond, arrow.Timestamp(1e6)
	if t.Nanos() {
		unit, perSecond = arrow.Nanosecond, 1e9
	}
	return func(col arrow.Array, rows []uint64) {
		b := array.NewBuilder(memory.DefaultAllocator, t.Arrow()).(*array.TimestampBuilder)
		defer b.Release()
		for i := range rows {
			if col.IsNull(i) {
				b.AppendNull()
				continue
			}
			v := col.(*array.Timestamp).Value(i)
			if t.Nanos() || v > -1<<62 && v < 1<<62 { // extreme values stand for infinities
				_, offset := v.ToTime(unit).In(zone).Zone()
				v += arrow.Timestamp(offset) * perSecond
			}
			b.Append(v)
		}
		times := b.NewArray()
		defer times.Release()
		hash(times, rows)
	}
}
