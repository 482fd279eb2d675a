package node

import (
	"context"
	"slices"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/cluster"
	"seikan/appliance/schedules"
	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/manage/alert"
	"seikan/engine/manage/connection"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/rejected"
)

// methodTable returns all methods of this node by name, each with its access rule and its handler. Those that only the master can
// handle fail on other nodes with master.ErrNotMaster.
//
// The table is built before s.jobs and s.Master are set, so a handler must not be a method value of either.
func (s *Server) methodTable() map[string]method {
	all := slices.Concat(s.jobMethods(), s.savedJobMethods(), s.settingMethods(), s.clusterMethods(), s.masterMethods(), s.peerMethods(), s.joinMethods())
	table := make(map[string]method, len(all))
	for _, m := range all {
		if _, taken := table[m.name]; taken {
			panic("two handlers for the method " + m.name)
		}
		table[m.name] = m
	}
	return table
}

func (s *Server) jobMethods() []method {
	return []method{
		serve(api.MethodJobSubmit, serviceChecks, s.services.Jobs.SubmitText),
		serve(api.MethodJobRestore, serviceChecks, s.services.Jobs.SubmitText),
		serve(api.MethodJobStart, serviceChecks, s.startJob),
		serve(api.MethodSetDesired, serviceChecks, func(ctx context.Context, q api.JobRequest) (state.Job, error) {
			return s.services.Jobs.Stop(ctx, q.ID, q.Want)
		}),
		serve(api.MethodJob, rowsWithheld, s.jobAPI.job),
		serve(api.MethodJobs, rowsWithheld, s.jobAPI.jobPage),
		serve(api.MethodJobsTables, rowsWithheld, func(ctx context.Context, _ api.Empty) (map[string]state.TableCounts, error) {
			return s.jobs.CountTables(ctx)
		}),
		serve(api.MethodJobsFailing, rowsWithheld, func(ctx context.Context, _ api.Empty) ([]state.FailingJob, error) {
			return savedjob.Failing(ctx, s.jobs, time.Now())
		}),
		serve(api.MethodJobProgress, rowsWithheld, s.jobAPI.Progress),
		serve(api.MethodJobPipelines, rowsWithheld, func(ctx context.Context, q api.JobRequest) ([]state.Pipeline, error) {
			return s.jobs.Pipelines(ctx, q.ID)
		}),
		serve(api.MethodJobCheckpoints, rowsWithheld, func(ctx context.Context, q api.JobRequest) ([]state.Checkpoint, error) {
			return s.jobs.Checkpoints(ctx, q.ID, q.Limit)
		}),
		serve(api.MethodJobRuns, rowsWithheld, func(ctx context.Context, q api.JobRequest) ([]state.Run, error) {
			return s.jobs.Runs(ctx, q.ID)
		}),
		serve(api.MethodJobEvents, rowsWithheld, func(ctx context.Context, q api.JobRequest) ([]state.Event, error) {
			return s.jobs.Events(ctx, q.ID, q.After, q.Limit)
		}),
		serve(api.MethodJobTables, rowsWithheld, func(ctx context.Context, q api.JobRequest) ([]state.Table, error) {
			return s.jobs.Tables(ctx, q.ID)
		}),
		serve(api.MethodJobReport, rowsWithheld, func(ctx context.Context, q api.JobRequest) (report.Report, error) {
			return s.jobs.ReportOfRun(ctx, q.ID, q.Run)
		}),
		serve(api.MethodJobSchema, rowsWithheld, func(ctx context.Context, q api.JobRequest) ([]state.SchemaChange, error) {
			return s.jobs.SchemaChanges(ctx, q.ID)
		}),
		serve(api.MethodJobCutover, rowsWithheld, func(ctx context.Context, q api.JobRequest) (state.Cutover, error) {
			return s.jobs.Cutover(ctx, q.ID)
		}),
		serveMembers(api.MethodJobSchemaDecide, ofRun(func(q api.SchemaDecision) string { return q.ID }), s.decideSchemaChanges),
		serveMembers(api.MethodJobCutoverRequest, ofRun(func(q api.CutoverRequest) string { return q.ID }), s.cutOver),
		serveMembers(api.MethodJobResync, ofRun(func(q api.ResyncRequest) string { return q.ID }), s.resync),
		serveMembers(api.MethodJobLogs, ofRun(func(q api.LogRequest) string { return q.ID }), s.logAPI.jobLogs),
		serveMembers(api.MethodRejected, ofRun(func(q rejected.Request) string { return q.JobID }), s.services.Rejected.Do),
		serveMembers(api.MethodJobCompare, ofComparison, s.compareJob),
		serveMembers(api.MethodJobDefinitions, ofComparison, s.compareDefinitions),
		serveMembers(api.MethodJobMove, ofMovedJob, s.hosts.move),
		serveMembers(api.MethodJobForget, ofForgottenJob, func(ctx context.Context, q api.ForgetRequest) (bool, error) {
			return incremental.Forget(ctx, s.jobs, s.Blobs, q.Name, q.File)
		}),
		serveMembers(api.MethodJobInterrupted, ofForgottenJob, func(ctx context.Context, q api.ForgetRequest) (string, error) {
			return submit.RunToComplete(ctx, s.jobs, s.Blobs, submit.Identity{Name: q.Name, File: q.File})
		}),
		serveMembers(api.MethodCheckpointShow, ofCheckpoint, s.showCheckpoint),
		serveMembers(api.MethodCheckpointVerify, ofCheckpoint, s.verifyCheckpoint),
		serveMembers(api.MethodCheckpointDelete, ofCheckpoint, noResponse(s.deleteCheckpoint)),
	}
}

