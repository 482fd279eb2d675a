package mysqlcdc

import (
	"context"
	"database/sql"

	"seikan/engine/foundation/advice"
)

// awaitGroup returns when a member of Group Replication has applied all that its group has committed, or at once for any other
// server. It reports whether another member may take writes.
func (db *database) awaitGroup(ctx context.Context) (othersWrite bool, _ error) {
	rows, err := db.rows(ctx, `SHOW GLOBAL VARIABLES WHERE Variable_name IN
  ('read_only', 'group_replication_group_name', 'group_replication_single_primary_mode', 'group_replication_consistency')`)
	variables := map[string]string{}
	for _, row := range rows {
		variables[row[0]] = row[1]
	}
	if err != nil || variables["group_replication_group_name"] == "" {
		return false, err
	}
	isReadOnly := variables["read_only"] == "ON"
	if isReadOnly { // otherwise it is a primary, or has left its group for good
		if err := db.checkOnline(ctx); err != nil {
			return false, err
		}
	}
	othersWrite = isReadOnly || variables["group_replication_single_primary_mode"] == "OFF"
	if variables["group_replication_consistency"] != "" {
		return othersWrite, db.awaitGroupCommits(ctx)
	}
	if othersWrite {
		return false, advice.Errorf("the source is a member of a group, and MySQL tells only from 8.0.14 on whether it has caught up; " +
			"make it the only primary, or copy from that")
	}
	return false, nil
}

// checkOnline fails for a member that gets no changes from its group.
func (db *database) checkOnline(ctx context.Context) error {
	online, err := db.rows(ctx, `SELECT 1 FROM performance_schema.replication_group_members
WHERE member_id = @@server_uuid AND member_state = 'ONLINE'`)
	if denied(err) {
		return advice.Errorf("the source is a member of a group, and the user may not see whether it is online; " +
			"grant the user SELECT on performance_schema.replication_group_members")
	}
	if err != nil || len(online) > 0 {
		return err
	}
	return advice.Errorf("the source is a member of a group that is not online, so it may lack changes; " +
		"run START GROUP_REPLICATION, or turn off read_only if the server has left the group")
}

// awaitGroupCommits begins a transaction with the consistency BEFORE, which waits for those that the group has ordered before it.
func (db *database) awaitGroupCommits(ctx context.Context) error {
	patient, cancel := context.WithTimeout(ctx, replicaPatience)
	defer cancel()
	statements := []string{
		"SET group_replication_consistency = 'BEFORE'", "START TRANSACTION READ ONLY", "COMMIT", "SET group_replication_consistency = DEFAULT",
	}
	err := db.conn.Do(patient, func(ctx context.Context, conn *sql.Conn) error {
		for _, statement := range statements {
			if _, err := conn.ExecContext(ctx, statement); err != nil {
				return db.conn.Failed(err, statement)
			}
		}
		return nil
	})
	if err != nil && patient.Err() != nil && ctx.Err() == nil {
		return advice.Errorf("the source is a member that is behind its group; wait until it has caught up")
	}
	return err
}
