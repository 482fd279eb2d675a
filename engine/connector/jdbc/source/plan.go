package source

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"math"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// splitting has the options for splitting tables dynamically.
type splitting struct {
	size                 int64
	sizeGiven            bool // size is from the job file
	parallelism          int64
	minSpread, maxSpread float64 // limits of (max-min+1)/rows for ranges of equal width
	threshold, rate      int64   // with at least threshold ranges, sample every rate-th value
	preview              bool    // for a preview: the rows are not even counted
}

func splittingOf(opts *option.Values) splitting {
	return splitting{
		size:      opts.Int("split.size"),
		sizeGiven: opts.Given("split.size"),
		minSpread: opts.Double("split.even-distribution.factor.lower-bound"),
		maxSpread: opts.Double("split.even-distribution.factor.upper-bound"),
		threshold: opts.Int("split.sample-sharding.threshold"),
		rate:      opts.Int("split.inverse-sampling.rate"),
	}
}

// planner divides a table into splits.
type planner struct {
	dialect dialect.Dialect
	conn    *sql.Conn
	table   *table
	options splitting
	column  string // the split column, quoted

	estimate int64 // of the table's rows; 0 if the dialect has to be asked

	condition string // that was passed down, or ""
	kept      int64  // the estimated rows that meet condition; 0 if unknown

	until  *storedValue // the greatest value to read of an incremental table, or nil
	shared bool         // all splits are read from one snapshot
	rest   *remainder   // nil once the whole table is divided
}

// plan returns the bounds of the table's splits and its number of rows. If rest is set, step returns more.
func (p *planner) plan(ctx context.Context) ([]bounds, int64, error) {
	if p.table.sorted != "" {
		return []bounds{{}}, 0, nil
	}
	if p.table.column == nil {
		return p.byPages(ctx)
	}
	p.column = "tmp." + p.dialect.Quote(p.table.column.name)
	if err := p.estimateKept(ctx); err != nil {
		return nil, 0, err
	}
	rows, err := p.count(ctx)
	if err != nil {
		return nil, 0, err
	}
	if p.options.size, err = p.size(ctx, rows); err != nil {
		return nil, 0, err
	}
	bounded := p.table.hasBounds() || p.until != nil
	if (!p.table.fixedParts || p.options.preview) && rows <= p.options.size && !bounded {
		return []bounds{{}}, rows, nil
	}
	low, high, err := p.extent(ctx)
	if err != nil {
		return nil, 0, err
	}
	out, err := p.divide(ctx, low, high, rows)
	if err != nil {
		return nil, 0, err
	}
	if bounded {
		if out, err = p.restrict(ctx, out, low, high); err != nil {
			return nil, 0, err
		}
	}
	if p.table.nullable && (p.until != nil || (!bounded && len(out) > 1)) {
		out = append(out, bounds{Null: true})
	}
	return out, rows, nil
}

// divide returns the ranges between the least and the greatest value. The first and the last one are unbounded.
func (p *planner) divide(ctx context.Context, low, high driver.Value, rows int64) ([]bounds, error) {
	isText := p.table.column.typ.Kind == record.String
	switch {
	case p.keepsAtMost(p.options.size), low == nil || high == nil: // few rows, none, or only nulls
		return []bounds{{}}, nil
	case p.table.fixedParts && isText && p.dialect.Traits().SplitsBySamples:
		return p.sampled(ctx, low, high, p.table.parts)
	case p.table.fixedParts && isText:
		out := make([]bounds, p.table.parts)
		for i := range out {
			out[i] = bounds{Part: i, Parts: p.table.parts}
		}
		return out, nil
	case p.table.fixedParts:
		return p.even(low, high, p.table.parts)
	case equal(low, high):
		return []bounds{{}}, nil
	}
	return p.dynamic(ctx, low, high, rows)
}

// restrict finds the remaining ranges, and limits the outermost ones to the values that the job asks for.
func (p *planner) restrict(ctx context.Context, all []bounds, low, high driver.Value) ([]bounds, error) {
	for p.rest != nil {
		more, err := p.step(ctx)
		if err != nil {
			return nil, err
		}
		all = append(all, more...)
	}
	hasLower := p.table.lower != ""
	hasUpper := p.table.upper != "" || p.until != nil
	for i := range all {
		hashed := all[i].Parts > 0 // such a split has values from the whole range
		if hasLower && (i == 0 || hashed) {
			all[i].From = storedOrNil(low)
		}
		if hasUpper && (i == len(all)-1 || hashed) {
			all[i].To = storedOrNil(high)
			all[i].UpTo = true
		}
	}
	return all, nil
}

// hasBounds reports whether the job limits the values of the split column.
func (t *table) hasBounds() bool { return t.lower != "" || t.upper != "" }

