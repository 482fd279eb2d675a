package sink

import (
	"context"
	"database/sql"

	"seikan/engine/plugin"
)

// Withholds implements plugin.WithholdingSink. Only a ledger knows the staged rows that follow a checkpoint. A shared staging
// table outlasts a restart anyway.
func (s *sink) Withholds() bool { return s.stages() && s.ledger != "" && s.sharing <= 1 }

// StillStaged implements plugin.WithholdingSink.
func (s *sink) StillStaged(ctx context.Context, task plugin.Task, _ []plugin.State) (staged bool, err error) {
	err = committer{s, task}.transaction(ctx, func(ctx context.Context, conn *sql.Conn) error {
		info, err := s.Dialect.Describe(ctx, conn, s.staging(task.JobID).Path)
		staged = info != nil
		if err != nil || staged {
			return err
		}
		owner, err := s.replacement(task.JobID).Owner(ctx, conn)
		if err != nil || owner == task.JobID { // a savepoint has published the rows
			return err
		}
		return s.newLedger(task).Forget(ctx, conn, s.Input.Table()) // or the next writers would skip them
	})
	return staged, err
}
