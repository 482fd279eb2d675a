package node

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/cluster"
	"seikan/appliance/history"
	"seikan/db/state"
	"seikan/db/views"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/outage"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/alert"
	"seikan/engine/manage/connection"
	"seikan/engine/manage/hashkey"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	"seikan/engine/manage/upload"
	"seikan/engine/plan"
	"seikan/engine/runtime/rejected"
	"seikan/web/api/chinese"
)

// startServices gives the services what they need of the node, once its store is open.
func (s *Server) startServices() {
	sealer := s.keys.Current
	s.http.accounts = s.http.openAccounts()
	s.http.accounts.EnableSSO(s.Config.SSO, sealer)
	s.leader.recheckUsers = s.http.accounts.RecheckUsers
	s.startJobService()
	*s.services.Saved = savedjob.Service{
		Jobs:     s.jobs,
		Seal:     s.jobAPI.gate.sealWith(s.keys),
		Open:     s.jobAPI.opened,
		NewID:    s.jobAPI.ids.Next,
		Wake:     s.jobAPI.wakeMaster,
		Admit:    s.jobAPI.gate.admit,
		Node:     s.submitNode(),
		Locate:   s.hosts.locateVersion,
		TryPlan:  s.jobAPI.tryPlan,
		Build:    s.services.Jobs.PlanVersion,
		Select:   s.selectJobs,
		Rejected: s.services.Rejected,
		Alone:    func() bool { return len(s.leader.members()) == 1 },
		Compare:  s.compareScheduled,
		Now:      time.Now,
		Log:      s.Log,
	}
	s.Guard.RequireKey(s.requiresKeyOfNodes)
	s.services.Saved.Exclusive = s.services.Jobs.Exclusively
	s.services.Saved.PlanFile = func(ctx context.Context, file *job.File) (*plan.Plan, error) {
		return s.services.Jobs.Plan(ctx, jobs.Draft{File: file})
	}
	s.services.Saved.Plugins = s.services.Jobs.Host.Plugins
	*s.services.Rejected = rejected.Service{Jobs: s.jobs, Blobs: s.Blobs, Write: s.retryRejected, AtMaster: s.changeRejected,
		Unnamed: submit.Unnamed}
	*s.services.HashKey = hashkey.Store{Jobs: s.jobs, Sealer: sealer,
		Remedy: "put the former cluster key into " + s.Config.ClusterKeyFile + cluster.FormerKeySuffix + " on every node"}
	*s.services.Uploads = upload.Store{Blobs: s.Blobs}
	*s.services.Connections = connection.Service{Jobs: s.jobs, Sealer: sealer, Everywhere: s.probeEverywhere,
		ReadSecret: s.Config.Secrets.Read, Admit: s.jobAPI.gate.admit}
	*s.services.Alerts = alert.Service{Jobs: s.jobs, Sealer: sealer, Admit: s.jobAPI.gate.admit,
		Cluster: s.Config.ClusterName, Console: s.consoleURL, Now: time.Now, Chinese: chinese.Language{}}
}

func (s *Server) consoleURL() string {
	if address := cmp.Or(s.Config.HTTP.PublicURL, s.http.address()); address != "" {
		return address + "/console"
	}
	return ""
}

// probeEverywhere tests a connection from each node that is online. Masters count, too, because they plan jobs.
func (s *Server) probeEverywhere(ctx context.Context, c state.Connection) ([]connection.Result, error) {
	nodes := slices.DeleteFunc(s.leader.members(), func(n history.NodeFacts) bool { return !n.Online })
	if len(nodes) == 0 {
		return nil, api.ErrNotReady
	}
	ctx, cancel := context.WithTimeout(ctx, connection.ProbeTimeout+3*time.Second)
	defer cancel()
	out := make([]connection.Result, len(nodes))
	var probes sync.WaitGroup
	for i, n := range nodes {
		probes.Go(func() {
			if err := methodConnectionProbe.Call(ctx, s.peers.To(n.Addr), c, &out[i]); err != nil {
				out[i].Error = err.Error()
			}
			out[i].Node = n.Addr
		})
	}
	probes.Wait()
	slices.SortFunc(out, func(a, b connection.Result) int { return cmp.Compare(a.Node, b.Node) })
	return out, nil
}

// startSavedJobs serves the triggers of saved jobs while this node is master.
func (l *leader) startSavedJobs(ctx context.Context) {
	failures := outage.Log{To: l.Log, Tolerate: 1, What: "cannot start a saved job; retrying"}
	for clock.Sleep(ctx, time.Until(time.Now().Truncate(time.Second).Add(time.Second))) == nil {
		failures.Note(ctx, l.services.Saved.Pass(ctx))
	}
}

// verifySavedJobs makes the scheduled comparisons while this node is master.
func (l *leader) verifySavedJobs(ctx context.Context) {
	failures := outage.Log{To: l.Log, Tolerate: 1, What: "cannot compare a saved job; retrying"}
	for clock.Sleep(ctx, 5*time.Second) == nil {
		failures.Note(ctx, l.services.Saved.Verify(ctx))
	}
}

// cleanUp carries out the cleanups of saved jobs while this node is master.
func (l *leader) cleanUp(ctx context.Context) {
	failures := outage.Log{To: l.Log, Tolerate: 1, What: "cannot clean up after a saved job; retrying"}
	for clock.Sleep(ctx, time.Second) == nil {
		failures.Note(ctx, l.services.Saved.CleanUp(ctx))
	}
}

// countRejected keeps the numbers of rejected rows up to date while this node is master.
func (l *leader) countRejected(ctx context.Context) {
	failures := outage.Log{To: l.Log, Tolerate: 1, What: "cannot count the rejected rows; retrying"}
	for clock.Sleep(ctx, 2*time.Second) == nil {
		failures.Note(ctx, l.services.Rejected.CountIfDue(ctx))
	}
}

// expireRowData deletes old rejected rows and unused uploads while this node is master.
func (l *leader) expireRowData(ctx context.Context) {
	failures := outage.Log{To: l.Log, What: "cannot delete old rejected rows or uploads; retrying"}
	for clock.Sleep(ctx, rejected.ExpireEvery) == nil {
		failures.Note(ctx, errors.Join(rejected.Expire(ctx, l.Blobs, time.Now()), l.services.Uploads.Expire(ctx, time.Now(), l.Master.Jobs.Mentions)))
	}
}

// monitorAlerts applies the alert rules while this node is master.
func (l *leader) monitorAlerts(ctx context.Context) {
	l.restoreOutcomes(ctx)
	service := *l.services.Alerts
	service.Jobs = l.Master.Jobs // a deposed master then reads no more messages
	countedAt := l.services.Rejected.CountedAt
	(&alert.Monitor{Service: &service, Master: l.Master, Log: l.Log, CountedAt: countedAt, Members: l.lostMembers}).Run(ctx)
}

// restoreOutcomes completes the health of saved jobs from the history, before alerts rest on it. The next master tries again.
func (l *leader) restoreOutcomes(ctx context.Context) {
	past, err := views.Open(filepath.Join(l.Config.StateDir, views.File))
	if err == nil {
		err = errors.Join(history.RestoreOutcomes(ctx, past, l.Master.Jobs), past.Close())
	}
	if err != nil {
		l.Log.Debug("the health of saved jobs lacks the runs that an earlier release has let expire", "error", err)
	}
}

// lostMembers returns whether each member is lost, by address. A node that was stopped on request is not.
func (l *leader) lostMembers() map[string]bool {
	lost := map[string]bool{}
	for _, n := range l.members() {
		lost[n.Addr] = !n.Online && !n.Stopped
	}
	return lost
}
