package source

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"sync"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Connection is how a Capture connects to its database.
type Connection struct{ connection.Config }

// CaptureConnection checks the options of a connection. It does not connect.
func CaptureConnection(job plugin.Job, o CaptureOptions) (*Connection, error) {
	c := connection.Config{
		Endpoint: dialect.Endpoint{URL: o.URL, Properties: o.Properties, Timeout: o.Timeout, Waits: true, Guard: job.Guard},
		User:     o.User,
		Password: o.Password,
		Patient:  job.Started,
		Pool:     job.Connections,
	}
	c.Tunnel = o.Tunnel
	if err := c.Resolve(); err != nil {
		return nil, err
	}
	if c.Target == nil {
		return nil, fmt.Errorf("no database at %q", c.Shown())
	}
	if err := c.CheckLogin(); err != nil {
		return nil, err
	}
	d := connection.ServerDialect(c.Target)
	if err := c.CheckFiles(d); err != nil {
		return nil, err
	}
	c.WarnOfParameters(job.Log)
	c.Verbatim = d.Traits().InvalidDates // a position may have an invalid date
	c.Target.Sentinels = job.Sentinels
	c.Target.Rounded = roundingReporter(job)
	if !job.Mirror {
		c.Target.Coerced = oncePerColumn(job.Report)
	}
	return &Connection{c}, nil
}

// oncePerColumn returns a jdbcurl.Target.Coerced. It does not count, because a value may be decoded several times.
func oncePerColumn(to report.Reporter) report.Reporter {
	var reported sync.Map
	return func(d report.Difference) {
		if _, before := reported.LoadOrStore([2]string{d.Table, d.Column}, true); !before {
			to(d)
		}
	}
}

// Do runs f with a session of the database. It waits for a server that is restarting if the job is running.
func (c *Connection) Do(ctx context.Context, f func(ctx context.Context, conn *sql.Conn) error) error {
	d := connection.ServerDialect(c.Target)
	db, conn, err := connection.Open(ctx, d, c.Config)
	if err != nil {
		return err
	}
	err = f(ctx, conn)
	return errors.Join(err, connection.Release(conn, err == nil), db.Close())
}

// Tables returns the names of all tables that are no views; in PostgreSQL with their schemas, whatever the search path is.
func (c *Connection) Tables(ctx context.Context) (names []string, err error) {
	d := connection.ServerDialect(c.Target)
	query := cmp.Or(d.Traits().QualifiedTables, d.Tables())
	err = c.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		names, err = dialect.ListedTables(ctx, conn, d, query)
		return err
	})
	return names, err
}

// Describe returns a table as it is at the moment, or nil if it does not exist.
func (c *Connection) Describe(ctx context.Context, path record.TablePath) (s *record.Schema, err error) {
	err = c.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		info, err := connection.ServerDialect(c.Target).Describe(ctx, conn, path)
		if info != nil {
			s = info.Schema
		}
		return err
	})
	return s, err
}

// Probe returns what the connection leads to, for somebody who is filling in a form. option takes the names of tables.
func (c *Connection) Probe(ctx context.Context, option, search string) (plugin.Connection, error) {
	found := plugin.Connection{Option: option}
	d := connection.ServerDialect(c.Target)
	err := c.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		names, err := dialect.StoredTables(ctx, conn, d)
		if err != nil {
			return err
		}
		found.List(slices.DeleteFunc(names, func(name string) bool { return !plugin.MatchesSearch(name, search) }))
		return dialect.Scan(ctx, conn, d, d.Version(), func(row []any) { found.System = connection.System(d.Name(), fmt.Sprint(row[0])) })
	})
	return found, err
}

// Failed explains an error of the database, and marks it as permanent if another attempt cannot help. statement may be empty.
func (c *Connection) Failed(err error, statement string) error {
	return dialect.Failed(connection.ServerDialect(c.Target), err, statement)
}

// roundingReporter returns the jdbcurl.Target.Rounded of a job.
func roundingReporter(job plugin.Job) report.Reporter {
	if !job.Rounds {
		return nil
	}
	return oncePerColumn(job.Report)
}
