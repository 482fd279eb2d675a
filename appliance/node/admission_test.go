package node

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/mux"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/testlog"
	"seikan/appliance/testbed/wait"
	"seikan/db/state"
	"seikan/engine/manage/submit"
)

// admissionTest is a cluster whose nodes have settings and key files of their own. They list only the first node.
type admissionTest struct {
	*testCluster
	log *testlog.Log
}

func newAdmissionTest(t *testing.T, n int) admissionTest {
	log := testlog.New()
	c := admissionTest{&testCluster{t: t, dir: t.TempDir(), ports: freePorts(t, n), nodes: make([]*Server, n), cfg: usual()}, log}
	c.listed = c.ports[:1]
	c.also = slog.NewTextHandler(log, nil)
	t.Cleanup(func() {
		for i := range c.nodes {
			c.halt(i)
		}
		if t.Failed() {
			t.Log(log.String())
		}
	})
	return c
}

// halt stops a node within a limit, as the program does: a voter may wait for a handover that a joining node has made needless.
func (c admissionTest) halt(i int) {
	if c.nodes[i] == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	c.nodes[i].Stop(ctx)
	c.nodes[i] = nil
}

// restart starts a node, after stopping it if it runs.
func (c admissionTest) restart(i int, requireLogin bool) {
	c.halt(i)
	c.cfg.HTTP.RequireLogin = requireLogin
	c.start(i)
}

func (c admissionTest) copyKey(from, to int) {
	key, err := os.ReadFile(c.keyFile(from))
	noError(c.t, err)
	noError(c.t, os.WriteFile(c.keyFile(to), key, 0o600))
}

func (c admissionTest) awaitReady(i int) {
	c.t.Helper()
	wait.For(c.t, "the node is ready", func() bool { return c.nodes[i].Ready(c.t.Context()) })
}

// expectRefused waits until a node says why it cannot join, and checks that it has got nothing.
func (c admissionTest) expectRefused(i int, reason string) {
	c.t.Helper()
	s := c.nodes[i]
	wait.For(c.t, "the node joins or is refused", func() bool {
		why := s.WaitingFor.Load()
		return s.Disk.ClusterID() != "" || (why != nil && strings.Contains(*why, reason))
	})
	if _, err := os.Stat(c.keyFile(i)); !errors.Is(err, fs.ErrNotExist) || s.Disk.ClusterID() != "" {
		c.t.Fatalf("a node without the key has received it (%v), or is in cluster %q", err, s.Disk.ClusterID())
	}
	c.log.Wait(c.t, "level=ERROR", "not in a cluster yet", reason)
}

func TestWithRequireLoginANodeJoinsOnlyWithTheKey(t *testing.T) {
	t.Parallel()
	c := newAdmissionTest(t, 2)
	c.restart(0, true)
	c.awaitReady(0)
	c.restart(1, false)
	c.expectRefused(1, mux.KeyRequired)
	if _, err := c.nodes[1].formation.Join(t.Context(), api.NodeRequest{Node: c.nodes[0].Addr()}); err == nil || !strings.Contains(err.Error(), mux.KeyRequired) {
		t.Errorf("seikan cluster join: %v", err)
	}
	for name := range c.nodes[0].methods {
		answer, err := http.Post("http://"+c.nodes[0].Addr()+api.Path+name, "application/json", strings.NewReader("{}"))
		noError(t, err)
		noError(t, answer.Body.Close())
		if _, want := api.EncodeError(api.ErrKey); answer.StatusCode != want {
			t.Errorf("%s without the key: status %d", name, answer.StatusCode)
		}
	}
	c.copyKey(0, 1)
	c.waitReady(2)
	if err := api.MethodClusterKey.Call(t.Context(), c.nodes[1].peers.To(c.nodes[0].Addr()), api.Empty{}, new([]byte)); err == nil {
		t.Error("the key is sent over a connection")
	}

	// A member that loses its key does not get it back from the others.
	c.halt(1)
	noError(t, os.Remove(c.keyFile(1)))
	c.restart(1, true)
	wait.For(t, "the status names the node without the key", func() bool {
		status, err := c.nodes[0].keys.Status(t.Context(), api.Empty{})
		return err == nil && slices.Contains(status.Lacking, c.nodes[1].Addr())
	})
	c.copyKey(0, 1)
	c.waitReady(2)
	if c.log.Has("empty the state directory") {
		t.Error("a node is told to delete its state, although it only lacks the key")
	}
}

