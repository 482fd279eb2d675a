package postgrescdc

import (
	"context"
	"database/sql"
	"fmt"
	"strconv"
	"strings"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/retry"
)

// Begin is the jdbcsource.CaptureOptions.Begin of the database. A snapshot knows which transactions it sees: xmin:xmax:those that are running.
func (db *database) Begin(ctx context.Context, conn *sql.Conn, _ string) (snapshot string, err error) {
	const begin, ask = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY", "SELECT pg_current_snapshot()"
	if _, err := conn.ExecContext(ctx, begin); err != nil {
		return "", db.conn.Failed(err, begin)
	}
	return snapshot, db.conn.Failed(conn.QueryRowContext(ctx, ask).Scan(&snapshot), ask)
}

// Contains implements cdc.Database.
func (db *database) Contains(snapshot string) (func(t *cdc.Transaction) bool, error) {
	parts := strings.Split(snapshot, ":")
	wrong := retry.Permanent(fmt.Errorf("%q is not a valid PostgreSQL snapshot", snapshot))
	if len(parts) != 3 {
		return nil, wrong
	}
	var bounds [2]uint64
	for i := range bounds {
		var err error
		if bounds[i], err = strconv.ParseUint(parts[i], 10, 64); err != nil {
			return nil, wrong
		}
	}
	running := map[uint64]bool{}
	for text := range strings.FieldsFuncSeq(parts[2], func(r rune) bool { return r == ',' }) {
		n, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			return nil, wrong
		}
		running[n] = true
	}
	xmin, xmax := bounds[0], bounds[1]
	return func(t *cdc.Transaction) bool {
		n := xmax + uint64(int64(int32(uint32(t.Number)-uint32(xmax)))) // the log has only the lower half of the number
		return n < xmin || (n < xmax && !running[n])
	}, nil
}

// Exact implements cdc.Database.
func (db *database) Exact() bool { return true }
