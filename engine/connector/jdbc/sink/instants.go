package sink

import (
	"context"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/schema"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// A source may deliver instants as the local times of its zone, and a column for instants interprets local times in the zone of the
// session. So the writer converts them to that zone before it writes them.

// shift is the fit.Shift of an input column.
type shift struct {
	fit.Shift
	input int
}

// shifts returns those of the input in a table. names are the table's columns by input column.
func (s *sink) shifts(table *record.Schema, names []string) (out []shift) {
	if s.c.Target == nil {
		return nil
	}
	for i, in := range s.Input.Columns {
		found, shifted := fit.ShiftOf(in, names[i], s.c.Zone())
		if !shifted {
			continue
		}
		at := slices.IndexFunc(table.Columns, func(c record.Column) bool { return s.Dialect.SameName(c.Name, names[i]) })
		if at < 0 {
			continue
		}
		marked := schema.IsMarkedForInstants(table.Columns[at])
		if !marked && !s.holdsInstants(table.Columns[at]) {
			continue
		}
		alwaysExact := marked && in.Zone != record.PlainUTC // release 0.3.0 shifted those in spite of the mark
		found.InKey = !alwaysExact && !s.modes.Recreates() && (slices.Contains(s.Keys, i) || inUniqueKey(table, table.Columns[at].Name))
		out = append(out, shift{found, i})
	}
	return out
}

// hasShiftedTimes reports whether the input has instants as the local times of another zone than the session.
func (s *sink) hasShiftedTimes() bool {
	return slices.ContainsFunc(s.Input.Columns, func(c record.Column) bool {
		_, shifted := fit.ShiftOf(c, c.Name, s.c.Zone())
		return shifted
	})
}

func (s *sink) holdsInstants(c record.Column) bool {
	return s.c.StoresInstants(c) || (c.Type.Kind == record.Array && c.Type.Elem.Kind == record.TimestampTZ)
}

func inUniqueKey(table *record.Schema, column string) bool {
	for _, k := range table.Constraints {
		if k.Kind != record.IndexKey && slices.ContainsFunc(k.Columns, func(c record.KeyColumn) bool { return c.Name == column }) {
			return true
		}
	}
	return slices.Contains(schemadiff.Key(table), column)
}

// declaredTable returns the table that the sink creates, as far as holdsInstants asks.
func (s *sink) declaredTable() *record.Schema {
	table := &record.Schema{Path: s.Path}
	for i := range s.Input.Columns {
		declared, _ := s.DeclaredType(i) // see supports
		c := record.Column{Name: s.Columns[i], Origin: record.Origin{Source: strings.ToLower(declared)}}
		if strings.HasPrefix(c.Source, "timestamptz") || strings.Contains(c.Source, "with time zone") {
			c.Type = record.Of(record.TimestampTZ)
		}
		table.Columns = append(table.Columns, c)
	}
	return table
}

// reportShiftedTimes names the columns whose instants the sink cannot correct, or not all of them.
// info is nil if the table does not exist.
func (s *sink) reportShiftedTimes(info *dialect.TableInfo, to report.Reporter) {
	if (info == nil && s.own != nil) || !s.hasShiftedTimes() {
		return
	}
	if info == nil {
		info = &dialect.TableInfo{Schema: s.declaredTable()}
	}
	names, corrects := s.Columns, s.correctsInstants
	if s.own != nil {
		_, inserted, _, plain := s.own.inserts(s.Dialect, len(s.Input.Columns))
		corrects = corrects && plain
		if plain {
			names = inserted
		}
	}
	table := s.Input.Table()
	for _, c := range s.shifts(info.Schema, names) {
		if corrects {
			c.Report(to, table, info.Schema.Path.Table)
		}
		// The session's zone must tell the two readings of a repeated hour apart, too.
		lossy := corrects && !c.InKey && !fit.OffsetVaries(c.From) && fit.OffsetVaries(c.To)
		if !lossy && (corrects || !c.Moves()) {
			continue
		}
		parameter, effect := s.Dialect.Traits().ZoneParameter, "shifts them"
		if lossy {
			effect = "can shift those of the hour that repeats when daylight saving time ends"
		}
		to(c.Difference(table, info.Schema.Path.Table,
			"the source returns local times in one time zone and the target interprets them in another, which "+effect,
			"name the source's zone with "+parameter+" in the sink's url"))
	}
}

// findShifts determines the columns to convert. The sink must be adapted to its table.
func (w *tableWriter) findShifts(ctx context.Context) error {
	s := w.target()
	if w.shiftsOf == s.Input {
		return nil
	}
	w.shifts = nil
	switch {
	case !s.correctsInstants || !s.hasShiftedTimes():
	case s.own != nil:
		path, names, _, plain := s.own.inserts(s.Dialect, len(s.Input.Columns))
		if !plain {
			break
		}
		info, err := w.d.Describe(ctx, w.conn, path)
		if err != nil {
			return err
		}
		if info != nil {
			w.shifts = s.shifts(info.Schema, names)
		}
	case s.Info != nil:
		w.shifts = s.shifts(s.Info.Schema, s.Columns)
	default:
		w.shifts = s.shifts(s.declaredTable(), s.Columns)
	}
	w.shifts = slices.DeleteFunc(w.shifts, func(c shift) bool { return c.InKey })
	w.shifts = append(w.shifts, toLocalForms(s.localForms(s.Info))...)
	w.shiftsOf = s.Input
	return nil
}

// correctInstants converts the local times in the buffered batches to the zone of the session.
func (w *writer) correctInstants(ctx context.Context) error {
	for _, t := range w.waiting {
		if err := t.findShifts(ctx); err != nil {
			return t.blame(err)
		}
	}
	for i := range w.arrivals {
		a := &w.arrivals[i]
		if a.corrected || len(a.table.shifts) == 0 {
			continue
		}
		given := a.batch
		a.batch = rezoned(given, a.table.shifts)
		a.corrected = true
		a.table.pending[slices.Index(a.table.pending, given)] = a.batch
		given.Release()
	}
	return nil
}

// asGiven returns a buffered row with the local times that the sink was given, for the report of a rejected row. The caller releases it.
func (w *tableWriter) asGiven(b *record.Batch, row int) *record.Batch {
	one := b.Slice(row, row+1)
	if len(w.shifts) == 0 {
		return one
	}
	defer one.Release()
	back := slices.Clone(w.shifts)
	for i, c := range w.shifts {
		back[i].From, back[i].To = c.To, c.From
	}
	slices.Reverse(back)
	return rezoned(one, back)
}

// rezoned returns b with the local times of each shift's target zone. The caller releases it.
func rezoned(b *record.Batch, shifts []shift) *record.Batch {
	columns := slices.Clone(b.Data.Columns())
	for _, c := range shifts {
		columns[c.input] = fit.Rezone(columns[c.input], c.From, c.To)
		defer columns[c.input].Release()
	}
	return b.With(b.Schema, array.NewRecordBatch(b.Data.Schema(), columns, b.Data.NumRows()))
}
