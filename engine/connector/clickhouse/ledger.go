package clickhouse

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"strconv"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// ClickHouse has no transactions, so the ledger is a write-ahead log. An insert takes these steps:
//
//  1. Store its statement, token, data and positions as an intent, in a partition of its own.
//  2. Stop if a later attempt has set the fence. Otherwise, that attempt will see the intent.
//  3. Insert with the token.
//  4. Store the positions, and drop the intent.
//
// Recovery sets the fence and repeats steps 3 and 4 for each intent; the token makes that harmless. The intent has the data, because
// a source that is read again may cut other batches, or have other rows.
//
// While a table's previous insert is in flight, the data can be uploaded: stored in the partition of its token, in a row of its own.
// The intent then has none. An upload without an intent was never inserted, so recovery drops it. Release 0.2.0 knows no uploads.
const ledgerDefinition = ` (run String, token String, key String, version UInt64, value String, data String CODEC(NONE))
ENGINE = ReplacingMergeTree(version) PARTITION BY (run, token) ORDER BY key
SETTINGS old_parts_lifetime = 5`

// Keys of the rows whose version is an attempt: the last to begin its recovery, and the last to end it.
const (
	fenceKey     = "fence"
	recoveredKey = "recovered"
)

// uploadKey is the key of an upload. That of an intent is empty.
const uploadKey = "data"

// ledger is the part of the ledger table that belongs to one sink of a run. It is a plugin.Committer.
type ledger struct {
	*client
	path record.TablePath
	run  string
	task plugin.Task
}

func (s *server) ledgerOf(task plugin.Task) *ledger {
	return &ledger{s.client, s.ledger, fmt.Sprint(task.RunID, " ", task.Pipeline, " ", task.Action), task}
}

// position is how far a table has the rows of a split.
type position struct {
	At     record.Position `json:"at"`
	Stored int64           `json:"stored"`
}

type intent struct {
	SQL       string              `json:"sql"`
	Positions map[string]position `json:"positions"`
	Staging   string              `json:"staging,omitempty"` // UUID of the staging table that SQL names
}

// appendRow encodes a row up to its data, of which size bytes must follow.
func (l *ledger) appendRow(dst []byte, token, key string, version int64, value any, size int) []byte {
	for _, text := range []string{l.run, token, key} {
		dst = append(binary.AppendUvarint(dst, uint64(len(text))), text...)
	}
	text, _ := json.Marshal(value) // only strings and numbers
	dst = binary.AppendUvarint(binary.LittleEndian.AppendUint64(dst, uint64(version)), uint64(len(text)))
	return binary.AppendUvarint(append(dst, text...), uint64(size))
}

func (l *ledger) put(ctx context.Context, rows ...[]byte) error {
	unmerged := []string{"optimize_on_insert", "0"} // merging would copy the data once more
	return l.insert(ctx, "INSERT INTO "+l.table(l.path)+" FORMAT RowBinary", rand.Text(), unmerged, rows...)
}

// putData stores one row with data in the partition of a token.
func (l *ledger) putData(ctx context.Context, token, key string, value any, data [][]byte) error {
	head := l.appendRow(nil, token, key, l.task.Attempt, value, sizeOf(data))
	return l.put(ctx, append([][]byte{head}, data...)...)
}

func (l *ledger) from(condition string) string {
	return " FROM " + l.table(l.path) + " WHERE run = " + literal(l.run) + " AND " + condition
}

func (l *ledger) drop(ctx context.Context, token string) error {
	_, err := l.Query(ctx, "ALTER TABLE "+l.table(l.path)+" DROP PARTITION ("+literal(l.run)+", "+literal(token)+")")
	return err
}

func (l *ledger) attempt(ctx context.Context, key string) (int64, error) {
	n, err := l.number(ctx, "SELECT max(version)"+l.from("token = '' AND key = "+literal(key)))
	return int64(n), err
}

func (l *ledger) checkFence(ctx context.Context) error {
	fence, err := l.attempt(ctx, fenceKey)
	if err == nil && fence != l.task.Attempt {
		err = retry.Permanent(advice.Errorf(
			"the ledger %s belongs to attempt %d, not %d: a later attempt has taken over, or the request reached another server",
			advice.Plain(l.path), advice.Plain(fence), advice.Plain(l.task.Attempt)))
	}
	return err
}

