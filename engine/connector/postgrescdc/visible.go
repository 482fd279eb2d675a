package postgrescdc

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/jdbc/postgres"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/retry"
)

// slowCommit is how long a commit may be invisible before the job says that it waits.
const slowCommit = 2 * time.Second

// awaitVisible waits until the queries of the session see the transactions of some updates. The server sends a transaction once its commit
// is on disk, but other sessions see it later: after a moment, or when a synchronous standby has confirmed it.
func (s *session) awaitVisible(ctx context.Context, updates []incompleteUpdate) error {
	began, slow := time.Now(), false
	for pause := time.Millisecond; ; pause = min(2*pause, 100*time.Millisecond) {
		row, err := s.row(ctx, "SELECT pg_current_snapshot(), current_setting('synchronous_standby_names')")
		if err != nil {
			return err
		}
		sees, err := s.db.Contains(row[0])
		if err != nil {
			return err
		}
		i := slices.IndexFunc(updates, func(u incompleteUpdate) bool { return !sees(&cdc.Transaction{Number: uint64(u.xid)}) })
		if i < 0 {
			return nil
		}
		if standbys := row[1]; !slow && time.Since(began) > slowCommit {
			if strings.Contains(standbys, "*") || strings.Contains(standbys, s.db.applicationName()) { // the job and the commit may wait for each other
				return advice.AboutSetup(fmt.Errorf("transaction %d is committed but not yet visible, "+
					"and may be waiting for this job, which synchronous_standby_names = '%s' "+
					"accepts as a standby; list only the real standbys there", updates[i].xid, standbys))
			}
			slow = true
			if s.db.log != nil {
				s.db.log.Warn("the job waits for a transaction that is committed but not yet visible; a synchronous standby may be lagging", "xid", updates[i].xid)
			}
		}
		if err := clock.Sleep(ctx, pause); err != nil {
			return err
		}
	}
}

// checkAllRowsVisible fails if a row that the session does not find in a table may still exist.
func (s *session) checkAllRowsVisible(ctx context.Context, table string) error {
	row, err := s.row(ctx, "SELECT ("+postgres.RowsHiddenQuery+"), current_user", table)
	if err != nil || row[0] != "t" {
		return err
	}
	return retry.Permanent(advice.AboutSetup(fmt.Errorf("row-level security may hide a changed row from user %s; "+
		"run ALTER ROLE %s BYPASSRLS, and restore the job", row[1], quoted(row[1]))))
}
