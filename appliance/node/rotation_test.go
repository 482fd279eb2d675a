package node

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/testlog"
	"seikan/appliance/testbed/wait"
	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/keyring"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/alert"
	"seikan/engine/manage/connection"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	blobs "seikan/storage/local"
)

// hushed is a streaming job with a password.
const hushed = `env { job.name = hush, job.mode = STREAMING, checkpoint.interval = 200, read_limit.rows_per_second = 10 }
	source { FakeSource { row.num = 100000000, split.num = 10000, schema { fields { id = bigint } } } }
	sink { Assert { password = geheim, rules { row_rules = [{ rule_type = MIN_ROW, rule_value = 0 }] } } }`

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// callAdmin calls a method as the command line does.
func callAdmin[A any](t *testing.T, s *Server, method string, q any) (out A, err error) {
	t.Helper()
	body, err := json.Marshal(q)
	noError(t, err)
	answer, err := s.answer(state.WithActor(t.Context(), state.Actor{Name: "root"}), method, body)
	if err == nil {
		out = answer.(A)
	}
	return out, err
}

// repeatAdmin repeats a call until it succeeds, as an administrator does after a change of master.
func repeatAdmin[A any](t *testing.T, s *Server, method string, q any) (out A) {
	t.Helper()
	wait.NoError(t, method, func() (err error) {
		out, err = callAdmin[A](t, s, method, q)
		return err
	})
	return out
}

func shopWith(t *testing.T, options map[string]any) connection.Request {
	options["url"] = "jdbc:sqlite:" + filepath.Join(t.TempDir(), "shop.db")
	return connection.Request{Name: "shop", Plugin: "Jdbc", Options: options, Force: true}
}

var manual = savedjob.Settings{Trigger: savedjob.Manual}

var teamChannel = alert.Channel{Name: "team", Kind: "webhook", Settings: alert.Settings{URL: "http://127.0.0.1:1/geheim"}}

// storeSecrets gives a cluster a secret of each kind, and returns the ID of a running job and the hash key.
func storeSecrets(t *testing.T, s *Server) (id string, hashKey []byte) {
	t.Helper()
	ctx := t.Context()
	wait.NoError(t, "a connection is saved", func() error {
		_, err := s.services.Connections.Save(ctx, shopWith(t, map[string]any{"password": "geheim"}))
		return err
	})
	noError(t, s.services.Alerts.SaveChannel(ctx, teamChannel))
	rules, err := alert.List(ctx, s.jobs)
	noError(t, err)
	for _, r := range rules.Rules { // nothing is sent
		noError(t, s.jobs.RemoveAlertRule(ctx, r.Name))
	}
	for _, text := range []string{strings.Replace(hushed, "geheim", "earlier", 1), hushed} {
		_, err := s.services.Saved.Save(ctx, savedjob.Request{Name: "hush", Text: text, Settings: manual, Apply: savedjob.Later})
		noError(t, err)
	}
	started, err := s.services.Saved.Act(ctx, savedjob.Action{Name: "hush", Action: savedjob.Run})
	noError(t, err)
	hashKey, err = s.services.HashKey.Key(ctx)
	noError(t, err)
	wait.For(t, "the saved job has a run", func() bool {
		saved, err := s.jobs.SavedJob(ctx, started.Name)
		id = saved.JobID
		return err == nil && id != ""
	})
	awaitCheckpoint(t, s, id)
	return id, hashKey
}

// awaitCheckpoint waits until a job completes another checkpoint.
func awaitCheckpoint(t *testing.T, s *Server, id string) {
	t.Helper()
	seen := int64(-1)
	wait.For(t, "job "+id+" takes a checkpoint", func() bool {
		all, err := s.jobs.Checkpoints(t.Context(), id, 10)
		var newest int64
		for _, c := range all {
			if c.Status == state.CheckpointCompleted {
				newest = max(newest, c.ID)
			}
		}
		if err == nil && seen < 0 {
			seen = newest
		}
		return err == nil && newest > seen
	})
}

