package sqlite

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Ranges of the integers that stand for times.
const (
	secondsPerDay = 86400
	// usualSeconds is in the year 2286. As milliseconds, smaller numbers are within four months of the start of 1970.
	usualSeconds = 10_000_000_000
	// firstFraction is in the year 1973. Smaller fractions are Julian days.
	firstFraction = 100_000_000
	// lastSecond ends the year 9999, whose last day often stands for "never".
	lastSecond = 253402300799
	// The Julian days of the years 1 and 9999. As seconds, they are in the first weeks of 1970.
	firstJulianDay, lastJulianDay = 1721426, 5373484
)

// likelyUnit returns the unit that makes an integer a usual value of a column, or "" if the integer does not tell.
func likelyUnit(n int64, k record.Kind) string {
	const millisPerDay = secondsPerDay * 1000
	size := max(n, -n)
	switch {
	case n == 0, n > lastSecond-secondsPerDay && n <= lastSecond:
		return ""
	case k == record.Date && isUsualDate(n):
		return dialect.UnitCalendar
	case size >= usualSeconds, k == record.Time && size >= secondsPerDay && size <= 2*millisPerDay: // a time of day, in any zone
		return dialect.UnitMilliseconds
	case n >= firstJulianDay && n <= lastJulianDay:
		return dialect.UnitJulianDays
	}
	return dialect.UnitSeconds
}

// calendarTime returns the time that an integer such as 20240131 or 20240131235958 spells.
func calendarTime(n int64) (time.Time, bool) {
	digits, layout := strconv.FormatInt(n, 10), "20060102"
	if len(digits) > len(layout) {
		layout += "150405"
	}
	at, err := time.Parse(layout, digits)
	return at, err == nil
}

// isUsualDate reports whether an integer spells a date from 1900 to 2199, or the last one. As seconds, these are in 1970 and 1973.
func isUsualDate(n int64) bool {
	if inRange := n >= 1900_01_01 && n <= 2199_12_31; !inRange {
		return n == 9999_12_31
	}
	_, valid := calendarTime(n)
	return valid
}

// unitVotes counts the values of a column by their likelyUnit.
type unitVotes map[string]int

func (u unitVotes) add(v driver.Value, k record.Kind) {
	if n, ok := v.(int64); ok {
		u[likelyUnit(n, k)]++
	}
}

// unit returns the unit of most values. Seconds win a tie, because milliseconds are out of their range, and so are rejected.
func (u unitVotes) unit() string {
	best := dialect.UnitSeconds
	for _, other := range []string{dialect.UnitMilliseconds, dialect.UnitJulianDays, dialect.UnitCalendar} {
		if u[other] > u[best] {
			best = other
		}
	}
	return best
}

// asMoment returns an integer of a unit as the value that sqliteMoment takes for the same time. ok is false if it is out of range.
func asMoment(n int64, unit string) (v driver.Value, ok bool) {
	switch unit {
	case dialect.UnitSeconds:
		return n * 1000, n >= -lastSecond && n <= lastSecond
	case dialect.UnitJulianDays:
		return float64(n), n >= firstJulianDay && n <= lastJulianDay
	case dialect.UnitCalendar:
		at, valid := calendarTime(n)
		return at.UnixMilli(), valid
	}
	return n, true
}

// integerTimes has the units of the date and time columns of a table.
type integerTimes struct {
	files
	table, from string
	given       string   // value of the option
	keys        []string // columns by which a sink finds the rows of earlier runs
	warned      plugin.WarnOnce

	mu     sync.Mutex
	chosen map[string]string // by column
}

// IntegerTimes implements dialect.DynamicTyper.
func (d files) IntegerTimes(table, from, unit string, keys []string) dialect.IntegerTimes {
	t := &integerTimes{files: d, table: table, from: from, given: unit, keys: keys, chosen: map[string]string{}}
	return t.apply
}

func (t *integerTimes) apply(ctx context.Context, conn *sql.Conn, rows dialect.RowReader, task plugin.Task) dialect.RowReader {
	r := &timedRows{ValueReader: rows.(*dialect.ValueReader), times: t, report: task.Report}
	r.unitOf = func(c record.Column) (string, error) { return t.unit(ctx, conn, c, task.Log) }
	for i, c := range r.Schema.Columns {
		if c.Type.Kind.Temporal() {
			column := &timedColumn{Column: c, index: i, cell: r.Cells[i]}
			column.fractions = t.given == dialect.UnitAuto || t.given == dialect.UnitSeconds
			r.columns = append(r.columns, column)
			r.Cells[i] = column.add
		}
	}
	if r.columns == nil {
		return rows
	}
	return r
}

// unitSample is the number of integers that decide the unit of a column.
const unitSample = 10_000