func TestNewNodesThatRequireALoginFormOneClusterOnceTheKeyIsCopied(t *testing.T) {
	t.Parallel()
	c := newAdmissionTest(t, 2)
	slices.Sort(c.ports)
	c.listed = c.ports
	c.restart(0, true)
	c.restart(1, true)
	c.expectRefused(1, "copy seikan-cluster.key")
	c.copyKey(0, 1)
	c.waitReady(2)
}

func TestANodeThatRequiresALoginTakesNoKeyFromAnother(t *testing.T) {
	t.Parallel()
	c := newAdmissionTest(t, 2)
	c.restart(0, false)
	c.awaitReady(0)
	c.restart(1, true)
	c.expectRefused(1, c.keyFile(1))
	c.copyKey(0, 1)
	c.waitReady(2)
}

func TestOneMemberWithRequireLoginKeepsAllFromPassingOnTheKey(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	c := newAdmissionTest(t, 3)
	c.restart(0, false)
	c.awaitReady(0)
	c.copyKey(0, 1)
	c.restart(1, true)
	c.waitReady(2)
	c.restart(2, false)
	c.expectRefused(2, mux.KeyRequired)

	c.halt(2)
	c.halt(1)
	c.restart(0, false)
	c.restart(2, false)
	c.expectRefused(2, mux.KeyRequired)

	c.restart(1, false)
	c.awaitReady(2)
}

func TestARemovedMemberNoLongerRequiresTheKey(t *testing.T) {
	t.Parallel()
	c := newAdmissionTest(t, 2)
	c.restart(0, false)
	c.awaitReady(0)
	c.copyKey(0, 1)
	c.restart(1, true)
	c.waitReady(2)
	gone := api.NodeRequest{Node: c.nodes[1].Addr()}
	c.halt(1)
	repeatAdmin[api.Removal](t, c.nodes[0], api.MethodClusterRemove.Name(), gone)
	wait.For(t, "the key is not required", func() bool { return !c.nodes[0].Guard.RequiresKey() })
}

func TestAMemberThatHasLostItsKeyStillRequiresIt(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	c := newAdmissionTest(t, 2)
	c.restart(0, true)
	c.awaitReady(0)
	c.halt(0)
	noError(t, os.Rename(c.keyFile(0), c.keyFile(2)))
	c.restart(0, true)
	c.log.Wait(t, "level=ERROR", "the cluster key is missing", c.keyFile(0))
	c.restart(1, false)
	c.expectRefused(1, mux.KeyRequired)

	c.awaitReady(0)
	j, err := c.nodes[0].services.Jobs.SubmitText(t.Context(), submit.Request{Format: "hocon", Text: `
		source { FakeSource { row.num = 1, schema { fields { id = bigint } } } }
		sink { Assert { rules { row_rules = [{ rule_type = MIN_ROW, rule_value = 1 }] } } }`})
	noError(t, err)
	if j = c.ended(j.ID); j.Status != state.Finished {
		t.Errorf("a job without secrets is %s: %s", j.Status, j.Error)
	}
	c.copyKey(2, 0)
	c.copyKey(2, 1)
	c.waitReady(2)
}

func TestAReloadNeitherAppliesNorClaimsRequireLogin(t *testing.T) {
	t.Parallel()
	const on = "    http: {require-login: true}\n"
	for before, after := range map[string]string{"": on, on: ""} {
		s := startReloaded(t, files{members: "127.0.0.1", seikan: before})
		done, err := s.Reload(t.Context(), s.load(files{members: "127.0.0.1", seikan: after}))
		if err != nil || !slices.Equal(done.Restart, []string{"seatunnel.seikan.http.require-login"}) {
			t.Errorf("%+v, %v", done, err)
		}
		required := before == on
		if s.Guard.RequiresKey() != required || *s.clusterAPI.about(t.Context()).RequiresLogin != required {
			t.Errorf("the reload to %q has changed which nodes are admitted", after)
		}
		answer, err := http.Get("http://" + s.HTTPAddr + "/http-service/status")
		noError(t, err)
		body, err := io.ReadAll(answer.Body)
		noError(t, errors.Join(err, answer.Body.Close()))
		if (answer.StatusCode == http.StatusUnauthorized) != required || strings.Contains(string(body), `"basicAuthEnabled":true`) {
			t.Errorf("after the reload to %q: %d %s", after, answer.StatusCode, body)
		}
	}
}
