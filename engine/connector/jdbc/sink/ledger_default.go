package sink

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// By default, a sink keeps a ledger if its source can continue from a position and if the job's user may create and
// change the table. A job file with is_exactly_once = true requires it, and one with false turns it off.

// repeatsWithoutLedger is the warning of a job that could be exactly-once if its user had more privileges.
const repeatsWithoutLedger = "rows since the last checkpoint are written again after a failure, because the job cannot keep a ledger in the target. " +
	"Grant the privilege, or set is_exactly_once = false to accept duplicates"

// chooseLedger decides by the job file and the source.
func (s *sink) chooseLedger(job plugin.Job, opts *option.Values) error {
	name := opts.String("ledger_table")
	s.ledgerOption = name
	s.required = opts.Given("is_exactly_once") && opts.Bool("is_exactly_once")
	switch {
	case s.required && s.retries > 0:
		return opts.Problem("max_retries", "0", "must be 0 with is_exactly_once")
	case s.required || job.Replayable && opts.Bool("is_exactly_once") && s.Dialect.LedgerDDL(name) != "":
		s.ledger = name
	}
	return nil
}

// Overwrites implements plugin.GuaranteeReporter. Rows with a null key would be added again.
func (s *sink) Overwrites() bool {
	return s.own == nil && s.notNull && len(s.Keys) > 0 && s.Upsert && !s.InsertOnly
}

// askWithin limits the time for which a plan waits for the target.
const askWithin = 5 * time.Second

// Guarantee implements plugin.GuaranteeReporter.
func (s *sink) Guarantee(ctx context.Context) (plugin.Guarantee, error) {
	if s.ledger != "" && !s.required && s.Dialect.File(s.c.Endpoint) == "" {
		ctx, cancel := context.WithTimeout(ctx, askWithin)
		defer cancel()
		why, err := s.askLedger(ctx)
		if err != nil {
			return plugin.AtLeastOnce, err
		}
		if why != nil {
			if s.log != nil {
				s.log.Warn(repeatsWithoutLedger, "ledger", s.ledger, "reason", why)
			}
			s.ledger = ""
		}
	}
	switch {
	case s.ledger != "":
		return plugin.Ledger, nil
	case s.Overwrites():
		return plugin.Idempotent, nil
	}
	return plugin.AtLeastOnce, nil
}

// askLedger connects and returns why the job may not keep a ledger. A wrong password is an error at once, because some servers
// lock a user after a few tries; a server that does not answer now may do so later.
func (s *sink) askLedger(ctx context.Context) (denied, err error) {
	db, conn, err := connection.Open(ctx, s.Dialect, s.c)
	if retry.IsPermanent(err) {
		return nil, err
	}
	if err != nil {
		if s.log != nil {
			s.log.Warn("the target is not responding; the job will retry", "error", err)
		}
		return nil, nil
	}
	denied, err = s.deniesLedger(ctx, conn)
	_ = errors.Join(connection.Release(conn, err == nil && denied == nil), db.Close())
	return denied, nil
}

// deniesLedger returns why the job's user may not keep a ledger, or nil. It changes nothing.
func (s *sink) deniesLedger(ctx context.Context, conn *sql.Conn) (denied, err error) {
	info, err := s.Dialect.Describe(ctx, conn, record.TablePath{Table: s.ledger})
	if err == nil && info != nil {
		table := s.Dialect.Quote(s.ledger)
		err = dialect.ExecAll(ctx, conn, s.Dialect, fmt.Sprintf("UPDATE %s SET attempt = attempt WHERE 1 = 0", table),
			fmt.Sprintf("INSERT INTO %s SELECT * FROM %s WHERE 1 = 0", table, table))
	} else if d, ok := s.Dialect.(dialect.LedgerCreator); ok && err == nil {
		err = d.MayCreate(ctx, conn, s.ledger)
	}
	if err != nil && s.Dialect.Classify(err) == dialect.Permanent {
		return err, nil
	}
	return nil, err
}

// keepLedger returns the ledger of a task. Without one, denied is the reason if the job's user may not keep it.
func (s *sink) keepLedger(ctx context.Context, conn *sql.Conn, task plugin.Task) (kept *ledger, denied, err error) {
	if s.ledger == "" {
		return nil, nil, nil
	}
	if !s.required && s.Dialect.File(s.c.Endpoint) == "" {
		denied, err = s.deniesLedger(ctx, conn)
		if denied != nil || err != nil {
			return nil, denied, err
		}
	}
	l := newLedger(s, task)
	if err = l.create(ctx, conn); err == nil {
		return l, nil, nil
	}
	if !s.required && s.Dialect.Classify(err) == dialect.Permanent {
		return nil, err, nil
	}
	return nil, nil, err
}
