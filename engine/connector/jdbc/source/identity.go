package source

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// Destination is an open database of a sink, with some of its tables.
type Destination struct {
	Dialect dialect.Dialect
	Config  connection.Config
	Conn    *sql.Conn
	Tables  []record.TablePath
	Effect  Effect
}

// Effect is what a sink does to the rows that a table has. The less it does, the more a query may consult the table, as to find
// the rows that are new.
type Effect uint8

// The effects.
const (
	Replaces Effect = iota // any use of the table counts as reading it
	Empties                // a use in the WHERE clause does not count
	Updates                // nor does one in a stored routine
	Appends                // the table counts only if the query uses no other
)

// ReadsOf returns the indexes of the tables of a destination that the source reads, whatever the addresses of the two are. Both
// dialects must be Native. The error is permanent if a server cannot answer.
func (s *Source) ReadsOf(ctx context.Context, to Destination) (read []int, _ error) {
	if s.dialect.Traits().Flavor != to.Dialect.Traits().Flavor {
		return nil, nil
	}
	server := to.Dialect.Abilities().Server
	if server == nil && !sameFile(s.dialect.File(s.config.Endpoint), to.Dialect.File(to.Config.Endpoint)) {
		return nil, nil
	}
	written, err := tableIDs(ctx, to.Conn, to.Dialect, to.Tables)
	if err != nil || !slices.ContainsFunc(written, func(id string) bool { return id != "" }) {
		return nil, err
	}
	err = s.WithConnection(ctx, func(conn *sql.Conn) error {
		same := true
		if server != nil {
			if same, err = server.SameServer(ctx, conn, to.Conn); err != nil {
				return err
			}
		}
		origins, err := s.originsIn(ctx, conn, to)
		if err != nil || (!same && len(origins) == 0) {
			return err
		}
		paths, err := s.readTables(ctx, conn, to.Effect)
		if err != nil {
			return err
		}
		ids, err := tableIDs(ctx, conn, s.dialect, paths)
		isRead := map[string]bool{}
		for _, id := range ids {
			isRead[origins[id]] = true
			isRead[id] = isRead[id] || same
		}
		for i, id := range written {
			if id != "" && isRead[id] {
				read = append(read, i)
			}
		}
		return err
	})
	return read, err
}

// originsIn returns the IDs of the tables of a destination to which the source's database subscribes, by the IDs of their replicas.
func (s *Source) originsIn(ctx context.Context, conn *sql.Conn, to Destination) (map[string]string, error) {
	server := to.Dialect.Abilities().Server
	if server == nil {
		return nil, nil
	}
	paths, err := server.Subscribed(ctx, conn, to.Conn)
	if retry.IsPermanent(err) { // the user may not ask
		return nil, nil
	}
	if err != nil || paths == nil {
		return nil, err
	}
	replicas, err := tableIDs(ctx, conn, s.dialect, paths)
	if err != nil {
		return nil, err
	}
	ids, err := tableIDs(ctx, to.Conn, to.Dialect, paths)
	origins := map[string]string{}
	for i, id := range ids {
		origins[replicas[i]] = id
	}
	return origins, err
}

// readTables returns the tables that the source names, and the stored tables behind its views, queries and routines.
func (s *Source) readTables(ctx context.Context, conn *sql.Conn, effect Effect) (paths []record.TablePath, _ error) {
	for _, t := range s.tables {
		if t.info != nil {
			paths = append(paths, t.path)
		}
		if isStored := t.matched || s.begin != nil; isStored || t.command != "" {
			continue
		}
		behind, err := s.tablesBehind(ctx, conn, t, effect != Replaces)
		if deletes := effect == Replaces || effect == Empties; deletes && err == nil {
			behind, err = s.withTablesOfViews(ctx, conn, behind)
		}
		if err != nil && s.dialect.Classify(err) != dialect.Permanent { // the reader reports a wrong query
			return nil, err
		}
		if effect != Appends || len(behind) == 1 {
			paths = append(paths, behind...)
		}
	}
	if effect != Replaces && effect != Empties {
		return paths, nil
	}
	inRoutines, err := s.tablesOfRoutines(ctx, conn, effect == Empties)
	if retry.IsPermanent(err) { // the user may not ask
		return paths, nil
	}
	return append(paths, inRoutines...), err
}

