package contract

import (
	"bytes"
	"cmp"
	"errors"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
)

// A job under a fault writes faultRows rows, and is held before row heldAt until the fault is in place.
const faultRows, heldAt = 3000, 2500

func (r *trial) wrongPassword() error {
	if r.Password == "" {
		return inapplicable("the case has no login")
	}
	r.Password = "Wr0ng-passw0rd"
	return cmp.Or(mustFail("the sink's wrong password", r.Run("run", r.writeJob("", SimpleSchema, Numbered(1, 1), ""))),
		mustFail("the source's wrong password", r.Reads("", r.block(r.Source, SimpleSchema, ""), "")))
}

// underway starts a job, and returns when some of its rows are in the target.
func (r *trial) underway() (job string, running *exec.Cmd, gate testbed.Gate, err error) {
	gate = testbed.NewGate(r.t, r.Dir, "test")
	gate.HoldAt(heldAt)
	job = r.writeJob("checkpoint.interval = 300, checkpoint.timeout = 120000, read_limit.rows_per_second = 1000, job.retry.times = 20", SimpleSchema, Numbered(1, faultRows), "")
	running = r.Start("run", job)
	return job, running, gate, wait.Poll(func() error {
		if rows, err := r.Rows(r.table); strings.TrimSpace(rows) == "" {
			return errors.Join(errors.New("no rows arrive"), err)
		}
		return nil
	})
}

// complete checks the table against the guarantee that the plan of a job states.
func (r *trial) complete(job string) error {
	err := r.Run("check", job)
	return cmp.Or(err, r.holds(Numbered(1, faultRows), !r.Keyed && strings.Contains(r.Output(), "at-least-once")))
}

// survives injects a fault into a running job, which must then finish.
func (r *trial) survives(fault func()) error {
	job, running, gate, err := r.underway()
	if err != nil {
		return err
	}
	fault()
	gate.Release()
	return cmp.Or(r.Wait(running), r.complete(job))
}

func (r *trial) restart() error {
	if r.Restart == nil {
		return inapplicable("the case has no server that it can restart")
	}
	return r.survives(r.Restart)
}

// cutConnection loses a response to the sink, so that the outcome of a write is unknown. It then cuts off the source.
func (r *trial) cutConnection() error {
	if r.Addr == "" {
		return inapplicable("the case has no connection to a server")
	}
	if err := r.survives(func() { r.proxy.cutAfter.Store(1) }); err != nil {
		return err
	}
	stored, err := r.Rows(r.table)
	r.proxy.cutAfter.Store(40_000)
	return cmp.Or(err, r.Reads("", r.block(r.Source, SimpleSchema, ""), stored))
}

func (r *trial) kill() error {
	job, running, gate, err := r.underway()
	if err != nil {
		return err
	}
	_, _ = running.Process.Kill(), running.Wait()
	gate.Release()
	return cmp.Or(r.Run("run", job, "--restore", "last"), r.complete(job))
}

func (r *trial) hungCall() error {
	if r.Addr == "" {
		return inapplicable("the case has no connection to a server")
	}
	_, running, gate, err := r.underway()
	if err != nil {
		return err
	}
	r.proxy.hung.Store(true)
	gate.Release()
	wait.For(r.t, "a call hangs", r.proxy.swallowed.Load)
	return cmp.Or(running.Process.Signal(os.Interrupt), mustFail("canceling a hung call", r.Wait(running)))
}

// proxy forwards TCP connections.
type proxy struct {
	addr            string
	server, own     []byte // see Case.Advertised
	accepted        atomic.Int64
	cutAfter        atomic.Int64 // bytes of responses after which one connection is closed
	hung, swallowed atomic.Bool  // requests are discarded; one has been
}

func newProxy(t testing.TB, target string, advertised func(string) []byte) *proxy {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	p := &proxy{addr: listener.Addr().String()}
	if advertised != nil {
		p.server, p.own = advertised(target), advertised(p.addr)
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("tcp", target)
			p.accepted.Add(1)
			if err != nil {
				_ = client.Close()
				continue
			}
			go p.forward(client, server, false)
			go p.forward(server, client, true)
		}
	}()
	return p
}

func (p *proxy) forward(from, to net.Conn, responses bool) {
	defer from.Close()
	defer to.Close()
	for buffer := make([]byte, 16<<10); ; {
		n, err := from.Read(buffer)
		if err != nil || (responses && p.cutAfter.Load() > 0 && p.cutAfter.Add(int64(-n)) <= 0) {
			return
		}
		data := buffer[:n]
		if responses && p.server != nil {
			data = bytes.ReplaceAll(data, p.server, p.own)
		}
		if !responses && p.hung.Load() {
			p.swallowed.Store(true)
		} else if _, err := to.Write(data); err != nil {
			return
		}
	}
}
