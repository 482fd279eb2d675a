package connection

import (
	"context"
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
	key := "table_path"
	if write {
		key = "table"
	}
	return func(ctx context.Context, job plugin.Job, opts *option.Values, search string) (plugin.Connection, error) {
		found := plugin.Connection{Option: key}
		c, d, err := Parse(job, opts, write)
		if err != nil {
			return found, err
		}
		if err := c.Check(d, job.Log); err != nil {
			return found, Blame(opts, "url", err)
		}
		if file := d.File(c.Endpoint); write && file != "" {
			if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) { // the job creates it, not this test
				if why := d.Unreachable(c.Endpoint); why != "" {
					return found, opts.Problem("url", "", "%s", why)
				}
				found.System = d.Name() + " (new file)"
				return found, nil
			}
		}
		var names []string
		c.Write = false
		c.Probe = true
		c.Pool = nil
		db, conn, err := Open(ctx, d, c)
		if err != nil {
			return found, Blame(opts, "url", err)
		}
		err = dialect.Scan(ctx, conn, d, d.Version(), func(row []any) { found.System = System(d.Name(), fmt.Sprint(row[0])) })
		if err == nil {
			err = dialect.Scan(ctx, conn, d, d.Tables(), func(row []any) {
				if name, _ := row[0].(string); plugin.MatchesSearch(name, search) {
					names = append(names, name)
				}
			})
		}
		if err = errors.Join(err, Release(conn, false), db.Close()); err != nil {
			return plugin.Connection{}, Blame(opts, "url", err)
		}
		found.List(names)
		return found, nil
	}
}

// System returns the name and version of what answered. MariaDB is also reached with the URL of MySQL.
func System(name, version string) string {
	if number, _, ok := strings.Cut(version, "-MariaDB"); ok {
		return string(jdbcurl.MariaDB) + " " + number
	}
	return name + " " + version
}
