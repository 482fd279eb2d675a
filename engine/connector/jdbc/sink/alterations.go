package sink

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// The values that a table changes are counted after the commit, because the rows of a transaction may be written several
// times, and some of them are rejected.

// alteration is a way in which the table changes values of an input column without an error.
type alteration struct {
	column  int
	changes func(values arrow.Array) func(row int) bool // is asked about the values that are not null
	report.Difference
}

// failing turns a test into alteration.changes.
func failing(exact fit.ValueTest) func(arrow.Array) func(int) bool {
	return func(values arrow.Array) func(int) bool {
		return func(row int) bool { return !exact(values, row) }
	}
}

// columnExample names the column of the target that a difference is about.
func columnExample(table, column, declared string) string {
	return fmt.Sprintf("%s.%s is %s", table, column, declared)
}

// findInserted describes the table in which a custom query stores its parameters, as the sink that would write it.
func (w *tableWriter) findInserted(ctx context.Context) {
	if w.s.own == nil || dialect.IsBridged(w.d) || (w.inserted != nil && w.inserted.Input == w.s.Input) {
		return
	}
	inserted := *w.s
	w.inserted = &inserted
	path, names, _, plain := w.s.own.inserts(w.d, len(w.s.Input.Columns))
	if !plain {
		path = w.s.own.writtenTable(w.d)
	}
	if path.Table == "" {
		return
	}
	inserted.Path = path
	inserted.Columns = names
	inserted.rounding = plugin.RoundAllow
	inserted.Info, _ = w.d.Describe(ctx, w.conn, path) // the statement will show what is wrong with the table
	if !plain && inserted.Info != nil {
		inserted.Columns = w.s.own.storedColumns(w.d, inserted.Info, len(w.s.Input.Columns))
	}
}

// findAlterations returns those of the table that gets the buffered rows.
func (w *tableWriter) findAlterations() []alteration {
	s := cmp.Or(w.inserted, w.target())
	if w.alterationsOf == s {
		return w.alterations
	}
	w.alterationsOf = s
	switch {
	case s.own == nil:
		w.alterations = slices.Concat(s.roundings(w.narrow), s.repeatedHours(), s.changedForms(), s.normalizedTexts(), s.trailingSpaces())
	case s.Info != nil:
		w.alterations = slices.Concat(s.roundings(s.narrowColumns(s.Info)), s.repeatedHours(), s.roundedDocuments())
	default:
		w.alterations = nil
	}
	return w.alterations
}

// alteration returns one of input column i.
func (s *sink) alteration(i int, changes func(arrow.Array) func(int) bool, code report.Code, cause, remedy string) alteration {
	if slices.Contains(s.Keys, i) {
		cause += ", so rows with different keys may replace each other"
	}
	declared, _ := s.declaredType(s.Info, i)
	return alteration{column: i, changes: changes, Difference: report.Difference{
		Code:    code,
		Table:   s.Input.Table(),
		Column:  s.Input.Columns[i].Name,
		Cause:   cause,
		Remedy:  remedy,
		Example: columnExample(s.Path.Table, s.Columns[i], declared),
	}}
}

// roundings returns the alterations of the narrow columns whose rounded values are written.
func (s *sink) roundings(narrow []*narrowColumn) (out []alteration) {
	add := func(c *narrowColumn, code report.Code, cause, remedy string) {
		a := s.alteration(c.index, failing(c.exact), code, cause, remedy)
		if s.own == nil {
			a.Difference = a.Advise("%s, or %s to reject such rows", advice.Text(remedy), advice.Set("rounding", plugin.RoundReject))
		}
		out = append(out, a)
	}
	for _, c := range narrow {
		switch {
		case !c.allowed:
		case c.misread:
			add(c, report.ValuesChanged,
				"values may get another meaning in the type of this column",
				"convert them in the source's query")
		case c.numericKey:
			add(c, report.ValuesChanged,
				"strings are converted to numbers in this column, which changes their formatting",
				"make it a text column to keep them")
		default:
			add(c, report.ValuesRounded,
				"values are rounded or truncated to fit this column",
				"give the column a type with more digits to keep the values")
		}
	}
	return out
}

// repeatedHours returns the alterations of the instants that arrive as local times of the session's zone. Those of other
// zones are reported in advance, see reportShiftedTimes.
func (s *sink) repeatedHours() (out []alteration) {
	const cause = "local times of the hour that repeats when daylight saving time ends are ambiguous, and their instants can be an hour off"
	for i, in := range s.Input.Columns {
		if s.sendsAmbiguousTimes(i) {
			out = append(out, s.alteration(i, ambiguousIn(s.c.Zone()), report.TimesShifted, cause, "remove serverTimezone from the sink's url"))
		}
		if s.c.Target == nil || in.Zone == nil || in.Type.Kind != record.Timestamp {
			continue
		}
		if _, shifted := fit.ShiftOf(in, in.Name, s.c.Zone()); shifted || !fit.OffsetVaries(in.Zone) {
			continue
		}
		stored := s.StoredColumn(cmp.Or(s.Info, &dialect.TableInfo{Schema: s.declaredTable()}), i)
		if stored != nil && s.holdsInstants(*stored) {
			out = append(out, s.alteration(i, failing(fit.Unambiguous(in.Zone)), report.TimesShifted, cause, fit.ExactSource))
		}
	}
	return out
}

