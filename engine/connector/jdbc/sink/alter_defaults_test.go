//go:build databases

package sink

import (
	"context"
	"database/sql"
	"io"
	"slices"
	"testing"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

// failsAfterRetype is a dialect whose catalog cannot be read once column ref is no longer a text.
type failsAfterRetype struct{ dialect.Dialect }

func (d failsAfterRetype) Abilities() *dialect.Abilities {
	abilities := *d.Dialect.Abilities()
	abilities.Native = failingCatalog{abilities.Native}
	return &abilities
}

type failingCatalog struct{ dialect.Native }

func (n failingCatalog) Define(ctx context.Context, conn *sql.Conn, paths []record.TablePath, all bool) (*dialect.Definitions, error) {
	const query = "SELECT data_type FROM information_schema.columns WHERE table_schema = DATABASE() AND column_name = 'ref'"
	var typ string
	if err := conn.QueryRowContext(ctx, query).Scan(&typ); err != nil || typ != "varchar" {
		return nil, io.ErrUnexpectedEOF
	}
	return n.Native.Define(ctx, conn, paths, all)
}

func TestAnErrorAfterANewTypeLosesNoDefaultSilently(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"mysql", "mariadb"} {
		for value, want := range map[string]string{"'7'": "1|7|∅", "'none'": "1|∅|∅"} {
			db := jdbctest.MySQLDB(t, kind)
			jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, ref varchar(9) DEFAULT "+value+", note text)")
			m := newMarkedMirror(t, db, "t")
			after := m.inputs[0]
			before := after.WithColumns(slices.Clone(after.Columns))
			before.Columns[1].Type = record.Type{Kind: record.String}
			changes := []record.ColumnChange{{Kind: record.ModifyColumn, OldName: "ref", Column: after.Columns[1]}}
			var reported []report.Difference
			table := m.writer.tables[0].s.Following(&record.SchemaChange{Before: before, After: after, Changes: changes}).
				Reporting(func(d report.Difference) { reported = append(reported, d) })
			table.Dialect = failsAfterRetype{table.Dialect}
			m.must(table.Alter(t.Context(), m.writer.conn, nil, changes))
			jdbctest.Exec(t, db, "INSERT INTO t (id) VALUES (1)")
			m.has("t", want)
			if fits := value == "'7'"; fits != (reported == nil) {
				t.Errorf("%s, default %s: the differences are %v", kind, value, reported)
			}
		}
	}
}
