package postgres

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// setUp sets up a session. Behind PgBouncer in transaction mode, that is impossible: each transaction may have another session, which
// others use in between. What one of them sets, such as the schema, would be there for all. So each transaction gets the settings.
func (c *pgConn) setUp(ctx context.Context, settings string, bouncer bool) error {
	if bouncer {
		answer, err := c.Exec(ctx, "SELECT pg_backend_pid()").ReadAll()
		if err != nil {
			return err
		}
		if pid := string(answer[0].Rows[0][0]); pid != strconv.FormatUint(uint64(c.PID()), 10) { // PgBouncer makes up a PID
			c.local = localSettings(settings)
			return nil
		}
		c.direct = true
	}
	_, err := c.Exec(ctx, settings).ReadAll()
	return err
}

// localSettings limits statements to their transaction. The word SET may also occur in the name of a schema.
func localSettings(settings string) string {
	return "SET LOCAL " + strings.ReplaceAll(strings.TrimPrefix(settings, "SET "), "; SET ", "; SET LOCAL ")
}

// enter begins a transaction with the settings if the next statement needs them. leave must follow.
func (c *pgConn) enter(ctx context.Context) error {
	if c.local == "" || c.TxStatus() != 'I' {
		return c.Settle()
	}
	return c.enterWith(ctx, "")
}

// enterWith is enter with a further setting, which needs a transaction in any case.
func (c *pgConn) enterWith(ctx context.Context, setting string) error {
	if c.TxStatus() == 'I' {
		c.entered, setting = true, "BEGIN; "+c.local+"; "+setting
	}
	_, err := c.Exec(ctx, setting).ReadAll()
	return errors.Join(err, c.leaveAfter(err))
}

// leaveAfter is leave if a statement has failed.
func (c *pgConn) leaveAfter(err error) error {
	if err == nil {
		return nil
	}
	return c.leave()
}

// leave ends the transaction that enter has begun.
func (c *pgConn) leave() error {
	if !c.entered {
		return nil
	}
	c.entered = false
	if c.IsClosed() {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	_, err := c.Exec(ctx, "COMMIT").ReadAll()
	return err
}

// withSettings adds the settings to statements that are sent together, and are one transaction or begin it.
func (c *pgConn) withSettings(query string) string {
	switch {
	case c.local == "" || c.TxStatus() != 'I':
		return query
	case strings.HasPrefix(query, "BEGIN"):
		return query + "; " + c.local
	}
	return c.local + "; " + query
}

// pgResult is a result that ends the transaction of enter when it is closed.
type pgResult struct {
	*pgconn.ResultReader
	c *pgConn
}

func (r pgResult) Close() (pgconn.CommandTag, error) {
	tag, err := r.ResultReader.Close()
	return tag, errors.Join(err, r.c.leave())
}