// sendsAmbiguousTimes reports whether the instants of input column i reach a timestamp of MySQL as local times that may repeat.
func (s *sink) sendsAmbiguousTimes(i int) bool {
	isZonedMySQL := s.c.Target != nil && s.c.Target.Product.MySQLProtocol() && s.c.Zone() != nil
	if !isZonedMySQL || s.Input.Columns[i].Type.Kind != record.TimestampTZ || !fit.OffsetVaries(s.c.Zone()) {
		return false
	}
	stored := s.StoredColumn(cmp.Or(s.Info, &dialect.TableInfo{Schema: s.declaredTable()}), i)
	return stored != nil && s.holdsInstants(*stored)
}

// ambiguousIn returns the alteration.changes of instants whose local times in a zone stand for two.
func ambiguousIn(zone *time.Location) func(arrow.Array) func(int) bool {
	return failing(func(values arrow.Array, row int) bool {
		at := values.(*array.Timestamp).Value(row).ToTime(values.DataType().(*arrow.TimestampType).Unit).In(zone)
		_, before := at.Add(-3 * time.Hour).Zone()
		_, after := at.Add(3 * time.Hour).Zone()
		if before <= after {
			return true
		}
		repeated := time.Duration(before-after) * time.Second
		looksAlike := func(other time.Time) bool { return other.Format(time.DateTime) == at.Format(time.DateTime) }
		return !looksAlike(at.Add(-repeated)) && !looksAlike(at.Add(repeated))
	})
}

// changedForms returns the alterations of verbatim values in an existing table of a database without types.
func (s *sink) changedForms() (out []alteration) {
	d := s.Dialect.Abilities().DynamicTyper
	if d == nil || !s.c.Verbatim || s.Info == nil {
		return nil
	}
	for _, i := range s.Stored() {
		if changes := d.ChangesForm(&s.Target, i); changes != nil {
			out = append(out, s.alteration(i, changes, report.ValuesChanged,
				"values change their form in this column, because its type differs from the source",
				"to keep them as they are, give it the source's type or let the job create the table"))
		}
	}
	return out
}

// roundedDocuments returns the alterations of the JSON documents that a custom query passes as parameters.
func (s *sink) roundedDocuments() (out []alteration) {
	d := s.Dialect.Abilities().ExactAssigner
	if d == nil {
		return nil
	}
	for i, in := range s.Input.Columns {
		if exact := d.ExactParameter(&s.Target, i); exact != nil && in.Type.Kind == record.String {
			out = append(out, s.alteration(i, failing(exact.OnStrings()), report.ValuesRounded,
				"JSON documents have numbers that the database may round when it parses a parameter of the query",
				"use generate_sink_sql = true, which writes such numbers exactly or rejects the row"))
		}
	}
	return out
}

// reportCommitted reports how the table differs from the buffered rows, which are committed.
func (w *tableWriter) reportCommitted() {
	if len(w.pending) == 0 {
		return
	}
	isWritten := func(b *record.Batch, row int) bool { return b.Kind(row).Alone() == record.Insert }
	for _, a := range w.findAlterations() {
		w.reportRows(a.Difference, func(b *record.Batch) func(int) bool {
			values := b.Data.Column(a.column)
			changes := a.changes(values)
			return func(row int) bool { return !values.IsNull(row) && isWritten(b, row) && changes(row) }
		})
	}
	if len(w.s.Keys) == 0 && w.changes && !w.s.matches {
		w.reportRows(w.s.appendedChanges(), func(b *record.Batch) func(int) bool {
			return func(row int) bool { return !isWritten(b, row) }
		})
	}
	if w.fold.reinserted > 0 {
		w.task.Report(w.skippedActions())
	}
}

// reportRows reports d with the number of buffered rows that match and were not rejected, unless there are none.
func (w *tableWriter) reportRows(d report.Difference, matcher func(*record.Batch) func(row int) bool) {
	type place struct {
		split   string
		ordinal int64
	}
	rejected := map[place]bool{}
	for _, r := range w.rejected {
		rejected[place{r.Split, r.At.Rows}] = true
	}
	for _, b := range w.pending {
		matches := matcher(b)
		for row := range b.Rows() {
			if matches(row) && !rejected[place{b.Split, b.Ordinal(row)}] {
				d.Count++
			}
		}
	}
	if d.Count > 0 {
		w.task.Report(d)
	}
}

var recreateWithKey = advice.Define("%s, and let the job create the table again",
	advice.Do(advice.ChooseKey, "name a key in primary_keys"))

var generateWithKey = advice.Define("replace query by generate_sink_sql = true, and %s",
	advice.Do(advice.ChooseKey, "name a key in primary_keys"))

func (s *sink) appendedChanges() report.Difference {
	d := report.Difference{
		Code:   report.ChangesAppended,
		Table:  s.Input.Table(),
		Cause:  "the table has no key: every change is appended as a new row",
		Remedy: recreateWithKey,
	}
	if s.own != nil {
		d.Remedy = generateWithKey
	}
	return d
}

// skippedActions describes the deletes that folding has dropped, although a table outside the job depends on them. To run
// them would delete rows that earlier releases have kept.
func (w *tableWriter) skippedActions() report.Difference {
	return report.Difference{
		Code:  report.ChangesMissed,
		Table: w.s.Input.Table(),
		Count: w.fold.reinserted,
		Cause: "rows that are deleted and inserted again before a commit are only updated, so the ON DELETE action of table " +
			w.dependent + " does not run",
		Remedy: "write that table with the same sink",
	}
}
