package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// ForeignKeys implements dialect.Native. SQLite enforces none unless the property foreign_keys is on.
func (d files) ForeignKeys(ctx context.Context, conn *sql.Conn, tables []record.TablePath) (out []dialect.ForeignKey, err error) {
	const list = `SELECT s.name, f."table", f.seq, f."from", coalesce(f."to", (SELECT name FROM pragma_table_info(f."table") WHERE pk = f.seq + 1)),
  nullif(f.on_delete, 'NO ACTION'), nullif(f.on_update, 'NO ACTION')
FROM sqlite_schema s, pragma_foreign_key_list(s.name) f
WHERE s.type = 'table' AND (SELECT foreign_keys FROM pragma_foreign_keys) ORDER BY s.name, f.id, f.seq`
	find := finder(tables)
	err = dialect.Texts(ctx, conn, d, list, nil, func(row []string) {
		k := dialect.ForeignKey{From: find(row[0]), To: find(row[1]), ChildPath: record.TablePath{Table: row[0]}, ParentPath: record.TablePath{Table: row[1]}}
		k.OnDelete, k.OnUpdate = row[5], row[6]
		if k.From == dialect.Outside && k.To == dialect.Outside {
			return
		}
		if row[2] == "0" {
			out = append(out, k)
		}
		last := &out[len(out)-1]
		last.Columns = append(last.Columns, row[3])
		last.ParentColumns = append(last.ParentColumns, row[4])
	})
	return out, err
}

// Orphan implements dialect.Native.
func (files) Orphan(err error) bool {
	var e *sqlite.Error
	return errors.As(err, &e) && e.Code() == sqlite3.SQLITE_CONSTRAINT_FOREIGNKEY
}

// HasChildren implements dialect.Native. SQLite has one code for both ends of a key.
func (d files) HasChildren(err error) bool { return d.Orphan(err) }

// unlinked returns a CREATE TABLE statement without its foreign keys. A name without a constraint is valid in the place of each.
func unlinked(statement string) string {
	t, _ := sqltext.ParseTable(statement, sqltext.SQLite)
	var all []sqltext.Clause
	for _, c := range t.Columns {
		all = append(all, c.Clauses...)
	}
	for _, c := range slices.Backward(append(all, t.Constraints...)) {
		if c.Is("FOREIGN", "REFERENCES") {
			statement = statement[:c.Tokens[0].Start] + "CONSTRAINT seikan" + statement[c.Tokens[len(c.Tokens)-1].End:]
		}
	}
	return statement
}

// MoveTogether implements dialect.Native. The pragma lasts until the end of the transaction.
func (d files) MoveTogether(ctx context.Context, conn *sql.Conn, m dialect.Moves) error {
	if err := m.Verify(ctx, conn, func(dialect.ForeignKey) bool { return true }); err != nil {
		return err
	}
	if err := m.VerifyReach(ctx, conn, true); err != nil {
		return err
	}
	if err := dialect.ExecAll(ctx, conn, d, append([]string{"PRAGMA defer_foreign_keys = ON"}, m.Statements()...)...); err != nil {
		return err
	}
	return m.Drop(ctx, conn)
}

// Violations implements dialect.Catalog.
func (d files) Violations(ctx context.Context, conn *sql.Conn, tables []record.TablePath) (out []dialect.Violation, err error) {
	find := finder(tables)
	var children []string
	const list = `SELECT DISTINCT s.name, f."table" FROM sqlite_schema s, pragma_foreign_key_list(s.name) f WHERE s.type = 'table' ORDER BY 1`
	err = dialect.Texts(ctx, conn, d, list, nil, func(row []string) {
		if find(row[0]) != dialect.Outside || find(row[1]) != dialect.Outside {
			children = append(children, row[0])
		}
	})
	for _, child := range slices.Compact(children) {
		failed := dialect.Texts(ctx, conn, d, "SELECT parent, count(*) FROM pragma_foreign_key_check(?) GROUP BY parent", []any{child}, func(row []string) {
			v := dialect.Violation{Text: fmt.Sprintf("%s rows of table %s refer to rows that table %s lacks", row[1], child, row[0])}
			v.FromOutside = find(child) == dialect.Outside && find(row[0]) != dialect.Outside
			out = append(out, v)
		})
		if cause := new(dialect.StatementError); errors.As(failed, &cause) && d.Classify(failed) == dialect.Permanent { // the parent has no such key
			out, failed = append(out, dialect.Violation{Text: cause.Error()}), nil
		}
		err = errors.Join(err, failed)
	}
	return out, err
}
