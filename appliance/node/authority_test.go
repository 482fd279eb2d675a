package node

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/certs"
	"seikan/appliance/cluster"
	"seikan/appliance/config"
	"seikan/appliance/mux"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/db/backup"
	"seikan/db/state"
	"seikan/engine/foundation/keyring"
	"seikan/engine/foundation/release"
	"seikan/engine/manage/submit"
	blobs "seikan/storage/local"
)

func (c *testCluster) tlsFolder(i int) certs.Folder {
	return certs.FolderOf(filepath.Join(c.dir, fmt.Sprintf("node-%d", i)))
}

// newUnstarted returns a cluster whose nodes list only the first one.
func newUnstarted(t *testing.T, n int) *testCluster {
	c := &testCluster{t: t, dir: t.TempDir(), ports: freePorts(t, n), nodes: make([]*Server, n), cfg: usual()}
	c.listed = c.ports[:1]
	t.Cleanup(func() {
		for i := range c.nodes {
			c.halt(i)
		}
	})
	return c
}

// halt ends a node without handing over its vote.
func (c *testCluster) halt(i int) {
	if c.nodes[i] != nil {
		c.nodes[i].close()
		c.nodes[i] = nil
	}
}

// startSecured starts the first node with a request for the authority, and admits the others up to n.
func (c *testCluster) startSecured(n int) {
	c.t.Helper()
	noError(c.t, c.tlsFolder(0).Request())
	c.start(0)
	c.waitReady(1)
	for i := 1; i < n; i++ {
		c.admit(i, c.nodes[0])
	}
	c.waitReady(n)
	wait.For(c.t, "the voters are complete, and all keys are recorded", func() bool {
		members, err := c.nodes[0].Raft.Members()
		trust, trustErr := c.nodes[0].jobs.Trust(c.t.Context())
		for _, m := range members {
			if n == 3 && !m.Voter {
				return false
			}
		}
		for _, k := range trust.Keys {
			if k.Node == "" {
				return false
			}
		}
		return err == nil && trustErr == nil
	})
}

// admit does what a join does, and starts the node.
func (c *testCluster) admit(i int, by *Server) {
	c.t.Helper()
	key, csr := newKeyAndRequest(c.t)
	var issued certs.Issued
	wait.NoError(c.t, "a certificate is issued", func() (err error) {
		issued, err = by.authority.Issue(c.t.Context(), csr, fmt.Sprintf("127.0.0.1:%d", c.ports[i]))
		return err
	})
	noError(c.t, c.tlsFolder(i).Write(key, issued))
	noError(c.t, os.WriteFile(c.keyFile(i), by.keys.File(), 0o600))
	c.start(i)
}

func newKeyAndRequest(t testing.TB) (key, csr []byte) {
	key, err := certs.NewKey()
	noError(t, err)
	csr, err = certs.NewRequest(key, nil)
	noError(t, err)
	return key, csr
}

// openedAuthority returns the active authority with its key, which every node can read.
func openedAuthority(t *testing.T, s *Server) certs.Authority {
	t.Helper()
	var trust state.Trust
	wait.NoError(t, "the authority is read", func() (err error) {
		trust, err = s.jobs.Trust(t.Context())
		return err
	})
	stored := trust.Authorities[state.ActiveAuthority]
	key, err := s.keys.Sealer.Load().OpenText(state.SealedAuthority, stored.Sealed)
	noError(t, err)
	if key == stored.Sealed {
		t.Fatal("the key of the authority is not sealed")
	}
	return certs.Authority{Certificate: []byte(stored.Certificate), Key: []byte(key)}
}

// certify puts a certificate that was made at the given time into a folder, for the key that it has or a new one.
func certify(t *testing.T, f certs.Folder, by certs.Authority, at time.Time, trusted []byte) certs.Folder {
	t.Helper()
	key, err := os.ReadFile(f.Path(certs.KeyFile))
	if err != nil {
		key, _ = newKeyAndRequest(t)
	}
	csr, err := certs.NewRequest(key, nil)
	noError(t, err)
	chain, err := by.Sign(csr, at, time.Minute*30)
	noError(t, err)
	noError(t, f.Write(key, certs.Issued{Certificate: chain, Authorities: trusted}))
	return f
}

