package state

import (
	"context"
	"errors"
	"fmt"
	"time"

	"seikan/db"
	"seikan/engine/foundation/retry"
)

func (j *Jobs) givesUp(err error) bool {
	var noLeader *db.Unavailable
	return j.failFast && errors.As(err, &noLeader)
}

const (
	// maxTries is the number of tries of an operation: about six seconds with the default pauses, plus
	// the time that the store waits for a leader each time.
	maxTries = 14
	// keptOps is the number of operation IDs that are kept: minutes of writing, while an operation is
	// retried for seconds.
	keptOps = 16384
)

// decision is what an operation does with the state that it has just read: the statements, with
// guards that fail if that state has changed, and the result if they succeed. No statements means
// that there is nothing to do.
type decision[T any] struct {
	statements []db.Statement
	result     T
}

// once executes an operation exactly once, whatever the store responds. It calls decide for each
// try.
func once[T any](ctx context.Context, j *Jobs, what, op string, decide func() (decision[T], error)) (T, error) {
	result, err := runOperation(ctx, j, op, decide)
	if err != nil {
		var zero T
		return zero, fmt.Errorf("%s: %w", what, err)
	}
	return result, nil
}

// guarded is once for a decision whose guards cover everything that it depends on. The first try
// reads from the leader without verifying that it is still the leader, since the write proves it.
// If there is nothing to write, or the write is refused, it reads again with full consistency.
func guarded[T any](ctx context.Context, j *Jobs, what, op string, decide func(context.Context) (decision[T], error)) (T, error) {
	first := true
	return once(ctx, j, what, op, func() (decision[T], error) {
		if first {
			first = false
			if d, err := decide(db.Weak(ctx)); (err == nil && len(d.statements) > 0) || j.givesUp(err) {
				return d, err
			}
		}
		return decide(ctx)
	})
}

// newOp returns the ID of an operation. It begins with a counter, so that consecutive operations change the same page of an index.
func (j *Jobs) newOp() string { return fmt.Sprintf("%06x%s", j.ops.Add(1), j.newID()) }

// do is once for an operation without a result.
func (j *Jobs) do(ctx context.Context, what string, decide func() ([]db.Statement, error)) error {
	_, err := once(ctx, j, what, j.newOp(), func() (decision[struct{}], error) {
		statements, err := decide()
		return decision[struct{}]{statements: statements}, err
	})
	return err
}

// runOperation tries an operation until its outcome is known, at most maxTries times.
func runOperation[T any](ctx context.Context, j *Jobs, op string, decide func() (decision[T], error)) (T, error) {
	policy := retry.Policy{
		First:       5 * time.Millisecond,
		Max:         time.Second,
		Pause:       j.pause,
		Attempts:    maxTries,
		Interrupted: func(ctx context.Context, last error) error { return errors.Join(ctx.Err(), last) },
	}
	o := operation[T]{jobs: j, id: op, decide: decide}
	var result T
	var settled bool
	err := policy.While(ctx, func() (again bool, err error) {
		result, settled, err = o.try(ctx)
		o.tries++
		return !settled && !j.givesUp(err), err
	})
	if !settled && o.unknown {
		err = fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	return result, err
}

// operation is what the tries of one operation share.
type operation[T any] struct {
	jobs   *Jobs
	id     string
	decide func() (decision[T], error)

	tries   int         // that have ended
	results [maxTries]T // of each try that was written
	unknown bool        // an earlier try may have taken effect
}

// try decides and writes once. settled indicates that the result and the error are those of the operation.
func (o *operation[T]) try(ctx context.Context) (result T, settled bool, err error) {
	var zero T
	j := o.jobs
	d, err := o.decide()
	if errors.As(err, new(*queryError)) {
		return zero, false, err
	}
	if err != nil || len(d.statements) == 0 {
		if !o.unknown {
			return d.result, true, err
		}
		// What decide has read may be the result of an earlier try.
		winner, queryErr := j.applied(ctx, o.id)
		switch {
		case queryErr != nil:
			return zero, false, queryErr
		case winner >= 0:
			return o.results[winner], true, nil
		}
		return d.result, true, err
	}

	o.results[o.tries] = d.result
	res, writeErr := j.store.Write(ctx, j.wrap(o.id, o.tries, d.statements)...)
	if res.Outcome == db.Done {
		return d.result, true, nil
	}
	o.unknown = o.unknown || res.Outcome == db.Unknown
	if j.givesUp(writeErr) {
		return zero, false, writeErr
	}
	winner, err := j.applied(ctx, o.id)
	switch {
	case err != nil:
		return zero, false, errors.Join(writeErr, err)
	case winner >= 0:
		return o.results[winner], true, nil
	case errors.Is(writeErr, db.ErrGuard):
		if err := j.deposed(ctx); errors.Is(err, ErrDeposed) {
			return zero, true, err
		}
	case res.Outcome == db.Refused && !errors.Is(writeErr, db.ErrBusy) && !o.unknown:
		return zero, true, writeErr // a retry would fail, too
	}
	return zero, false, writeErr
}

// wrap adds the row that identifies the operation later and the guard of the epoch. The unique ID
// of the row also keeps a delayed copy of the write from taking effect.
func (j *Jobs) wrap(op string, try int, statements []db.Statement) []db.Statement {
	out := make([]db.Statement, 0, len(statements)+4)
	out = append(out, db.S("INSERT INTO op(id, try) VALUES (?, ?)", op, int64(try)),
		db.S("DELETE FROM op WHERE seq <= (SELECT max(seq) FROM op) - ?", int64(keptOps)))
	if j.epoch != 0 {
		out = append(out, db.Guard("(SELECT epoch FROM leader) = ?", j.epoch)...)
	}
	return append(out, statements...)
}

// applied returns which try of the operation took effect, -1 if none so far.
func (j *Jobs) applied(ctx context.Context, op string) (int, error) {
	rows, err := j.query(ctx, "SELECT try FROM op WHERE id = ?", op)
	if err != nil || len(rows) == 0 {
		return -1, err
	}
	return min(max(int(rows[0].number()), 0), maxTries-1), nil
}

// deposed returns ErrDeposed if a later epoch has been taken.
func (j *Jobs) deposed(ctx context.Context) error {
	if j.epoch == 0 {
		return nil
	}
	epoch, err := j.Epoch(ctx)
	if err == nil && epoch != j.epoch {
		err = fmt.Errorf("%w: its epoch is %d, this master's is %d", ErrDeposed, epoch, j.epoch)
	}
	return err
}
