package mysqlcdc

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"strconv"
	"strings"
	"time"

	driver "github.com/go-sql-driver/mysql"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
)

// The log of a replica ends where it has stopped applying, which says nothing about its primary. The job does not connect to the
// primary, so it relies on what the replica hears: the heartbeat that a primary sends when it has nothing else, or a change that it
// has made during the wait. Any other event may be followed by more that are still on their way.

const (
	replicaPatience = 70 * time.Second // two heartbeats of a primary with the default settings
	replicaPoll     = 250 * time.Millisecond
	// A heartbeat has no timestamp, and may have been on its way too. So silence counts only after the longest time that a change
	// is expected to travel, and after the time in which the events right behind the heartbeat arrive.
	longestTransit      = 30 * time.Second
	quietAfterHeartbeat = time.Second
)

// channel is the state of the replication from one primary.
type channel struct {
	name              string
	primary           uint32 // its server ID
	running           bool   // both receiving and applying
	received, applied offset // in the log of the primary
	heartbeats        string // how many were received
	lag               time.Duration
	delay             time.Duration // for which the next transaction is still held back
	hasNewChange      bool          // see newChanges
}

// catchUp is the wait for one channel.
type catchUp struct {
	last      channel
	hasEvents bool          // some have arrived during the wait
	quietAt   time.Duration // when the heartbeat that followed the last event counts; 0 if there is none
	isHeard   bool
	goal      offset // what had been received when the primary was heard
}

// listen notes whether the primary has shown that it has sent all that preceded the wait.
func (w *catchUp) listen(now channel, waited time.Duration) {
	switch {
	case now.received != w.last.received:
		w.hasEvents = true
		w.quietAt = 0
	case now.heartbeats != w.last.heartbeats && w.quietAt == 0:
		w.quietAt = max(waited+quietAfterHeartbeat, longestTransit)
	}
	w.last = now
	if isIdle := w.quietAt > 0 && waited >= w.quietAt; !w.isHeard && (isIdle || now.hasNewChange) {
		w.isHeard = true
		w.goal = now.received
	}
}

// reached takes the state of the channel after some time, and reports whether it has all that preceded the wait. The error says why
// it is not going to.
func (w *catchUp) reached(now channel, waited time.Duration) (bool, error) {
	w.listen(now, waited)
	switch {
	case !now.running:
		return false, advice.Errorf("the source is a replica whose replication is not running, so it may lack changes of its primary; " +
			"run START REPLICA, or RESET REPLICA ALL if the server has become the primary")
	case w.isHeard && now.applied.compareFiles(w.goal) >= 0 && now.lag <= waited:
		return true, nil
	case waited+now.delay > replicaPatience && now.delay > 0:
		return false, advice.Errorf("the source is a delayed replica that holds back changes of its primary; " +
			"wait until it has applied them, or set its delay to 0")
	case waited <= replicaPatience:
		return false, nil
	case w.isHeard:
		return false, advice.Errorf("the source is a replica that is behind its primary; wait until it has caught up")
	case w.hasEvents:
		return false, advice.Errorf("the source is a replica that still receives earlier changes of its primary; " +
			"wait until it has caught up, and check that the clocks of both servers agree")
	}
	return false, advice.Errorf("the source is a replica that hears nothing from its primary, so it may lack changes; " +
		"check their connection, and give the replica a heartbeat period of at most 30 seconds")
}

// The differences of a cutover from a server that others write to.
var (
	uncheckedPrimary = cdc.Unchecked(
		"the source is a replica, so the cutover sees neither the open transactions of its primary nor changes that are over 30 seconds on their way",
		compareWithWritten)
	uncheckedNodes = cdc.Unchecked(
		"the source is one node of a cluster, so the cutover does not see the open transactions of the others",
		compareWithWritten)
)

const compareWithWritten = "before you switch, end the sessions of your application, and run seikan verify against the server that it has written to"

// AwaitPrimary implements cdc.Replica.
func (db *database) AwaitPrimary(ctx context.Context, confirm bool, to report.Reporter) error {
	isReplica, err := db.awaitChannels(ctx, confirm)
	if err != nil {
		return advice.AboutSetup(err)
	}
	if isReplica {
		to(uncheckedPrimary)
	}
	othersWrite := db.variables["wsrep_on"] == "ON"
	if othersWrite {
		err = db.awaitGalera(ctx)
	} else if !db.mariadb {
		othersWrite, err = db.awaitGroup(ctx)
	}
	if err == nil && othersWrite {
		to(uncheckedNodes)
	}
	return advice.AboutSetup(err)
}

// awaitGalera returns when a node has applied all that the others have committed, for which a read waits with wsrep_sync_wait.
func (db *database) awaitGalera(ctx context.Context) error {
	return db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		for _, statement := range []string{"SET wsrep_sync_wait = 1", "SELECT 1", "SET wsrep_sync_wait = DEFAULT"} {
			_, err := conn.ExecContext(ctx, statement)
			if errors.Is(err, &driver.MySQLError{Number: 1205}) { // the wait has timed out
				return advice.Errorf("the source is a Galera node that is behind its cluster; wait until it has caught up")
			}
			if err != nil {
				return db.conn.Failed(err, statement)
			}
		}
		return nil
	})
}