func (s *Server) savedJobMethods() []method {
	return []method{
		serve(api.MethodSavedList, rowsWithheld, s.jobAPI.savedJobs),
		serve(api.MethodSavedShow, rowsWithheld, s.jobAPI.savedJob),
		serve(api.MethodSavedSave, serviceChecks, s.services.Saved.Save),
		serve(api.MethodSavedAct, serviceChecks, s.services.Saved.Act),
		serve(api.MethodSavedActLabel, serviceChecks, s.services.Saved.ActOnMany),
		serve(api.MethodSavedActMany, serviceChecks, s.services.Saved.ActOnMany),
		serve(api.MethodSavedSelect, anyClient, s.selectJobs),
		serve(api.MethodSavedBackfill, serviceChecks, s.services.Saved.Backfill),
		serve(api.MethodSavedTriggers, anyClient, noResponse(func(context.Context, api.Empty) error { return nil })),
		serve(api.MethodSavedDelete, serviceChecks, s.services.Saved.Remove),
		serve(api.MethodSavedHoldings, serviceChecks, s.services.Saved.PlanRemoval),
		serve(api.MethodSavedRemove, serviceChecks, func(ctx context.Context, name string) (savedjob.Removal, error) {
			return s.services.Saved.Remove(ctx, savedjob.RemoveRequest{Name: name, KeepSlot: true})
		}),
		serve(api.MethodCleanupList, rowsWithheld, func(ctx context.Context, _ api.Empty) ([]state.Cleanup, error) {
			return s.jobs.Cleanups(ctx)
		}),
		serve(api.MethodCleanupDismiss, serviceChecks, s.services.Saved.Dismiss),
		serve(api.MethodScheduleList, rowsWithheld, func(ctx context.Context, _ api.Empty) ([]schedules.View, error) {
			return schedules.List(ctx, s.jobs)
		}),
		serve(api.MethodScheduleSave, serviceChecks, s.jobAPI.saveSchedule),
		serve(api.MethodSchedulePause, serviceChecks, s.pauseSchedule),
		serve(api.MethodScheduleRemove, serviceChecks, s.removeSchedule),
	}
}

