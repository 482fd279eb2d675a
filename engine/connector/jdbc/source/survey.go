package source

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// TableSurvey is what the statistics and privileges of a database say about a table. The statements are for the user to run.
type TableSurvey struct {
	Schema     string // also if the table's path omits it; "" if the database has no schemas
	Rows       *int64 // estimate; nil without statistics
	Grant      string // lets the user read the table; "" if the user may already
	BypassRows string // lets the user see the rows that row-level security may hide; "" if there are none
	AddKey     string // gives the table a primary key; "" if it has one
}

// Survey returns a TableSurvey for each of Tables, with a fixed number of queries. It returns nil if the dialect cannot tell.
func (s *Source) Survey(ctx context.Context) (_ []TableSurvey, err error) {
	surveyor := s.dialect.Abilities().Server
	if surveyor == nil {
		return nil, nil
	}
	db, conn, err := connection.Open(ctx, s.dialect, s.config)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, connection.Release(conn, err == nil), db.Close()) }()
	found, err := surveyor.Survey(ctx, conn)
	if err != nil {
		return nil, err
	}
	hidden, err := s.tablesWithHiddenRows(ctx, conn)
	if err != nil {
		return nil, err
	}
	out := make([]TableSurvey, len(s.tables))
	for i, t := range s.tables {
		out[i] = s.surveyOf(t, found)
		if hidden[i] {
			out[i].BypassRows = fmt.Sprintf("ALTER ROLE %s BYPASSRLS;", found.User)
		}
	}
	return out, nil
}

// tablesWithHiddenRows returns the indexes of the stored tables to which row-level security applies.
func (s *Source) tablesWithHiddenRows(ctx context.Context, conn *sql.Conn) (map[int]bool, error) {
	d := s.dialect.Abilities().RowSecurity
	if d == nil {
		return nil, nil
	}
	paths := make([]record.TablePath, len(s.tables))
	for i, t := range s.tables {
		paths[i] = t.storedPath()
	}
	return d.RowsHiddenInAll(ctx, conn, paths)
}

func (s *Source) surveyOf(t *table, found dialect.Survey) (out TableSurvey) {
	listed := t.path.Quoted()
	if rows, known := found.Rows[listed]; known {
		out.Rows = &rows
	}
	qualified := t.path
	qualified.Schema = cmp.Or(t.path.Schema, s.dialect.DefaultSchema(s.config.Endpoint)) // in MySQL, the database
	if s.dialect.Traits().SchemaFirst {
		out.Schema = qualified.Schema
	}
	quoted := s.dialect.Table(qualified)
	if found.Unreadable[listed] {
		out.Grant = fmt.Sprintf("GRANT SELECT ON %s TO %s;", quoted, found.User)
	}
	if t.schema.PrimaryKey == nil {
		out.AddKey = fmt.Sprintf("ALTER TABLE %s ADD %s;", quoted, s.newKey(t.schema, found.RowNumber))
	}
	return out
}

// newKey returns the definition of a primary key: on a unique key, on the column id, or on a new column of the type rowNumber.
func (s *Source) newKey(t *record.Schema, rowNumber string) string {
	columns := []string{"id"}
	if unique := t.NotNullKeys(); len(unique) > 0 {
		columns = unique[0]
	} else if t.Index("id") < 0 {
		return "COLUMN id " + rowNumber + " PRIMARY KEY"
	}
	for i, name := range columns {
		columns[i] = s.dialect.Quote(name)
	}
	return "PRIMARY KEY (" + strings.Join(columns, ", ") + ")"
}
