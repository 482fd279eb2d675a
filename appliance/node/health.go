package node

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"seikan/appliance/config"
)

// Health describes the state of a node for people.
type Health struct {
	// Ready is true if the node has joined a cluster that has a master and a schema, and its HTTP port
	// responds. A drained node is ready, so that its unit starts and the drain can be ended.
	Ready bool
	// Doing says in one line what the node is doing or waiting for.
	Doing string
}

// Health returns the state of this node.
func (s *Server) Health(ctx context.Context) Health {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	switch {
	case s.placement.stopping.Load():
		return Health{Doing: "draining: its tasks move to other nodes"}
	case s.Disk.ClusterID() == "":
		return Health{Doing: s.joining()}
	}
	leader, addr := s.Raft.Leader()
	ready, err := s.Raft.Ready(ctx)
	switch {
	case err != nil:
		return Health{Doing: err.Error()}
	case leader == "":
		return Health{Doing: "waiting for a master: " + s.absent(ctx)}
	case !ready && leader == s.Raft.ID():
		return Health{Doing: "bringing the state up to date as master"}
	case !ready && !s.Raft.HasReplica():
		return Health{Doing: "waiting for the master at " + addr}
	case !ready:
		return Health{Doing: "restoring the state from the master at " + addr}
	}
	if err := s.http.answers(ctx); err != nil {
		return Health{Doing: "waiting for its own HTTP port: " + err.Error()}
	}
	doing := s.serves(leader, addr)
	if w := s.diskRoom().Warning(); w != "" {
		doing += "; " + w
	}
	return Health{Ready: true, Doing: doing}
}

// joining says what a node that has not joined a cluster yet is waiting for.
func (c *core) joining() string {
	if why := c.WaitingFor.Load(); why != nil {
		return *why
	}
	return "looking for the cluster " + c.Config.ClusterName
}

// serves describes a node that is ready.
func (s *Server) serves(leader, addr string) string {
	members, err := s.Raft.Members()
	of := ""
	if err == nil && len(members) > 1 {
		of = fmt.Sprintf(" of %d nodes", len(members))
	}
	tasks := 0
	for _, t := range s.worker.Tasks() {
		if !t.State.Ended() {
			tasks++
		}
	}
	switch waits := s.waits(); {
	case s.placement.drained.Load():
		return fmt.Sprintf("draining, %d tasks run here; %s", tasks, s.placement.undrainAdvice())
	case waits != "" && s.Config.Role != config.Master:
		return fmt.Sprintf("takes no jobs: %s; %d tasks run here", waits, tasks)
	case leader == s.Raft.ID():
		return fmt.Sprintf("ready, master%s, %d tasks run here", of, tasks)
	case s.Config.Role == config.Master:
		return fmt.Sprintf("ready to be master; the master is %s%s", addr, of)
	}
	return fmt.Sprintf("ready, %d tasks run here; the master is %s%s", tasks, addr, of)
}

// absent names the replicas that do not respond.
func (s *Server) absent(ctx context.Context) string {
	if why := s.network.Rejected(); why != "" {
		return "other nodes reject its certificate, which is " + why
	}
	if why := s.Raft.Loss(); why != "" {
		return why
	}
	peers, err := s.Raft.Replicas(ctx, time.Second)
	if err != nil {
		return err.Error()
	}
	var silent []string
	for _, p := range peers {
		if !p.Reachable {
			silent = append(silent, p.Addr)
		}
	}
	if len(silent) == 0 {
		return "an election is in progress"
	}
	return "no answer from " + strings.Join(silent, ", ")
}

