package mysql

import (
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
)

// splitAccount returns the user and the host of an account that information_schema spells as 'user'@'host'.
func splitAccount(grantee string) (user, host string) {
	user, host, _ = strings.Cut(strings.TrimSuffix(strings.TrimPrefix(grantee, "'"), "'"), "'@'")
	return user, host
}

// roleName spells an account as CURRENT_USER and the definers of objects do.
func roleName(grantee string) string {
	user, host := splitAccount(grantee)
	return user + "@" + host
}

// accounts returns the connection's database and the accounts of the server, and which of those have every privilege. A user who
// may not read the grant tables sees only its own account.
func (d server) accounts(ctx context.Context, conn *sql.Conn) (_ *dialect.Objects, admins map[string]bool, _ error) {
	out := &dialect.Objects{}
	err := dialect.Texts(ctx, conn, d, "SELECT DATABASE(), CURRENT_USER()", nil, func(row []string) {
		out.Database, out.User.Name = row[0], row[1]
	})
	if err != nil {
		return nil, nil, err
	}
	// With these, an account can give itself the others.
	const list = `SELECT grantee, SUM(is_grantable = 'YES' AND privilege_type IN ('SUPER', 'CREATE USER', 'UPDATE', 'RELOAD')) = 4
FROM information_schema.user_privileges GROUP BY grantee`
	admins = map[string]bool{}
	err = dialect.Texts(ctx, conn, d, list, nil, func(row []string) {
		out.Roles = append(out.Roles, roleName(row[0]))
		admins[roleName(row[0])] = row[1] == "1"
	})
	out.User.Admin = admins[out.User.Name]
	if len(out.Roles) < 2 {
		out.Roles = nil
	}
	return out, admins, err
}

// listGrants return the kind and name of an object, an account, its privileges, a column, and whether it may pass them on.
var listGrants = []string{
	"SELECT 'database', '', grantee, privilege_type, '', is_grantable FROM information_schema.schema_privileges " +
		"WHERE DATABASE() LIKE table_schema",
	"SELECT 'table', table_name, grantee, privilege_type, '', is_grantable FROM information_schema.table_privileges " +
		"WHERE table_schema = DATABASE()",
	"SELECT 'table', table_name, grantee, privilege_type, column_name, is_grantable FROM information_schema.column_privileges " +
		"WHERE table_schema = DATABASE()",
	`SELECT LOWER(routine_type), routine_name, CONCAT("'", user, "'@'", host, "'"),
  TRIM(BOTH ',' FROM REPLACE(proc_priv, 'Grant', '')), '', IF(proc_priv LIKE '%Grant%', 'YES', 'NO')
FROM mysql.procs_priv WHERE db = DATABASE() AND proc_priv <> 'Grant'`,
}

// addGrants adds the privileges that other accounts than the connection's have on the database and its objects.
func (d server) addGrants(ctx context.Context, conn *sql.Conn, out *dialect.Objects, position func(table string) int) error {
	granted := map[[2]string][]string{}
	var order [][2]string
	for _, query := range listGrants {
		err := dialect.Texts(ctx, conn, d, query+" ORDER BY 2, 3, 4, 5", nil, func(row []string) {
			if roleName(row[2]) == out.User.Name {
				return
			}
			object := [2]string{row[0], row[1]}
			if granted[object] == nil {
				order = append(order, object)
			}
			granted[object] = append(granted[object], d.grant(row))
		})
		if err != nil && d.Classify(err) != dialect.Permanent { // few users may read the grant tables
			return err
		}
	}
	for _, object := range order {
		kind, name := dialect.ObjectKind(object[0]), object[1]
		access := dialect.Access{Grants: granted[object]}
		at := slices.IndexFunc(out.All, func(o dialect.DatabaseObject) bool {
			isRelation := o.Kind == dialect.View || o.Kind == sequenceKind
			return o.Name == name && (o.Kind == kind || (isRelation && kind == dialect.TableObject))
		})
		o := dialect.DatabaseObject{Kind: kind, Name: name, Table: dialect.Outside, Phase: dialect.AfterTables, Access: access}
		if kind == dialect.TableObject {
			o.Table = position(name)
		}
		switch {
		case at >= 0:
			out.All[at].Access = access
		case name == "" || o.Table != dialect.Outside:
			out.All = append(out.All, o)
		}
	}
	return nil
}

// grant returns the statement for a row of listGrants. MariaDB must not create a missing account, which would have no password.
func (d server) grant(row []string) string {
	privileges, on := strings.ToUpper(row[3]), "*"
	if row[4] != "" {
		privileges += " (" + d.Quote(row[4]) + ")"
	}
	if row[1] != "" {
		on = strings.ToUpper(row[0]) + " " + d.Quote(row[1])
	}
	user, host := splitAccount(row[2])
	to := d.Quote(user)
	if host != "" { // otherwise it is a role of MariaDB
		to += "@" + sqltext.String(host, sqltext.MySQL)
	}
	if row[5] == "YES" {
		to += " WITH GRANT OPTION"
	}
	return "/*M!100102 SET STATEMENT sql_mode = 'NO_AUTO_CREATE_USER' FOR */ GRANT " + privileges + " ON " + on + " TO " + to
}
