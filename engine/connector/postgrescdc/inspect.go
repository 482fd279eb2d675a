package postgrescdc

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/postgres"

	"seikan/engine/connector/cdc"
	"seikan/engine/option"
	"seikan/engine/record"
)

// inspection finds out before a job starts what the server or its tables lack. Each finding has the statement that helps.
type inspection struct {
	cdc.Findings
	db *database
}

// inspect returns what keeps a job from following the tables.
func (db *database) inspect(ctx context.Context, opts *option.Values, tables []*record.Schema) error {
	i := &inspection{db: db, Findings: cdc.Findings{Options: opts}}
	if err := db.conn.Do(ctx, i.server); err != nil {
		return err
	}
	return i.tables(ctx, tables)
}

// tables checks the tables, and returns all that was found.
func (i *inspection) tables(ctx context.Context, tables []*record.Schema) error {
	err := i.db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		g, err := i.db.missing(ctx, conn, tables)
		if err != nil {
			return err
		}
		owned, safe := true, true
		for _, t := range tables {
			f, err := i.db.facts(ctx, conn, t)
			if err != nil {
				return err
			}
			published := !slices.Contains(g.tables, t)
			i.table(t, f, published)
			owned, safe = owned && (f.own || published), safe && (hazardOf(f.identities) == nil || published)
		}
		if safe { // otherwise, the advice would be to block the application
			return i.publication(ctx, conn, g, owned)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return i.Errors.Err()
}

func (i *inspection) server(ctx context.Context, conn *sql.Conn) error {
	const ask = `SELECT current_setting('server_version_num')::int, current_setting('server_version'), current_setting('wal_level'), current_user,
  coalesce((SELECT rolreplication OR rolsuper OR EXISTS (SELECT 1 FROM pg_roles m WHERE m.rolname IN ('rds_replication', 'azure_pg_admin') AND pg_has_role(m.oid, 'MEMBER')) FROM pg_roles WHERE rolname = current_user), false),
  current_setting('max_replication_slots')::int - (SELECT count(*) FROM pg_replication_slots), EXISTS (SELECT 1 FROM pg_replication_slots WHERE slot_name = $1),
  coalesce(current_setting('max_slot_wal_keep_size', true), '-1')`
	var number, free int
	var version, level, user, keeps string
	var may, exists bool
	if err := conn.QueryRowContext(ctx, ask, i.db.slot).Scan(&number, &version, &level, &user, &may, &free, &exists, &keeps); err != nil {
		return i.db.conn.Failed(err, ask)
	}
	if number < 140000 {
		i.Wrong("base-url", "", "the server is PostgreSQL %s; following its changes needs 14 or newer", version)
		return nil
	}
	if level != "logical" {
		i.Wrong("base-url", "ALTER SYSTEM SET wal_level = logical; then restart the server", "the server keeps no log of changes: its wal_level is %s, not logical", level)
	}
	if !may {
		i.Wrong("username", "ALTER ROLE "+quoted(user)+" REPLICATION", "user %s may not read the log", user)
	}
	if free <= 0 && !exists {
		i.Wrong("slot.name", "drop one that is not needed: SELECT slot_name, active FROM pg_replication_slots; or ALTER SYSTEM SET max_replication_slots, and restart the server",
			"all replication slots of the server are taken")
	}
	if keeps == "-1" {
		i.Warn("slot.name", "ALTER SYSTEM SET max_slot_wal_keep_size = '50GB'; SELECT pg_reload_conf()",
			"while the job is stopped, the server keeps its log for the slot, until its disk is full; max_slot_wal_keep_size limits that")
	}
	return nil
}

// tableFacts is what the catalog says about a table.
type tableFacts struct {
	root, identity, kind, persistence, user string
	identified                              []string // columns of the replica identity
	readable, own                           bool
	large                                   bool // it has TOAST values
	inherited                               bool // other tables inherit from it
	keyed                                   bool // it has a primary key that is not deferrable, which new partitions get
	hidden                                  bool // by row-level security
	identities                              []identity
}

func (db *database) facts(ctx context.Context, conn *sql.Conn, t *record.Schema) (f tableFacts, err error) {
	const ask = `SELECT CASE WHEN c.relispartition THEN pg_partition_root(c.oid)::regclass::text ELSE '' END, c.relreplident, c.relkind, c.relpersistence,
  has_table_privilege(c.oid, 'SELECT'), c.reltoastrelid <> 0 AND pg_relation_size(c.reltoastrelid) > 0, pg_has_role(c.relowner, 'USAGE'), current_user,
  coalesce((SELECT string_agg(a.attname, chr(10)) FROM pg_index i JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = ANY (i.indkey)
    WHERE i.indrelid = c.oid AND CASE c.relreplident WHEN 'd' THEN i.indisprimary WHEN 'i' THEN i.indisreplident ELSE false END), ''),
  c.relkind = 'r' AND EXISTS (SELECT FROM pg_inherits WHERE inhparent = c.oid), EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND indimmediate),
  coalesce((` + postgres.RowsHiddenQuery + `), false)
FROM pg_class c WHERE c.oid = to_regclass($1)`
	var columns string
	if err := conn.QueryRowContext(ctx, ask, quoted(t.Path.Schema, t.Path.Table)).Scan(&f.root, &f.identity, &f.kind, &f.persistence, &f.readable, &f.large,
		&f.own, &f.user, &columns, &f.inherited, &f.keyed, &f.hidden); err != nil {
		return f, db.conn.Failed(err, ask)
	}
	f.identified = strings.Split(columns, "\n")
	f.identities, err = db.identities(ctx, conn, t)
	return f, err
}

// table checks a table. published says that the publication already contains it.
func (i *inspection) table(t *record.Schema, f tableFacts, published bool) {
	name := quoted(t.Path.Schema, t.Path.Table)
	option := "table-names"
	if i.Options.Given("table-pattern") {
		option = "table-pattern"
	}
	identify := "ALTER TABLE " + name + " REPLICA IDENTITY FULL"
	generated := slices.ContainsFunc(f.identities, func(id identity) bool { return id.generated != "" })
	if generated { // FULL would block the application
		identify = "create a unique index on these columns, and ALTER TABLE " + name + " REPLICA IDENTITY USING INDEX …"
	}
	h := hazardOf(f.identities)
	switch {
	case f.root != "":
		i.Wrong(option, "name "+f.root, "table %s is a partition, whose changes are in the log of the whole table", name)
	case f.kind != "r" && f.kind != "p":
		i.Wrong(option, "", "%s is not a table, so the log has no changes of it", name)
	case f.persistence != "p":
		i.Wrong(option, "ALTER TABLE "+name+" SET LOGGED", "table %s is unlogged, so the log has no changes of it", name)
	case !f.readable:
		i.Wrong("username", "GRANT SELECT ON "+name+" TO "+quoted(f.user), "user %s may not read table %s", f.user, name)
	case t.PrimaryKey == nil:
		i.Wrong(option, "ALTER TABLE "+name+" ADD PRIMARY KEY (…); or name columns that identify a row as primaryKeys in table-names-config", "table %s has no primary key, so changes could not be assigned to rows", name)
	case f.identity != "f" && slices.ContainsFunc(t.PrimaryKey.Columns, func(c string) bool { return !slices.Contains(f.identified, c) }):
		i.Wrong(option, identify, "the log does not have the key (%s) of rows that are changed in table %s", strings.Join(t.PrimaryKey.Columns, ", "), name)
	case h != nil && !published:
		i.Wrong(option, h.help, wouldBlock, name, h.reason)
	case h != nil: // rejecting the job would not help the application, which may only insert
		i.Warn(option, h.help, "table %s is already published, so UPDATE and DELETE on it fail: %s", name, h.reason)
	case f.kind == "p" && !f.keyed:
		i.Warn(option, "ALTER TABLE … REPLICA IDENTITY FULL whenever you add a partition", "each new partition of table %s needs a replica identity of its own, or UPDATE and DELETE on it fail", name)
	case f.identity != "f" && f.large && !generated:
		i.Warn(option, identify, "the log of table %s leaves out large values that an update does not change; the job reads them from the table, where they may be newer", name)
	}
	if f.inherited {
		i.incomplete(option, "name the inheriting tables as well, and use their copies", "other tables inherit from table %s: their rows are copied with it, but their changes are not applied to it", name)
	}
	if f.hidden {
		i.incomplete("username", "ALTER ROLE "+quoted(f.user)+" BYPASSRLS", "row-level security may hide rows of table %s from the user, and the copy lacks them", name)
	}
}

// incomplete warns that the copy of a table may differ from it. A running job says so in its log, because the table may be new.
func (i *inspection) incomplete(option, help, format, table string) {
	if i.Warn(option, help, format, table); i.Quiet && i.db.log != nil {
		if _, before := i.db.warned.LoadOrStore(format+table, true); !before {
			i.db.log.Warn(fmt.Sprintf(format, table), "help", help)
		}
	}
}

// publication makes sure that it has the tables, or that the user can add them. owned says that the user owns those that it lacks.
func (i *inspection) publication(ctx context.Context, conn *sql.Conn, g gap, owned bool) error {
	if g.statement == "" {
		return nil
	}
	if !i.db.publication.own {
		i.Wrong("debezium", g.statement, "publication %s lacks tables of the job, and publication.autocreate.mode is disabled", i.db.publication.name)
		return nil
	}
	may, err := i.db.ownsPublication(ctx, conn)
	if err == nil && !g.exists {
		err = i.db.ask(ctx, conn, &may, "SELECT has_database_privilege(current_database(), 'CREATE')")
	}
	if err == nil && (!may || !owned) {
		i.Wrong("username", "an administrator can do so: "+g.statement,
			"the user may not publish the changes of the tables: that takes their owner, who also owns the publication or, to create it, has the privilege CREATE on the database")
	}
	return err
}
