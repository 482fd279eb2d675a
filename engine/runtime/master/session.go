package master

import (
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"seikan/engine/runtime/rpc"
)

type sessionStream = rpc.Stream[rpc.DesiredTasks, rpc.Report]

// session is the master's end of a stream with a worker. term.mu guards the fields that change.
type session struct {
	instance NodeInstance
	number   uint64        // among those of its node, from 1
	push     chan struct{} // makes the session send an answer
	seq      uint64        // of the newest report that may be answered

	sent     rpc.Assignments // nil before the first list
	outdated bool            // the assignments have changed since they were sent
	awaited  uint64          // the generation of that change
}

// Session implements rpc.Handler. It takes the reports of one worker, and answers with the tasks that the worker should run.
func (c *Cluster) Session(stream sessionStream) error {
	l := c.current()
	if l == nil {
		return notMasterStatus()
	}
	first, err := stream.Recv()
	if err != nil {
		return err
	}
	w := l.workers
	s := w.openSession(first)
	reports, err := w.greet(stream, s, first)
	if err != nil {
		return err
	}
	if !w.admit(s, reports) {
		return status.Errorf(codes.FailedPrecondition, "incarnation %s of node %s was replaced by a newer one",
			s.instance.Incarnation, s.instance.Node)
	}
	defer w.closeSession(s)
	w.acknowledge(s, reports[len(reports)-1].Seq)

	receiveErr := make(chan error, 1)
	go func() { receiveErr <- w.receiveReports(stream, s) }()
	for {
		select {
		case err := <-receiveErr:
			return err
		case <-l.ended:
			return notMasterStatus()
		case <-s.push:
		}
		if err := w.sendAnswer(stream, s); err != nil {
			return err
		}
	}
}

// notMasterStatus is ErrNotMaster as a gRPC status, which makes the worker look for the master again.
func notMasterStatus() error { return status.Error(codes.Unavailable, ErrNotMaster.Error()) }

// greet answers a worker until it shows this master's epoch, and returns its reports since the last complete one. They count only
// then, because they may be delayed messages of a process that has ended.
func (w *workers) greet(stream sessionStream, s *session, report *rpc.Report) (reports []*rpc.Report, err error) {
	for {
		if !report.Partial {
			reports = nil
		}
		reports = append(reports, report)
		switch {
		case report.Epoch > w.epoch: // the worker knows a newer master (Invariant 6)
			return nil, notMasterStatus()
		case report.Epoch == w.epoch:
			return reports, nil
		}
		if err := w.sendAnswer(stream, s); err != nil {
			return nil, err
		}
		if report, err = stream.Recv(); err != nil {
			return nil, err
		}
	}
}

// receiveReports handles the reports of a session until the stream fails or the session is replaced.
func (w *workers) receiveReports(stream sessionStream, s *session) error {
	for {
		report, err := stream.Recv()
		if err != nil {
			return err
		}
		if !w.handleReport(s, report) {
			return errors.New("replaced by a newer session of this node or a newer master")
		}
		w.acknowledge(s, report.Seq)
	}
}

// acknowledge has a report answered.
func (w *workers) acknowledge(s *session, seq uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	s.seq = max(s.seq, seq)
	signal(s.push)
}

// sendAnswer sends the next message of a session, once the master has made its first decision.
func (w *workers) sendAnswer(stream sessionStream, s *session) error {
	select {
	case <-w.published:
		return stream.Send(w.answer(s))
	case <-w.ended:
		return notMasterStatus()
	case <-stream.Context().Done():
		return stream.Context().Err()
	}
}

// answer returns the next message of a session.
func (w *workers) answer(s *session) *rpc.DesiredTasks {
	w.deciding.RLock()
	defer w.deciding.RUnlock()
	w.mu.Lock()
	defer w.mu.Unlock()
	out := &rpc.DesiredTasks{Epoch: w.epoch, Generation: w.generation, Seq: s.seq, Paths: w.paths, Changes: true}
	out.Partial = s.sent != nil
	if !out.Partial {
		s.sent = rpc.Assignments{}
	}
	isAdmitted := w.nodes[s.instance.Node].session == s // publish marks no other session
	if !out.Partial || s.outdated || !isAdmitted {
		s.sent.ChangeTo(w.desired.byNode[s.instance], out)
	}
	s.outdated = !isAdmitted
	return out
}
