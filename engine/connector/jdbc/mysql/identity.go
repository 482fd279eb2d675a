package mysql

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// TableIDs implements dialect.Identifier.
func (d server) TableIDs(ctx context.Context, conn *sql.Conn, paths []record.TablePath) ([]string, error) {
	const ask = "SELECT COALESCE(DATABASE(), ''), @@lower_case_table_names > 0"
	var database string
	var ignoresCase bool
	if err := conn.QueryRowContext(ctx, ask).Scan(&database, &ignoresCase); err != nil {
		return nil, dialect.Failed(d, err, ask)
	}
	ids := make([]string, len(paths))
	for i, path := range paths {
		path.Database = cmp.Or(path.Database, path.Schema, database)
		ids[i] = d.Table(path)
		if ignoresCase {
			ids[i] = strings.ToLower(ids[i])
		}
	}
	return ids, nil
}

// DatabaseIDs implements dialect.Identifier. Nothing but the name is the same on all replicas.
func (d server) DatabaseIDs(context.Context, *sql.Conn) ([]string, error) {
	return []string{d.target.Database}, nil
}

// Instance implements dialect.Identifier. The upper bits of UUID_SHORT are the server's ID and the second of its start.
func (d server) Instance(ctx context.Context, conn *sql.Conn) (id string, _ []string, _ error) {
	const ask = "SELECT UUID_SHORT() >> 24, @@hostname, @@port, @@datadir"
	err := dialect.Texts(ctx, conn, d, ask, nil, func(row []string) { id = strings.Join(row, " ") })
	return id, nil, err
}

// FindTable implements dialect.Identifier. A server may have thousands of databases, so it is not searched as a whole.
func (d server) FindTable(ctx context.Context, conn *sql.Conn, name string, near []record.TablePath) (found []record.TablePath, _ error) {
	asked := map[string]bool{"": true}
	for _, path := range append([]record.TablePath{{Database: d.target.Database}}, near...) {
		candidate := record.TablePath{Database: cmp.Or(path.Database, path.Schema), Table: name}
		if asked[candidate.Database] {
			continue
		}
		asked[candidate.Database] = true
		const ask = "SELECT 1 FROM information_schema.tables WHERE table_schema = ? AND table_name = ?"
		err := dialect.ScanWith(ctx, conn, d, ask, []any{candidate.Database, name}, func([]any) { found = append(found, candidate) })
		if err != nil {
			return nil, err
		}
	}
	return found, nil
}

// SameServer implements dialect.Identifier.
func (d server) SameServer(ctx context.Context, source, target *sql.Conn) (bool, error) {
	if same, err := d.shareLocks(ctx, source, target); same || err != nil {
		return same, err
	}
	if same, err := d.isReplicaOf(ctx, source, target); same || err != nil {
		return same, err
	}
	return d.isReplicaOf(ctx, target, source)
}

// Subscribed implements dialect.Identifier. SameServer recognizes the replicas.
func (server) Subscribed(context.Context, *sql.Conn, *sql.Conn) ([]record.TablePath, error) {
	return nil, nil
}

// shareLocks reports whether a session sees a lock of another. The IDs of a server would not do, because a clone has the same.
func (d server) shareLocks(ctx context.Context, observer, holder *sql.Conn) (shared bool, err error) {
	name := "seikan " + rand.Text()
	if _, err := d.Claim(ctx, holder, name); err != nil {
		return false, dialect.Failed(d, err, "SELECT GET_LOCK")
	}
	ask := "SELECT IS_USED_LOCK('" + name + "') IS NOT NULL"
	err = dialect.Failed(d, observer.QueryRowContext(ctx, ask).Scan(&shared), ask)
	return shared, errors.Join(err, d.Unclaim(ctx, holder, name))
}

// isReplicaOf reports whether a server receives all tables directly from a primary. It returns false if the user may not ask.
func (d server) isReplicaOf(ctx context.Context, replica, primary *sql.Conn) (bool, error) {
	channels, err := d.channels(ctx, replica)
	if err != nil || len(channels) == 0 {
		return false, err
	}
	ids, err := d.variables(ctx, primary, "SHOW VARIABLES WHERE Variable_name IN ('server_id', 'server_uuid')")
	if err != nil {
		return false, err
	}
	isFromPrimary := func(c channel) bool {
		return c["Master_Server_Id"] == ids["server_id"] && c["Master_UUID"] == ids["server_uuid"]
	}
	if !slices.ContainsFunc(channels, isFromPrimary) {
		return false, nil
	}
	if ids["server_uuid"] != "" {
		return true, nil
	}
	return d.readsLogOf(ctx, replica, primary)
}

