package sink

import (
	"context"
	"database/sql/driver"
	"fmt"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqlite"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
)

// Releases up to 0.2.0 took the Unix seconds of SQLite for milliseconds, which put the years 1973 to 2286 between these days.
var (
	firstMisread = time.Date(1970, 1, 2, 0, 0, 0, 0, time.UTC)
	lastMisread  = time.Date(1970, 4, 27, 0, 0, 0, 0, time.UTC)
)

// ChecksMisreadKeys implements source.KeyChecker.
func (s *sink) ChecksMisreadKeys() bool { return !s.Dialect.Traits().UnknownLiterals }

// checkMisreadKeys fails if the first rows from SQLite have a time in their key, and the table has only misread ones there. Each row
// would be added next to its old copy.
func (w *tableWriter) checkMisreadKeys(ctx context.Context) error {
	s := w.s
	fromSQLite := s.Input.Catalog == sqlite.New().Name()
	if w.keysDated || !fromSQLite || len(w.pending) == 0 || s.Info == nil || w.stages() || !s.ChecksMisreadKeys() {
		return nil
	}
	for _, i := range s.Keys {
		stored := s.Existing(i)
		later := func(b *record.Batch) bool { return hasTimeAfter(b.Data.Column(i), lastMisread) }
		if stored == nil || !stored.Type.Kind.Temporal() || stored.Type.Kind == record.Time || !slices.ContainsFunc(w.pending, later) {
			continue
		}
		misread := fmt.Sprintf("%s BETWEEN '%s' AND '%s'", w.d.Quote(stored.Name), firstMisread.Format(time.DateOnly), lastMisread.Format(time.DateOnly))
		others, err := w.hasRow(ctx, "NOT ("+misread+")")
		if err != nil {
			return err
		}
		if others {
			continue
		}
		some, err := w.hasRow(ctx, misread)
		if err != nil {
			return err
		}
		if some {
			return retry.Permanent(advice.Errorf("all values of key column %s are in early 1970, "+
				"where earlier versions put the Unix seconds of SQLite, "+
				"so the rows would be doubled; %s, or %s in the source to keep the wrong dates",
				advice.Column(stored.Name),
				advice.Do(advice.Replace, "replace them once with data_save_mode = %s (copy --replace)", advice.Plain(savemode.DropData)),
				advice.Set(dialect.TimeUnitOption.Key, dialect.UnitMilliseconds)))
		}
	}
	w.keysDated = true
	return nil
}

// hasRow reports whether a row of the table meets a condition.
func (w *tableWriter) hasRow(ctx context.Context, condition string) (found bool, err error) {
	ask := w.d.First("SELECT 1 FROM "+w.d.Table(w.s.Path)+" WHERE "+condition, 1)
	err = dialect.EachRow(ctx, w.conn, w.d, ask, nil, func([]driver.Value) bool {
		found = true
		return true
	})
	return found, err
}

// hasTimeAfter reports whether a column has dates or timestamps, and one of them is after a limit.
func hasTimeAfter(column arrow.Array, limit time.Time) bool {
	for row := range column.Len() {
		var at time.Time
		switch values := column.(type) {
		case *array.Date32:
			at = values.Value(row).ToTime()
		case *array.Timestamp:
			at = values.Value(row).ToTime(values.DataType().(*arrow.TimestampType).Unit)
		}
		if column.IsValid(row) && at.After(limit) {
			return true
		}
	}
	return false
}