func (s *Server) settingMethods() []method {
	return []method{
		serve(api.MethodConnectionList, rowsWithheld, func(ctx context.Context, _ api.Empty) ([]connection.View, error) {
			return connection.List(ctx, s.jobs)
		}),
		serve(api.MethodConnectionTest, serviceChecks, s.services.Connections.Test),
		serve(api.MethodConnectionSave, keyAlways, s.services.Connections.Save),
		serve(api.MethodConnectionGroup, keyAlways, s.services.Connections.SetGroup),
		serve(api.MethodConnectionRemove, keyAlways, noResponse(s.services.Connections.Remove)),
		serve(api.MethodAlertList, rowsWithheld, func(ctx context.Context, _ api.Empty) (alert.Overview, error) {
			return alert.List(ctx, s.jobs)
		}),
		serve(api.MethodChannelSave, keyAlways, noResponse(s.services.Alerts.SaveChannel)),
		serve(api.MethodChannelTest, keyAlways, noResponse(s.services.Alerts.TestChannel)),
		serve(api.MethodChannelRemove, keyAlways, noResponse(s.services.Alerts.RemoveChannel)),
		serve(api.MethodRuleSave, serviceChecks, noResponse(s.services.Alerts.SaveRule)),
		serve(api.MethodRuleRemove, serviceChecks, func(ctx context.Context, name string) (api.Empty, error) {
			return api.Empty{}, s.jobs.RemoveAlertRule(ctx, name)
		}),
		serve(api.MethodUserList, keyAlways, noRequest(s.users)),
		serve(api.MethodUserInvite, keyAlways, s.inviteUser),
		serve(api.MethodUserAdd, keyAlways, userChange(s.addUser)),
		serve(api.MethodUserCredential, keyAlways, s.addClient),
		serve(api.MethodUserRole, keyAlways, userChange(s.setRole)),
		serve(api.MethodUserPassword, keyAlways, userChange(s.resetPassword)),
		serve(api.MethodUserReset, keyAlways, userChange(s.resetCredentials)),
		serve(api.MethodUserGroups, keyAlways, userChange(s.setGroups)),
		serve(api.MethodUserRemove, keyAlways, userChange(s.removeUser)),
	}
}

func (s *Server) clusterMethods() []method {
	keys := &rotation{core: s.core, keys: s.keys, uploads: s.uploads}
	return []method{
		serve(api.MethodAbout, anyClient, func(ctx context.Context, _ api.Empty) (api.About, error) {
			return s.clusterAPI.about(ctx), nil
		}),
		serve(api.MethodNodes, anyClient, func(context.Context, api.Empty) ([]master.NodeView, error) {
			return s.Master.Nodes()
		}),
		serve(api.MethodWarnings, anyClient, s.jobAPI.diskWarnings),
		serve(api.MethodClusterStatus, anyClient, noRequest(s.clusterAPI.Status)),
		serve(api.MethodClusterBackup, anyClient, s.uploads.backUpNow),
		serve(api.MethodClusterJoin, anyClient, s.formation.Join),
		serve(api.MethodClusterRemove, anyClient, s.clusterAPI.removeNode),
		serve(api.MethodClusterRemoved, anyClient, func(ctx context.Context, _ api.Empty) ([]state.RemovedNode, error) {
			return s.jobs.RemovedNodes(ctx)
		}),
		serve(api.MethodClusterRetire, anyClient, s.clusterAPI.retireRemoved),
		serve(api.MethodClusterTransfer, anyClient, s.clusterAPI.transfer),
		serve(api.MethodClusterBootstrap, anyClient, s.formation.Force),
		serve(api.MethodNodeDrain, anyClient, s.placement.drainNode),
		serve(api.MethodNodeTags, anyClient, s.placement.tagNode),
		serve(api.MethodRefuses, keyIfGroups, func(ctx context.Context, q api.NodeRequest) (bool, error) {
			return cluster.Refuses(ctx, q.Node), nil
		}),
		serve(api.MethodKeyOwn, keyAlways, s.keys.Own),
		serve(api.MethodKeyForgetHashKey, keyAlways, func(ctx context.Context, _ api.KeyRequest) (api.Empty, error) {
			return api.Empty{}, keys.forgetHashKey(ctx)
		}),
		serve(api.MethodKeyStatus, keyAlways, keyStep(s, api.MethodKeyStatus, keys.report)),
		serve(api.MethodKeyReseal, keyAlways, keyStep(s, api.MethodKeyReseal, keys.reseal)),
		serve(api.MethodKeyRetire, keyAlways, keyStep(s, api.MethodKeyRetire, keys.retire)),
		serve(api.MethodAuthorityEnable, keyAlways, s.enableAuthority),
		serve(api.MethodAuthorityReplace, keyAlways, s.authority.Replace),
		serve(api.MethodAuthorityRefresh, nodesOnly, s.authority.Refresh),
		serve(api.MethodClusterKey, nodesOnly, func(context.Context, api.Empty) ([]byte, error) {
			return s.keys.ForJoiner()
		}),
		serve(api.MethodAuthorityPlan, keyAlways, noRequest(s.planAuthority)),
		serve(api.MethodQuery, keyAlways, s.queryForCommand),
		serve(api.MethodQueried, anyClient, noResponse(s.recordQuery)),
	}
}