// expectOnlyKey searches all columns of the state, whether or not they are listed as sealed.
func expectOnlyKey(t *testing.T, s *Server, key, former []byte) {
	t.Helper()
	sealer, err := job.NewSealer(key, former)
	noError(t, err)
	listed := map[string]bool{}
	wait.NoError(t, "the listed columns are read", func() error {
		return s.jobs.Reseal(t.Context(), func(v state.Sealed) string {
			listed[v.Text] = true
			if got := sealer.Reseal(v.For, v.Text); got.Unreadable || got.Text != v.Text {
				t.Errorf("%s %s needs another key", v.Kind, v.Owner)
			}
			return v.Text
		})
	})
	query := func(sql string) (values [][]any) {
		wait.NoError(t, sql, func() error {
			rows, err := s.Raft.Forwarding().Query(t.Context(), db.S(sql))
			if err == nil {
				values = rows.Values
			}
			return err
		})
		return values
	}
	var found int
	for _, table := range query("SELECT name FROM sqlite_schema WHERE type = 'table'") {
		for _, value := range slices.Concat(query(fmt.Sprintf("SELECT * FROM %q", table[0]))...) {
			text, _ := value.(string)
			if !strings.Contains(text, "sealed:v1:") {
				continue
			}
			found++
			if !listed[text] {
				t.Errorf("%s has a sealed value in a column that is not listed in db/state/sealed.go", table[0])
			}
		}
	}
	if found < 6 {
		t.Errorf("only %d sealed values are found", found)
	}
}