// readsLogOf reports whether a replica soon reaches the end of the binary log of a MariaDB server, and does not pass it.
// MariaDB has no UUID, and unrelated servers often have the same server_id.
func (d server) readsLogOf(ctx context.Context, replica, primary *sql.Conn) (reads bool, _ error) {
	before, err := d.logEnd(ctx, primary)
	if err != nil {
		return false, err
	}
	policy := retry.Policy{First: 20 * time.Millisecond, Max: time.Second, Attempts: 7, Interrupted: retry.ContextError}
	err = policy.While(ctx, func() (bool, error) {
		channels, err := d.channels(ctx, replica)
		if err != nil {
			return false, err
		}
		after, err := d.logEnd(ctx, primary)
		if err != nil {
			return false, err
		}
		reads = slices.ContainsFunc(channels, func(c channel) bool {
			received := newLogPosition(c["Master_Log_File"], c["Read_Master_Log_Pos"])
			return before.compare(received) <= 0 && received.compare(after) <= 0
		})
		return !reads, nil
	})
	return reads, err
}

// logPosition is a place in a binary log.
type logPosition struct {
	file   string
	offset int64
}

func newLogPosition(file, offset string) logPosition {
	n, _ := strconv.ParseInt(offset, 10, 64) // a server without a binary log has none
	return logPosition{file, n}
}

func (p logPosition) compare(other logPosition) int {
	return cmp.Or(cmp.Compare(p.file, other.file), cmp.Compare(p.offset, other.offset))
}

// logEnd needs no privilege, unlike SHOW MASTER STATUS.
func (d server) logEnd(ctx context.Context, conn *sql.Conn) (logPosition, error) {
	status, err := d.variables(ctx, conn, "SHOW STATUS LIKE 'Binlog_snapshot%'")
	return newLogPosition(status["Binlog_snapshot_file"], status["Binlog_snapshot_position"]), err
}

func (d server) variables(ctx context.Context, conn *sql.Conn, show string) (map[string]string, error) {
	values := map[string]string{}
	return values, dialect.Texts(ctx, conn, d, show, nil, func(row []string) { values[row[0]] = row[1] })
}

// channel is a row of SHOW REPLICA STATUS, by the older names of its columns.
type channel map[string]string

var olderColumnNames = strings.NewReplacer("Source", "Master", "Replica_", "Slave_")

// receivesAll reports whether the channel runs, and filters no user's tables. Hosted replicas ignore some system tables.
func (c channel) receivesAll() bool {
	if c["Slave_IO_Running"] == "No" || c["Replicate_Do_DB"]+c["Replicate_Do_Table"]+c["Replicate_Wild_Do_Table"] != "" {
		return false
	}
	ignored := c["Replicate_Ignore_DB"] + "," + c["Replicate_Ignore_Table"] + "," + c["Replicate_Wild_Ignore_Table"]
	for name := range strings.SplitSeq(ignored, ",") {
		database, _, _ := strings.Cut(name, ".")
		if !slices.Contains([]string{"", "mysql", "sys", "performance_schema", "information_schema", "innodb_memcache"}, database) {
			return false
		}
	}
	return true
}

// channels returns those by which a server receives all tables, or none if the user may not ask.
func (d server) channels(ctx context.Context, conn *sql.Conn) ([]channel, error) {
	for _, show := range []string{"SHOW REPLICA STATUS", "SHOW SLAVE STATUS"} {
		channels, err := readChannels(ctx, conn, show)
		if err = dialect.Failed(d, err, show); !retry.IsPermanent(err) {
			return channels, err
		}
	}
	return nil, nil
}

func readChannels(ctx context.Context, conn *sql.Conn, show string) (channels []channel, _ error) {
	rows, err := conn.QueryContext(ctx, show)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	names, err := rows.Columns()
	if err != nil {
		return nil, err
	}
	values := make([]sql.NullString, len(names))
	into := make([]any, len(names))
	for i := range values {
		into[i] = &values[i]
	}
	for rows.Next() {
		if err := rows.Scan(into...); err != nil {
			return nil, err
		}
		c := channel{}
		for i, name := range names {
			c[olderColumnNames.Replace(name)] = values[i].String
		}
		if c.receivesAll() {
			channels = append(channels, c)
		}
	}
	return channels, rows.Err()
}
