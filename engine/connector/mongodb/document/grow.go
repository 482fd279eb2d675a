package document

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"seikan/engine/record"
)

// maxPlaces is the greatest scale to which a column is widened. It leaves room for any integer.
const maxPlaces = 18

// systemColumns are the names that PostgreSQL keeps for itself in every table.
var systemColumns = []string{"tableoid", "xmin", "cmin", "xmax", "cmax", "ctid"}

// Growth adds columns to an inferred table and widens others, so that they hold the fields of further documents. The values of
// earlier documents stay as they are.
type Growth struct {
	// Exceeds reports whether the collection has a number of at least a magnitude in a field. With exact, only integers count.
	Exceeds func(field string, magnitude float64, exact bool) (bool, error)
	// Allows reports whether a field may become a column. nil allows all.
	Allows func(field string) bool

	table *record.Schema
	index map[string]int
	names shape // of the columns that are fields
}

// NewGrowth returns the Growth of a table, or nil if the table has no column Extra.
func NewGrowth(table *record.Schema) *Growth {
	if !slices.ContainsFunc(table.Columns, isExtra) {
		return nil
	}
	g := &Growth{table: table, index: map[string]int{}}
	for i, c := range table.Columns {
		if !isExtra(c) {
			g.index[c.Name] = i
			g.names.names = append(g.names.names, c.Name)
		}
	}
	return g
}

// Table returns the table for all documents so far. It is the one given to NewGrowth unless columns have changed.
func (g *Growth) Table() *record.Schema { return g.table }

// Add looks at a document.
func (g *Growth) Add(doc []byte) error {
	for name, v := range fields(doc) {
		i, known := g.index[string(name)]
		switch {
		case v.Type == bsoncore.TypeNull || v.Type == 0: // the first value decides on the type
		case !known:
			g.addColumn(string(name), v)
		default:
			if err := g.widen(i, v); err != nil {
				return err
			}
		}
	}
	return nil
}

func (g *Growth) addColumn(name string, v bsoncore.Value) {
	if !g.names.accepts(name) || !isPortable(name) || (g.Allows != nil && !g.Allows(name)) {
		return
	}
	var values shape
	values.add(v, 0)
	g.index[name] = len(g.table.Columns)
	g.names.names = append(g.names.names, name)
	g.table = WithContents(g.table.WithColumns(append(slices.Clip(g.table.Columns), values.column(name, false))))
}

// isPortable reports whether PostgreSQL and MySQL can add a column with a name. A refusal would stop a table that is being followed.
func isPortable(name string) bool {
	const lastInMySQL = 0xFFFF
	return !slices.Contains(systemColumns, name) && !strings.ContainsFunc(name, func(r rune) bool { return r > lastInMySQL })
}

// widen changes a column that does not hold a value, if a wider one holds that value and all others.
func (g *Growth) widen(i int, v bsoncore.Value) (err error) {
	c := g.table.Columns[i]
	switch {
	case c.Type.Kind != record.BigInt && c.Type.Kind != record.Decimal, holdsNumber(c.Type, v):
		return nil
	case c.Name == ID:
		c.Type, c.Source = record.Of(record.String), fromAnyKey
	case isNumber(v.Type):
		if c.Type, err = g.widerNumber(c, v); err != nil || c.Type.Equal(g.table.Columns[i].Type) {
			return err
		}
	default:
		return nil
	}
	columns := slices.Clone(g.table.Columns)
	columns[i] = c
	g.table = g.table.WithColumns(columns)
	return nil
}

// widerNumber returns the type of a column itself if no other holds all values.
func (g *Growth) widerNumber(c record.Column, v bsoncore.Value) (record.Type, error) {
	_, exponent, _ := significand(v)
	places := min(-exponent, maxPlaces)
	if v.Type == bsoncore.TypeDouble {
		places = maxPlaces // the next double may have more digits than this one
	}
	if c.Type.Kind == record.BigInt && v.Type == bsoncore.TypeDouble {
		if inexact, err := g.Exceeds(c.Name, 1<<53, true); err != nil || !inexact {
			return record.Of(record.Double), err
		}
	}
	wide := record.DecimalOf(maxDigits, max(places, c.Type.Scale))
	if !holdsNumber(wide, v) {
		return c.Type, nil
	}
	if c.Type.Kind == record.BigInt {
		return wide, nil
	}
	if overflows, err := g.Exceeds(c.Name, math.Pow10(maxDigits-wide.Scale), false); err != nil || overflows {
		return c.Type, err
	}
	return wide, nil
}

// holdsNumber reports whether a BIGINT or a DECIMAL holds a value.
func holdsNumber(t record.Type, v bsoncore.Value) (ok bool) {
	if t.Kind == record.BigInt {
		_, ok = asInteger[int64](v)
	} else {
		_, ok = asDecimal(v, t.Precision, t.Scale)
	}
	return ok
}

func isNumber(t bsoncore.Type) bool {
	return t == bsoncore.TypeInt32 || t == bsoncore.TypeInt64 || t == bsoncore.TypeDouble || t == bsoncore.TypeDecimal128
}

// WhyNoColumn says why a field cannot become a column of an inferred table, or returns "" if it can. The field "" stands for any.
func WhyNoColumn(table *record.Schema, field string) string {
	names := shape{names: slices.DeleteFunc(table.Names(), func(name string) bool { return name == Extra })}
	switch {
	case len(names.names) >= maxFields:
		return fmt.Sprintf("the table has reached the limit of %d columns", maxFields)
	case field == "" || (names.accepts(field) && isPortable(field)):
		return ""
	}
	return fmt.Sprintf("the name has more than %d bytes, differs from another only in case, or is not valid in all targets", maxName)
}

// Stored returns an inferred table without the columns that its target lacks, and with the forms that the target's types show.
func Stored(table, target *record.Schema) *record.Schema {
	var columns []record.Column
	for _, c := range table.Columns {
		i := target.Index(c.Name)
		switch {
		case isExtra(c):
		case c.Name == ID && i >= 0 && c.Type.Kind == record.BigInt && target.Columns[i].Type.Kind == record.String:
			c.Type, c.Source = record.Of(record.String), fromAnyKey
		case c.Name == ID:
		case i < 0:
			continue
		case target.Columns[i].Content == record.JSON && c.Source != fromJSON:
			c = jsonColumn(c.Name)
		case c.Source == fromJSON && target.Columns[i].Type.Kind == record.Decimal: // widened for large integers and fractions
			c = record.Column{Name: c.Name, Type: target.Columns[i].Type}
		}
		columns = append(columns, c)
	}
	return WithContents(table.WithColumns(columns))
}
