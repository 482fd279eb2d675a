package sink

import (
	"context"
	"strconv"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// literalTest applies a test to the texts in a column of literals and, if integers is set, to the digits of its integers.
func (s *sink) literalTest(c record.Column, test fit.TextTest, integers bool) fit.ValueTest {
	stored := s.Dialect.Abilities().DynamicTyper.Stored(c)
	var buf []byte
	return func(column arrow.Array, row int) bool {
		v, err := stored(column)(row)
		if err != nil { // binding rejects it
			return true
		}
		if n, ok := v.(int64); ok && integers {
			buf = strconv.AppendInt(buf[:0], n, 10)
			return test(buf)
		}
		text, ok := v.(string)
		return !ok || test(dialect.ViewBytes(text))
	}
}

// inspectPending shows the buffered rows to the dialect's inspector, if they are verbatim.
func (w *tableWriter) inspectPending(ctx context.Context) (err error) {
	d := w.d.Abilities().DynamicTyper
	if d == nil || !w.s.c.Verbatim || w.s.Info == nil {
		return nil
	}
	if w.inspect == nil {
		w.inspect, err = d.Inspector(ctx, w.conn, &w.s.Target, w.stages(), func(text string, columns ...int) {
			w.task.Log.Warn(text, "table", w.target().Path.Table, "column", strings.Join(w.s.Names(columns), ", "))
		})
	}
	for i := 0; i < len(w.pending) && err == nil; i++ {
		err = w.inspect(ctx, w.conn, w.pending[i])
	}
	return err
}
