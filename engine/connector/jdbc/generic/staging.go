package generic

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/bridge"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// triggerCatalog returns the query for the triggers of all tables with a name, in any schema.
func (d *database) triggerCatalog() string {
	switch d.product {
	case oracle, dameng:
		return "SELECT 1 FROM ALL_TRIGGERS WHERE TABLE_NAME = ?"
	case sqlServer:
		return "SELECT 1 FROM sys.triggers WHERE OBJECT_NAME(parent_id) = ?"
	case db2:
		return "SELECT 1 FROM SYSCAT.TRIGGERS WHERE TABNAME = ?"
	case derby:
		return "SELECT 1 FROM SYS.SYSTRIGGERS g JOIN SYS.SYSTABLES t ON t.TABLEID = g.TABLEID WHERE t.TABLENAME = ?"
	}
	return "SELECT 1 FROM INFORMATION_SCHEMA.TRIGGERS WHERE EVENT_OBJECT_TABLE = ?"
}

// fullPath returns the path by which the metadata of a driver knows a table.
func (d *database) fullPath(conn *bridge.Conn, path record.TablePath) record.TablePath {
	full := record.TablePath{Database: conn.Server.Catalog, Table: path.Table}
	if d.catalogs {
		full.Database = cmp.Or(path.Database, full.Database)
	}
	if !d.schemaless {
		full.Schema = cmp.Or(path.Schema, conn.Server.Schema)
	}
	return full
}

func (d *database) Children(ctx context.Context, conn *sql.Conn, path record.TablePath) (names []string, _ error) {
	err := bridge.With(conn, func(c *bridge.Conn) error {
		references, err := c.Metadata(ctx, "references", d.fullPath(c, path))
		for _, row := range references {
			names = append(names, row[referringTable])
		}
		return err
	})
	return names, err
}

func (d *database) DeleteActs(ctx context.Context, conn *sql.Conn, path record.TablePath) (reason string, _ error) {
	children, err := d.Children(ctx, conn, path)
	if err != nil {
		return "", err
	}
	if len(children) > 0 {
		return "a foreign key refers to the table", nil
	}
	err = dialect.Texts(ctx, conn, d, d.triggerCatalog(), []any{path.Table}, func([]string) {
		reason = "a DELETE would fire the triggers of the table"
	})
	return reason, err
}

func (d *database) HasTriggers(ctx context.Context, conn *sql.Conn, path record.TablePath) (found bool, _ error) {
	if d.product == duckDB { // it has none, and no catalog of them
		return false, nil
	}
	err := dialect.Texts(ctx, conn, d, d.triggerCatalog(), []any{path.Table}, func([]string) { found = true })
	return found, err
}

func (d *database) TablesBeginning(ctx context.Context, conn *sql.Conn, prefix record.TablePath) (names []string, _ error) {
	err := bridge.With(conn, func(c *bridge.Conn) error {
		pattern := d.fullPath(c, prefix)
		pattern.Table = wildcard.ReplaceAllString(pattern.Table, "_") + "%"
		rows, err := c.Metadata(ctx, "tables", pattern)
		for _, row := range rows {
			names = append(names, row[fieldTable])
		}
		return err
	})
	return names, err
}

// CreateStaging implements dialect.Bridged. In SQL Server, the copy keeps the types, NOT NULL and IDENTITY, and has no indexes
// (SELECT - INTO Clause, Arguments and Limitations). The statements of Oracle, Dameng and Db2 are unverified; if the database
// refuses one, the sink truncates the table instead. doc.go cites the index.
func (d *database) CreateStaging(s *dialect.Target, staging record.TablePath) []string {
	columns := strings.Join(dialect.QuoteAll(d, s.Columns), ", ")
	from, to := d.Table(s.Path), d.Table(staging)
	create := fmt.Sprintf("CREATE TABLE %s AS SELECT %s FROM %s WHERE 1 = 0", to, columns, from)
	switch d.product {
	case sqlServer:
		create = fmt.Sprintf("SELECT %s INTO %s FROM %s WHERE 1 = 0", columns, to, from)
	case db2:
		create = fmt.Sprintf("CREATE TABLE %s AS (SELECT %s FROM %s) WITH NO DATA", to, columns, from)
	case derby:
		create += " WITH NO DATA"
	}
	if !s.Upserts() {
		return []string{create}
	}
	key := strings.Join(dialect.QuoteAll(d, s.Names(s.Keys)), ", ")
	return []string{create, fmt.Sprintf("CREATE UNIQUE INDEX %s ON %s (%s)", d.Quote(staging.Table+"_k"), to, key)}
}

func (d *database) CopyStaged(s *dialect.Target, staging record.TablePath) []string {
	table := d.Table(s.Path)
	columns := strings.Join(dialect.QuoteAll(d, s.Names(s.Stored())), ", ")
	overriding, before, after := d.settingIdentity(s)
	insert := fmt.Sprintf("INSERT INTO %s (%s)%s SELECT %[2]s FROM %[4]s", table, columns, overriding, d.Table(staging))
	return slices.DeleteFunc([]string{before, insert, after}, func(statement string) bool { return statement == "" })
}

// settingIdentity returns what lets an INSERT set the identity columns that get values: a clause, or the statements
// before and after it. SQL Server allows the setting for one table at a time (SET IDENTITY_INSERT, Remarks). For Dameng, it is
// unverified.
func (d *database) settingIdentity(s *dialect.Target) (clause, before, after string) {
	if !slices.ContainsFunc(s.Stored(), func(i int) bool { return isIdentity(s, i) }) {
		return "", "", ""
	}
	switch setting := "SET IDENTITY_INSERT " + d.Table(s.Path); d.identity {
	case byClause:
		return " OVERRIDING SYSTEM VALUE", "", ""
	case bySetting:
		return "", setting + " ON", setting + " OFF"
	}
	return "", "", ""
}

func isIdentity(s *dialect.Target, column int) bool {
	return s.Existing(column) != nil && slices.Contains(s.Info.Identity, s.Existing(column).Name)
}