// count returns the number of rows, which may be an estimate.
func (p *planner) count(ctx context.Context) (int64, error) {
	if p.options.preview {
		return 0, nil
	}
	if p.keepsAtMost(leastRange) && (!p.options.sizeGiven || p.kept <= p.options.size) {
		return p.kept, nil
	}
	if p.estimate > 0 {
		return p.estimate, nil
	}
	if !p.table.countsRows {
		if n, ok, err := p.dialect.Estimate(ctx, p.conn, p.table.path); err != nil || ok {
			return n, err
		}
	}
	var n int64
	statement := p.table.countFrom() + p.table.from
	if err := p.conn.QueryRowContext(ctx, statement).Scan(&n); err != nil {
		return 0, dialect.Failed(p.dialect, err, statement)
	}
	return n, nil
}

// extent returns the minimum and maximum of the split column.
func (p *planner) extent(ctx context.Context) (low, high driver.Value, err error) {
	if p.until != nil {
		high = p.until.v
	}
	if p.table.lower != "" {
		if low, err = p.table.column.bound(p.table.lower); err != nil {
			return nil, nil, err
		}
	}
	if p.table.upper != "" {
		if high, err = p.table.column.bound(p.table.upper); err != nil {
			return nil, nil, err
		}
	}
	if bounded := low != nil || high != nil; bounded && p.table.column.typ.Kind.Numeric() {
		minimum, err := p.value(ctx, p.dialect.Extreme(p.column, p.table.from, false))
		if err != nil {
			return nil, nil, err
		}
		if _, text := minimum.(string); text && !p.dialect.Traits().Typed {
			return nil, nil, retry.Permanent(advice.Errorf("partition_column %s holds its numbers as text, "+
				"which do not compare as numbers; omit the bounds and use where_condition", advice.Column(p.table.column.name)))
		}
	}
	if low == nil {
		if low, err = p.value(ctx, p.dialect.Extreme(p.column, p.table.from, false)); err != nil {
			return nil, nil, err
		}
	}
	if high == nil {
		if high, err = p.value(ctx, p.dialect.Extreme(p.column, p.table.from, true)); err != nil {
			return nil, nil, err
		}
	}
	return low, high, nil
}

// value returns the single value of a query, as stored.
func (p *planner) value(ctx context.Context, statement string, args ...any) (out driver.Value, err error) {
	err = dialect.EachRow(ctx, p.conn, p.dialect, statement, args, func(row []driver.Value) bool {
		out = row[0]
		return false
	})
	return out, err
}

// Servers get larger ranges than files, because each one costs a round trip, or several.
const (
	leastRange      = 100000
	rangesPerReader = 16
)

// dynamic divides the table into ranges of about size rows.
func (p *planner) dynamic(ctx context.Context, low, high driver.Value, rows int64) ([]bounds, error) {
	from, fok := number(low)
	to, tok := number(high)
	if fok && tok && p.table.column.typ.Kind.Numeric() && rows > 0 {
		if factor := (to - from + 1) / float64(rows); factor >= p.options.minSpread && factor <= p.options.maxSpread {
			step := math.Max(factor*float64(p.options.size), 1)
			return p.even(low, high, int(math.Min(math.Ceil((to-from+1)/step), 1<<20)))
		}
	}
	if s := p.dialect.Abilities().Sampler; s != nil && !p.table.hasOwnQuery {
		values, err := s.Quantiles(ctx, p.conn, p.table.path, p.table.column.name)
		if err != nil {
			return nil, err
		}
		if parts := int(min((rows+p.options.size-1)/p.options.size, int64(len(values)-1))); parts > 1 {
			var cuts []driver.Value
			for i := 1; i < parts; i++ {
				cuts = append(cuts, values[i*(len(values)-1)/parts])
			}
			return ranges(cuts), nil
		}
	}
	if parts := rows / p.options.size; parts > p.options.threshold || p.dialect.Traits().SplitsBySamples {
		return p.sampled(ctx, low, high, int(parts))
	}
	return p.stepwise(ctx, low, high)
}

func number(v driver.Value) (float64, bool) {
	switch x := v.(type) {
	case int64:
		return float64(x), true
	case float64:
		return x, true
	}
	return 0, false
}

// firstYear is the least value of MySQL's YEAR after 0. The server takes a bound between them for a two-digit year, or finds no rows below it.
const firstYear = 1901