// answers checks readiness through the node's own HTTP port, as a load balancer does.
func (s *httpServer) answers(ctx context.Context) error {
	if s.HTTPAddr == "" {
		return nil
	}
	host, port, err := net.SplitHostPort(s.HTTPAddr)
	if err != nil {
		return err
	}
	if ip := net.ParseIP(host); ip == nil || ip.IsUnspecified() {
		host = "localhost"
	}
	scheme := "http"
	transport := &http.Transport{DisableKeepAlives: true}
	if s.network.TLS != nil {
		scheme = "https"
		// The node connects to itself, so the name in the certificate does not matter.
		transport.TLSClientConfig = &tls.Config{InsecureSkipVerify: true, GetClientCertificate: s.network.Certificate.ToServer} //nolint:gosec // see above
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, scheme+"://"+net.JoinHostPort(host, port)+"/-/ready?drained=ok", nil)
	if err != nil {
		return err
	}
	response, err := (&http.Client{Transport: transport}).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(io.LimitReader(response.Body, 500)) // a partial body is good enough for an error message
		return fmt.Errorf("%s: %s", response.Status, strings.TrimSpace(string(text)))
	}
	return nil
}

// How long one iteration of each loop may take. A step of the master may end jobs and delete their checkpoints
// from a slow storage.
const (
	stepWithin  = 3 * time.Minute
	leaseWithin = 10 * time.Second
)

// Watchdog checks that the node's essential loops make progress. It is not safe for concurrent use.
type Watchdog struct {
	raft, master, worker probe
	leads                func() bool
	bytes                func() int64 // size of the Raft directory
	sync                 func() time.Duration
	last                 int64
}

// probe is a check that only a responsive loop answers. At most one call per probe is in progress.
type probe struct {
	name  string
	ask   func() error
	given chan error // nil: no call in progress
	since time.Time
}

// Watchdog returns the watchdog of this node.
func (s *Server) Watchdog() *Watchdog {
	p := &Watchdog{leads: s.Raft.IsLeader, bytes: s.Raft.DirSize, sync: s.Raft.DiskSync}
	p.raft = probe{name: "Raft", ask: func() error {
		s.Raft.Ping()
		return nil
	}}
	p.master = probe{name: "the master", ask: func() error {
		if ago, leads := s.Master.SinceLastStep(); leads && ago > stepWithin {
			return fmt.Errorf("it has not completed a step for %s", ago.Round(time.Second))
		}
		return nil
	}}
	p.worker = probe{name: "the worker", ask: func() error {
		s.worker.Tasks()
		if ago := s.worker.SinceLastStep(); s.Config.Role != config.Master && ago > leaseWithin {
			return fmt.Errorf("it has not checked its lease for %s", ago.Round(time.Second))
		}
		return nil
	}}
	return p
}

// Patience returns the timeout for Check while a node starts: one second, or ten times the duration of a disk
// sync on a slow disk, because a ping of Raft may wait for several syncs.
func (p *Watchdog) Patience() time.Duration {
	const least, most = time.Second, 10 * time.Second
	return max(least, 10*min(p.sync(), most/10))
}

// Check returns an error if a loop does not respond within the given time. Raft's loop may block while the node
// installs a snapshot; that counts as progress as long as the size of its directory changes.
func (p *Watchdog) Check(within time.Duration) error {
	for _, g := range []*probe{&p.raft, &p.master, &p.worker} {
		err := g.await(within)
		if err != nil && g == &p.raft && p.takesOver() {
			err = nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (p *Watchdog) takesOver() bool {
	if p.leads() {
		return false
	}
	before := p.last
	p.last = p.bytes()
	return p.last != before
}

// await waits for the result of the probe. It does not start another call while one is in progress.
func (g *probe) await(within time.Duration) error {
	if g.given == nil {
		g.given, g.since = make(chan error, 1), time.Now()
		go func(given chan<- error) { given <- g.ask() }(g.given)
	}
	select {
	case err := <-g.given:
		g.given = nil
		if err != nil {
			return fmt.Errorf("%s hangs: %w", g.name, err)
		}
		return nil
	case <-time.After(within):
		return fmt.Errorf("%s hangs: no response for %s", g.name, time.Since(g.since).Round(time.Second))
	}
}
