package sink

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/framework/rowname"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/refusal"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// refuse takes a row that cannot be converted, or that the database has refused with no strategy left. The row gets
// another chance if it was folded, or if it may displace an outdated row. Otherwise it is rejected.
func (w *tableWriter) refuse(b *record.Batch, row int, err error) {
	if w.fold.active && w.setApart(b, row) {
		return
	}
	if w.displaces(err) && b.Note(row).Unchanged == nil && w.holder == nil {
		w.collisions = append(w.collisions, collision{b, row, err})
		return
	}
	w.reject(b, row, err)
}

// reject gives up on a row. transaction.writeAll passes it to plugin.Task.Dirty before the commit.
func (w *tableWriter) reject(b *record.Batch, row int, err error) {
	outOfRange := w.d.OutOfRange(err)
	refused := &refusal.Error{Fixes: w.s.Fixes}
	var blamed []string
	var unwritten string
	if failed, ok := errors.AsType[*dialect.StatementError](err); ok {
		answer := w.withoutStaging(failed.Err)
		refused.Message = answer.Error()
		blamed = w.blamedColumns(failed.Err)
		unwritten = w.blamedUnwritten(failed.Err)
		err = dialect.Annotate(w.d, answer, failed.Statement, "%s rejected the row", advice.Plain(w.d.Name()))
		if column := w.rejectedColumn(b, row, failed); column != "" {
			err = advice.Errorf("column %s: %w", advice.Column(column), err)
		}
	}
	given := w.asGiven(b, row)
	defer given.Release()
	err = w.onlyRow(given).Name(err, blamed...)
	if unwritten != "" {
		err = advice.Errorf("%w; %s", err, advice.New("the job does not write column %s: %s", advice.Plain(unwritten), dialect.FillColumn))
	}
	if tooLong.MatchString(refused.Message) && w.lacksWidth(b, row) {
		err = advice.Errorf("%w; %s", err, evolveToWiden)
	}
	if outOfRange {
		err = advice.Errorf("%w; %s to clamp such values or to write null", err, fit.ClampOrNull.Worded("set out_of_range in the sink"))
		err = advice.AddColumnType(err, "to keep them, %s", fit.WiderType)
	}
	if name := w.beyondDeclared(b, row); name != "" {
		err = advice.Errorf("%w\n  table %s, column %s: the text is longer than the source declares",
			err, advice.Table(w.s.Input.Table()), advice.Column(name))
		err = advice.AddColumnType(err, "%s", fit.TextInNewTarget)
	}
	if w.s.block.unordered && w.s.Upserts() && w.d.Duplicate(err) {
		err = advice.Errorf("%w; %s", err, dropUniqueKey)
	} else if w.strategies.has(upsertInPlace) && w.d.Duplicate(err) {
		err = advice.Errorf("%w; %s", err, advice.New(notExchanged))
	}
	if w.d.Duplicate(err) || strings.Contains(refused.Message, "UNIQUE constraint failed") { // SQLite has another code for a primary key
		err = w.s.withKeyRemedy(err)
	}
	if hasNUL(b, row) { // the character is invisible, and the server cannot search for it
		err = advice.Errorf("%w; if its NUL character is the cause, %s", err, advice.Set(plugin.RemoveNULOption.Key, "true").InSink())
	}
	refused.Err = advice.Errorf("%s: %w", w.s.writing(), err)
	rejected := plugin.DirtyRow{
		Raw:    given.RowText(0),
		Values: given.EncodeRow(0),
		Err:    retry.Permanent(refused),
		Table:  w.s.Input.Table(),
		Split:  b.Split,
		At:     record.Position{Rows: b.Ordinal(row)},
	}
	if len(w.s.identifyingColumns()) == 0 {
		rejected.Ordinal = b.Ordinal(row)
	}
	w.rejected = append(w.rejected, rejected)
}

// hasNUL reports whether a text of a row has the character U+0000, or a JSON text its escape.
func hasNUL(b *record.Batch, row int) bool {
	for i, c := range b.Schema.Columns {
		texts, ok := b.Data.Column(i).(*array.String)
		if !ok || texts.IsNull(row) {
			continue
		}
		if text := texts.Value(row); strings.Contains(text, "\x00") || (c.Content == record.JSON && strings.Contains(text, `\u0000`)) {
			return true
		}
	}
	return false
}

// onlyRow returns the row of a batch that has no other.
func (w *tableWriter) onlyRow(b *record.Batch) rowname.Row {
	return rowname.Row{
		Schema: b.Schema,
		Key:    w.s.identifyingColumns(),
		IsNull: func(i int) bool { return b.Data.Column(i).IsNull(0) },
		Text: func(i int) string {
			return cmp.Or(record.SentinelAt(b.Data.Column(i), 0).String(), b.Data.Column(i).ValueStr(0))
		},
	}
}

