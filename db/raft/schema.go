package raft

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"seikan/db"
	"seikan/engine/foundation/clock"
	"seikan/migrations"
)

// The leader migrates the schema, but never beyond what the programs of all members support. While
// an old node is in the cluster, newer ones use its schema if they can (Config.OldestSchema), and
// otherwise leave leadership to it. A member that does not respond counts as old, unless this
// program requires the migration. A node that does not support the schema of an older leader
// migrates it by a forwarded write, by the same rules.

// defaultSchema is the schema of programs that do not report one.
const defaultSchema = 4

// schemaRetryInterval is how often a blocked migration is retried.
const schemaRetryInterval = 2 * time.Second

// schemaState is whether this node can lead with the schema of the store.
type schemaState struct {
	*replica
	readyIn   atomic.Uint64 // the newest raft term in which this node led with a supported schema
	unsettled atomic.Bool   // BootstrapFrom is not finished
	tooNew    atomic.Value  // error: the schema is too new for this program
}

// migrator migrates the schema, and reports when the store is ready for use.
type migrator struct {
	*executor
	registry *registry
	readyAt  atomic.Pointer[readiness]
}

// migrate runs while this node leads, until the schema is up to date.
func (m *migrator) migrate(ctx context.Context) {
	logged := ""
	for ctx.Err() == nil {
		pause := 20 * time.Millisecond
		if m.st().Ready() && !m.schema.unsettled.Load() {
			term := m.inner().CurrentTerm()
			schema, blocker, err := m.raiseAsLeader(ctx)
			switch {
			case err == nil && schema.Version >= m.cfg.OldestSchema:
				m.readableFrom.Store(int64(schema.ReadableFrom))
				if m.schema.readyIn.Swap(term) != term {
					m.notify()
				}
				if blocker == "" {
					return
				}
				pause = schemaRetryInterval
			case errors.Is(err, db.ErrNewer):
				if _, known := m.schema.tooNew.Load().(error); !known {
					m.schema.tooNew.Store(err)
					m.cfg.Log.Error("this node is the leader, but its program is too old for the schema: writes are refused", "error", err)
					m.notify()
				}
				pause = schemaRetryInterval
				if m.otherVoters() > 0 {
					_ = m.st().Stepdown(false, "") // retried by the next tick
				}
			case err != nil && ctx.Err() == nil && !errors.Is(err, ErrNotLeader):
				m.cfg.Log.Warn("schema migration failed; retrying", "error", err)
			case blocker != "": // an older program can lead with this schema, this one cannot
				pause = schemaRetryInterval
				_ = m.st().Stepdown(false, "")
			}
			if blocker != "" && blocker != logged {
				m.cfg.Log.Info("schema migration waits until all nodes support it", "version", schema.Version, "target", len(m.cfg.Migrations), "reason", blocker)
			}
			logged = blocker
		}
		_ = clock.Sleep(ctx, pause)
	}
}

// raiseAsLeader is raise with the current members. The roster tells the nodes without a replica about the result.
func (m *migrator) raiseAsLeader(ctx context.Context) (now db.Schema, blocker string, err error) {
	if err := m.registry.refresh(ctx); err != nil {
		return now, "", err
	}
	now, blocker, err = m.raise(ctx, m.registry.store())
	if now.Version != m.roster.Load().Schema.Version {
		m.registry.published.Store(0)
	}
	return now, blocker, err
}

// schemaReady reports whether the schema was found to be supported since this node became the
// leader: an earlier leader may have migrated it.
func (s *schemaState) schemaReady() bool { return s.readyIn.Load() == s.inner().CurrentTerm() }

// upgrade waits until this node is in a cluster with a schema that this program supports, and
// migrates the schema if an older leader does not.
func (m *migrator) upgrade() {
	logged := false
	for ; m.ctx.Err() == nil; _ = clock.Sleep(m.ctx, time.Second) {
		if _, addr := m.Leader(); addr == "" {
			continue
		}
		if m.IsLeader() {
			if m.schema.schemaReady() {
				return
			}
			continue
		}
		v := &view{exec: m.executor, forward: true}
		schema, err := db.SchemaOf(m.ctx, v)
		if err != nil || schema.Version == 0 {
			continue
		}
		if err := schema.Check(len(m.cfg.Migrations)); err != nil {
			if !logged {
				m.cfg.Log.Error("this program is too old for the state of its cluster", "error", err)
			}
			logged = true
			continue
		}
		if schema.Version < m.cfg.OldestSchema {
			var blocker string
			schema, blocker, err = m.raise(m.ctx, v)
			if blocker != "" && !logged {
				m.cfg.Log.Warn("this program requires a newer schema than the cluster has", "version", schema.Version,
					"required", m.cfg.OldestSchema, "blocked_by", blocker)
				logged = true
			}
		}
		if err == nil && schema.Version >= m.cfg.OldestSchema {
			return
		}
	}
}

