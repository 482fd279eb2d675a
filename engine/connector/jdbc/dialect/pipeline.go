package dialect

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
)

// Many statements can share one round trip: those of a transaction with Pipelined, and independent ones with Batch. Both are
// optimistic. What the database refuses is repeated one statement at a time, by the code that knows how to answer the error.

// TextRows are the rows of a result as texts. Null is the empty text.
type TextRows [][]string

// PipelineSession is a driver's connection that may be able to send a statement before the previous one is answered.
// The server runs no statement after one that has failed.
type PipelineSession interface {
	// Pipelines reports whether the other methods may be called.
	Pipelines() bool
	// BeginPipeline lets ExecContext return before its statement has run. Queries and RowsAffected wait for all earlier
	// statements. After a failure, every call returns ErrPipelineFailed. The end of ctx cancels the statements.
	BeginPipeline(ctx context.Context)
	// Settle waits for all statements, and returns ErrPipelineFailed if one has failed. Outside a pipeline, it does nothing.
	Settle() error
	// EndPipeline waits for all statements, and returns the one that has failed, or nil.
	EndPipeline() *StatementError
	// RunAll runs statements in one round trip, and returns the results up to the first failure. It joins no statements in
	// a transaction. It may run fewer statements than it is given, or none.
	RunAll(ctx context.Context, statements []string) ([]TextRows, error)
}

// ErrPipelineFailed means that a statement of a pipeline has failed. It hides the cause, which the caller would take for the
// error of a later statement.
var ErrPipelineFailed = errors.New("an earlier statement has failed")

// RefusedPipeline is the ErrPipelineFailed of Pipelined.
type RefusedPipeline struct {
	Cause error // of any of the statements
}

// Error returns the text of ErrPipelineFailed.
func (*RefusedPipeline) Error() string { return ErrPipelineFailed.Error() }

// Unwrap returns ErrPipelineFailed, and not the cause.
func (*RefusedPipeline) Unwrap() error { return ErrPipelineFailed }

// Pipelines reports whether Pipelined and Batch save round trips on a connection.
func Pipelines(conn *sql.Conn) bool { return pipelineOf(conn) != nil }

// Pipelined runs do without waiting for the statements whose results it does not use. If the database refuses a statement, the
// error is ErrPipelineFailed: the caller must roll back, and run do by itself. Other errors name their statement.
//
// do must not commit, and must call Settle before an effect that a rollback does not undo.
func Pipelined(ctx context.Context, conn *sql.Conn, d Dialect, do func(ctx context.Context) error) (err error) {
	session := pipelineOf(conn)
	if session == nil {
		return do(ctx)
	}
	session.BeginPipeline(ctx)
	defer func() {
		switch failed := session.EndPipeline(); {
		case failed == nil:
		case isRefusal(d, failed.Err):
			err = &RefusedPipeline{Cause: failed.Err}
		default:
			err = Failed(d, failed.Err, failed.Statement)
		}
	}()
	return do(ctx)
}

func isRefusal(d Dialect, err error) bool {
	kind := d.Classify(err)
	return kind == Permanent || kind == RejectedRow
}

// Settle waits until the earlier statements of Pipelined have succeeded.
func Settle(conn *sql.Conn) error {
	if session := pipelineOf(conn); session != nil {
		return session.Settle()
	}
	return nil
}

// PendingResult is the result of a statement in a pipeline. The function waits for the number of its rows.
type PendingResult func() (int64, error)

// RowsAffected implements driver.Result.
func (r PendingResult) RowsAffected() (int64, error) { return r() }

// LastInsertId implements driver.Result. It always fails.
func (PendingResult) LastInsertId() (int64, error) { return driver.ResultNoRows.LastInsertId() }

// statementsPerBatch limits what is sent again after a refused statement.
const statementsPerBatch = 200

// Batch runs statements in their order, as if one at a time: each releases its locks before the next begins.
//
// For a statement that has succeeded, it calls answered, unless that is nil. For one that was refused or cannot share a round
// trip, it calls alone, before any later statement runs.
func Batch(
	ctx context.Context, conn *sql.Conn, d Dialect, statements []string, answered func(i int, rows TextRows), alone func(i int) error,
) error {
	session := pipelineOf(conn)
	for next := 0; next < len(statements); {
		some := statements[next:min(next+statementsPerBatch, len(statements))]
		var results []TextRows
		var err error
		if session != nil && len(some) > 1 {
			results, err = session.RunAll(ctx, some)
		}
		if err != nil && !isRefusal(d, err) && d.Classify(err) != Raced {
			return Failed(d, err, some[min(len(results), len(some)-1)])
		}
		for _, rows := range results {
			if answered != nil {
				answered(next, rows)
			}
			next++
		}
		if len(results) == len(some) {
			continue
		}
		if err := alone(next); err != nil {
			return err
		}
		next++
	}
	return nil
}

// Prefetch returns the results of the queries that Batch can answer, by their indexes. The caller must run the others itself.
func Prefetch(ctx context.Context, conn *sql.Conn, d Dialect, queries []string) (map[int]TextRows, error) {
	results := map[int]TextRows{}
	err := Batch(ctx, conn, d, queries, func(i int, rows TextRows) { results[i] = rows }, func(int) error { return nil })
	return results, err
}

// RememberingSession is a driver's connection that keeps answers until it returns to its pool.
type RememberingSession interface {
	// Answers returns the map in which Remember keeps them.
	Answers() map[string]any
}

// Remember calls ask only once for a connection that is a RememberingSession. It is for settings of the server that each table
// needs. The caller must not change the answer.
func Remember[T any](conn *sql.Conn, question string, ask func() (T, error)) (T, error) {
	answers := answersOf(conn)
	if answer, known := answers[question].(T); known {
		return answer, nil
	}
	answer, err := ask()
	if err == nil && answers != nil {
		answers[question] = answer
	}
	return answer, err
}
