package postgres

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// ForeignKeys implements dialect.Native.
func (d server) ForeignKeys(ctx context.Context, conn *sql.Conn, tables []record.TablePath) ([]dialect.ForeignKey, error) {
	return d.foreignKeys(ctx, conn, tables, "current_setting('session_replication_role') <> 'replica'")
}

// foreignKeys returns those that meet a condition. One that is declared on a partition counts as one of its table.
func (d family) foreignKeys(ctx context.Context, conn *sql.Conn, tables []record.TablePath, condition string) (out []dialect.ForeignKey, err error) {
	list := `WITH job AS (SELECT r.oid, min(r.n) AS n FROM ` + namedTables + ` GROUP BY r.oid)
SELECT k.conname, pg_get_constraintdef(k.oid), coalesce(cj.n, -1), coalesce(pj.n, -1), cn.nspname, c.relname, pn.nspname, p.relname,
  (own.oid <> c.oid)::text
FROM pg_constraint k JOIN pg_class own ON own.oid = k.conrelid LEFT JOIN pg_inherits i ON own.relispartition AND i.inhrelid = own.oid
JOIN pg_class c ON c.oid = coalesce(i.inhparent, own.oid) JOIN pg_namespace cn ON cn.oid = c.relnamespace LEFT JOIN job cj ON cj.oid = c.oid
JOIN pg_class p ON p.oid = k.confrelid JOIN pg_namespace pn ON pn.oid = p.relnamespace LEFT JOIN job pj ON pj.oid = p.oid
WHERE k.contype = 'f' AND coalesce(cj.n, pj.n) IS NOT NULL AND coalesce(row_to_json(k)->>'conparentid', '0') = '0' AND ` + condition + ` ORDER BY k.oid`
	seen := map[[3]string]bool{}
	err = dialect.Texts(ctx, conn, d, list, []any{d.nameArray(tables)}, func(row []string) {
		if same := [3]string{row[4], row[5], row[1]}; !seen[same] {
			seen[same] = true
			out = append(out, dialect.ForeignKey{Reference: sqltext.ParseReference(row[1], sqltext.Scan(row[1], sqltext.PostgreSQL)), Name: row[0], From: number(row[2]), To: number(row[3]),
				ChildPath: record.TablePath{Schema: row[4], Table: row[5]}, ParentPath: record.TablePath{Schema: row[6], Table: row[7]},
				OfPartition: row[8] == "true"})
		}
	})
	return out, err
}

// number returns the value of an integer column of a catalog query that is never null, so that it cannot be invalid.
func number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

// Orphan implements dialect.Native.
func (server) Orphan(err error) bool { return pgCode(err) == "23503" }

// HasChildren implements dialect.Native. The server has one code for both ends of a key.
func (d server) HasChildren(err error) bool { return d.Orphan(err) }

// MoveTogether implements dialect.Native. It needs no privilege beyond those for each table: the server checks foreign keys at the end of
// a statement, so all tables are changed by one.
func (d server) MoveTogether(ctx context.Context, conn *sql.Conn, m dialect.Moves) error {
	var statements, parts, truncated []string
	emptied := truncatable(m)
	for i, t := range m.Tables {
		table, insert := dialect.Only(d, t.To, t.Info), t.Insert(d)
		switch {
		case emptied[t.Index]:
			truncated, t.Key = append(truncated, table), nil
		case m.Replace: // the condition makes the deletion go first, which frees unique values
			parts = append(parts, fmt.Sprintf("seikan_gone%d AS (DELETE FROM %s%s RETURNING 1)", i, table, t.Missing(d)))
			insert += fmt.Sprintf(" AND (SELECT count(*) FROM seikan_gone%d) >= 0", i)
		}
		if t.Key != nil {
			insert += d.upsertInto(t.To, t.Info, t.Key, t.Updated())
		}
		parts = append(parts, fmt.Sprintf("seikan_new%d AS (%s)", i, insert))
		statements = append(statements, "ANALYZE "+d.Table(t.From))
	}
	if truncated != nil {
		statements = append(statements, "TRUNCATE "+strings.Join(truncated, ", "))
	}
	if err := dialect.ExecAll(ctx, conn, d, statements...); err != nil {
		return err
	}
	// The server would delete the orphans of a key that acts. It refuses the others by itself, also in tables that the user may not read.
	if err := m.Verify(ctx, conn, func(k dialect.ForeignKey) bool {
		return k.Acts() || (k.From != dialect.Outside && k.To != dialect.Outside)
	}); err != nil {
		return err
	}
	if len(truncated) < len(m.Tables) {
		if err := m.VerifyReach(ctx, conn, false); err != nil {
			return err
		}
	}
	if err := dialect.ExecAll(ctx, conn, d, "WITH "+strings.Join(parts, ",\n")+" SELECT 1"); err != nil {
		return err
	}
	return m.Drop(ctx, conn)
}

// truncatable returns the replaced tables to which only such tables refer.
func truncatable(m dialect.Moves) map[int]bool {
	out := map[int]bool{}
	for _, t := range m.Tables {
		out[t.Index] = m.Replace
	}
	for {
		i := slices.IndexFunc(m.ForeignKeys, func(k dialect.ForeignKey) bool { return out[k.To] && !out[k.From] })
		if i < 0 {
			return out
		}
		out[m.ForeignKeys[i].To] = false
	}
}