// even divides [low, high] into ranges of equal width. The first and last range are unbounded.
func (p *planner) even(low, high driver.Value, parts int) ([]bounds, error) {
	if p.table.column.typ.Kind == record.Decimal && p.dialect.Traits().Typed {
		low, high = approximate(low), approximate(high)
		if low == nil || high == nil {
			return []bounds{{}}, nil
		}
	}
	first, lowIsInteger := low.(int64)
	last, highIsInteger := high.(int64)
	switch {
	case lowIsInteger && highIsInteger:
		if source := p.table.columnOf(*p.table.column).Source; source == "year" || source == "year(4)" {
			first = max(first, firstYear)
		}
		return ranges(integerCuts(first, last, parts, func(n int64) driver.Value { return n })), nil
	case p.table.column.typ.Kind == record.Date:
		from, fok := day(low)
		to, tok := day(high)
		if !fok || !tok {
			return nil, advice.Errorf("partition_column %s: %q or %q is not a date",
				advice.Column(p.table.column.name), advice.Value(fmt.Sprint(low)), advice.Value(fmt.Sprint(high)))
		}
		date := func(n int64) driver.Value { return string(textvalue.AppendDate(nil, int32(n), textvalue.DateDash)) }
		return ranges(integerCuts(from, to, parts, date)), nil
	}
	from, fok := number(low)
	to, tok := number(high)
	if !fok || !tok {
		return nil, advice.Errorf("partition_column %s: %q or %q is not a number",
			advice.Column(p.table.column.name), advice.Value(fmt.Sprint(low)), advice.Value(fmt.Sprint(high)))
	}
	return ranges(floatCuts(from, to, parts)), nil
}

// integerCuts returns the distinct boundaries that divide [from, to] into at most parts ranges. value converts a boundary.
func integerCuts(from, to int64, parts int, value func(int64) driver.Value) []driver.Value {
	if to < from {
		return nil
	}
	width := uint64(to) - uint64(from) // correct even if the difference overflows int64
	n := uint64(parts)
	var cuts []driver.Value
	for i := 1; i < parts; i++ {
		offset := width/n*uint64(i) + width%n*uint64(i)/n // width*i/n without overflow
		cut := int64(uint64(from) + offset)
		if cut > from && (len(cuts) == 0 || value(cut) != cuts[len(cuts)-1]) {
			cuts = append(cuts, value(cut))
		}
	}
	return cuts
}

// floatCuts is integerCuts for floating-point numbers.
func floatCuts(from, to float64, parts int) []driver.Value {
	var cuts []driver.Value
	for i := 1; i < parts; i++ {
		cut := from + (to-from)*float64(i)/float64(parts)
		if cut > from && (len(cuts) == 0 || cut != cuts[len(cuts)-1]) {
			cuts = append(cuts, cut)
		}
	}
	return cuts
}

// approximate returns the text of a decimal as a number that is close enough to divide a range, or nil if it is not finite.
func approximate(v driver.Value) driver.Value {
	if b, ok := v.([]byte); ok {
		v = string(b)
	}
	text, ok := v.(string)
	if !ok {
		return v
	}
	n, _ := parseNumber(text)
	return n
}

func day(v driver.Value) (int64, bool) {
	switch x := v.(type) {
	case string:
		n, ok := textvalue.ParseDate([]byte(x))
		return int64(n), ok
	case time.Time:
		return dialect.FloorDiv(x.Unix(), 86400), true
	}
	return 0, false
}

// ranges returns the n+1 ranges between n boundaries.
func ranges(cuts []driver.Value) []bounds {
	out := make([]bounds, 0, len(cuts)+1)
	var from driver.Value
	for _, c := range cuts {
		out = append(out, between(from, c))
		from = c
	}
	return append(out, between(from, nil))
}

// sampled uses every rate-th value of the column to find the boundaries.
func (p *planner) sampled(ctx context.Context, low, high driver.Value, parts int) ([]bounds, error) {
	rate := max(min(p.options.rate, p.options.size), 1)
	var sample []driver.Value
	n := int64(0)
	c := p.table.columnOf(*p.table.column)
	statement := fmt.Sprintf("SELECT %s FROM %s WHERE %s >= %s AND %s <= %s ORDER BY %s", p.column, p.table.from,
		p.column, p.dialect.Compared(1, c), p.column, p.dialect.Compared(2, c), p.dialect.Ascending(p.column, c, false))
	err := dialect.EachRow(ctx, p.conn, p.dialect, statement, []any{low, high}, func(row []driver.Value) bool {
		n++
		if n%rate == 0 && (len(sample) == 0 || !equal(sample[len(sample)-1], row[0])) {
			sample = append(sample, row[0])
		}
		return true
	})
	if err != nil {
		return nil, err
	}
	var cuts []driver.Value
	for i := 1; i < parts; i++ {
		if at := len(sample) * i / parts; at < len(sample) && (len(cuts) == 0 || !equal(sample[at], cuts[len(cuts)-1])) {
			cuts = append(cuts, sample[at])
		}
	}
	return ranges(cuts), nil
}
