package sqlite

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"net/url"
	"strings"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"seikan/engine/plugin/pathguard"
)

// openGuarded opens a database in which ATTACH and VACUUM INTO reach only the files that guard allows.
func openGuarded(uri string, guard pathguard.Paths) (*sql.DB, error) {
	if len(guard) == 0 {
		return sql.Open("sqlite", uri)
	}
	connector, err := sqlite.NewConnector(uri)
	if err != nil {
		return nil, err
	}
	return sql.OpenDB(guardedConnector{connector, guard}), nil
}

type guardedConnector struct {
	driver.Connector
	guard pathguard.Paths
}

func (g guardedConnector) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := g.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	guarded := &guardedConn{driverConn: conn.(driverConn), guard: g.guard}
	if err := guarded.RegisterAuthorizer(guarded.authorize); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return guarded, nil
}

// driverConn is what database/sql and the dialect use of the driver's connection.
type driverConn interface {
	driver.Conn
	driver.ConnBeginTx
	driver.ConnPrepareContext
	driver.ExecerContext
	driver.QueryerContext
	driver.Pinger
	driver.SessionResetter
	driver.Validator
	sqlite.AuthorizerRegisterer
	ColumnInfo(query string) ([]sqlite.ColumnInfo, error)
}

type guardedConn struct {
	driverConn
	guard     pathguard.Paths
	mayVacuum bool // statements are being executed, and none of them is an ATTACH
}

// ExecContext permits VACUUM. That attaches a database without a name, which the authorizer cannot tell from a computed name.
func (g *guardedConn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	g.mayVacuum = !strings.Contains(strings.ToLower(query), "attach")
	defer func() { g.mayVacuum = false }()
	return g.driverConn.ExecContext(ctx, query, args)
}

func (g *guardedConn) authorize(action sqlite.AuthorizerActionCode, file, _, _, _ string) sqlite.AuthorizerReturnCode {
	if action != sqlite3.SQLITE_ATTACH || (file == "" && g.mayVacuum) || g.mayAttach(file) {
		return sqlite.AuthorizerOK
	}
	return sqlite.AuthorizerDeny
}

// mayAttach judges the name of a database, which is empty if the statement computes it.
func (g *guardedConn) mayAttach(name string) bool {
	if rest, isURI := strings.CutPrefix(name, "file:"); isURI {
		rest, _, _ = strings.Cut(rest, "#")
		rest, _, _ = strings.Cut(rest, "?")
		decoded, err := url.PathUnescape(strings.TrimPrefix(rest, "//localhost"))
		if err != nil || strings.Contains(decoded, "\x00") {
			return false
		}
		name = decoded
	}
	return name == ":memory:" || (name != "" && g.guard.Path("open", name) == nil)
}
