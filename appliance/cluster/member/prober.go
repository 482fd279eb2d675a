package member

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"seikan/appliance/mux"
)

// Prober collects the Facts: it resolves the member list and asks every node on it.
type Prober struct {
	// Self returns the current identity of this node.
	Self func() Answer
	// List is the member list: hosts, with or without ports.
	List []string
	// BasePort is the configured port, and that of entries without one.
	BasePort int
	// Extra is how many ports after BasePort to ask, too, for entries without a port: 0 unless auto-increment
	// is configured, and at most 9.
	Extra int
	// Resolve resolves names; nil means the system's resolver.
	Resolve func(ctx context.Context, host string) ([]netip.Addr, error)
	// Ask returns the identity of the node at addr, whose certificate is issued for the listed host. See
	// mux.Mux.Ask.
	Ask func(ctx context.Context, addr, host string) (Answer, error)
	// Returning reports whether the cluster knows this node at another address; nil means false.
	Returning func() bool
	// Timeout (3 s) limits one round of requests.
	Timeout time.Duration
	// Prepared is where `seikan restore` puts the backup for a new cluster, for messages.
	Prepared string
	// Announce makes Self return AsLowest, or stop doing so. Await needs it.
	Announce func(bool)
	// Waits is called when the reason for waiting changes. It may be nil.
	Waits func(Decision)
	// Log; nil means slog.Default().
	Log *slog.Logger
}

// MostExtra is the maximum number of ports to ask after the base port.
const MostExtra = 9

const mostAsked = 64 // concurrent requests

// Probe asks every listed node once.
func (l *Prober) Probe(ctx context.Context) Facts {
	timeout := l.Timeout
	if timeout == 0 {
		timeout = 3 * time.Second
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	f := Facts{Self: l.Self(), List: make([]Entry, len(l.List)), Prepared: l.Prepared, Returning: l.Returning != nil && l.Returning()}
	free := make(chan struct{}, mostAsked)
	var wg sync.WaitGroup
	for i, text := range l.List {
		wg.Go(func() {
			e := &f.List[i]
			*e = l.entry(ctx, text)
			for k := range e.Places {
				wg.Go(func() {
					free <- struct{}{}
					defer func() { <-free }()
					l.fill(ctx, e.Text, &e.Places[k], f.Self)
				})
			}
		})
	}
	wg.Wait()
	return f
}

// entry resolves an entry of the member list.
func (l *Prober) entry(ctx context.Context, text string) Entry {
	e := Entry{Text: strings.TrimSpace(text)}
	host, number := split(e.Text, l.BasePort)
	hostPort, extra := net.JoinHostPort(host, number), 0
	if _, _, err := net.SplitHostPort(e.Text); err != nil {
		extra = min(l.Extra, MostExtra)
	}
	look := l.Resolve
	if look == nil {
		look = lookup
	}
	addrs, err := resolve(ctx, look, hostPort)
	if err != nil {
		e.Problem = err.Error()
		return e
	}
	for _, a := range addrs {
		for i := 0; i <= extra && int(a.Port())+i <= 65535; i++ {
			e.Places = append(e.Places, ProbedAddress{Addr: netip.AddrPortFrom(a.Addr(), a.Port()+uint16(i)), Extra: i > 0})
		}
	}
	return e
}

// fill asks the node at an address, unless it is this node.
func (l *Prober) fill(ctx context.Context, text string, p *ProbedAddress, self Answer) {
	if l.own(text, p.Addr, self) {
		p.Self, p.Answer = true, &self
		return
	}
	host, _ := split(text, 0)
	a, err := l.Ask(ctx, p.Addr.String(), host)
	if err != nil {
		var refused *mux.RefusedError
		p.Problem, p.Refused = brief(err), errors.As(err, &refused)
		if p.Refused {
			p.Problem = refused.Reason
		}
		return
	}
	p.Answer, p.Self = &a, a.NodeID == self.NodeID
}

// brief returns the cause of a failed connection, without the address, which messages have already.
func brief(err error) string {
	if cause, ok := errors.AsType[syscall.Errno](err); ok {
		return cause.Error()
	}
	return err.Error()
}

// own reports whether an entry is this node, judging by its name. The node may not be able to connect to
// itself: Debian resolves the host's name to 127.0.1.1, where nothing listens.
func (l *Prober) own(text string, at netip.AddrPort, self Answer) bool {
	host, number, err := net.SplitHostPort(self.Addr)
	if err != nil || number != strconv.Itoa(int(at.Port())) {
		return false
	}
	if at.String() == self.Addr {
		return true
	}
	listed, _ := split(text, 0)
	name, err := os.Hostname()
	return strings.EqualFold(listed, host) || (err == nil && strings.EqualFold(listed, name))
}

// Await repeats Probe until the node can act. It logs the reason for waiting whenever it changes.
func (l *Prober) Await(ctx context.Context, every time.Duration) (Decision, error) {
	log := l.Log
	if log == nil {
		log = slog.Default()
	}
	tick := time.NewTicker(every)
	defer tick.Stop()
	logged := ""
	for {
		d := Form(l.Probe(ctx))
		if err := ctx.Err(); err != nil {
			return d, err
		}
		l.Announce(d.Do == Announce || d.Do == Bootstrap)
		if d.Do == Announce {
			continue
		}
		if d.Do != Wait && d.Do != Refuse {
			return d, nil
		}
		if d.Reason != logged {
			logged = d.Reason
			if l.Waits != nil {
				l.Waits(d)
			}
			level := slog.LevelInfo
			switch {
			case d.Do == Refuse:
				level = slog.LevelError
			case d.Rejected: // until an administrator changes something
				level = slog.LevelWarn
			}
			log.Log(ctx, level, "not in a cluster yet", "action", string(d.Do), "why", d.Reason)
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return d, ctx.Err()
		}
	}
}