// hostWith returns the port of a host that has the cluster key of a node, and the credentials in a folder.
func hostWith(t *testing.T, s *Server, f certs.Folder) *mux.Mux {
	t.Helper()
	own, err := certs.Open(f)
	noError(t, err)
	port, err := mux.Listen(t.Context(), mux.Config{Host: "127.0.0.1", BuiltIn: own, Guard: mux.NewGuard(mux.GuardConfig{Key: s.Guard.Key()}),
		Log: slog.New(slog.DiscardHandler), Identity: func() mux.Identity { return mux.Identity{ClusterName: "test", Release: release.Current} }})
	noError(t, err)
	t.Cleanup(func() { _ = port.Close() })
	return port
}

func expectRefusal(t *testing.T, host *mux.Mux, s *Server, reason string) {
	t.Helper()
	for _, kind := range []mux.Kind{mux.Raft, mux.Store, mux.Gossip, mux.RPC, mux.Forward} {
		_, err := host.Dialer(kind).DialContext(t.Context(), s.Addr())
		if err == nil || !strings.Contains(err.Error(), reason) {
			t.Errorf("%s: got %v, expected a refusal with %q", kind, err, reason)
		}
	}
}

// askRenewal returns the status of a renewal with the credentials in a folder.
func askRenewal(t *testing.T, s *Server, f certs.Folder) int {
	t.Helper()
	own, err := certs.Open(f)
	noError(t, err)
	csr, err := own.NewRequest(nil)
	noError(t, err)
	client := http.Client{Transport: &http.Transport{TLSClientConfig: own.RenewalTLS(), DisableKeepAlives: true}}
	response, err := client.Post("https://"+s.Addr()+cluster.RenewPath, "", strings.NewReader(string(csr)))
	noError(t, err)
	noError(t, response.Body.Close())
	return response.StatusCode
}

// verifyAsBrowser connects to an address with the usual checks of TLS.
func verifyAsBrowser(addr string, authority certs.Authority) error {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority.Certificate)
	conn, err := tls.Dial("tcp", addr, &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12})
	if err != nil {
		return err
	}
	return conn.Close()
}

func withAnyHTTPPort(cfg *config.Config) { cfg.HTTP = config.HTTP{Enabled: true} }

func TestOnlyACertificateOfTheAuthorityAdmitsANode(t *testing.T) {
	t.Parallel()
	c := newUnstarted(t, 1)
	withAnyHTTPPort(&c.cfg)
	c.lifetime = 6 * time.Second
	c.startSecured(1)
	s := c.nodes[0]
	first := s.network.BuiltIn.Leaf()
	authority := openedAuthority(t, s)
	other, err := certs.NewAuthority("test", time.Now())
	noError(t, err)

	wait.For(t, "the certificate is renewed", func() bool { return s.network.BuiltIn.Leaf().NotAfter.After(first.NotAfter) })
	c.halt(0)
	c.lifetime = 0
	c.start(0)
	s = c.nodes[0]
	wait.For(t, "the lifetime is the usual one", func() bool { return time.Until(s.network.BuiltIn.Leaf().NotAfter) > time.Hour })
	s.network.BuiltIn.WaiveExpiry(func() bool { return false }) // on a slow machine, the short certificate has expired before the election
	if certs.KeyID(s.network.BuiltIn.Leaf()) != certs.KeyID(first) {
		t.Error("a renewal has changed the key")
	}
	for _, addr := range []string{s.Addr(), s.HTTPAddr} {
		noError(t, verifyAsBrowser(addr, authority))
	}

	fresh := func() certs.Folder { return certs.FolderOf(t.TempDir()) }
	foreign := certify(t, fresh(), other, time.Now(), authority.Certificate)
	unregistered := certify(t, fresh(), authority, time.Now().Add(-time.Hour), authority.Certificate)
	expectRefusal(t, hostWith(t, s, fresh()), s, mux.CertificateRequired)
	expectRefusal(t, hostWith(t, s, foreign), s, "different authorities")
	expectRefusal(t, hostWith(t, s, certify(t, fresh(), other, time.Now(), other.Certificate)), s, "different authorities")
	expectRefusal(t, hostWith(t, s, unregistered), s, "has expired")
	for _, f := range []certs.Folder{foreign, unregistered} {
		if status := askRenewal(t, s, f); status != http.StatusForbidden {
			t.Errorf("a renewal got status %d", status)
		}
	}
	if _, err := s.keys.ForJoiner(); err == nil {
		t.Error("the cluster key is passed on")
	}
}

