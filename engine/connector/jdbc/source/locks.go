package source

import (
	"context"
	"database/sql"
	"log/slog"
	"sync"
	"time"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/clock"
)

// lockPatience is how long a job reads the catalog before it looks for the reason. It then looks less and less often.
const lockPatience = 2 * time.Second

// LogLockWaits logs the locked tables that the job waits for, until stop is called. log may be nil.
func (c *Connection) LogLockWaits(ctx context.Context, log *slog.Logger) (stop func()) {
	if log == nil || c.Target == nil {
		return func() {}
	}
	d := connection.ServerDialect(c.Target)
	ask := d.Traits().LockWait
	if ask == "" {
		return func() {}
	}
	warn := func(ctx context.Context, conn *sql.Conn) error {
		return dialect.Texts(ctx, conn, d, ask, nil, func(row []string) {
			log.Warn("waiting for an open transaction that has locked a table, as TRUNCATE and ALTER TABLE do; commit it or roll it back",
				"locked", row[0], "process", row[1])
		})
	}
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		for pause := lockPatience; clock.Sleep(ctx, pause) == nil; pause = min(2*pause, time.Minute) {
			_ = c.Do(ctx, warn) // a failed query only omits the warning
		}
	})
	return func() {
		cancel()
		watching.Wait()
	}
}
