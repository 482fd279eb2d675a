package source

import (
	"context"
	"database/sql/driver"
	"fmt"
	"slices"
	"strconv"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/report"
)

// A cursor of local times that cannot stay behind all recent rows may be in the future of their zone. It then has the number of rows
// between the present times of all zones. An update moves a row to the present, so only a row that the cursor hides raises a number.

// zoneCounts has the numbers of rows in consecutive intervals that end at a cursor.
type zoneCounts struct {
	From time.Time `json:"from"` // precedes the first interval
	Rows []int64   `json:"rows"`
}

// zoneLimits returns the times that divide the rows between from and a cursor, which may be nil. They begin with from.
func zoneLimits(from time.Time, end *storedValue) (limits []*storedValue) {
	if end == nil {
		return nil
	}
	c, isTime := parseCursorTime(end.v)
	last := from.Add(easternmost - westernmost + 2*zoneStep)
	for at := from; isTime && at.Before(c.at) && !at.After(last); at = at.Add(zoneStep) {
		limits = append(limits, c.valueAt(at))
	}
	return slices.CompactFunc(limits, same) // dates
}

// countZones returns the number of rows above each limit, up to the next one and below end.
func (p prober) countZones(ctx context.Context, limits []*storedValue, end *storedValue) ([]int64, error) {
	d := p.source.dialect
	var args []any
	var interval func(first, last int) string // a binary search
	interval = func(first, last int) string {
		if first == last {
			return strconv.Itoa(first)
		}
		middle := (first + last + 1) / 2
		args = append(args, limits[middle].v)
		limit := d.Compared(len(args), p.table.columnOf(*p.table.column))
		return fmt.Sprintf("CASE WHEN %s <= %s THEN %s ELSE %s END", p.column(), limit, interval(first, middle-1), interval(middle, last))
	}
	selected := interval(0, len(limits)-1)
	where, more := p.where(bounds{From: limits[0], Above: true, To: end}, len(args)+1, p.pushed())
	query := fmt.Sprintf("SELECT seikan_zone, COUNT(*) FROM (SELECT %s AS seikan_zone FROM %s%s) zones GROUP BY seikan_zone",
		selected, p.table.from, where)
	counts := make([]int64, len(limits))
	var invalid error
	err := dialect.EachRow(ctx, p.conn, d, query, append(args, more...), func(row []driver.Value) bool {
		var i int
		if _, invalid = fmt.Sscan(textOf(row[0]), &i); invalid == nil {
			_, invalid = fmt.Sscan(textOf(row[1]), &counts[i])
		}
		return invalid == nil
	})
	if err != nil {
		return nil, err
	}
	return counts, invalid
}

// checkZones looks for recent rows that have appeared below the cursor. Targets that upsert get those rows.
func (a *advance) checkZones(ctx context.Context) error {
	before := a.stored.Zones
	limits := zoneLimits(before.From, a.stored.Value)
	if before.Rows == nil || len(limits) != len(before.Rows) {
		return nil
	}
	end := a.stored.Value
	if !a.upserts && a.table.overlap != 0 { // the run reads the rows of the overlap
		start, err := a.start()
		if err != nil {
			return err
		}
		end = start.From
	}
	now, err := a.countZones(ctx, limits, end)
	if err != nil {
		return err
	}
	for i, from := range limits {
		if now[i] <= before.Rows[i] {
			continue
		}
		if !a.upserts {
			a.addGap(hiddenByZone)
			return nil
		}
		report.LogStep(a.log, "rows are read again, because the cursor may be in the future", "table", a.table.schema.Table())
		a.rewind(from)
		return nil
	}
	return nil
}

// noteZones completes the next cursor for the checkZones of the next run.
func (a *advance) noteZones(ctx context.Context) error {
	past := a.facts.scale.past(a.facts.seen)
	isWatched := a.facts.scale == localTimes && a.source.settles
	if !isWatched || a.next.Value == nil || !isAfter(a.next.Value, past) {
		return nil
	}
	from := past.UTC().Truncate(time.Second).Add(-zoneStep)
	if a.facts.notation.layout == time.DateOnly {
		from = from.AddDate(0, 0, -1)
	}
	limits := zoneLimits(from, a.next.Value)
	if limits == nil {
		return nil
	}
	counts, err := a.countZones(ctx, limits, a.next.Value)
	a.next.Zones = zoneCounts{From: from, Rows: counts}
	return err
}
