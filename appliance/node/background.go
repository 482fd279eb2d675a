package node

import (
	"context"
	"errors"
	"sync"
	"time"

	"seikan/appliance/config"
	"seikan/appliance/history"
	"seikan/db"
	"seikan/db/state"
	"seikan/engine/runtime/rpc"
)

func policyOf(c *config.Config) state.RetentionPolicy {
	h := c.History
	return state.RetentionPolicy{Expire: c.HistoryJobExpire, Restorable: h.Restorable, MaxJobs: h.MaxJobs, MaxEvents: h.MaxEvents}
}

func (l *leader) retention() *history.Retention {
	return &history.Retention{Jobs: l.Master.Jobs, Blobs: l.Blobs, Log: l.Log, Now: time.Now, Policy: policyOf(l.Config), Archive: l.Config.History.Archive, ArchiveAge: l.Config.History.ArchiveAge}
}

// keepHistory deletes expired history and posts events while this node is master.
func (l *leader) keepHistory(ctx context.Context, wg *sync.WaitGroup) {
	if l.Config.HistoryJobExpire > 0 {
		wg.Go(func() { besides(ctx, l.Log, "archiving history", l.retention().Run) })
	}
	wg.Go(func() { l.watchNodes(ctx) })
	wg.Go(func() { l.exportAudit(ctx) })
	if l.Config.EventReport.URL != "" {
		wg.Go(func() { history.NewReporter(l.Master.Jobs, l.Config.EventReport, l.Log).Run(ctx) })
	}
}

// watchItself starts the monitoring that every node does, master or not: memory, size of the state, and log
// files.
func (s *Server) watchItself(ctx context.Context) {
	s.Background.Go(func() { s.figures.size.watch(ctx, s.jobs, s.PollInterval) })
	s.Background.Go(func() { s.watchEpoch(ctx) })
	s.Background.Go(func() { s.watchDisk(ctx) })
	s.Background.Go(func() { s.watchJars(ctx) })
	s.Background.Go(func() { s.watchGroups(ctx) })
	s.Background.Go(func() { s.profileOnSignal(ctx) })
	s.Background.Go(func() { s.record.run(ctx) })
	s.Background.Go(func() { s.leader.goodbyes.listen(ctx, s.gossip) })
	if s.Config.JVM.DumpOnOOM {
		s.Background.Go(func() { watchMemory(ctx, s.Config.JVM, s.Log) })
	}
	if s.Config.Witness {
		s.Background.Go(func() { s.shedProgram(ctx) })
	}
	if s.lifecycle != nil {
		s.Background.Go(func() { s.lifecycle.Run(ctx) })
	}
	if s.logs != nil {
		s.Background.Go(func() { s.logs.KeepBounded(ctx, s.Log, func(job string) bool { return s.forgotten(ctx, job) }) })
	}
}

// forgotten reports whether a job's history has expired, so that its log can be deleted too.
func (s *Server) forgotten(ctx context.Context, job string) bool {
	if !s.Config.Telemetry.DeleteJobLogs {
		return false
	}
	_, err := s.jobs.Job(db.Stale(ctx), job)
	return errors.Is(err, state.ErrNotFound)
}

// taskEvents returns the function that records what the worker reports about its tasks, or nil if events are
// not posted.
func (s *Server) taskEvents() func(rpc.TaskSpec, bool) {
	if s.Config.EventReport.URL == "" {
		return nil
	}
	s.lifecycle = history.NewTaskEvents(s.jobs, s.Log)
	return s.lifecycle.Take
}
