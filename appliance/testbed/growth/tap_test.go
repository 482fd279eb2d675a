//go:build processes

package growth

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"google.golang.org/grpc"

	"seikan/engine/runtime/rpc"
)

// tap watches the messages between one worker and the masters, so that measuring costs the master nothing.
type tap struct {
	mu        sync.Mutex
	seen      observation
	resting   map[rpc.TaskKey]bool
	leaseFrom time.Time // when the last granted renewal was sent
}

// observation is what a tap has seen.
type observation struct {
	reports     int64
	taskEntries int64 // tasks that reports and answers have named
	largestBare int   // bytes of the largest partial message that names no task
	resting     int   // tasks that were last reported as idle, or as skipping their checkpoints

	renewed firstInEpoch
	// leaseAge is how much of the previous lease had passed at that renewal.
	leaseAge time.Duration
	// known is when the master acknowledged a report, which it does only when it has taken in all tasks of the worker.
	known firstInEpoch
}

// firstInEpoch is when something first happened under the newest master.
type firstInEpoch struct {
	epoch int64
	at    time.Time
}

func (f *firstInEpoch) note(epoch int64) (first bool) {
	if epoch <= f.epoch {
		return false
	}
	*f = firstInEpoch{epoch, time.Now()}
	return true
}

func newTap() *tap { return &tap{resting: map[rpc.TaskKey]bool{}} }

func (t *tap) observation() observation {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.seen.resting = len(t.resting)
	return t.seen
}

func (t *tap) noteGrant(grant *rpc.Grant, sent time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.seen.renewed.note(grant.Epoch) {
		t.seen.leaseAge = time.Since(t.leaseFrom)
	}
	t.leaseFrom = sent
}

func (t *tap) noteMessage(message any) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch m := message.(type) {
	case *rpc.Report:
		t.seen.reports++
		t.noteSize(m, m.Partial, len(m.Tasks)+len(m.Gone))
		for _, task := range m.Tasks {
			delete(t.resting, task.TaskKey)
			if task.Idle || task.CurrentCheckpoint != 0 {
				t.resting[task.TaskKey] = true
			}
		}
	case *rpc.DesiredTasks:
		t.noteSize(m, m.Partial, len(m.Tasks)+len(m.Gone))
		if m.Seq > 0 {
			t.seen.known.note(m.Epoch)
		}
	}
}

// noteSize counts a message that names a number of tasks; t.mu is held.
func (t *tap) noteSize(message any, partial bool, tasks int) {
	t.seen.taskEntries += int64(tasks)
	if partial && tasks == 0 {
		text, _ := json.Marshal(message) // the stream uses the same encoding, and reports its errors
		t.seen.largestBare = max(t.seen.largestBare, len(text))
	}
}

type dialFunc = func(addr string) (grpc.ClientConnInterface, error)

// around returns a dialFunc whose connections the tap watches.
func (t *tap) around(dial dialFunc) dialFunc {
	return func(addr string) (grpc.ClientConnInterface, error) {
		conn, err := dial(addr)
		return tappedConn{conn, t}, err
	}
}

type tappedConn struct {
	conn grpc.ClientConnInterface
	tap  *tap
}

func (c tappedConn) Invoke(ctx context.Context, method string, request, reply any, opts ...grpc.CallOption) error {
	sent := time.Now()
	if err := c.conn.Invoke(ctx, method, request, reply, opts...); err != nil {
		return err
	}
	if grant, ok := reply.(*rpc.Grant); ok && grant.Lease > 0 {
		c.tap.noteGrant(grant, sent)
	}
	return nil
}

func (c tappedConn) NewStream(ctx context.Context, d *grpc.StreamDesc, method string, opts ...grpc.CallOption) (grpc.ClientStream, error) {
	stream, err := c.conn.NewStream(ctx, d, method, opts...)
	return tappedStream{stream, c.tap}, err
}

type tappedStream struct {
	grpc.ClientStream
	tap *tap
}

func (s tappedStream) SendMsg(m any) error {
	s.tap.noteMessage(m)
	return s.ClientStream.SendMsg(m)
}

func (s tappedStream) RecvMsg(m any) error {
	if err := s.ClientStream.RecvMsg(m); err != nil {
		return err
	}
	s.tap.noteMessage(m)
	return nil
}
