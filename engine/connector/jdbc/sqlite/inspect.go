package sqlite

import (
	"bytes"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// inspector looks at verbatim rows before they are written to an existing table.
//
// Releases up to format 2 normalized all values, so the table may have the row with the key 2020-01-01T10:00 under the key
// 2020-01-01 10:00:00. That row gets the source's key first, or the upsert would add a second one.
type inspector struct {
	files
	s         dialect.Target
	warn      func(text string, columns ...int)
	oldKeys   bool // the table may have normalized keys
	keyWarned bool
}

// Inspector implements dialect.DynamicTyper.
func (d files) Inspector(ctx context.Context, conn *sql.Conn, s *dialect.Target, replaced bool, warn func(text string, columns ...int)) (dialect.Inspect, error) {
	x := &inspector{files: d, s: *s, warn: warn}
	for _, i := range s.Stored() {
		from, to := s.Input.Columns[i], s.Existing(i)
		if to == nil || !hasLiterals(from) {
			continue
		}
		key := slices.Contains(s.Keys, i)
		t, _ := sqliteType(from.Source)
		x.oldKeys = x.oldKeys || (key && !t.Kind.Integer() && t.Kind != record.Double)
	}
	x.oldKeys = x.oldKeys && !replaced && len(dialect.KeysOf(s.Info.Schema)) > 0
	if x.oldKeys {
		ask := "SELECT EXISTS (SELECT 1 FROM " + d.Table(s.Path) + ") AND NOT EXISTS (SELECT 1 FROM sqlite_schema WHERE name = ? COLLATE NOCASE AND instr(sql, ?))"
		if err := conn.QueryRowContext(ctx, ask, s.Path.Table, verbatimMark).Scan(&x.oldKeys); err != nil {
			return nil, dialect.Failed(d, err, ask)
		}
	}
	return x.inspect, nil
}

func (x *inspector) inspect(ctx context.Context, conn *sql.Conn, b *record.Batch) error {
	if !x.oldKeys {
		return nil
	}
	return x.restoreKeys(x.Running(ctx), conn, b)
}

// ChangesForm implements dialect.DynamicTyper.
func (d files) ChangesForm(s *dialect.Target, i int) func(arrow.Array) func(row int) bool {
	from, to := s.Input.Columns[i], s.Existing(i)
	if to == nil || !hasLiterals(from) {
		return nil
	}
	a := affinityOf(to.Source)
	keyBecomesNumber := slices.Contains(s.Keys, i) && affinityOf(from.Source) == noAffinity && a.makesNumbers()
	if !converts(from, *to) && !keyBecomesNumber {
		return nil
	}
	return func(values arrow.Array) func(int) bool {
		stored, written := bindLiterals(values), d.BindColumn(s, i)(values)
		return func(row int) bool {
			before, err := stored(row)
			after, too := written(row)
			return err == nil && too == nil && !becomes(after, before, a)
		}
	}
}

// becomes reports whether a bound value equals stored once it is in a column with affinity a.
func becomes(bound, stored driver.Value, a affinity) bool {
	switch v := bound.(type) {
	case bool:
		return (v && stored == int64(1)) || (!v && stored == int64(0))
	case string:
		if a.makesNumbers() && isNumber(v) && !strings.HasSuffix(v, "Inf") {
			f, err := strconv.ParseFloat(v, 64)
			n, whole := stored.(int64)
			return err == nil && (stored == f || (whole && float64(n) == f))
		}
	}
	return identical(bound, stored)
}

func identical(a, b driver.Value) bool {
	if x, ok := a.([]byte); ok {
		y, too := b.([]byte)
		return too && bytes.Equal(x, y)
	}
	return a == b
}

// The digits of a time that microseconds and nanoseconds cannot hold.
var (
	beyondMicros = lazyregexp.New(`(:\d\d\.\d{6})\d+`)
	beyondNanos  = lazyregexp.New(`(:\d\d\.\d{9})\d+`)
)

// bindOldKey binds literals as a release of format 2 wrote them. It also rounded the values that exceed the declared type.
func (d files) bindOldKey(c record.Column) func(arrow.Array) dialect.Cell {
	t, _ := sqliteType(c.Source)
	beyond := beyondMicros
	if t.Nanos() {
		t.Scale, beyond = 9, beyondNanos
	} else if t.Kind.Temporal() {
		t.Scale = 0
	}
	return d.bindNormalized(t, func(a arrow.Array) dialect.Cell {
		stored := bindLiterals(a)
		return func(row int) (driver.Value, error) {
			v, err := stored(row)
			switch x := v.(type) {
			case int64:
				if t.Kind == record.Boolean && x != 0 {
					v = int64(1)
				}
			case float64:
				if t.Kind != record.Decimal {
					break
				}
				if _, fits := sqliteDecimal(x, t); !fits {
					v = strconv.FormatFloat(x, 'f', t.Scale, 64)
				}
			case string:
				if t.Kind.Temporal() && fractionDigits(x) > 6 {
					v = beyond.ReplaceAllString(x, "$1")
				}
			}
			return v, err
		}
	})
}

// restoreKeys gives the rows with normalized keys those of the batch, unless the table has these too.
func (x *inspector) restoreKeys(ctx context.Context, conn *sql.Conn, b *record.Batch) (err error) {
	n := len(x.s.Keys)
	cells := make([]dialect.Cell, 2*n)
	terms := make([]string, n)
	affinities := make([]affinity, n) // the new keys, then the old ones
	for k, i := range x.s.Keys {
		c := x.s.Input.Columns[i]
		values := b.Data.Column(i)
		to := x.s.Existing(i)
		if to == nil { // the INSERT reports it
			return nil
		}
		if hasLiterals(c) {
			cells[k] = x.BindColumn(&x.s, i)(values)
			cells[n+k] = x.bindOldKey(c)(values)
		} else {
			bind, err := x.Binder(c.Type)
			if err != nil {
				return err
			}
			cells[k], cells[n+k] = bind(values), bind(values)
		}
		terms[k] = x.Quote(x.s.Columns[i]) + " = ?"
		affinities[k] = affinityOf(to.Source)
	}
	statement := "UPDATE OR IGNORE " + x.Table(x.s.Path) + " SET " + strings.Join(terms, ", ") + " WHERE " + strings.Join(terms, " AND ")
	update, err := conn.PrepareContext(ctx, statement)
	if err != nil {
		return dialect.Failed(x, err, statement)
	}
	defer func() { err = errors.Join(err, update.Close()) }()
	args := make([]any, 2*n)
next:
	for row := range b.Rows() {
		same := true
		for k, i := range x.s.Keys {
			if b.Data.Column(i).IsNull(row) {
				continue next
			}
			key, err := cells[k](row)
			old, too := cells[n+k](row)
			if err != nil || too != nil { // the INSERT rejects the row
				continue next
			}
			args[k], args[n+k] = key, old
			same = same && (identical(old, key) || becomes(old, key, affinities[k]))
		}
		if same {
			continue
		}
		result, err := update.ExecContext(ctx, args...)
		if err != nil {
			return dialect.Failed(x, err, statement)
		}
		if rows, err := result.RowsAffected(); err == nil && rows > 0 && !x.keyWarned {
			x.keyWarned = true
			x.warn("the table has keys in the normalized form that earlier versions wrote; these rows now get the keys of the source. "+
				"If the source has a key in both forms, run the job again with data_save_mode = DROP_DATA", x.s.Keys...)
		}
	}
	return nil
}
