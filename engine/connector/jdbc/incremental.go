package jdbc

import (
	"context"
	"database/sql/driver"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"seikan/engine/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// window is the range of incremental_column that a run reads.
type window struct {
	low, high *stored // low is nil for the first run, and high if there is nothing to read
	again     bool    // rows with the value low are read again
}

// incrementalOn makes the table one of which each run reads only the rows above what earlier runs delivered.
func (t *table) incrementalOn(block *option.Values, name string) error {
	for _, other := range []string{"partition_column", "partition_lower_bound", "partition_upper_bound"} {
		if block.Given(other) {
			return block.Problem(other, "remove it", "incremental_column decides already which rows are read")
		}
	}
	i := t.schema.Index(name)
	if i < 0 {
		return block.Problem("incremental_column", "one of "+strings.Join(t.schema.Names(), ", "), "%s has no column %q", t.schema.Table(), name)
	}
	c := t.schema.Columns[i]
	if !splittable(c.Type) && c.Type.Kind != record.Timestamp && c.Type.Kind != record.TimestampTZ {
		return block.Problem("incremental_column", "a time, a date or a number that only grows", "column %q is a %s", name, c.Type)
	}
	if t.overlap = block.Int("incremental_overlap"); t.overlap > 0 && c.Type.Kind == record.String {
		return block.Problem("incremental_overlap", "remove it, or name a column with times or numbers", "column %q is a text", name)
	}
	t.column, t.nullable, t.onlyNew = &orderColumn{name: name, typ: c.Type, index: i}, !c.NotNull, true
	return nil
}

// delivered is the key of the greatest value among what earlier runs delivered.
func (t *table) delivered() string { return "column|" + t.schema.Table() + "|" + t.column.name }

// findNew determines what the run reads of each incremental table. resumed says that it has begun before.
func (e *enumerator) findNew(ctx context.Context, resumed bool) error {
	if e.task.Earlier == nil || !e.s.Traits().OnlyNew { // without earlier runs, such as in a check
		return nil
	}
	known, err := e.task.Earlier.Known(ctx)
	if err != nil {
		return err
	}
	e.windows = map[*table]*window{}
	fresh := map[string]string{}
	for _, t := range e.s.tables {
		if !t.onlyNew {
			continue
		}
		w := &window{}
		e.windows[t] = w
		if w.low, err = valueOf(known(t.delivered())); err != nil {
			return err
		}
		if resumed {
			continue
		}
		greatest, err := e.greatest(ctx, t, w.low)
		if err != nil {
			return err
		}
		if greatest != nil {
			text, err := json.Marshal(stored{greatest})
			if err != nil {
				return err
			}
			fresh[t.delivered()] = string(text)
		}
	}
	var mine map[string]string
	if resumed {
		mine, err = e.task.Earlier.Claimed(ctx)
	} else if len(fresh) > 0 {
		mine, err = e.task.Earlier.Claim(ctx, fresh)
	}
	if err != nil {
		return err
	}
	for t, w := range e.windows {
		text, is := mine[t.delivered()]
		if w.high, err = valueOf(text, is); err != nil {
			return err
		}
		if !resumed && e.task.Log != nil {
			e.task.Log.Info("only new rows are read", "table", t.schema.Table(), "column", t.column.name, "above", w.low.text(), "up_to", w.high.text())
		}
		if t.overlap == 0 || w.low == nil {
			continue
		}
		if w.high == nil {
			w.high = w.low
		}
		before, err := lowered(w.low.v, t.overlap)
		if err != nil {
			return plugin.Permanent(fmt.Errorf("incremental_overlap of table %s: %w", t.schema.Table(), err))
		}
		w.low, w.again = keep(before), true
	}
	return nil
}

// valueOf returns a value that an earlier run delivered.
func valueOf(text string, known bool) (*stored, error) {
	if !known {
		return nil, nil
	}
	s := &stored{}
	if err := json.Unmarshal([]byte(text), s); err != nil {
		return nil, fmt.Errorf("read the greatest value of an earlier run: %w", err)
	}
	return s, nil
}

func (s *stored) text() string {
	if s == nil {
		return ""
	}
	return fmt.Sprint(s.v)
}

// greatest returns the greatest value of the incremental column that is above low, or nil.
func (e *enumerator) greatest(ctx context.Context, t *table, low *stored) (driver.Value, error) {
	d := e.s.d
	p := planner{d: d, conn: e.conn, t: t}
	column, from := "tmp."+d.Quote(t.column.name), t.from
	if low == nil {
		return p.value(ctx, d.Extreme(column, from, true))
	}
	from = fmt.Sprintf("(SELECT %s FROM %s WHERE %s > %s) tmp", column, from, column, d.Compared(1, t.columnOf(*t.column)))
	return p.value(ctx, d.Extreme(column, from, true), low.v)
}

// moments are the notations of times and dates in which databases return them.
var moments = []string{time.DateOnly, "2006-01-02 15:04:05.999999999", "2006-01-02 15:04:05.999999999Z07", "2006-01-02 15:04:05.999999999Z07:00", "2006-01-02T15:04:05.999999999", time.RFC3339Nano}

// lowered returns a value that is smaller by a number or, for times, by as many seconds.
func lowered(v driver.Value, by int64) (driver.Value, error) {
	switch x := v.(type) {
	case int64:
		if x < x-by {
			return nil, errors.New("the column has the smallest number there is")
		}
		return x - by, nil
	case float64:
		return x - float64(by), nil
	case []byte:
		v = string(x)
	}
	text := fmt.Sprint(v)
	for _, layout := range moments {
		if at, err := time.Parse(layout, text); err == nil {
			return at.Add(-time.Duration(by) * time.Second).Format(layout), nil
		}
	}
	return nil, fmt.Errorf("%q is neither a whole number nor a time", text)
}
