package sqlite

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"strings"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

var _ dialect.MisfitFinder = files{}

// choice is the type of a column with the values that it must hold.
type choice struct {
	*profile
	table  string
	chosen record.Column
}

func (c *choice) changed() bool { return !sameType(c.chosen, c.column) }

// sameType compares two versions of a column. Unlike Type.Equal, it counts all fractional digits of times.
func sameType(a, b record.Column) bool {
	return a.Type.Equal(b.Type) && a.Type.Scale == b.Type.Scale && a.Length == b.Length
}

// columnID returns a name that ignores case, as SQLite does.
func columnID(table, column string) [2]string {
	return [2]string{strings.ToLower(table), strings.ToLower(column)}
}

// Misfits implements dialect.MisfitFinder with one scan of each table. SQLite enforces no declaration.
func (d files) Misfits(ctx context.Context, conn *sql.Conn, tables []dialect.ExaminedTable) (out []dialect.Misfit, _ error) {
	var choices []*choice
	byID := map[[2]string]*choice{}
	for _, t := range tables {
		profiles, err := d.profiles(ctx, conn, t)
		if err != nil {
			return nil, err
		}
		for _, p := range profiles {
			c := &choice{profile: p, table: t.Schema.Table(), chosen: p.choose()}
			choices = append(choices, c)
			byID[columnID(t.Schema.Path.Table, p.column.Name)] = c
		}
	}
	if err := d.followParents(ctx, conn, byID); err != nil {
		return nil, err
	}
	for _, c := range choices {
		if c.changed() {
			out = append(out, dialect.Misfit{Table: c.table, Column: c.column.Name, Type: &c.chosen.Type, Length: c.chosen.Length})
		}
	}
	return out, nil
}

// profiles reads a table, and returns the profile of each column.
func (d files) profiles(ctx context.Context, conn *sql.Conn, t dialect.ExaminedTable) ([]*profile, error) {
	n := len(t.Schema.Columns)
	profiles := make([]*profile, n)
	terms := make([]string, n)
	tests := make([]func(driver.Value) bool, n)
	for i, c := range t.Schema.Columns {
		profiles[i] = &profile{column: c, key: t.Schema.IsUnique(c.Name)}
		terms[i] = "+tmp." + d.Quote(c.Name) // keeps the driver from parsing times
		var err error
		if tests[i], err = d.acceptor(c.Type); err != nil {
			return nil, err
		}
	}
	scan := "SELECT " + strings.Join(terms, ", ") + " FROM " + t.From
	return profiles, dialect.EachRow(ctx, conn, d, scan, nil, func(row []driver.Value) bool {
		for i, v := range row {
			profiles[i].add(v, tests[i])
		}
		return true
	})
}

// acceptor returns a function that reports whether ReadRows takes a value for a type.
func (d files) acceptor(t record.Type) (func(driver.Value) bool, error) {
	const keptValues, keptBytes = 1024, 1 << 16
	b := array.NewBuilder(memory.DefaultAllocator, t.Arrow())
	add, err := d.rowReader(t, b)
	return func(v driver.Value) bool {
		sized, ok := b.(interface{ DataLen() int })
		if b.Len() >= keptValues || (ok && sized.DataLen() >= keptBytes) {
			b.NewArray().Release()
		}
		return add(v) == nil
	}, err
}

// followParents adapts the columns of foreign keys whose parent has got another type, and those without a declared
// type. A parent never follows its child: a value that it cannot hold violates the key in any type.
func (d files) followParents(ctx context.Context, conn *sql.Conn, byID map[[2]string]*choice) error {
	const list = `SELECT s.name, f."from", f."table",
  coalesce(f."to", (SELECT name FROM pragma_table_info(f."table") WHERE pk = f.seq + 1))
FROM sqlite_schema s, pragma_foreign_key_list(s.name) f WHERE s.type = 'table'`
	var links [][2]*choice
	err := dialect.Texts(ctx, conn, d, list, nil, func(row []string) {
		child, parent := byID[columnID(row[0], row[1])], byID[columnID(row[2], row[3])]
		if child != nil && parent != nil {
			links = append(links, [2]*choice{child, parent})
		}
	})
	for range links { // no chain is longer
		settled := true
		for _, link := range links {
			child, parent := link[0], link[1]
			if before := child.chosen; parent.changed() || parent.untyped() || child.untyped() {
				child.chosen = child.follow(before, parent.chosen)
				settled = settled && sameType(child.chosen, before)
			}
		}
		if settled {
			break
		}
	}
	return err
}

// rowReader is reader for the rows of a source. It also takes the booleans of Rails, which a copy within SQLite leaves
// as they are.
func (d files) rowReader(t record.Type, b array.Builder) (func(driver.Value) error, error) {
	add, err := d.reader(t, b)
	if t.Kind != record.Boolean {
		return add, err
	}
	return func(v driver.Value) error {
		switch text, _ := v.(string); text {
		case "t", "T":
			return add(int64(1))
		case "f", "F":
			return add(int64(0))
		}
		return add(v)
	}, err
}
