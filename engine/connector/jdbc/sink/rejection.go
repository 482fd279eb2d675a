package sink

import (
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

func (w *tableWriter) refuse(b *record.Batch, row int, err error) {
	switch {
	case w.fold.active && w.setApart(b, row):
	case w.displaces(err) && b.Note(row).Unchanged == nil && w.holder == nil:
		w.collisions = append(w.collisions, collision{b, row, err})
	default:
		w.reject(b, row, err)
	}
}

func (w *tableWriter) reject(b *record.Batch, row int, err error) {
	if err = w.rejection(b, row, err); w.strategies.has(upsertInPlace) && w.s.Dialect.Duplicate(err) {
		err = fmt.Errorf("%w; %s", err, notExchanged)
	}
	given := w.asGiven(b, row)
	defer given.Release()
	w.rejected = append(w.rejected, plugin.DirtyRow{Raw: given.RowText(0), Values: given.EncodeRow(0), Err: retry.Permanent(fmt.Errorf("table %s: %w", w.s.table(), err)),
		Table: w.s.Input.Table(), Split: b.Split, At: record.Position{Rows: b.Ordinal(row)}})
}

// rejection rewrites the error of a statement that failed because of one row. It names the column instead of the statement.
func (w *tableWriter) rejection(b *record.Batch, row int, err error) error {
	var failed *dialect.StatementError
	if !errors.As(err, &failed) {
		return err
	}
	err = dialect.Annotate(w.d, failed.Err, failed.Statement, "%s rejected the row", w.d.Name())
	if column := w.rejectedColumn(b, row, failed); column != "" {
		return fmt.Errorf("column %s: %w", column, err)
	}
	return err
}

// rejectedColumn returns "" if the column is not known, or if the database names it.
func (w *tableWriter) rejectedColumn(b *record.Batch, row int, failed *dialect.StatementError) string {
	d, ok := w.d.(dialect.ColumnLocator)
	if !ok {
		return ""
	}
	column, parameter := d.Locate(failed.Err)
	for _, v := range []verb{put, change, remove} {
		if columns := w.s.arguments(v); parameter > 0 && parameter <= len(columns) && w.s.statement(v, 1) == failed.Statement {
			return w.s.Columns[columns[parameter-1]]
		}
	}
	for _, c := range w.narrow { // the error about a long text has only the type
		text, ok := b.Data.Column(c.index).(*array.String)
		if ok && column == "" && c.length > 0 && strings.Contains(failed.Err.Error(), c.declared) && utf8.RuneCountInString(text.Value(row)) > c.length {
			return w.s.Columns[c.index]
		}
	}
	return column
}
