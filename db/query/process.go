package query

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"seikan/engine/foundation/platform"
)

// process is a worker as the gateway sees it.
type process struct {
	in     io.WriteCloser
	out    *bufio.Reader
	kill   func()
	ended  chan struct{} // closed when it has ended
	err    error         // why, once it has ended
	expiry *time.Timer   // while it is idle
	remote bool          // it is another gateway, which answers one query
	late   atomic.Bool   // it was killed because the query took too long
}

// startProcess starts a worker: its own process, or without a command a part of this one.
func startProcess(command []string) (*process, error) {
	if len(command) == 0 {
		return startWithin(), nil
	}
	inR, inW, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("start a process for the query: %w", err)
	}
	outR, outW, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("start a process for the query: %w", errors.Join(err, inR.Close(), inW.Close()))
	}
	stderr := &stderrHead{}
	c := exec.Command(command[0], command[1:]...)
	if command[0] == platform.Executable() {
		c.Args[0] = "seikan" // for lists of processes
	}
	c.Env = append(os.Environ(), "GOMAXPROCS=1", "GOTRACEBACK=none")
	c.Stdin = inR
	c.Stdout = outW
	c.Stderr = stderr
	// It does not get the Ctrl-C that the node's terminal sends, and it never outlives the node.
	c.SysProcAttr = platform.ChildAttributes()
	started := make(chan error)
	starter() <- func() { started <- c.Start() }
	err = errors.Join(<-started, inR.Close(), outW.Close())
	if err != nil {
		return nil, fmt.Errorf("start a process for the query: %w", errors.Join(err, inW.Close(), outR.Close()))
	}
	p := &process{in: inW, out: bufio.NewReaderSize(outR, flushSize), ended: make(chan struct{})}
	p.kill = func() { _ = c.Process.Kill() } // it may have ended
	go func() {
		p.err = exitReason(c.Wait(), stderr.String())
		close(p.ended)
	}()
	return p, nil
}

// starter is the thread that starts workers: Linux kills them when the thread ends that started them, not the process.
var starter = sync.OnceValue(func() chan<- func() {
	todo := make(chan func())
	go func() {
		runtime.LockOSThread()
		for do := range todo {
			do()
		}
	}()
	return todo
})

// startWithin serves queries in this process.
func startWithin() *process {
	inR, inW := io.Pipe()
	outR, outW := io.Pipe()
	p := &process{in: inW, out: bufio.NewReader(outR), ended: make(chan struct{})}
	p.kill = func() { _, _ = inW.Close(), outR.Close() }
	go func() {
		p.err = serve(inR, outW, nil)
		_ = outW.Close()
		close(p.ended)
	}()
	return p
}

// exitReason says why a worker has ended.
func exitReason(err error, said string) error {
	if strings.Contains(said, "out of memory") || strings.Contains(said, "cannot allocate memory") {
		return errMemory
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		if s, ok := exit.Sys().(syscall.WaitStatus); ok && s.Signal() == syscall.SIGKILL {
			return &Error{Code: Killed, Message: "The process that ran the query was killed, perhaps because the machine has too little memory. Read fewer rows, or try again.", Offset: -1}
		}
	}
	return fmt.Errorf("the process that ran the query has ended (%v): %s", err, strings.TrimSpace(said))
}

// stderrHead keeps the beginning of what a worker writes to standard error, which is nothing unless it fails.
type stderrHead struct {
	mu   sync.Mutex
	text []byte
}

func (t *stderrHead) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.text = append(t.text, p[:min(len(p), 2000-len(t.text))]...)
	return len(p), nil
}

func (t *stderrHead) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(t.text)
}

// alive reports whether the worker has not ended.
func (p *process) alive() bool {
	select {
	case <-p.ended:
		return false
	default:
		return true
	}
}

// stop ends the worker when it has answered.
func (p *process) stop() { _ = p.in.Close() } // it may have ended already

// lost returns why the worker does not answer.
func (p *process) lost(err error) error {
	select {
	case <-p.ended:
		return p.err
	case <-time.After(time.Second):
		p.kill()
		return fmt.Errorf("the process that runs the query does not answer: %w", err)
	}
}

// How long a worker has to end a query before it is killed. On a busy machine, it may have to wait for the processor.
const (
	endCanceled = time.Second
	endOverdue  = 5 * time.Second // the user waits for its answer
)

// watch cancels a request when ctx ends, until free is called.
func (p *process) watch(ctx context.Context, id uint64, limit time.Duration) (free func()) {
	done, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		overdue := time.NewTimer(limit + endOverdue)
		defer overdue.Stop()
		select {
		case <-done:
			return
		case <-ctx.Done():
			_ = writeJSON(p.in, frameCancel, request{ID: id}) // if the worker has ended, so has the query
			overdue.Reset(endCanceled)
		case <-overdue.C:
			p.late.Store(true)
			p.kill()
			return
		}
		select {
		case <-done:
		case <-overdue.C:
			p.kill()
		}
	}()
	return func() {
		close(done)
		<-ended
	}
}