func TestTheKeyIsRotatedUnderARunningJob(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	ctx := t.Context()
	dir := t.TempDir()
	backups, err := blobs.Open(filepath.Join(dir, "backups"))
	noError(t, err)
	c := &testCluster{t: t, dir: dir, ports: freePorts(t, 3), nodes: make([]*Server, 3), backups: backups}
	log := testlog.New()
	c.also = slog.NewTextHandler(log, nil)
	stop := func(i int) {
		if c.nodes[i] != nil {
			draining, cancel := context.WithTimeout(ctx, time.Second) // the last node has nowhere to move its tasks
			defer cancel()
			c.nodes[i].Stop(draining)
			c.nodes[i] = nil
		}
	}
	defer func() {
		for i := range c.nodes {
			stop(i)
		}
		if t.Failed() {
			t.Log(log.String())
		}
	}()
	old, next := keyring.NewKey(), keyring.NewKey()
	copyKey := func(file []byte, nodes ...int) {
		for _, i := range nodes {
			noError(t, os.WriteFile(filepath.Join(dir, fmt.Sprint("key-", i)), file, 0o600))
		}
	}
	copyKey(old, 0, 1, 2)
	for i := range c.nodes {
		c.start(i)
	}
	c.waitReady(3)
	c.announce(c.nodes[2], release.Current)
	stop(2) // misses the activation
	s := c.nodes[0]
	id, hashKey := storeSecrets(t, s)
	before, err := s.jobs.Pipelines(ctx, id)
	noError(t, err)
	backUp := func() {
		wait.NoError(t, "a backup", func() error {
			_, err := s.uploads.backUpNow(ctx, api.Empty{})
			return err
		})
	}
	backUp()
	refused := func(method string, q api.KeyRequest, why string) {
		t.Helper()
		wait.NoError(t, method+" is refused with "+why, func() error { // the master may be changing
			_, err := callAdmin[any](t, s, method, q)
			if err == nil {
				t.Fatalf("%s is accepted, want %q", method, why)
			}
			if strings.Contains(err.Error(), why) {
				return nil
			}
			return err
		})
	}

	both := keyring.Ring{old, next}.Encode()
	copyKey(both, 0)
	refused("key.reseal", api.KeyRequest{SkipOffline: true}, "copy the same key file to every node")
	copyKey(keyring.Ring{next}.Encode(), 1)
	refused("key.reseal", api.KeyRequest{SkipOffline: true}, "which is in use")
	copyKey(both, 1)
	refused("key.reseal", api.KeyRequest{}, "does not respond")
	refused("key.retire", api.KeyRequest{DeleteBackups: true}, "reseal first")
	for step := (api.Resealing{}); !step.Done; {
		step = repeatAdmin[api.Resealing](t, c.nodes[1], "key.reseal", api.KeyRequest{SkipOffline: true})
	}
	expectOnlyKey(t, s, next, old)
	if _, err := s.keys.ForJoiner(); err == nil {
		t.Error("the new key is passed on")
	}

	c.start(2)
	wait.For(t, "the node that has missed the rotation is named, and takes no jobs", func() bool {
		status, err := s.clusterAPI.Status(ctx)
		return err == nil && status.Key != nil && slices.Equal(status.Key.Lacking, []string{c.nodes[2].Addr()}) && c.nodes[2].info().Waits != ""
	})
	wait.For(t, "that node seals nothing with the old key", func() bool {
		_, err := c.nodes[2].keys.Current()
		return err != nil && strings.Contains(err.Error(), keyring.ID(next))
	})
	refused("key.retire", api.KeyRequest{}, "still seals with key "+keyring.ID(old))
	copyKey(both, 2)
	refused("key.retire", api.KeyRequest{}, "--delete-backups")
	for range 2 {
		repeatAdmin[api.KeyReport](t, s, "key.retire", api.KeyRequest{DeleteBackups: true})
	}
	retired := keyring.Ring{next}.Encode()
	copyKey(retired, 0, 1, 2)
	wait.For(t, "all nodes have only the new key", func() bool {
		report := repeatAdmin[api.KeyReport](t, s, "key.status", api.KeyRequest{})
		return !slices.ContainsFunc(report.Nodes, func(n api.NodeKeys) bool { return !slices.Equal(n.Keys, []string{keyring.ID(next)}) })
	})
	awaitCheckpoint(t, s, id)
	after, err := s.jobs.Pipelines(ctx, id)
	noError(t, err)
	wasStarved := log.Has("lease expired") // an overloaded host interrupts jobs, too
	if after[len(after)-1].Attempt != before[len(before)-1].Attempt && !wasStarved {
		t.Errorf("the job was interrupted: %+v, then %+v", before, after)
	}

	stop(2)
	copyKey(old, 2)
	c.start(2)
	wait.For(t, "a node with the retired key is rejected and named", func() bool {
		status, err := s.clusterAPI.Status(ctx)
		return err == nil && status.Key != nil && slices.Equal(status.Key.Lacking, []string{c.nodes[2].Addr()})
	})

	backUp()
	for i := range c.nodes {
		stop(i)
	}
	noError(t, os.RemoveAll(filepath.Join(dir, "node-0")))
	noError(t, os.RemoveAll(filepath.Join(dir, "backups", "test", "state", "alive")))
	c.listed = c.ports[:1]
	c.start(0)
	c.waitReady(1)
	s = c.nodes[0]
	awaitCheckpoint(t, s, id)
	if got, err := s.services.HashKey.Existing(ctx); err != nil || !slices.Equal(got, hashKey) {
		t.Errorf("the hash key has changed (%v)", err)
	}
	if _, options, err := s.services.Connections.Find(ctx, "shop"); err != nil || options.Get("password").Value.Text != "geheim" {
		t.Errorf("the password of the connection is lost (%v)", err)
	}
}

