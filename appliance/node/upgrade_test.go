package node

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"

	"seikan/appliance/cluster/member"
	"seikan/appliance/testbed/wait"
	"seikan/db/state"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/connection"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
)

// upgradedInTasks has, by job ID, what plugin.Job.Has told the source Recent in each plan for tasks.
var upgradedInTasks struct {
	sync.Mutex
	answers map[string][]bool
}

func init() {
	upgradedInTasks.answers = map[string][]bool{}
	added := option.Option{Key: "added", Type: option.Bool, Since: release.Current}
	plugin.RegisterSource(&plugin.SourceFactory{
		Spec: &option.Spec{Name: "Recent", Options: []option.Option{added,
			{Key: "tables", Type: option.Objects, Fields: []option.Option{added}},
			{Key: "proxy", Type: option.String, Group: option.Connection, Since: release.Current},
			{Key: "password", Type: option.String, Group: option.Connection, Sensitive: true}}},
		Connect: func(context.Context, plugin.Job, *option.Values, string) (plugin.Connection, error) {
			return plugin.Connection{}, errors.New("there is no server")
		},
		New: func(_ context.Context, j plugin.Job, _ *option.Values) (plugin.Source, error) {
			upgradedInTasks.Lock()
			defer upgradedInTasks.Unlock()
			if j.Started {
				upgradedInTasks.answers[j.ID] = append(upgradedInTasks.answers[j.ID], j.Has(release.Current))
			}
			return sectionSource{}, nil
		}})
}

func recentJob(options string) string {
	return `env { job.name = recent, job.mode = STREAMING }, source { Recent { ` + options + ` } }, sink { Console {} }`
}

// announce makes a node tell the others that it runs a release, and waits until all know that.
func (c *testCluster) announce(s *Server, name string) {
	c.t.Helper()
	wait.For(c.t, "the node takes part in gossip", func() bool { return s.gossip.List() != nil })
	// memberlist discards an update that races with a refutation, as when a restarted node hears that it is dead.
	wait.NoError(c.t, "the node announces the release", func() error {
		return s.gossip.List().UpdateMeta(c.t.Context(), func(m *member.Member) { m.Release = name })
	})
	for _, other := range c.nodes {
		wait.For(c.t, "gossip has spread the release", func() bool {
			return slices.ContainsFunc(other.gossip.Members(), func(m member.Member) bool { return m.NodeID == s.Raft.ID() && m.Release == name })
		})
	}
	wait.For(c.t, "the master has recorded the release", func() bool {
		recorded, err := s.jobs.NodeReleases(c.t.Context())
		return err == nil && recorded[s.Raft.ID()] == name
	})
}

// masterAndOther returns the master and the index of another node.
func (c *testCluster) masterAndOther() (*Server, int) {
	master := -1
	wait.For(c.t, "a node is the master", func() bool { // a slow machine may be in an election
		master = slices.IndexFunc(c.nodes, func(s *Server) bool { return s.Raft.IsLeader() })
		return master >= 0
	})
	return c.nodes[master], (master + 1) % len(c.nodes)
}

// stopAndMiss stops a node and waits until another one sees it as offline.
func (c *testCluster) stopAndMiss(i int, by *Server) {
	c.t.Helper()
	c.nodes[i].Stop(context.Background())
	c.nodes[i] = nil
	wait.For(c.t, "the node is offline", func() bool { return len(by.gossip.Members()) == len(c.nodes)-1 })
}

func TestNewOptionsAndDefaultsWaitForAllNodes(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 3)
	s, other := c.masterAndOther()
	addr := c.nodes[other].Addr()
	submitted := func(options string) (state.Job, error) {
		return s.services.Jobs.SubmitText(t.Context(), submit.Request{Format: "hocon", Text: recentJob(options)})
	}
	// start returns a job whose tasks have been planned. It does not matter that the source fails then.
	start := func(options string, upgraded bool) string {
		t.Helper()
		j, err := submitted(options)
		if err != nil {
			t.Fatal(err)
		}
		var answers []bool
		wait.For(t, "the tasks are planned", func() bool {
			upgradedInTasks.Lock()
			defer upgradedInTasks.Unlock()
			answers = upgradedInTasks.answers[j.ID]
			return len(answers) > 0
		})
		if answers[0] != upgraded {
			t.Errorf("Has is %v in the tasks", answers[0])
		}
		return j.ID
	}
	refused := func(err error, since string, words ...string) {
		t.Helper()
		for _, w := range append(words, "requires release "+since, "node "+addr) {
			if !errors.Is(err, state.ErrConflict) || !strings.Contains(err.Error(), w) {
				t.Errorf("the error lacks %q: %v", w, err)
			}
		}
	}

	start("added = true", true)

	c.announce(c.nodes[other], release.Unreported)
	_, err := submitted("added = true")
	refused(err, release.Current, `option "added" of source Recent`, "upgrade all nodes first")
	_, err = submitted("tables = [{ added = true }]")
	refused(err, release.Current, `option "added" of tables[0] of source Recent`)
	_, err = s.services.Saved.Save(t.Context(), savedjob.Request{Text: recentJob("added = true")})
	refused(err, release.Current, `option "added"`)
	_, err = s.services.Connections.Save(t.Context(), connection.Request{Name: "recent", Plugin: "Recent", Options: map[string]any{"proxy": "p"}})
	refused(err, release.Current, `option "proxy"`)
	_, err = s.services.Connections.Save(t.Context(), connection.Request{Name: "recent", Plugin: "Recent", Options: map[string]any{"password": "${secret:a}"}})
	refused(err, "0.3.0", `"${secret:NAME}" of connection recent`)
	refused(s.services.Alerts.SaveRule(t.Context(), state.AlertRule{Name: "d", Kind: "differences"}), "0.3.0", `"differences" of alert rules`)
	during := start("", false)
	s.http.tokenLimit.days.Store(30)
	if days := s.http.accounts.MaxTokenDays(t.Context()); days != 0 {
		t.Errorf("tokens are limited to %d days although a node would ignore that", days)
	}

	// An older node accepts the job, so the master must not run it.
	text := `{"env": {}, "source": [{"plugin_name": "Recent", "added": true}], "sink": [{"plugin_name": "Console"}]}`
	if _, err := s.jobs.CreateJob(t.Context(), state.Submit{ID: "7", Name: "accepted", Mode: "BATCH", Text: text, TextFormat: "json"}, state.RandomID()); err != nil {
		t.Fatal(err)
	}
	if j := c.ended("7"); j.Status != state.Failed || !strings.Contains(j.Error, `option "added" of source Recent requires release`) {
		t.Errorf("the job is %s: %s", j.Status, j.Error)
	}

	c.stopAndMiss(other, s)
	_, err = submitted("added = true")
	refused(err, release.Current, "is offline", "seikan cluster remove "+addr)

	c.start(other)
	c.announce(c.nodes[other], release.Current)
	start("added = true", true)
	if days := s.http.accounts.MaxTokenDays(t.Context()); days != 30 {
		t.Errorf("tokens are limited to %d days after the upgrade", days)
	}
	row, err := s.jobs.Job(t.Context(), during)
	if err != nil {
		t.Fatal(err)
	}
	if p, err := c.nodes[other].services.Jobs.PlanStarted(t.Context(), row, s.Log); err != nil || p.Has(release.Current) {
		t.Errorf("a run that began during the upgrade gets the new defaults after a failover: %v", err)
	}

	c.stopAndMiss(other, s)
	start("added = true", true)
}
