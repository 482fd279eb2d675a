package raft

import (
	"errors"
	"fmt"
	"io"

	"github.com/rqlite/rqlite/v8/command/proto"

	"seikan/db"
)

var errNotOffered = errors.New("this call is not available to other nodes")

// remote implements the database calls that other nodes may send to this one.
type remote struct{ n *Node }

// Execute implements cluster.Database. The sender has validated the statements; they are validated
// again, since it may run another version.
func (r *remote) Execute(er *proto.ExecuteRequest) ([]*proto.ExecuteQueryResponse, uint64, error) {
	if !er.GetRequest().GetTransaction() || len(er.Request.Statements) == 0 {
		return nil, 0, fmt.Errorf("%w: the write is not a transaction", ErrNotReady)
	}
	for _, s := range er.Request.Statements {
		if err := db.ValidateWrite(s.Sql); err != nil || s.ForceQuery {
			return nil, 0, fmt.Errorf("%w: the leader does not allow %s: %w", ErrNotReady, db.Excerpt(s.Sql), err)
		}
	}
	if err := r.n.checkRefusal(); err != nil && r.n.IsLeader() {
		return nil, 0, err
	}
	answers, err := r.n.execute(er, false)
	return answers, 0, err
}

// Query implements cluster.Database.
func (r *remote) Query(qr *proto.QueryRequest) ([]*proto.QueryRows, uint64, error) {
	if all := qr.GetRequest().GetStatements(); len(all) == 1 && all[0].Sql == watchSQL && len(all[0].Parameters) == 1 {
		rows, err := r.n.answerWatch(all[0].Parameters[0].GetS())
		return rows, 0, err
	}
	rows, err := r.n.query(qr)
	return rows, 0, err
}

// Request implements cluster.Database. It is rejected: it could commit half of a transaction, and
// it reads stale data.
func (r *remote) Request(*proto.ExecuteQueryRequest) ([]*proto.ExecuteQueryResponse, uint64, error) {
	return nil, 0, errNotOffered
}

// Backup implements cluster.Database.
func (r *remote) Backup(*proto.BackupRequest, io.Writer) error { return errNotOffered }

// Load implements cluster.Database.
func (r *remote) Load(*proto.LoadRequest) error { return errNotOffered }
