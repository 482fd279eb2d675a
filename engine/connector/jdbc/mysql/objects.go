package mysql

import (
	"context"
	"database/sql"
	"errors"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// The kinds of objects that only this dialect has.
const (
	sequenceKind     dialect.ObjectKind = "sequence"
	partitioningKind dialect.ObjectKind = "partitioning"
)

// storedObject is what the server says about an object.
type storedObject struct {
	kind        dialect.ObjectKind
	name, table string
	runsAs      string // the definer, or "" if the invoker's privileges apply

	statement string // of SHOW CREATE; "" if the user may not read it
	// The settings of the session that has created the object.
	mode, collation, zone string
}

// listObjects return the kind, name, table and definer of objects, in the order of their creation. A UNION would mix collations.
var listObjects = []string{
	"SELECT 'sequence', table_name, '', '' FROM information_schema.tables " +
		"WHERE table_schema = DATABASE() AND table_type = 'SEQUENCE' ORDER BY 2",
	"SELECT LOWER(routine_type), routine_name, '', IF(security_type = 'INVOKER', '', definer) FROM information_schema.routines " +
		"WHERE routine_schema = DATABASE() ORDER BY 1, 2",
	"SELECT 'partitioning', '', table_name, '' FROM information_schema.tables " +
		"WHERE table_schema = DATABASE() AND create_options LIKE '%partitioned%' ORDER BY 3",
	"SELECT 'view', table_name, '', IF(security_type = 'INVOKER', '', definer) FROM information_schema.views " +
		"WHERE table_schema = DATABASE() ORDER BY 2",
	"SELECT 'trigger', trigger_name, event_object_table, definer FROM information_schema.triggers " +
		"WHERE trigger_schema = DATABASE() ORDER BY event_object_table, action_order, trigger_name",
	"SELECT 'event', event_name, '', definer FROM information_schema.events WHERE event_schema = DATABASE() ORDER BY 2",
}

// Objects implements dialect.Native.
func (d server) Objects(ctx context.Context, conn *sql.Conn, tables []record.TablePath) (_ *dialect.Objects, err error) {
	// SHOW CREATE quotes names as the session's mode says.
	if err := dialect.ExecAll(ctx, conn, d, saveSession, "SET sql_mode = ''"); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, dialect.ExecAll(ctx, conn, d, restoreSession)) }()
	out, admins, err := d.accounts(ctx, conn)
	if err != nil {
		return nil, err
	}
	find, err := d.finder(ctx, conn, tables)
	if err != nil {
		return nil, err
	}
	c := objectCatalog{database: out.Database, admins: admins, position: func(table string) int { return find(out.Database, table) }}
	stored, err := d.storedObjects(ctx, conn, &c)
	if err != nil {
		return nil, err
	}
	for _, s := range stored {
		if s.table != "" && c.position(s.table) == dialect.Outside {
			continue
		}
		if err := d.show(ctx, conn, &s); err != nil {
			return nil, err
		}
		out.All = append(out.All, c.object(s))
	}
	grants, err := d.ownGrants(ctx, conn)
	if err != nil {
		return nil, err
	}
	out.All = append(out.All, hiddenObjects(grants, out.Database)...)
	return out, d.addGrants(ctx, conn, out, c.position)
}

// storedObjects lists the objects of the connection's database, and adds their names and those of its tables to a catalog.
func (d server) storedObjects(ctx context.Context, conn *sql.Conn, c *objectCatalog) (out []storedObject, _ error) {
	const listTables = "SELECT 'table', table_name, '', '' FROM information_schema.tables " +
		"WHERE table_schema = DATABASE() AND table_type NOT IN ('VIEW', 'SEQUENCE')"
	for _, query := range append([]string{listTables}, listObjects...) {
		err := dialect.Texts(ctx, conn, d, query, nil, func(row []string) {
			s := storedObject{kind: dialect.ObjectKind(row[0]), name: row[1], table: row[2], runsAs: row[3]}
			c.add(s)
			if s.kind != dialect.TableObject {
				out = append(out, s)
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// show reads the statement of an object and its settings, if the user may.
func (d server) show(ctx context.Context, conn *sql.Conn, s *storedObject) error {
	query := "SHOW CREATE " + strings.ToUpper(string(s.kind)) + " " + d.Quote(s.name)
	if s.kind == partitioningKind {
		query = "SHOW CREATE TABLE " + d.Quote(s.table)
	}
	err := dialect.Texts(ctx, conn, d, query, nil, func(row []string) {
		switch s.kind {
		case sequenceKind, partitioningKind:
			s.statement = row[1]
		case dialect.View:
			s.statement, s.collation = row[1], row[3]
		case dialect.Event:
			s.mode, s.zone = row[1], row[2]
			s.statement, s.collation = row[3], row[5]
		default:
			s.mode = row[1]
			s.statement, s.collation = row[2], row[4]
		}
	})
	if err != nil && d.Classify(err) == dialect.Permanent {
		return nil
	}
	return err
}

// sequenceValues returns the statements that move MariaDB's sequences as far as the source has. They never move one back.
func (d server) sequenceValues(ctx context.Context, conn *sql.Conn, names []string) (out []dialect.Object, _ error) {
	for _, name := range names {
		quoted := d.Quote(name)
		missing := "SELECT COUNT(*) = 0 FROM information_schema.tables " +
			"WHERE table_schema = DATABASE() AND table_type = 'SEQUENCE' AND table_name = " + sqltext.String(name, sqltext.MySQL)
		err := dialect.Texts(ctx, conn, d, "SELECT next_not_cached_value, cycle_count FROM "+quoted, nil, func(row []string) {
			set := "DO SETVAL(" + quoted + ", " + row[0] + ", 0, " + row[1] + ")"
			out = append(out, dialect.Object{About: "value of sequence " + name, Exists: missing, SQL: set})
		})
		if err != nil && d.Classify(err) != dialect.Permanent { // otherwise the sequence is listed as unreadable
			return nil, err
		}
	}
	return out, nil
}
