package mysql

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// The errors of a missing privilege, and those of an unknown column or table.
var (
	unprivilegedErrors = []uint16{1044, 1142, 1143}
	unknownNameErrors  = []uint16{1054, 1146}
)

// refusalOf prepares a statement, at which the server checks its names and privileges. It returns the error if that has one of
// some numbers.
func refusalOf(ctx context.Context, conn *sql.Conn, statement string, numbers []uint16) error {
	prepared, err := conn.PrepareContext(ctx, statement)
	if err == nil {
		_ = prepared.Close() // the next statement finds a broken connection
	}
	if e, ok := errors.AsType[*mysql.MySQLError](err); ok && slices.Contains(numbers, e.Number) {
		return err
	}
	return nil
}

// CheckStatement implements dialect.Native.
func (d server) CheckStatement(ctx context.Context, conn *sql.Conn, statement string) error {
	return dialect.Failed(d, refusalOf(ctx, conn, statement, slices.Concat(unprivilegedErrors, unknownNameErrors)), statement)
}

// MissingGrants returns the statement without which the user cannot write a table as a job with these needs does.
func (d server) MissingGrants(ctx context.Context, conn *sql.Conn, path record.TablePath, needs dialect.Needs) ([]string, error) {
	grants, err := d.ownGrants(ctx, conn)
	if err != nil {
		return nil, err
	}
	held := heldPrivileges(grants)
	database := cmp.Or(path.Database, path.Schema, d.target.Database)
	var missing []string
	need := func(applies bool, privileges ...string) {
		for _, privilege := range privileges {
			if applies && !held[privilege] && !held["ALL PRIVILEGES"] {
				missing = append(missing, privilege)
			}
		}
	}
	need(needs.Staging, "SELECT", "CREATE", "DROP")
	need(needs.Staging && !needs.Dropping && !seesDependents(grants, database), "DELETE", "LOCK TABLES") // see swapIn
	need(needs.Reading || needs.DefaultSchema, "SELECT")
	need(needs.Dropping, "DROP")
	need(needs.Altering || (needs.Staging && needs.Dropping), "ALTER")
	if refusalOf(ctx, conn, needs.Insert, unprivilegedErrors) != nil {
		missing = append(missing, "SELECT", "INSERT", "UPDATE")
	}
	creates := needs.Creating || needs.Dropping
	if creates && refusalOf(ctx, conn, "CREATE TABLE "+d.Table(path)+" (id BIGINT)", unprivilegedErrors) != nil {
		missing = append(missing, "CREATE")
	}
	if missing == nil {
		return nil, nil
	}
	const ask = "SELECT CURRENT_USER()"
	var account string
	if err := conn.QueryRowContext(ctx, ask).Scan(&account); err != nil {
		return nil, dialect.Failed(d, err, ask)
	}
	grantee := d.Quote(account)
	if at := strings.LastIndexByte(account, '@'); at >= 0 {
		grantee = d.Quote(account[:at]) + "@" + d.Quote(account[at+1:])
	}
	object := d.Quote(path.Table)
	if needs.Staging || needs.Creating { // a table that does not exist cannot be named
		object = "*"
	}
	slices.Sort(missing)
	list := strings.Join(slices.Compact(missing), ", ")
	return []string{fmt.Sprintf("GRANT %s ON %s.%s TO %s", list, d.Quote(database), object, grantee)}, nil
}

// heldPrivileges returns the privileges that the lines of SHOW GRANTS give for any object. The server does not check ALTER
// and DROP when it prepares a statement.
func heldPrivileges(grants []string) map[string]bool {
	held := map[string]bool{}
	for _, grant := range grants {
		list, _, _ := strings.Cut(strings.TrimPrefix(grant, "GRANT "), " ON ")
		for privilege := range strings.SplitSeq(list, ",") {
			name, _, _ := strings.Cut(privilege, "(")
			held[strings.TrimSpace(name)] = true
		}
	}
	return held
}
