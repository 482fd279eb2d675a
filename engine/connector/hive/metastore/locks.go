package metastore

import (
	"context"
	"os"
)

// LockState is the state of a lock request. Any state but Acquired and Waiting is a refusal.
type LockState int32

// The states of a live lock.
const (
	Acquired LockState = 1
	Waiting  LockState = 2
)

// Lock is a lock that is held or requested. The server removes it when it has had no heartbeat for hive.txn.timeout.
type Lock struct {
	ID        int64
	State     LockState
	AgentInfo string
}

// Lock requests an exclusive lock on a table and does not wait for it. After a network error, the request may exist: find it
// with ShowLocks by its agentInfo.
func (c *Client) Lock(ctx context.Context, database, table, agentInfo string) (Lock, error) {
	const exclusive, tableLevel, noTransaction = int32(3), int32(2), int32(6)
	host, _ := os.Hostname() // only informative
	component := fields{1: exclusive, 2: tableLevel, 3: database, 4: table, 6: noTransaction}
	result, err := c.call(ctx, method{name: "lock"}, fields{1: fields{1: encodeList([]fields{component}, identity), 3: c.User(), 4: host, 5: agentInfo}})
	f := get[fields](result, 0)
	return Lock{ID: get[int64](f, 1), State: LockState(get[int32](f, 2)), AgentInfo: agentInfo}, err
}

// CheckLock tries again to acquire a waiting lock and returns its state, or ErrNotFound.
func (c *Client) CheckLock(ctx context.Context, id int64) (LockState, error) {
	result, err := c.call(ctx, method{name: "check_lock", idempotent: true, throws: throws{3: ErrNotFound}}, fields{1: fields{1: id}})
	return LockState(get[int32](get[fields](result, 0), 2)), err
}

// Unlock releases a lock or withdraws the request. Depending on the server, a missing lock is ErrNotFound or no error.
func (c *Client) Unlock(ctx context.Context, id int64) error {
	_, err := c.call(ctx, method{name: "unlock", idempotent: true, throws: throws{1: ErrNotFound}}, fields{1: fields{1: id}})
	return err
}

// Heartbeat keeps a lock alive. It returns ErrNotFound if the lock is lost.
func (c *Client) Heartbeat(ctx context.Context, id int64) error {
	_, err := c.call(ctx, method{name: "heartbeat", idempotent: true, throws: throws{1: ErrNotFound}}, fields{1: fields{1: id}})
	return err
}

// ShowLocks returns the locks on a table.
func (c *Client) ShowLocks(ctx context.Context, database, table string) ([]Lock, error) {
	result, err := c.call(ctx, method{name: "show_locks", idempotent: true}, fields{1: fields{1: database, 2: table}})
	return decodeList(get[fields](result, 0), 1, func(f fields) Lock {
		return Lock{ID: get[int64](f, 1), State: LockState(get[int32](f, 5)), AgentInfo: get[string](f, 13)}
	}), err
}
