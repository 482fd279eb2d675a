package node

import (
	"context"
	"time"

	"seikan/engine/foundation/clock"
	"seikan/engine/runtime/crash"
	"seikan/engine/runtime/master"
)

const (
	reportCrashEvery = 100 * time.Millisecond
	// reportCrashWithin is how long a node that knows its master tries to report a crash before it takes work anyway.
	reportCrashWithin = 30 * time.Second
)

// startRecordingCrashes reports the crash that has ended the previous process, if it points to a job, and then lets jobs run on this node.
func (s *Server) startRecordingCrashes(ctx context.Context) {
	if s.crashes == nil {
		return
	}
	if previous, found := crash.Previous(s.Config.StateDir); found {
		s.Log.Warn("the previous process of this node has crashed because of a job", "job", previous.JobID, "at", previous.At)
		s.reportCrash(ctx, previous)
	}
	if err := s.crashes.Start(s.Config.StateDir); err != nil {
		s.Log.Warn("a job that crashes this node will not be stopped", "error", err)
	}
}

func (s *Server) reportCrash(ctx context.Context, c crash.Crash) {
	deadline := time.Now().Add(reportCrashWithin)
	for clock.Sleep(ctx, reportCrashEvery) == nil {
		if s.MasterAddr() == "" {
			deadline = time.Now().Add(reportCrashWithin)
			continue
		}
		err := master.RecordCrash(ctx, s.jobs, s.Raft.Addr(), c)
		if err == nil {
			s.jobAPI.wakeMaster(ctx)
			return
		}
		if time.Now().After(deadline) {
			s.Log.Warn("the crash is not counted against its job", "job", c.JobID, "error", err)
			return
		}
	}
}