func (db *database) awaitChannels(ctx context.Context, confirm bool) (isReplica bool, _ error) {
	began := time.Now()
	waits := map[string]*catchUp{}
	done := map[string]bool{}
	var news *newChanges
	for round := 0; ; round++ {
		channels, err := db.channels(ctx)
		if err != nil {
			return false, err
		}
		pending := false
		for _, c := range channels {
			if done[c.name] {
				continue
			}
			c.hasNewChange = news.has(c.primary, len(channels) == 1)
			if waits[c.name] == nil {
				waits[c.name] = &catchUp{last: c, isHeard: !confirm, goal: c.received}
			}
			if done[c.name], err = waits[c.name].reached(c, time.Since(began)); err != nil {
				return false, err
			}
			pending = pending || !done[c.name]
		}
		if !pending {
			return len(channels) > 0, nil
		}
		if round == 0 && db.log != nil {
			db.log.Info("the source is a replica; waiting until it has all changes of its primary")
		}
		if round == 0 && confirm {
			if news, err = db.watchNewChanges(ctx); err != nil {
				return false, err
			}
			defer news.in.dump.Close()
		}
		if err := news.await(ctx, replicaPoll); err != nil {
			return false, err
		}
	}
}

// channels returns none for a server that is no replica.
func (db *database) channels(ctx context.Context) (all []channel, err error) {
	ask := "SHOW SLAVE STATUS"
	switch {
	case db.mariadb:
		ask = "SHOW ALL SLAVES STATUS"
	case db.isMySQL("8.0.22"):
		ask = "SHOW REPLICA STATUS"
	}
	var rows []map[string]string
	err = db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		rows, err = replicaStatus(ctx, conn, ask)
		return db.conn.Failed(err, ask)
	})
	if db.mariadb && denied(err) {
		return nil, db.checkNeverReplicated(ctx)
	}
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		c := channelOf(row)
		if !db.mariadb {
			if c.heartbeats, err = db.heartbeats(ctx, c.name); err != nil {
				return nil, err
			}
		}
		all = append(all, c)
	}
	return all, nil
}

// channelOf returns the channel in a row of replicaStatus.
func channelOf(row map[string]string) channel {
	number := func(column string) int64 {
		n, _ := strconv.ParseInt(row[column], 10, 64) // 0 for null
		return n
	}
	return channel{
		name:       cmp.Or(row["Channel_Name"], row["Connection_name"]),
		primary:    uint32(number("Source_Server_Id")),
		running:    row["Replica_IO_Running"] == "Yes" && row["Replica_SQL_Running"] == "Yes",
		received:   offset{file: row["Source_Log_File"], pos: uint64(number("Read_Source_Log_Pos"))},
		applied:    offset{file: row["Relay_Source_Log_File"], pos: uint64(number("Exec_Source_Log_Pos"))},
		heartbeats: row["Replica_received_heartbeats"],
		lag:        time.Duration(number("Seconds_Behind_Source")) * time.Second,
		delay:      time.Duration(number("SQL_Remaining_Delay")) * time.Second,
	}
}

// replicaStatus returns the values of each row by the names that MySQL 8.4 has for their columns.
func replicaStatus(ctx context.Context, conn *sql.Conn, ask string) (out []map[string]string, _ error) {
	names, rows, err := queryNamed(ctx, conn, ask)
	current := strings.NewReplacer("Master", "Source", "Slave", "Replica")
	for _, row := range rows {
		values := map[string]string{}
		for i, name := range names {
			values[current.Replace(name)] = row[i]
		}
		out = append(out, values)
	}
	return out, err
}

// heartbeats returns channel.heartbeats for MySQL.
func (db *database) heartbeats(ctx context.Context, name string) (string, error) {
	ask := "SELECT channel_name, count_received_heartbeats FROM performance_schema.replication_connection_status"
	if !db.isMySQL("5.7.0") {
		ask = "SHOW GLOBAL STATUS LIKE 'Slave_received_heartbeats'"
		name = "Slave_received_heartbeats"
	}
	rows, err := db.rows(ctx, ask)
	if denied(err) {
		return "", advice.Errorf("the source is a replica, and the user may not see whether it has caught up; " +
			"grant the user SELECT on performance_schema.replication_connection_status")
	}
	for _, row := range rows {
		if row[0] == name {
			return row[1], nil
		}
	}
	return "", err
}

// checkNeverReplicated is for a user of MariaDB who may not see the channels. Every user sees the traces of one, even if it is stopped.
func (db *database) checkNeverReplicated(ctx context.Context) error {
	traces, err := db.rows(ctx, `SELECT 1 FROM DUAL WHERE @@GLOBAL.gtid_slave_pos <> '' UNION ALL
SELECT 1 FROM information_schema.global_status
WHERE variable_name IN ('SLAVES_RUNNING', 'SLAVE_HEARTBEAT_PERIOD') AND variable_value > 0`)
	if err != nil || len(traces) == 0 {
		return err
	}
	return advice.Errorf("the source is or was a replica, and the user may not see whether it has caught up; " +
		"grant the user SLAVE MONITOR on *.*")
}

var _ cdc.Replica = (*database)(nil)
