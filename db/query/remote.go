package query

import (
	"bufio"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// ErrLocal is what Config.Remote returns while the history is on this node.
var ErrLocal = errors.New("the history is on this node")

var errRemoteLost = &Error{Code: NotReady, Message: "The node that ran the query has stopped responding. Try again.", Offset: -1}

// remoteRequest is a query that one gateway passes to another.
type remoteRequest struct {
	Request request `json:"request"`
	By      Asker   `json:"by"`
}

// findWorker returns the worker for a request: another gateway, which has then received it, or a process.
func (r *Rows) findWorker(q request) (*process, error) {
	if r.g.cfg.Remote == nil || r.relayed {
		return r.g.workers.get()
	}
	text, err := json.Marshal(remoteRequest{q, r.record.By})
	if err != nil {
		return nil, fmt.Errorf("encode the query: %w", err)
	}
	frames, err := r.g.cfg.Remote(r.ctx, text)
	switch {
	case errors.Is(err, ErrLocal):
		return r.g.workers.get()
	case err != nil && r.ctx.Err() != nil:
		return nil, context.Cause(r.ctx)
	case err != nil:
		return nil, &Error{Code: NotReady, Message: "The history cannot be read: " + err.Error(), Offset: -1}
	}
	p := &process{remote: true, in: noInput{io.Discard}, out: bufio.NewReader(frames), ended: make(chan struct{}), err: errRemoteLost}
	p.kill = func() { _ = frames.Close() } // it is only read
	close(p.ended)                         // there is no exit status to wait for
	return p, nil
}

// noInput is the input of a remote worker. The context of its request cancels the query.
type noInput struct{ io.Writer }

func (noInput) Close() error { return nil }

// Answer runs the request of another gateway's Config.Remote within the limits of both gateways, and writes the result or the
// error of the query to out. The other gateway records the query.
func (g *Gateway) Answer(ctx context.Context, request []byte, out io.Writer) error {
	q, err := decodeRemote(request)
	if err != nil {
		return fmt.Errorf("decode the query: %w", err)
	}
	q.Limits = q.Limits.within(g.cfg.Limits)
	r := &Rows{g: g, record: Record{Query: q}, relayed: true}
	err = r.begin(ctx)
	if err == nil {
		err = r.relay(out)
	}
	last := end{Truncated: r.Truncated()}
	r.finish(err)
	if err != nil && !errors.As(err, &last.Err) {
		last.Broken = err.Error()
	}
	return writeJSON(out, frameEnd, last)
}

func decodeRemote(text []byte) (Query, error) {
	var remote remoteRequest
	if err := json.Unmarshal(text, &remote); err != nil {
		return Query{}, err
	}
	r := remote.Request
	args, err := readValues(r.Args, len(r.Names))
	for i := range args {
		if r.Names[i] != "" {
			args[i] = sql.Named(r.Names[i], args[i])
		}
	}
	return Query{SQL: r.SQL, Args: args, Dialect: r.Dialect, Limits: r.Limits, By: remote.By}, err
}

// relay writes the columns and rows as a worker does.
func (r *Rows) relay(out io.Writer) error {
	if err := writeJSON(out, frameHead, head{Columns: r.Columns, AsOf: r.AsOf.UnixMilli()}); err != nil {
		return err
	}
	for r.read() {
		if _, err := out.Write(finish(append(newFrame(frameRows), r.batch...))); err != nil {
			return err
		}
	}
	return r.err
}
