package pgsql

import (
	"database/sql/driver"
	"fmt"
	"math"
	"sort"

	"modernc.org/sqlite"
)

// collected is an aggregate that needs all values.
type collected struct {
	values []driver.Value
	part   float64 // the second argument
	finish func(sorted []driver.Value, part float64) driver.Value
}

// maxCollected limits the memory of an aggregate.
const maxCollected = 2_000_000

func (c *collected) Step(_ *sqlite.FunctionContext, args []driver.Value) error {
	if args[0] == nil {
		return nil
	}
	if len(args) > 1 {
		c.part = floatOf(args[1])
		if c.part < 0 || c.part > 1 {
			return fmt.Errorf("a percentile is between 0 and 1, not %v", c.part)
		}
	}
	if len(c.values) == maxCollected {
		return fmt.Errorf("the aggregate has more than %d values: choose fewer rows", maxCollected)
	}
	c.values = append(c.values, args[0])
	return nil
}

// WindowInverse is called when a row leaves the window: they leave in the order in which they came.
func (c *collected) WindowInverse(_ *sqlite.FunctionContext, args []driver.Value) error {
	if args[0] != nil && len(c.values) > 0 {
		c.values = c.values[1:]
	}
	return nil
}

func (c *collected) WindowValue(*sqlite.FunctionContext) (driver.Value, error) {
	if len(c.values) == 0 {
		return nil, nil
	}
	sorted := append([]driver.Value(nil), c.values...)
	sort.Slice(sorted, func(i, j int) bool { return compareValues(sorted[i], sorted[j]) < 0 })
	return c.finish(sorted, c.part), nil
}

func (c *collected) Final(*sqlite.FunctionContext) {}

var aggregates = map[string]func([]driver.Value, float64) driver.Value{
	"percentile_cont": func(v []driver.Value, part float64) driver.Value {
		at := part * float64(len(v)-1)
		low := floatOf(v[int(math.Floor(at))])
		return low + (floatOf(v[int(math.Ceil(at))])-low)*(at-math.Floor(at))
	},
	"percentile_disc": func(v []driver.Value, part float64) driver.Value {
		return v[max(0, int(math.Ceil(part*float64(len(v))))-1)]
	},
	"mode": func(v []driver.Value, _ float64) (out driver.Value) {
		most, run := 0, 0
		for i := range v {
			run++
			if i > 0 && compareValues(v[i], v[i-1]) != 0 {
				run = 1
			}
			if run > most {
				most, out = run, v[i]
			}
		}
		return out
	},
	"variance":     func(v []driver.Value, _ float64) driver.Value { return variance(v, 1) },
	"variance_pop": func(v []driver.Value, _ float64) driver.Value { return variance(v, 0) },
	"stddev":       func(v []driver.Value, _ float64) driver.Value { return root(variance(v, 1)) },
	"stddev_pop":   func(v []driver.Value, _ float64) driver.Value { return root(variance(v, 0)) },
}

func variance(v []driver.Value, less int) driver.Value {
	if len(v) <= less {
		return nil
	}
	var mean, squares float64
	for i, x := range v {
		d := floatOf(x) - mean
		mean += d / float64(i+1)
		squares += d * (floatOf(x) - mean)
	}
	return squares / float64(len(v)-less)
}

func root(v driver.Value) driver.Value {
	if v == nil {
		return nil
	}
	return math.Sqrt(floatOf(v))
}

func registerAggregates() {
	for name, finish := range aggregates {
		sqlite.MustRegisterFunction("pg_"+name, &sqlite.FunctionImpl{NArgs: -1, Deterministic: true, MakeAggregate: func(sqlite.FunctionContext) (sqlite.AggregateFunction, error) {
			return &collected{finish: finish}, nil
		}})
	}
}