func (s *Server) masterMethods() []method {
	return []method{
		serve(methodWake, keyIfGroups, noResponse(s.wakeHere)),
		serve(methodProgress, keyIfGroups, s.jobAPI.progressHere),
		serve(methodStalled, keyIfGroups, func(context.Context, api.Empty) (map[string]string, error) {
			return s.Master.Stalled()
		}),
		serve(methodHomeless, keyIfGroups, func(_ context.Context, q api.NodeRequest) (map[string]string, error) {
			return s.Master.Homeless(q.Node)
		}),
		serve(methodCounters, keyIfGroups, s.jobAPI.countersHere),
		serve(methodSamples, keyIfGroups, func(_ context.Context, q api.JobRequest) ([]master.Sample, error) {
			return s.Master.Samples(q.ID)
		}),
		serve(methodDisk, anyClient, func(context.Context, api.Empty) (api.DiskRoom, error) {
			return s.diskRoom(), nil
		}),
		serve(methodFolders, anyClient, func(context.Context, api.Empty) (map[string]string, error) {
			return s.Master.CheckpointFolders()
		}),
		serve(methodKey, anyClient, s.keys.Status),
		serve(methodBackups, anyClient, s.uploads.backupsHere),
		serve(methodBackup, keyIfGroups, s.uploads.backUpHere),
		serve(methodStepDown, keyIfGroups, s.quorum.HandOver),
		serve(methodConsoleRunning, keyIfGroups, s.runningHere),
		serve(methodConsoleLive, keyIfGroups, s.liveHere),
		serve(methodRejectedChange, keyIfGroups, func(ctx context.Context, q rejectedChange) (rejected.Result, error) {
			return s.services.Rejected.DoHere(state.WithActor(ctx, q.By), q.Request)
		}),
		serve(methodHolderTotals, keyAlways, s.record.feed.Since),
	}
}

func (s *Server) peerMethods() []method {
	return []method{
		serve(methodVitals, keyIfGroups, s.clusterAPI.statsHere),
		serve(methodExpiring, nodesOnly, noRequest(s.http.expiryWarnings)),
		serve(methodCallers, nodesOnly, noRequest(s.http.callersHere)),
		serve(methodDraining, keyIfGroups, s.placement.setDraining),
		serve(methodTagging, keyIfGroups, s.placement.setTags),
		serve(methodLogs, keyIfGroups, s.logAPI.logsHere),
		serve(methodLogNames, keyIfGroups, s.logAPI.logNames),
		serve(methodConsoleLogs, keyIfGroups, s.logAPI.entriesHere),
		serve(methodConsoleConfig, keyIfGroups, s.configHere),
		serve(methodConsoleTry, nodesOnly, s.hosts.tryHere),
		serve(methodPathsExamine, nodesOnly, s.hosts.examineHere),
		serve(methodJobPlan, nodesOnly, s.hosts.planHere),
		serve(methodServersProbe, nodesOnly, func(ctx context.Context, servers []string) (map[string]bool, error) {
			return master.Probe(ctx, servers), nil
		}),
		serve(methodSavedPlan, keyIfGroups, s.jobAPI.tryPlanHere),
		serve(methodConnectionProbe, keyAlways, func(ctx context.Context, q state.Connection) (connection.Result, error) {
			return s.services.Connections.Probe(ctx, q, s.jobAPI.private), nil
		}),
		serve(methodHistoryHolding, keyIfGroups, noRequest(s.record.holding)),
		serve(methodHistoryPart, keyIfGroups, s.record.makePart),
		serve(methodHistoryPiece, keyIfGroups, s.record.piece),
		serve(methodHolderSamples, keyAlways, s.record.receive),
		serve(methodHolderAdopt, keyAlways, noResponse(s.record.adopt)),
	}
}
