package schema

import (
	"testing"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/mysql"
	"seikan/engine/connector/jdbc/postgres"
	"seikan/engine/plugin/typemap"
	"seikan/engine/plugin/typemap/typemaptest"
	"seikan/engine/record"
)

// tableFor returns a table of MySQL whose input has one column.
func tableFor(in record.Column) *Table {
	return &Table{Target: dialect.Target{
		Dialect: mysql.New(&jdbcurl.Target{Product: jdbcurl.MySQL}),
		Input:   (&record.Schema{Columns: []record.Column{in}}).Freeze(),
		Columns: []string{in.Name},
	}}
}

func stepBetween(stored, in record.Column) typemap.Step {
	return tableFor(in).steps(&dialect.TableInfo{Schema: &record.Schema{Columns: []record.Column{stored}}})[0]
}

func TestMatrixOfEvolvedTypes(t *testing.T) {
	typemaptest.Matrix(t, "evolved", func(stored, in record.Column) byte {
		if wide, needed := tableFor(in).evolvedColumn(stepBetween(stored, in)); needed {
			return typemaptest.TypeMark(wide, in)
		}
		return '.'
	})
}

func TestMatrixOfOutgrownTypes(t *testing.T) {
	typemaptest.Matrix(t, "outgrown", func(stored, in record.Column) byte {
		return typemaptest.Mark(needsNewTable(stepBetween(stored, in), false))
	})
}

func TestMatrixOfTypesThatACutoverReports(t *testing.T) {
	from := postgres.New(&jdbcurl.Target{Product: jdbcurl.PostgreSQL})
	to := mysql.New(&jdbcurl.Target{Product: jdbcurl.MySQL})
	typemaptest.Matrix(t, "reported", func(stored, in record.Column) byte {
		c := tableComparison{d: to, design: &design{
			defined: &Definitions{from: from},
			layout:  &dialect.Layout{Columns: []dialect.LayoutColumn{{Type: in.Source}}},
		}}
		return typemaptest.Mark(c.reportsType(&columnPair{want: in, stored: stored, holds: stepBetween(stored, in).HoldsNew()}))
	})
}
