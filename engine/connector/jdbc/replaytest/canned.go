package replaytest

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"io"
	"strings"
	"testing"
)

// Canned returns a connection that gives each query the next answer, for states that the test bed's servers are not in.
// An answer has the form of Session.Rows, and its first row names the columns.
func Canned(t *testing.T, answers ...string) *sql.Conn {
	t.Helper()
	db := sql.OpenDB(&canned{answers: answers})
	t.Cleanup(func() { db.Close() })
	conn, err := db.Conn(t.Context())
	must(t, err)
	t.Cleanup(func() { conn.Close() })
	return conn
}

// canned is its own connector, connection and result.
type canned struct {
	driver.Conn
	answers, columns, rows []string
}

func (c *canned) Connect(context.Context) (driver.Conn, error) { return c, nil }
func (*canned) Driver() driver.Driver                          { return nil }
func (*canned) Close() error                                   { return nil }
func (c *canned) Columns() []string                            { return c.columns }

func (c *canned) QueryContext(_ context.Context, query string, _ []driver.NamedValue) (driver.Rows, error) {
	if len(c.answers) == 0 {
		return nil, fmt.Errorf("no answer is left for %s", query)
	}
	rows := strings.Split(c.answers[0], "; ")
	c.answers = c.answers[1:]
	c.columns, c.rows = strings.Split(rows[0], "|"), rows[1:]
	return c, nil
}

func (c *canned) Next(into []driver.Value) error {
	if len(c.rows) == 0 {
		return io.EOF
	}
	for i, value := range strings.Split(c.rows[0], "|") {
		into[i] = value
	}
	c.rows = c.rows[1:]
	return nil
}
