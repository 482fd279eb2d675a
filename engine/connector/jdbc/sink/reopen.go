package sink

import (
	"context"
	"database/sql"
	"strings"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// Reopen removes what an unfinished cutover has added, before the job writes changes again.
func (j *joined) Reopen(ctx context.Context, task plugin.Task) error {
	if !j.first.followsDefinitions() {
		return nil
	}
	return j.first.connected(ctx, func(conn *sql.Conn) error {
		return j.first.block.migrator.Reopen(ctx, conn, task.JobID, tablesOf(j.tables), task.Log)
	})
}

// Conclude makes the definitions of a cutover final.
func (j *joined) Conclude(ctx context.Context, task plugin.Task) error {
	if !j.first.followsDefinitions() {
		return nil
	}
	return j.first.connected(ctx, func(conn *sql.Conn) error {
		return j.first.block.migrator.Conclude(ctx, conn, task.JobID, j.first.Dialect)
	})
}

// Remedied reports whether a difference is about the target of a table that has left the job, and that target was dropped.
func (j *joined) Remedied(ctx context.Context, d report.Difference) (isDropped bool, _ error) {
	if d.Cause != cdc.Abandoned(d.Table).Cause {
		return false, nil
	}
	for _, s := range j.tables {
		name, isNeighbor := strings.CutPrefix(d.Table, strings.TrimSuffix(s.Input.Table(), s.Input.Path.Table))
		if !isNeighbor || !s.RenamesTarget() {
			continue
		}
		former := s.underName(name)
		if former == nil {
			return false, nil
		}
		err := s.connected(ctx, func(conn *sql.Conn) error {
			info, err := s.Dialect.Describe(ctx, conn, former.Path)
			isDropped = err == nil && info == nil
			return err
		})
		return isDropped, err
	}
	return false, nil
}
