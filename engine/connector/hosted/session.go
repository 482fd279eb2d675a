package hosted

import (
	"context"
	"errors"
	"time"

	"seikan/engine/connector/framework/jvm"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/pause"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

const (
	// runIdleTime is how long a JVM waits for the next phase of its job, and checkIdleTime for the next table of a check.
	runIdleTime   = 10 * time.Second
	checkIdleTime = time.Second / 2
	// closeTime is how long a connector may take to close.
	closeTime = 5 * time.Second

	// busyHosting keeps a task from pausing, because a connector works in threads of its own.
	busyHosting = "running a hosted connector"
)

// session is the part of one task in a JVM. Only its child is safe for concurrent use.
type session struct {
	block  *block
	child  *child
	calls  *jvm.Session
	task   plugin.Task
	gate   *pause.Gate
	failed bool // the state of the connector is unknown
}

func (b *block) open(ctx context.Context, task plugin.Task) (*session, error) {
	gate := pause.From(ctx)
	if err := gate.Begin(ctx, busyHosting); err != nil {
		return nil, err
	}
	c, err := b.join()
	if err != nil {
		gate.End(busyHosting)
		return nil, err
	}
	if lease := pause.LeaseOf(ctx); lease != nil {
		c.obey(lease)
	}
	c.log.serve(task)
	return &session{block: b, child: c, calls: c.NewSession(), task: task, gate: gate}, nil
}

// ask makes one call in a session of its own.
func (b *block) ask(ctx context.Context, task plugin.Task, frame []byte) (jvm.Values, error) {
	s, err := b.open(ctx, task)
	if err != nil {
		return nil, err
	}
	defer s.suspend()
	return s.call(ctx, frame)
}

// call sends a request, and reports the errors that the connector has logged until its response.
func (s *session) call(ctx context.Context, frame []byte) (jvm.Values, error) {
	if s.failed {
		return nil, advice.Errorf("the connector has failed before")
	}
	limited, cancel := context.WithTimeout(ctx, s.block.timeout)
	defer cancel()
	op, values, err := s.calls.Call(limited, frame)
	s.child.log.reportTo(s.task)
	s.failed = op != opDone
	switch {
	case !s.failed:
		return values, nil
	case err == nil:
		return nil, s.failure(op, values)
	}
	s.child.end()        // the call may still be running
	_ = s.gate.Wait(ctx) // if the lease has expired, ctx is about to end, and the job is not at fault
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if exit, ok := errors.AsType[*jvm.Exit](err); ok {
		return nil, s.block.explainExit(exit)
	}
	return nil, s.block.hung()
}

func (b *block) hung() error {
	return advice.Errorf("the connector has not answered for %s; check its server, or raise hosted.timeout_seconds in its block", advice.Plain(b.timeout))
}

func schemaChanged(what string) error {
	return retry.Permanent(advice.Errorf("the schema of the source has changed (%s), and a hosted connector cannot follow that; "+
		"start the job anew, without its checkpoint, into an empty target", advice.Plain(what)))
}

// failure returns the error for a response other than opDone.
func (s *session) failure(op byte, values jvm.Values) error {
	first := s.block.clean(values.Text())
	if op == opSchemaChange {
		return schemaChanged(first)
	}
	if op == opRefused {
		return retry.Permanent(advice.Errorf("the connector %s cannot do this: %s", advice.Plain(s.block.name), advice.Plain(first)))
	}
	err := advice.Errorf("%s: %s", advice.Plain(first), advice.Server(s.child.log.shown(values.Text())))
	isInstallation := values.Number() != 0
	switch {
	case first == "java.lang.reflect.InaccessibleObjectException":
		return retry.Permanent(advice.Add(err, "add --add-opens=MODULE/PACKAGE=ALL-UNNAMED for that package to config/jvm_options"))
	case op == opFailed && isInstallation:
		return retry.Permanent(advice.Add(err, "copy the connector's driver or library to lib in %s, and take all jars from one release of SeaTunnel",
			advice.Plain(s.block.home)))
	}
	return err
}

// explainExit leaves out what a running connector has printed, which may be rows.
func (b *block) explainExit(exit *jvm.Exit) error {
	switch {
	case exit.AtStart:
		return retry.Permanent(advice.Errorf("the JVM does not start (%s); it needs Java 8 or later, SeaTunnel's starter/seatunnel-starter.jar, "+
			"valid config/jvm_options, and a systemd unit without MemoryDenyWriteExecute", advice.Plain(exit.Output)))
	case exit.OutOfMemory():
		return retry.Permanent(advice.Errorf("the connector has exhausted its heap of %d MiB; "+
			"raise seatunnel.seikan.hosted-connectors.heap in seatunnel.yaml", advice.Plain(settings().HeapBytes>>20)))
	}
	status := "exit status 0"
	if exit.Status != nil {
		status = exit.Status.Error()
	}
	return advice.Errorf("the connector's JVM has ended (%s); if that repeats, check the node's free memory and the job's log", advice.Plain(status))
}

// suspend ends the session, and keeps the JVM for the next phase of the job.
func (s *session) suspend() {
	switch {
	case s.failed:
		s.release(0)
	case s.block.job.ID == "":
		s.release(checkIdleTime)
	default:
		s.release(runIdleTime)
	}
}

// close lets the connector close what the session has opened. All rows are prepared then, so a failure is only logged.
func (s *session) close() {
	if s.failed || s.gate.Closed() || s.child.HasEnded() {
		s.abort()
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), closeTime)
	defer cancel()
	if _, err := s.call(ctx, request(opClose)); err != nil {
		s.task.Log.Warn("the connector has not closed in order", "error", err)
	}
	s.release(0)
}

// abort ends the session and its JVM. Closing would let the connector write or acknowledge rows that no checkpoint has.
func (s *session) abort() {
	s.child.committing.Lock()
	s.child.end()
	s.child.committing.Unlock()
	s.release(0)
}

func (s *session) release(idle time.Duration) {
	s.calls.Close(opForget)
	s.block.leave(s.child, idle)
	s.gate.End(busyHosting)
}

// Interrupt implements plugin.Interrupter for the readers, writers and committers of the block.
func (b *block) Interrupt() {
	go func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		if b.child != nil {
			b.child.Kill()
		}
	}()
}
