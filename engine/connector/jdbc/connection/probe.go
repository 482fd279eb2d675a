package connection

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// Prober returns the function that tries the connection of a source or, with write, of a sink.
func Prober(write bool) plugin.ConnectFunc {
	return func(ctx context.Context, job plugin.Job, opts *option.Values, search string) (plugin.Connection, error) {
		return probe(ctx, job, opts, search, write)
	}
}

// probe connects, and lists the tables whose names match search. It changes nothing and creates no file.
func probe(ctx context.Context, job plugin.Job, opts *option.Values, search string, write bool) (plugin.Connection, error) {
	found := plugin.Connection{Option: "table_path"}
	if write {
		found.Option = "table"
	}
	c, d, err := Parse(job, opts, write)
	if err != nil {
		return found, err
	}
	if err := c.Check(d, job.Log); err != nil {
		return found, Blame(opts, "url", err)
	}
	if write && c.FileIsMissing(d) { // the job will create it
		if why := d.Unreachable(c.Endpoint); why != nil {
			return found, opts.Problem("url", "", "%s", why)
		}
		found.System = d.Name() + " (new file)"
		return found, nil
	}
	db, conn, err := Open(ctx, d, c.ForProbe())
	if err != nil {
		return found, Blame(opts, "url", err)
	}
	system, names, err := survey(ctx, conn, d, search)
	if err = errors.Join(err, Release(conn, false), db.Close()); err != nil {
		return plugin.Connection{}, Blame(opts, "url", err)
	}
	found.System = system
	found.List(names)
	return found, nil
}

// ForProbe returns the options for a connection of its own that only looks at the database and changes nothing.
func (c Config) ForProbe() Config {
	c.Write = false
	c.Probe = true
	c.Pool = nil
	return c
}

// FileIsMissing reports whether the database is a file that does not exist.
func (c Config) FileIsMissing(d dialect.Dialect) bool {
	file := d.File(c.Endpoint)
	if file == "" {
		return false
	}
	_, err := os.Stat(file)
	return errors.Is(err, fs.ErrNotExist)
}

// survey returns the name and version of the database, and its tables and views that match search.
func survey(ctx context.Context, conn *sql.Conn, d dialect.Dialect, search string) (system string, names []string, err error) {
	err = dialect.Scan(ctx, conn, d, d.Version(), func(row []any) { system = System(d.Name(), fmt.Sprint(row[0])) })
	if err != nil {
		return "", nil, err
	}
	err = dialect.Scan(ctx, conn, d, d.Tables(), func(row []any) {
		if name, _ := row[0].(string); plugin.MatchesSearch(name, search) {
			names = append(names, name)
		}
	})
	return system, names, err
}

// System returns the name and version of a database. MariaDB is also reached with the URL of MySQL.
func System(name, version string) string {
	if number, _, ok := strings.Cut(version, "-MariaDB"); ok {
		return string(jdbcurl.MariaDB) + " " + number
	}
	return name + " " + version
}