func (s *Source) tablesBehind(ctx context.Context, conn *sql.Conn, t *table, withoutFilter bool) ([]record.TablePath, error) {
	query, _ := sqltext.Scan(t.from, s.dialect.Traits().Flavor).Group()
	if unfiltered, ok := sqltext.WithoutFilter(query); ok && withoutFilter {
		if used, err := s.dialect.Used(ctx, conn, unfiltered.In(t.from), false); err == nil { // it may need its GROUP BY
			return used, nil
		}
	}
	return s.dialect.Used(ctx, conn, "SELECT * FROM "+t.from, false)
}

// withTablesOfViews adds the tables behind the views that a plan names. MySQL names those with a union or an aggregate.
func (s *Source) withTablesOfViews(ctx context.Context, conn *sql.Conn, paths []record.TablePath) ([]record.TablePath, error) {
	if s.dialect.Traits().Flavor != sqltext.MySQL {
		return paths, nil
	}
	const ask = "SELECT view_definition FROM information_schema.views WHERE table_schema = ? AND table_name = ?"
	for i := 0; i < len(paths); i++ {
		var definition string
		var used []record.TablePath
		err := dialect.Texts(ctx, conn, s.dialect, ask, []any{paths[i].Database, paths[i].Table}, func(row []string) { definition = row[0] })
		if definition != "" && err == nil {
			used, err = s.dialect.Used(ctx, conn, definition, false)
		}
		if err != nil && !retry.IsPermanent(err) { // the user may read only the view
			return paths, err
		}
		paths = append(paths, slices.DeleteFunc(used, func(path record.TablePath) bool { return slices.Contains(paths, path) })...)
	}
	return paths, nil
}

func tableIDs(ctx context.Context, conn *sql.Conn, d dialect.Dialect, paths []record.TablePath) ([]string, error) {
	if server := d.Abilities().Server; server != nil && len(paths) > 0 {
		return server.TableIDs(ctx, conn, paths)
	}
	ids := make([]string, len(paths))
	for i, path := range paths {
		ids[i] = strings.ToLower(path.Table)
	}
	return ids, nil
}

func sameFile(a, b string) bool {
	first, _ := os.Stat(a) // a missing file is the same as no other
	second, _ := os.Stat(b)
	return os.SameFile(first, second)
}

// DatabaseIDs returns dialect.Identifier.DatabaseIDs, or nil if the database is not such a server.
func (s *Source) DatabaseIDs(ctx context.Context) (ids []string, err error) {
	server := s.dialect.Abilities().Server
	if server == nil {
		return nil, nil
	}
	err = s.WithConnection(ctx, func(conn *sql.Conn) (err error) {
		ids, err = server.DatabaseIDs(ctx, conn)
		return err
	})
	return ids, err
}

// CountKeys returns how many of some distinct integers a column of a table has. keys must not be empty.
func (s *Source) CountKeys(ctx context.Context, table, column string, keys []int64) (found int, _ error) {
	t, err := s.find(table)
	if err != nil {
		return 0, err
	}
	literals := make([]string, len(keys))
	for i, key := range keys {
		literals[i] = strconv.FormatInt(key, 10)
	}
	query := fmt.Sprintf("SELECT COUNT(DISTINCT %[1]s) FROM %[2]s WHERE %[1]s IN (%[3]s)",
		s.dialect.Quote(column), t.from, strings.Join(literals, ", "))
	err = s.WithConnection(ctx, func(conn *sql.Conn) error {
		return dialect.Failed(s.dialect, conn.QueryRowContext(ctx, query).Scan(&found), "SELECT COUNT") // the keys are row data
	})
	return found, err
}