// raise migrates the schema as far as the programs of all members support it, and returns what
// blocks further migrations, if anything.
func (m *migrator) raise(ctx context.Context, s db.Store) (now db.Schema, blocker string, err error) {
	all := m.cfg.Migrations
	if now, err = db.SchemaOf(ctx, s); err != nil {
		return now, "", err
	}
	if now.Version >= len(all) {
		return now, "", now.Check(len(all))
	}
	programs, err := m.programs(ctx)
	if err != nil {
		return now, "", err
	}
	target, blocker := allowed(all, now.Version, m.cfg.OldestSchema, programs)
	if target == now.Version {
		return now, blocker, nil
	}
	if err := db.Migrate(ctx, s, m.cfg.Clock().UnixMilli(), all[:target]); err != nil {
		return now, blocker, err
	}
	m.cfg.Log.Info("migrated the schema of the state store", "from", now.Version, "to", target)
	return db.Schema{Version: target, ReadableFrom: migrations.ReadableFrom(all[:target])}, blocker, nil
}

// program is the schema that another member's program knows.
type program struct {
	Member
	schema int // 0: it does not respond
}

// allowed returns the version to which the schema may be migrated, and what blocks further
// migrations.
func allowed(all []migrations.Migration, now, oldest int, others []program) (target int, blocker string) {
	target = len(all)
	for _, p := range others {
		for target > now {
			readers := migrations.ReadableFrom(all[:target])
			if p.schema >= readers {
				break
			}
			if p.schema == 0 && target <= oldest {
				break // it must support the schema when it is back, or it is rejected
			}
			blocker = fmt.Sprintf("node %s at %s supports schema %d, but version %d requires %d or later", p.ID, p.Addr, p.schema, target, readers)
			if p.schema == 0 {
				blocker = fmt.Sprintf("node %s at %s is offline, so its version is unknown", p.ID, p.Addr)
			}
			target--
		}
	}
	return target, blocker
}

// readiness is when, and in which term of which leader, a follower was found ready.
type readiness struct {
	leader string
	term   uint64
	at     time.Time
}

// readyFor is how long a follower that was found ready stays ready under the same leader, so that
// frequent probes do not keep an idle cluster busy.
const readyFor = 5 * time.Second

// Ready reports whether writes can be served: there is a leader, no restore is in progress, and the
// schema is up to date, also in this node's copy. A follower asks the leader every few seconds. The
// error is for a schema that this program does not support, which waiting cannot fix.
func (m *migrator) Ready(ctx context.Context) (bool, error) {
	if m.ctx.Err() != nil {
		return false, ErrClosed
	}
	if !m.HasReplica() {
		return m.readyByRoster()
	}
	if !m.st().Ready() {
		return false, nil
	}
	if m.IsLeader() {
		if err, ok := m.schema.tooNew.Load().(error); ok {
			return false, err
		}
		return m.schema.schemaReady(), nil
	}
	leader, _ := m.Leader()
	now := readiness{leader, m.inner().CurrentTerm(), time.Now()}
	if last := m.readyAt.Load(); last != nil && leader != "" && last.leader == leader && last.term == now.term && now.at.Sub(last.at) < readyFor {
		return true, nil
	}
	leaderSchema, err := db.SchemaOf(ctx, &view{exec: m.executor, forward: true})
	if err != nil || leaderSchema.Version == 0 {
		return false, nil // the leader is not ready, or is being replaced
	}
	if err := leaderSchema.Check(len(m.cfg.Migrations)); err != nil {
		return false, err
	}
	ownSchema, err := db.SchemaOf(db.Stale(ctx), &view{exec: m.executor})
	ready := err == nil && ownSchema.Version >= leaderSchema.Version && ownSchema.Version >= m.cfg.OldestSchema
	if ready {
		m.readyAt.Store(&now)
	}
	return ready, nil
}

// readyByRoster is Ready for a node without a replica. It asks no other node.
func (m *migrator) readyByRoster() (bool, error) {
	r := m.roster.Load()
	if err := r.Schema.Check(len(m.cfg.Migrations)); err != nil {
		return false, err
	}
	leader, _ := m.Leader()
	return leader != "" && r.Term >= m.heard.leader().Term && r.Schema.Version >= m.cfg.OldestSchema, nil
}

// WaitReady waits until Ready.
func (m *migrator) WaitReady(ctx context.Context) error {
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for {
		ready, err := m.Ready(ctx)
		if ready || err != nil {
			return err
		}
		select {
		case <-tick.C:
		case <-m.ctx.Done():
			return ErrClosed
		case <-ctx.Done():
			id, addr := m.Leader()
			if id == "" {
				return fmt.Errorf("wait for the state store: %w: %w", ctx.Err(), &NotLeaderError{})
			}
			return fmt.Errorf("wait for the state store, led by %s at %s: %w", id, addr, ctx.Err())
		}
	}
}
