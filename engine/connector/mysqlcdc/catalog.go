package mysqlcdc

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/engine/record"
)

// addFacts completes schemas that are not shared yet with what the catalog says today. Checkpoints in format 2 also lack collations.
func (db *database) addFacts(ctx context.Context, tables []*record.Schema) error {
	if len(tables) == 0 {
		return nil
	}
	databases := map[string][]*record.Schema{}
	for _, t := range tables {
		databases[t.Path.Database] = append(databases[t.Path.Database], t)
	}
	return db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		for _, all := range databases {
			for some := range slices.Chunk(all, 500) {
				if err := db.addFactsIn(ctx, conn, some); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// addFactsIn is addFacts for tables of one database.
func (db *database) addFactsIn(ctx context.Context, conn *sql.Conn, tables []*record.Schema) error {
	type entry struct {
		facts
		schema *record.Schema
	}
	database := tables[0].Path.Database
	entries, args := map[record.TablePath]*entry{}, []any{database}
	for _, t := range tables {
		entries[db.key(t.Path)] = &entry{schema: t}
		args = append(args, t.Path.Table)
	}
	for _, q := range []struct {
		columns, view, order string
		read                 func(e *entry, r []string)
	}{
		{"table_collation, engine, table_type", "tables", "1", func(e *entry, r []string) {
			e.storage = storage{Collation: r[0], Engine: strings.ToLower(r[1]), Versioned: r[2] == "SYSTEM VERSIONED"}
		}},
		{"column_name, collation_name, extra", "columns", "ordinal_position", func(e *entry, r []string) {
			if i := e.schema.Index(r[0]); i >= 0 && e.schema.Columns[i].Collation == "" {
				e.schema.Columns[i].Collation = r[1]
			}
			if strings.Contains(r[2], "VIRTUAL GENERATED") || strings.Contains(r[2], "STORED GENERATED") {
				e.Generated = append(e.Generated, r[0])
			}
			if strings.Contains(r[2], "auto_increment") {
				e.AutoIncrement = r[0]
			}
		}},
		{"index_name, non_unique, column_name, sub_part, index_type, collation", "statistics", "index_name, seq_in_index", func(e *entry, r []string) {
			if n := len(e.Indexes); n == 0 || e.Indexes[n-1].Name != r[0] {
				e.Indexes = append(e.Indexes, index{Name: r[0], Unique: r[1] == "0"})
			}
			x := &e.Indexes[len(e.Indexes)-1]
			x.Hash = db.mariadb && x.Unique && r[4] == "HASH" && e.Engine != "memory"
			x.Special = x.Special || r[2] == "" || (r[4] != "BTREE" && !x.Hash)
			x.Prefix = x.Prefix || (r[3] != "" && r[4] != "SPATIAL")
			if r[2] != "" {
				x.Columns = append(x.Columns, record.KeyColumn{Name: r[2], Sort: cmp.Or(map[string]string{"D": "DESC"}[r[5]], "ASC")})
			}
		}},
	} {
		ask := "SELECT table_name, " + q.columns + " FROM information_schema." + q.view + " WHERE table_schema = ? AND table_name IN (?" +
			strings.Repeat(", ?", len(tables)-1) + ") ORDER BY " + q.order
		rows, err := query(ctx, conn, ask, args...)
		if err != nil {
			return db.conn.Failed(err, ask)
		}
		for _, r := range rows {
			if e := entries[db.key(record.TablePath{Database: database, Table: r[0]})]; e != nil {
				q.read(e, r[1:])
			}
		}
	}
	for _, e := range entries {
		e.Indexes = slices.DeleteFunc(e.Indexes, func(x index) bool { return !x.unlisted() })
		slices.SortFunc(e.Indexes, compareIndexes)
		e.store(e.schema)
	}
	return nil
}

// describe returns a table as it is today, or nil if it does not exist.
func (db *database) describe(ctx context.Context, path record.TablePath) (*record.Schema, error) {
	s, err := db.conn.Describe(ctx, path)
	if s == nil || err != nil {
		return nil, err
	}
	return s, db.addFacts(ctx, []*record.Schema{s})
}

// rows runs a query in its own session.
func (db *database) rows(ctx context.Context, ask string, args ...any) (rows [][]string, err error) {
	err = db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		rows, err = query(ctx, conn, ask, args...)
		return db.conn.Failed(err, ask)
	})
	return rows, err
}

// changesOthers reports whether a statement on a table may change other tables: it is a view, or it has triggers that the user can see.
func (db *database) changesOthers(ctx context.Context, path record.TablePath) (bool, error) {
	rows, err := db.rows(ctx, `SELECT 1 FROM information_schema.views WHERE table_schema = ? AND table_name = ?
UNION SELECT 1 FROM information_schema.triggers WHERE event_object_schema = ? AND event_object_table = ?`, path.Database, path.Table, path.Database, path.Table)
	return len(rows) > 0, err
}