func TestNodesRenewAfterTheirCertificatesHaveExpired(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	c := newUnstarted(t, 3)
	c.startSecured(3)
	authority := openedAuthority(t, c.nodes[0])
	first := c.nodes[0].Addr()
	for _, expired := range [][]int{{0}, {0, 1, 2}} {
		for _, i := range expired {
			c.halt(i)
			certify(t, c.tlsFolder(i), authority, time.Now().Add(-time.Hour), authority.Certificate)
		}
		if survivor := c.nodes[1]; survivor != nil {
			wait.For(t, "another node is master", func() bool { return !slices.Contains([]string{"", first}, survivor.MasterAddr()) })
		}
		for _, i := range expired {
			c.start(i)
		}
		for _, s := range c.nodes {
			wait.NoError(t, "the certificate is valid", func() error { return verifyAsBrowser(s.Addr(), authority) })
		}
		c.waitReady(3)
	}
}

// rotateClusterKey follows the steps of seikan cluster key on all nodes that run.
func (c *testCluster) rotateClusterKey(t *testing.T) {
	ring := keyring.Ring{c.nodes[0].Guard.Key(), keyring.NewKey()}
	distribute := func(ring keyring.Ring) {
		for i := range c.nodes {
			noError(t, os.WriteFile(c.keyFile(i), ring.Encode(), 0o600))
		}
	}
	distribute(ring)
	for !repeatAdmin[api.Resealing](t, c.nodes[0], api.MethodKeyReseal.Name(), api.KeyRequest{}).Done {
	}
	repeatAdmin[api.KeyReport](t, c.nodes[0], api.MethodKeyRetire.Name(), api.KeyRequest{DeleteBackups: true})
	distribute(ring[1:])
	if r := repeatAdmin[api.KeyReport](t, c.nodes[0], api.MethodKeyStatus.Name(), api.KeyRequest{}); len(r.Keys) != 1 || len(r.Unreadable) > 0 {
		t.Fatalf("after the rotation: %+v", r)
	}
}

func TestARemovedHostIsShutOut(t *testing.T) {
	t.Parallel()
	c := newUnstarted(t, 3)
	c.startSecured(3)
	s := c.nodes[0]
	known := openedAuthority(t, s)
	gone := c.nodes[2].Raft.ID()
	c.halt(2)
	if _, err := s.authority.Replace(t.Context(), api.Empty{}); err == nil || !strings.Contains(err.Error(), "would be locked out") {
		t.Errorf("a replacement without a member: %v", err)
	}
	host := hostWith(t, s, c.tlsFolder(2))
	open, err := host.Dialer(mux.Store).DialContext(t.Context(), c.nodes[1].Addr()) // it stays open while it is idle
	noError(t, err)

	if !repeatAdmin[api.Removal](t, s, api.MethodClusterRemove.Name(), api.NodeRequest{Node: gone}).Revoked {
		t.Fatal("nothing is revoked")
	}
	noError(t, open.SetReadDeadline(time.Now().Add(20*time.Second)))
	if _, err := io.ReadAll(open); errors.Is(err, os.ErrDeadlineExceeded) {
		t.Error("an open connection stays")
	}
	c.halt(1)
	c.start(1)
	expectRefusal(t, host, c.nodes[1], "revoked")
	c.waitReady(2)
	if status := askRenewal(t, s, c.tlsFolder(2)); status != http.StatusForbidden {
		t.Errorf("a renewal got status %d", status)
	}
	for id, want := range map[string]bool{gone: true, c.nodes[1].Raft.ID(): false} {
		if got := repeatAdmin[api.Removal](t, s, api.MethodClusterRetire.Name(), api.NodeRequest{Node: id}); got.Revoked != want {
			t.Errorf("retiring %s: %+v", id, got)
		}
	}

	c.rotateClusterKey(t)
	if !slices.Equal(openedAuthority(t, s).Key, known.Key) {
		t.Error("the rotation has changed the authority")
	}
	repeatAdmin[api.AuthorityStatus](t, c.nodes[1], api.MethodAuthorityReplace.Name(), api.Empty{})
	replaced := openedAuthority(t, s)
	minted := hostWith(t, s, certify(t, certs.FolderOf(t.TempDir()), known, time.Now(), replaced.Certificate))
	for _, member := range c.nodes[:2] {
		noError(t, verifyAsBrowser(member.Addr(), replaced))
		expectRefusal(t, minted, member, "different authorities")
	}
	noError(t, os.RemoveAll(filepath.Dir(string(c.tlsFolder(2)))))
	c.admit(2, c.nodes[1])
	c.waitReady(3)
}