func (l *ledger) positions(ctx context.Context) (map[string]position, error) {
	rows, err := l.Query(ctx, "SELECT key, argMax(value, version)"+l.from("token = '' AND value != 'null' GROUP BY key"))
	out := map[string]position{}
	for _, row := range rows {
		var p position
		err = cmp.Or(err, retry.Permanent(json.Unmarshal([]byte(row[1]), &p)))
		out[row[0]] = p
	}
	return out, err
}

// upload stores the data of an intent that may follow.
func (l *ledger) upload(ctx context.Context, token string, data ...[]byte) error {
	return l.putData(ctx, token, uploadKey, nil, data)
}

// begin takes steps 1 and 2. There is no data if it has been uploaded.
func (l *ledger) begin(ctx context.Context, token string, in intent, data ...[]byte) error {
	if err := l.putData(ctx, token, "", in, data); err != nil {
		return err
	}
	failpoint.Point("clickhouse.intent")
	return l.checkFence(ctx)
}

// complete takes steps 3 and 4. If a constraint refuses the insert, it only drops the intent.
func (l *ledger) complete(ctx context.Context, token string, in intent, data ...[]byte) error {
	if err := l.insert(ctx, in.SQL, token, nil, data...); codeOf(err) == codeConstraint {
		return cmp.Or(l.drop(ctx, token), err)
	} else if err != nil {
		return err
	}
	failpoint.Point("clickhouse.inserted")
	var rows []byte
	for key, p := range in.Positions {
		rows = l.appendRow(rows, "", key, p.At.Rows, p, 0)
	}
	if err := l.put(ctx, rows); err != nil {
		return err
	}
	return l.drop(ctx, token)
}

func (l *ledger) Commit(context.Context, []plugin.State) error { return nil }
func (l *ledger) Close() error                                 { return nil }

func (l *ledger) Recover(ctx context.Context, _ []plugin.State) error {
	return retry.Outage(l.task.Log).Do(ctx, func() error {
		if _, err := l.Query(ctx, "CREATE TABLE IF NOT EXISTS "+l.table(l.path)+ledgerDefinition); err != nil {
			return fmt.Errorf("create the ledger, which is_exactly_once = false avoids: %w", err)
		}
		if err := l.put(ctx, l.appendRow(nil, "", fenceKey, l.task.Attempt, nil, 0)); err != nil || l.task.Attempt == 1 {
			return err
		}
		intents, err := l.Query(ctx, "SELECT token, max(version), argMin(value, key)"+l.from("token != '' GROUP BY token"))
		for _, row := range intents {
			if err == nil {
				err = l.settle(ctx, row[0], row[1], row[2])
			}
		}
		if err != nil {
			return err
		}
		return l.put(ctx, l.appendRow(nil, "", recoveredKey, l.task.Attempt, nil, 0))
	})
}

// settle completes an intent, unless it is complete or arrived after a recovery, and so was never inserted. The value of
// an upload alone has no positions.
func (l *ledger) settle(ctx context.Context, token, version, value string) error {
	var in intent
	attempt, err := strconv.ParseInt(version, 10, 64)
	if err = cmp.Or(err, json.Unmarshal([]byte(value), &in)); err != nil {
		return retry.Permanent(fmt.Errorf("invalid row in the ledger %s: %w", l.path, err))
	}
	data, unread := l.exec(ctx, "SELECT data"+l.from("token = "+literal(token))+" AND data != '' LIMIT 1 FORMAT RawBLOB", nil)
	stored, unknown := l.positions(ctx)
	recovered, err := l.attempt(ctx, recoveredKey)
	if err = cmp.Or(unread, unknown, err, l.checkFence(ctx)); err != nil {
		return err
	}
	open := false
	for key, p := range in.Positions {
		open = open || p.Stored > stored[key].Stored
	}
	if open && in.Staging != "" {
		tables, err := l.number(ctx, "SELECT count() FROM system.tables WHERE uuid = "+literal(in.Staging))
		if err != nil {
			return err
		}
		open = tables > 0 // otherwise the table was discarded, and the rows are read again
	}
	if !open || attempt < recovered || len(data) == 0 {
		return l.drop(ctx, token)
	}
	if err = l.complete(ctx, token, in, data); codeOf(err) == codeConstraint { // the rows are read again
		return nil
	}
	return err
}