func TestSecretsCanBeEnteredAgainAfterTheKeyIsLost(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	ctx := t.Context()
	l := newLoner(t)
	l.backups = nil
	l.serve()
	id, _ := storeSecrets(t, l.node)
	if _, err := callAdmin[api.Empty](t, l.node, "key.forget-hash-key", nil); err == nil {
		t.Error("a readable hash key is deleted")
	}
	plain, err := l.node.services.Jobs.SubmitText(ctx, submit.Request{Format: "hocon", Text: strings.Replace(hushed, "hush", "plain", 1)})
	noError(t, err)
	awaitCheckpoint(t, l.node, plain.ID)
	database := filepath.Join(t.TempDir(), "shop.db")
	noError(t, os.WriteFile(database, nil, 0o600))
	unwanted := `env { }
		source { Jdbc { password = geheim, url = "jdbc:sqlite:` + database + `", query = "SELECT 1 AS id" } }
		sink { Console { } }`
	_, err = l.node.services.Saved.Save(ctx, savedjob.Request{Name: "unwanted", Text: unwanted, Settings: manual})
	noError(t, err)
	l.stop()
	noError(t, os.WriteFile(l.keyFile(), keyring.NewKey(), 0o600))
	l.serve()
	s := l.node
	wait.For(t, "the log says so", func() bool { return strings.Contains(l.log.String(), "THE CLUSTER KEY DOES NOT MATCH THE STATE") })
	issueNames := func(want ...string) {
		t.Helper()
		slices.Sort(want)
		wait.NoError(t, "the issue", func() error {
			facts, err := consoleBackend{s}.Nodes(ctx)
			if got := slices.Sorted(slices.Values(facts.Key.Unreadable)); err == nil && !slices.Equal(got, want) {
				err = fmt.Errorf("it names %q, want %q", got, want)
			}
			return err
		})
	}
	issueNames("hash key", "shop", "team", "hush", "unwanted", id, plain.ID)

	isInvalid := func(what string, err error) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), "again") {
			t.Errorf("%s keeps a lost secret: %v", what, err)
		}
	}
	_, err = s.services.Connections.Save(ctx, shopWith(t, map[string]any{}))
	isInvalid("a connection", err)
	_, err = s.services.Connections.Save(ctx, shopWith(t, map[string]any{"password": "geheim"}))
	noError(t, err)
	masked := teamChannel
	masked.Settings.URL = "http://127.0.0.1:1/" + job.Masked
	isInvalid("a channel", s.services.Alerts.SaveChannel(ctx, masked))
	noError(t, s.services.Alerts.SaveChannel(ctx, teamChannel))
	for _, password := range []string{`password = "******",`, ""} {
		text := strings.Replace(unwanted, "password = geheim,", password, 1)
		_, err = s.services.Saved.Save(ctx, savedjob.Request{Name: "unwanted", Text: text, KeepSecrets: true})
		if err == nil || !strings.Contains(err.Error(), "password") {
			t.Errorf("a job with %q: %v", password, err)
		}
	}
	_, err = s.services.Saved.Remove(ctx, savedjob.RemoveRequest{Name: "unwanted"})
	noError(t, err)
	_, err = callAdmin[api.Empty](t, s, "key.forget-hash-key", nil)
	noError(t, err)

	for _, waiting := range []string{id, plain.ID} { // a savepoint, without its ten minutes; a cancel would delete the checkpoints
		_, err = s.jobs.Move(ctx, waiting, state.Move{To: state.DoingSavepoint, Allowed: time.Millisecond})
		noError(t, err)
		wait.For(t, "the waiting job fails", func() bool {
			j, err := s.jobs.Job(ctx, waiting)
			return err == nil && j.Status == state.Failed
		})
	}
	_, err = s.services.Saved.Save(ctx, savedjob.Request{Name: "hush", Text: hushed, Apply: savedjob.Resume})
	noError(t, err)
	_, err = s.services.Jobs.SubmitText(ctx, submit.Request{ID: plain.ID, Restore: true, Format: "hocon", Text: strings.Replace(hushed, "hush", "plain", 1)})
	noError(t, err)
	awaitCheckpoint(t, s, id)
	awaitCheckpoint(t, s, plain.ID)
	for _, restored := range []string{id, plain.ID} {
		if j, err := s.jobs.Job(ctx, restored); err != nil || !l.log.Has("restoring from checkpoint", "job="+restored) {
			t.Errorf("job %s has lost its position: %s (%v)", restored, j.Status, err)
		}
	}
	issueNames()
	_, err = s.services.Saved.File(ctx, "hush", time.Time{})
	noError(t, err)
}