// unit returns the unit of a column. The sample comes from the whole table, so that all splits and runs agree.
func (t *integerTimes) unit(ctx context.Context, conn *sql.Conn, c record.Column, log *slog.Logger) (string, error) {
	if t.given != dialect.UnitAuto {
		return t.given, nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if unit, known := t.chosen[c.Name]; known {
		return unit, nil
	}
	ask := fmt.Sprintf("SELECT +tmp.%[1]s FROM %[2]s WHERE typeof(tmp.%[1]s) = 'integer' AND tmp.%[1]s <> 0 LIMIT %[3]d", t.Quote(c.Name), t.from, unitSample)
	votes := unitVotes{}
	err := dialect.EachRow(ctx, conn, t.files, ask, nil, func(row []driver.Value) bool {
		votes.add(row[0], c.Type.Kind)
		return true
	})
	if err != nil {
		return "", err
	}
	unit := votes.unit()
	if unit != dialect.UnitMilliseconds && slices.Contains(t.keys, c.Name) {
		return "", retry.Permanent(fmt.Errorf("column %[1]s of table %[2]s is in the key of a sink, and its integers look like %[3]s, which versions before 0.3.0 read as "+
			"milliseconds, so rows that they wrote would be doubled; set %[4]s = %[3]s in the source, after emptying the target if such a version has written it",
			c.Name, t.table, unit, dialect.TimeUnitOption.Key))
	}
	t.chosen[c.Name] = unit
	t.warned.Warn(log, "unit "+c.Name, "integers in a date or time column are read as "+unit+", judging by their values; to confirm or change the unit, set "+dialect.TimeUnitOption.Key,
		"table", t.table, "column", c.Name)
	return unit, nil
}

// timedColumn is a date or time column of timedRows.
type timedColumn struct {
	record.Column
	index int
	cell  func(driver.Value) error // takes integers for milliseconds
	unit  string                   // "" before the first integer other than zero

	fractions bool // a fraction that is too large for a Julian day counts seconds
}

// fractionalSeconds returns a value such as that of unixepoch('subsec') as the text of a timestamp. A double has about six of its places.
func (c *timedColumn) fractionalSeconds(v driver.Value) (text string, ok bool) {
	seconds, _ := v.(float64)
	timestamp := c.Type.Kind == record.Timestamp || c.Type.Kind == record.TimestampTZ
	if !c.fractions || !timestamp || seconds < firstFraction || seconds >= usualSeconds {
		return "", false
	}
	whole, fraction := math.Modf(seconds)
	return time.Unix(int64(whole), int64(math.Round(fraction*1e6))*1e3).UTC().Format(time.RFC3339Nano), true
}

func (c *timedColumn) add(v driver.Value) error {
	if text, ok := c.fractionalSeconds(v); ok {
		return c.cell(text)
	}
	n, integer := v.(int64)
	if !integer || n == 0 { // zero often stands for "not set", and is the start of 1970 in every unit
		return c.cell(v)
	}
	if moment, ok := asMoment(n, c.unit); ok {
		return c.cell(moment)
	}
	_ = c.cell(nil) // appends null
	return advice.Errorf("%d is out of range as %s; %s, or convert the column in a query if it has several units",
		advice.Value(n), advice.Plain(c.unit), setUnit)
}

// timedRows finds the unit of a column when it meets an integer there, so that columns of texts cost no query.
type timedRows struct {
	*dialect.ValueReader
	times   *integerTimes
	report  report.Reporter
	columns []*timedColumn
	unitOf  func(record.Column) (string, error)
}

var setUnit = advice.Set(dialect.TimeUnitOption.Key, "")

var convertUnits = advice.Define("if the column has several units, convert it in a query; otherwise %s", setUnit)

// Next implements dialect.RowReader.
func (r *timedRows) Next() error {
	err := r.ValueReader.Next()
	if err != nil {
		return err
	}
	for _, c := range r.columns {
		n, _ := r.Row[c.index].(int64)
		if n == 0 {
			r.reportTimeOfDay(c)
			continue
		}
		if c.unit == "" {
			if c.unit, err = r.unitOf(c.Column); err != nil {
				return err
			}
		}
		r.reportTimeOfDay(c)
		if likely := likelyUnit(n, c.Type.Kind); likely != "" && likely != c.unit && r.times.given == dialect.UnitAuto {
			r.report(report.Difference{
				Code:   report.TimesShifted,
				Table:  r.times.table,
				Column: c.Name,
				Count:  1,
				Cause:  "some integers in a date or time column look like " + likely + ", but are read as " + c.unit + " like most others",
				Remedy: convertUnits,
			})
		}
	}
	return nil
}

// reportTimeOfDay reports a number in a date column that is not at midnight.
func (r *timedRows) reportTimeOfDay(c *timedColumn) {
	if c.Type.Kind != record.Date || !hasTimeOfDay(r.Row[c.index], c.unit) {
		return
	}
	r.report(report.Difference{
		Code:   report.ValuesChanged,
		Table:  r.times.table,
		Column: c.Name,
		Count:  1,
		Cause:  "numbers in a date column have a time of day, which is cut off",
		Remedy: "change its type in the source to DATETIME, or select it with datetime() in a query; then use a new target table",
	})
}

// hasTimeOfDay reports whether a value is a number that is not at midnight in UTC. A whole Julian day names a date.
func hasTimeOfDay(v driver.Value, unit string) bool {
	const millisPerDay = secondsPerDay * 1000
	switch x := v.(type) {
	case float64:
		return x < firstFraction && x != math.Trunc(x) && int64(math.Round((x-julianEpoch)*millisPerDay))%millisPerDay != 0
	case int64:
		moment, ok := asMoment(x, unit)
		millis, _ := moment.(int64)
		return ok && millis%millisPerDay != 0
	}
	return false
}

// bindMillis is bindLiterals for a date or time column. It fails for integers unless they look like milliseconds.
func bindMillis(k record.Kind) func(arrow.Array) dialect.Cell {
	return func(a arrow.Array) dialect.Cell {
		stored, votes := bindLiterals(a), unitVotes{}
		for row := range a.Len() {
			if v, err := stored(row); a.IsValid(row) && err == nil {
				votes.add(v, k)
			}
		}
		unit := votes.unit()
		return func(row int) (driver.Value, error) {
			v, err := stored(row)
			if n, _ := v.(int64); n != 0 && unit != dialect.UnitMilliseconds {
				return nil, fmt.Errorf("the integers look like %s", unit)
			}
			return v, err
		}
	}
}
