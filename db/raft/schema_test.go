package raft

import (
	"errors"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/db"
	"seikan/migrations"
)

// stepOn is the schema of a newer program: one more migration, which programs that know schema
// readers support.
func stepOn(readers, oldest int) func(*Config) {
	all := migrations.All()
	next := append(all[:len(all):len(all)], migrations.Migration{Version: len(all) + 1, Name: "later", ReadableFrom: readers,
		SQL: []string{"CREATE TABLE later (a INTEGER) STRICT"}})
	return func(c *Config) { c.Migrations, c.OldestSchema = next, oldest }
}

func versionOf(t *testing.T, n *testNode) int {
	t.Helper()
	schema, err := db.SchemaOf(soon(t), n.Forwarding())
	if err != nil {
		t.Fatal(err)
	}
	return schema.Version
}

// joinAsLeader adds a node to the cluster of leader and makes it the new leader.
func joinAsLeader(t *testing.T, n, leader *testNode) {
	t.Helper()
	if err := n.Join(soon(t), []string{leader.Addr()}, true); err != nil {
		t.Fatal(err)
	}
	n.ready(t)
	leader.transferTo(t, n)
	wait.For(t, "the new node leads", n.IsLeader)
	n.ready(t)
}

// A migration that an older program does not support waits until no such node is left. Until then,
// newer programs use the old schema.
func TestSchemaWaitsForOlderPrograms(t *testing.T) {
	t.Parallel()
	now := len(migrations.All())
	newer := stepOn(now+1, now)
	old := single(t)
	n := mustOpen(t, t.TempDir(), "127.0.0.1:0", newer)
	joinAsLeader(t, n, old)
	write(t, old.Forwarding(), op("a"))
	if _, held, err := n.raise(soon(t), &view{exec: n.executor, migrating: true}); err != nil || !strings.Contains(held, old.ID()) {
		t.Errorf("what holds the schema back is %q (%v)", held, err)
	}
	if v := versionOf(t, n); v != now {
		t.Errorf("the schema has version %d while a program is there that knows %d", v, now)
	}
	if err := old.stop(); err != nil {
		t.Fatal(err)
	}
	old = old.again(t, newer)
	wait.For(t, "the schema is raised when every program knows it", func() bool {
		schema, err := db.SchemaOf(soon(t), n.Forwarding())
		return err == nil && schema == db.Schema{Version: now + 1, ReadableFrom: now + 1}
	})
	old.ready(t)
}

// An additive migration is applied at once. Older programs continue to work, even as leader.
func TestOlderProgramSupportsAdditiveMigrations(t *testing.T) {
	t.Parallel()
	now := len(migrations.All())
	first := single(t, stepOn(now, 0))
	old := mustOpen(t, t.TempDir(), "127.0.0.1:0")
	joinAsLeader(t, old, first)
	write(t, old.LeaderStore(), op("a"))
	if v := versionOf(t, old); v != now+1 {
		t.Errorf("the schema has version %d, want %d", v, now+1)
	}
}

// A leader must check the schema again when it is elected again, since it may have been migrated.
func TestReelectedOlderProgramDoesNotWriteToNewerSchema(t *testing.T) {
	t.Parallel()
	now := len(migrations.All())
	old := single(t)
	n := mustOpen(t, t.TempDir(), "127.0.0.1:0", stepOn(now+1, now))
	joinAsLeader(t, n, old)
	if err := db.Migrate(soon(t), &view{exec: n.executor, migrating: true}, 0, n.cfg.Migrations); err != nil { // as if the old node were offline
		t.Fatal(err)
	}
	wait.For(t, "the older program leads again and refuses to write", func() bool {
		_ = n.Stepdown(old.ID()) // repeated: it transfers leadership back
		_, err := old.execute(executeRequest([]db.Statement{op("a")}), false)
		if err == nil {
			t.Fatal("the older program writes on a schema that it does not know")
		}
		return errors.Is(err, ErrNotReady)
	})
}

// A node that requires a migration applies it through an older leader.
func TestNewerProgramMigratesSchemaOfOlderLeader(t *testing.T) {
	t.Parallel()
	now := len(migrations.All())
	old := single(t)
	n := mustOpen(t, t.TempDir(), "127.0.0.1:0", stepOn(now, now+1))
	if err := n.Join(soon(t), []string{old.Addr()}, false); err != nil {
		t.Fatal(err)
	}
	n.ready(t)
	if v := versionOf(t, old); v != now+1 || !old.IsLeader() {
		t.Errorf("the schema has version %d, want %d", v, now+1)
	}
	write(t, old.LeaderStore(), op("a"))
	write(t, n.Forwarding(), db.S("INSERT INTO later(a) VALUES (1)"))
}

func TestSchemaIsMigratedOnlyAsFarAsAllProgramsSupport(t *testing.T) {
	t.Parallel()
	all := make([]migrations.Migration, 8)
	for i := range all {
		all[i].Version = i + 1
	}
	all[5].ReadableFrom = 5 // 6 only adds
	all[6].ReadableFrom = 5 // 7 only adds
	knows := func(versions ...int) (out []program) {
		for _, v := range versions {
			out = append(out, program{Member{ID: "n"}, v})
		}
		return out
	}
	for _, c := range []struct {
		now, oldest int
		others      []program
		want        int
	}{
		{0, 4, nil, 8},
		{4, 4, knows(8, 8), 8},
		{4, 4, knows(8, 4), 4},
		{4, 4, knows(8, 5), 7},
		{5, 5, knows(7), 7},
		{5, 5, knows(0), 5},    // offline: it may be an old one
		{4, 6, knows(0), 6},    // but a required migration is applied
		{4, 6, knows(0, 4), 4}, // unless an online node does not support it
		{5, 6, knows(5, 0), 6},
	} {
		got, held := allowed(all, c.now, c.oldest, c.others)
		if got != c.want || (held == "") != (got == len(all)) {
			t.Errorf("from %d, requiring %d, with %v: migrated to %d (%q), want %d", c.now, c.oldest, c.others, got, held, c.want)
		}
	}
	for text, want := range map[string]nodeInfo{"http://schema=7": {schema: 7}, "http://schema=7,process=ab,voteless,later=1": {schema: 7, process: "ab", nonVoter: true},
		"http://": {schema: defaultSchema}, "": {schema: defaultSchema}, "https://schema=x": {schema: defaultSchema}} {
		var got nodeInfo
		got.parse(text)
		if got != want {
			t.Errorf("%q tells %+v", text, got)
		}
	}
}
