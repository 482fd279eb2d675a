// Package views is the history database of a node: an SQLite file with views of jobs, runs, events and metrics. The
// console reads it, and users query it with SQL. Nothing in it is needed to run jobs: a lost file is filled again.
//
// To query it:
//
//	history, err := views.Open(filepath.Join(stateDir, views.File))
//	rows, err := history.QueryContext(ctx, "SELECT run_id, status FROM job_runs WHERE job_id = ?", id)
//
// Query the views only, whose names and columns stay: schema_docs describes them, and testdata/schema_v1.txt lists them.
// The tables below them change. The data is a few seconds old; schema_info has the time of the newest copy. Times are
// there as text (…_at, UTC) and in milliseconds since 1970 (…_ms); conditions on …_ms use an index. IDs are text.
package views

import (
	"database/sql"
	"fmt"
	"net/url"
	"path/filepath"
	"time"

	_ "modernc.org/sqlite" // the driver named "sqlite"
)

// File is the name of the file in the state directory.
const File = "history.db"

// ElsewhereFile exists in the state directory of a node that does not keep the history. Its File, if there still is one, is outdated.
const ElsewhereFile = "history.elsewhere"

// Version is the version of the views. Version 1 only gains views and columns.
const Version = 1

// all are the views of this version.
func all() (out []view) {
	for _, group := range [][]view{jobViews, taskViews, clusterViews, listViews, tableViews, reportViews, startViews} {
		out = append(out, group...)
	}
	return out
}

// readers is how many queries run at the same time.
const readers = 4

// Open opens the file for queries, which cannot change it. The file may not exist yet: then queries fail until it does.
func Open(path string) (*sql.DB, error) {
	address, err := dsn(path, "ro", "query_only(1)")
	if err != nil {
		return nil, err
	}
	out, err := sql.Open("sqlite", address)
	if err != nil {
		return nil, fmt.Errorf("open the history %s: %w", path, err)
	}
	out.SetMaxOpenConns(readers)
	out.SetMaxIdleConns(readers)
	out.SetConnMaxLifetime(time.Minute) // a damaged file is replaced
	return out, nil
}

func dsn(path, mode string, pragmas ...string) (string, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return "", fmt.Errorf("open the history: %w", err)
	}
	q := url.Values{"mode": {mode}, "_defensive": {"1"}, "_dqs": {"0"}, "_pragma": append([]string{"busy_timeout(5000)", "trusted_schema(0)"}, pragmas...)}
	return (&url.URL{Scheme: "file", Path: path, RawQuery: q.Encode()}).String(), nil
}