func TestTheAuthorityIsRestoredOnNewHosts(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	backups, err := blobs.Open(t.TempDir())
	noError(t, err)
	lost := newUnstarted(t, 1)
	lost.backups = backups
	lost.startSecured(1)
	authority := openedAuthority(t, lost.nodes[0])
	repeatAdmin[api.BackupStatus](t, lost.nodes[0], api.MethodClusterBackup.Name(), api.Empty{})
	key := lost.nodes[0].keys.File()
	lost.nodes[0].Stop(context.Background())
	lost.nodes[0] = nil

	c := newUnstarted(t, 2)
	c.backups = backups
	noError(t, os.WriteFile(c.keyFile(0), key, 0o600))
	c.start(0)
	c.waitReady(1)
	c.admit(1, c.nodes[0])
	c.waitReady(2)
	for _, s := range c.nodes {
		wait.NoError(t, "the former authority has certified the node", func() error { return verifyAsBrowser(s.Addr(), authority) })
	}
}

func TestTheAuthorityIsTurnedOnAndReplacedUnderAJob(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 3, withAnyHTTPPort)
	s := c.nodes[2]
	var running state.Job
	wait.NoError(t, "a job is submitted", func() (err error) {
		running, err = s.services.Jobs.SubmitText(t.Context(), submit.Request{Format: "hocon", Text: hushed})
		return err
	})
	awaitCheckpoint(t, s, running.ID)
	enabled := repeatAdmin[api.AuthorityStatus](t, s, api.MethodAuthorityEnable.Name(), api.Empty{})
	if again := repeatAdmin[api.AuthorityStatus](t, s, api.MethodAuthorityEnable.Name(), api.Empty{}); again != enabled {
		t.Errorf("repeating has changed %v to %v", enabled, again)
	}
	awaitCheckpoint(t, s, running.ID)
	if repeatAdmin[api.AuthorityStatus](t, s, api.MethodAuthorityReplace.Name(), api.Empty{}) == enabled {
		t.Error("the authority is the same")
	}
	awaitCheckpoint(t, s, running.ID)
	authority := openedAuthority(t, s)
	plain := hostWith(t, s, certs.FolderOf(t.TempDir()))
	for _, member := range c.nodes {
		noError(t, verifyAsBrowser(member.HTTPAddr, authority))
		expectRefusal(t, plain, member, mux.CertificateRequired)
	}
	_, err := s.services.Jobs.Stop(t.Context(), running.ID, state.WantCancel)
	noError(t, err)
	c.ended(running.ID)
}

func TestASingleNodeCreatesTheAuthorityAndReplacesItAfterALostKey(t *testing.T) {
	t.Parallel()
	c := newUnstarted(t, 1)
	c.start(0)
	c.waitReady(1)
	c.halt(0)
	noError(t, c.tlsFolder(0).Request())
	c.start(0)
	wait.For(t, "the node has a certificate", c.nodes[0].network.BuiltIn.Active)
	noError(t, verifyAsBrowser(c.nodes[0].Addr(), openedAuthority(t, c.nodes[0])))

	c.halt(0)
	noError(t, os.WriteFile(c.keyFile(0), keyring.NewKey(), 0o600))
	c.start(0)
	s := c.nodes[0]
	c.waitReady(1)
	if remedy := repeatAdmin[*api.KeyStatus](t, s, methodKey.Name(), api.Empty{}).Remedy(); !strings.Contains(remedy, "authority replace") {
		t.Errorf("the remedy for a lost key is %q", remedy)
	}
	repeatAdmin[api.AuthorityStatus](t, s, api.MethodAuthorityReplace.Name(), api.Empty{})
	noError(t, verifyAsBrowser(s.Addr(), openedAuthority(t, s)))
}

func TestARestoreWithoutTheKeyOfTheAuthorityCreatesAnother(t *testing.T) {
	t.Parallel()
	backups, err := blobs.Open(t.TempDir())
	noError(t, err)
	lost := newUnstarted(t, 1)
	lost.backups = backups
	lost.startSecured(1)
	repeatAdmin[api.BackupStatus](t, lost.nodes[0], api.MethodClusterBackup.Name(), api.Empty{})
	key := lost.nodes[0].keys.File()
	newest, err := backup.Newest(t.Context(), backups, key, lost.nodes[0].bootstrap.OwnBackups())
	noError(t, err)

	c := newUnstarted(t, 1)
	stopped, err := cluster.LockStopped(&config.Config{StateDir: filepath.Dir(string(c.tlsFolder(0)))})
	noError(t, err)
	noError(t, errors.Join(stopped.BeginWith(t.Context(), backups, newest, key, state.Revocations{}), stopped.Close()))
	c.start(0)
	c.waitReady(1)
	noError(t, verifyAsBrowser(c.nodes[0].Addr(), openedAuthority(t, c.nodes[0])))
}