// identifyingColumns returns the key of the input, or else that of the sink or of its table.
func (s *sink) identifyingColumns() []string {
	if key := schemadiff.Key(s.Input); len(key) > 0 {
		return key
	}
	if len(s.Keys) == 0 && s.Info != nil {
		return schemadiff.Key(s.Info.Schema)
	}
	return s.Names(s.Keys)
}

// blamedColumns returns the columns that the database's error is about, unless the error is that the row's key exists.
func (w *tableWriter) blamedColumns(err error) []string {
	d := w.d.Abilities().ColumnBlamer
	if d == nil {
		return nil
	}
	blamed := slices.DeleteFunc(slices.Clone(w.s.Columns), func(name string) bool { return !d.Blames(err, w.s.Info, name) })
	switch {
	case !w.d.Duplicate(err):
	case len(blamed) == 0 && w.s.Upserts() && w.s.Info != nil: // MySQL does not say which other key an upsert violates
		for i, name := range w.s.Columns {
			if w.s.Info.Schema.IsUnique(name) && !slices.Contains(w.s.Keys, i) {
				blamed = append(blamed, name)
			}
		}
	case slices.Equal(blamed, w.s.identifyingColumns()):
		return nil
	}
	return blamed
}

// blamedUnwritten returns the NOT NULL column that the database's error is about if the job does not write it, or "".
func (w *tableWriter) blamedUnwritten(err error) string {
	d := w.d.Abilities().ColumnBlamer
	if d == nil || w.s.Info == nil || w.s.own != nil || w.d.Duplicate(err) {
		return ""
	}
	for _, c := range w.s.Info.Schema.Columns {
		if c.NotNull && d.Blames(err, w.s.Info, c.Name) && !w.s.writesColumn(c.Name) {
			return c.Name
		}
	}
	return ""
}

// beyondDeclared returns a column whose text exceeds the length that the source declares, as in SQLite, or "". A column
// that is known to be long enough in the target does not count.
func (w *tableWriter) beyondDeclared(b *record.Batch, row int) string {
	for i, c := range w.s.Input.Columns {
		texts, ok := b.Data.Column(i).(*array.String)
		if !ok || c.Verbatim || c.Length == nil || *c.Length <= 0 || texts.IsNull(row) {
			continue
		}
		length := int64(utf8.RuneCountInString(texts.Value(row)))
		to := w.s.Existing(i)
		fitsTarget := to != nil && (to.Length == nil || length <= *to.Length)
		if length > *c.Length && !fitsTarget {
			return c.Name
		}
	}
	return ""
}

// withoutStaging returns the error of a database with the user's table in place of a staging table.
func (w *tableWriter) withoutStaging(err error) error {
	if w.s.StagedFor == "" || !strings.Contains(err.Error(), w.s.Path.Table) {
		return err
	}
	qualifier := strings.TrimSuffix(w.s.Path.String(), w.s.Path.Table)
	return conceal.Replace(err, strings.ReplaceAll(err.Error(), w.s.Path.Table, strings.TrimPrefix(w.s.StagedFor, qualifier)))
}

var evolveToWiden = advice.New("%s to widen the column", advice.Do(advice.Evolve, "set evolve_schema = true"))

// tooLong matches what databases say about a text that exceeds its column.
var tooLong = lazyregexp.New(`too long|too large|truncated`)

// lacksWidth reports whether a text of a row is too long for the target, but not for its own column, as a hash may be.
func (w *tableWriter) lacksWidth(b *record.Batch, row int) bool {
	for i, c := range w.s.Input.Columns {
		texts, ok := b.Data.Column(i).(*array.String)
		to := w.s.Existing(i)
		if !ok || texts.IsNull(row) || to == nil || to.Length == nil || *to.Length <= 0 {
			continue
		}
		length := int64(utf8.RuneCountInString(texts.Value(row)))
		fitsOwn := c.Length == nil || *c.Length <= 0 || length <= *c.Length
		if length > *to.Length && fitsOwn {
			return true
		}
	}
	return false
}

// rejectedColumn returns "" if the column is not known, or if the database names it.
func (w *tableWriter) rejectedColumn(b *record.Batch, row int, failed *dialect.StatementError) string {
	d := w.d.Abilities().ColumnLocator
	if d == nil {
		return ""
	}
	column, parameter := d.Locate(failed.Err)
	for _, v := range []verb{put, change, remove} {
		columns := w.s.arguments(v)
		if parameter > 0 && parameter <= len(columns) && w.s.statement(v, 1) == failed.Statement {
			return w.s.Columns[columns[parameter-1]]
		}
	}
	if column != "" {
		return column
	}
	return w.overlongColumn(b, row, failed.Err.Error())
}

// overlongColumn returns the column whose text is too long, for an error message that names only the type, or "".
func (w *tableWriter) overlongColumn(b *record.Batch, row int, message string) string {
	for _, c := range w.narrow {
		text, isText := b.Data.Column(c.index).(*array.String)
		if !isText || c.length <= 0 || !strings.Contains(message, c.declared) {
			continue
		}
		if utf8.RuneCountInString(text.Value(row)) > c.length {
			return w.s.Columns[c.index]
		}
	}
	return ""
}
