package api

import (
	"context"

	"seikan/appliance/schedules"
	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/manage/alert"
	"seikan/engine/manage/connection"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/start"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/rejected"
)

// A Method is a remote procedure with requests of type Q and responses of type A. Other releases depend on its name and on the JSON
// of both types. The table in appliance/node/methods.go gives each method its handler and its access rule.
type Method[Q, A any] struct{ name string }

// NewMethod declares the method that has a name on the wire.
func NewMethod[Q, A any](name string) Method[Q, A] { return Method[Q, A]{name} }

// Name returns the method's name on the wire.
func (m Method[Q, A]) Name() string { return m.name }

// Call sends a request, and decodes the answer into response unless that is nil.
func (m Method[Q, A]) Call(ctx context.Context, to Transport, request Q, response *A) error {
	if response == nil {
		return to.Ask(ctx, m.name, request, nil) // a nil *A would not be a nil interface
	}
	return to.Ask(ctx, m.name, request, response)
}

// A Transport carries the requests of Method.Call to a node.
type Transport interface {
	// Ask sends request as JSON, and decodes the answer into response unless that is nil.
	Ask(ctx context.Context, method string, request, response any) error
}

// Methods for the runs of jobs.
var (
	MethodJobSubmit         = NewMethod[submit.Request, state.Job]("job.submit")
	MethodJobStart          = NewMethod[StartRequest, start.Result]("job.start")
	MethodSetDesired        = NewMethod[JobRequest, state.Job]("job.wish")
	MethodJob               = NewMethod[JobRequest, state.Job]("job")
	MethodJobs              = NewMethod[JobsRequest, JobPage]("jobs")
	MethodJobsTables        = NewMethod[Empty, map[string]state.TableCounts]("jobs.tables")
	MethodJobsFailing       = NewMethod[Empty, []state.FailingJob]("jobs.failing")
	MethodJobProgress       = NewMethod[JobRequest, JobProgress]("job.progress")
	MethodJobPipelines      = NewMethod[JobRequest, []state.Pipeline]("job.pipelines")
	MethodJobCheckpoints    = NewMethod[JobRequest, []state.Checkpoint]("job.checkpoints")
	MethodJobRuns           = NewMethod[JobRequest, []state.Run]("job.runs")
	MethodJobEvents         = NewMethod[JobRequest, []state.Event]("job.events")
	MethodJobTables         = NewMethod[JobRequest, []state.Table]("job.tables")
	MethodJobReport         = NewMethod[JobRequest, report.Report]("job.report")
	MethodJobSchema         = NewMethod[JobRequest, []state.SchemaChange]("job.schema")
	MethodJobCutover        = NewMethod[JobRequest, state.Cutover]("job.cutover")
	MethodJobSchemaDecide   = NewMethod[SchemaDecision, []state.SchemaChange]("job.schema.decide")
	MethodJobCutoverRequest = NewMethod[CutoverRequest, state.Cutover]("job.cutover.request")
	MethodJobResync         = NewMethod[ResyncRequest, state.Resync]("job.resync")
	MethodJobLogs           = NewMethod[LogRequest, LogResponse]("job.logs")
	MethodRejected          = NewMethod[rejected.Request, rejected.Result]("rejected")
	MethodJobCompare        = NewMethod[CompareRequest, Comparison]("job.compare")
	MethodJobDefinitions    = NewMethod[CompareRequest, []report.Difference]("job.definitions")
	MethodJobMove           = NewMethod[MoveRequest, master.Moved]("job.move")
	MethodJobForget         = NewMethod[ForgetRequest, bool]("job.forget")
	MethodJobInterrupted    = NewMethod[ForgetRequest, string]("job.interrupted")
	MethodCheckpointShow    = NewMethod[CheckpointRequest, CheckpointDetails]("checkpoint.show")
	MethodCheckpointVerify  = NewMethod[CheckpointRequest, string]("checkpoint.verify")
	MethodCheckpointDelete  = NewMethod[CheckpointRequest, Empty]("checkpoint.delete")

	// MethodJobRestore is MethodJobSubmit for a request with From, which nodes of older versions would ignore.
	MethodJobRestore = NewMethod[submit.Request, state.Job]("job.restore")
)

// Methods for saved jobs and their schedules.
var (
	MethodSavedList      = NewMethod[Empty, []savedjob.Job]("saved.list")
	MethodSavedShow      = NewMethod[savedjob.Ref, savedjob.Details]("saved.show")
	MethodSavedSave      = NewMethod[savedjob.Request, savedjob.Result]("saved.save")
	MethodSavedAct       = NewMethod[savedjob.Action, savedjob.Job]("saved.act")
	MethodSavedActMany   = NewMethod[savedjob.BulkAction, savedjob.BulkResult]("saved.act.many")
	MethodSavedSelect    = NewMethod[savedjob.Filter, []string]("saved.select")
	MethodSavedBackfill  = NewMethod[savedjob.BackfillRequest, savedjob.BackfillResult]("saved.backfill")
	MethodSavedDelete    = NewMethod[savedjob.RemoveRequest, savedjob.Removal]("saved.delete")
	MethodSavedHoldings  = NewMethod[savedjob.RemoveRequest, savedjob.Removal]("saved.holdings")
	MethodCleanupList    = NewMethod[Empty, []state.Cleanup]("cleanup.list")
	MethodCleanupDismiss = NewMethod[string, state.Cleanup]("cleanup.dismiss")
	MethodScheduleList   = NewMethod[Empty, []schedules.View]("schedule.list")
	MethodScheduleSave   = NewMethod[ScheduleRequest, schedules.View]("schedule.save")
	MethodSchedulePause  = NewMethod[ScheduleRequest, schedules.View]("schedule.pause")
	MethodScheduleRemove = NewMethod[ScheduleRequest, savedjob.Removal]("schedule.remove")

	// MethodSavedActLabel is MethodSavedActMany for Label and Action alone. Release 0.5.0 has only this one, and would ignore other fields.
	MethodSavedActLabel = NewMethod[savedjob.BulkAction, savedjob.BulkResult]("saved.act.label")

	// MethodSavedTriggers does nothing. Release 0.2.0 lacks the method, and would ignore the parameters of an action and new settings.
	MethodSavedTriggers = NewMethod[Empty, Empty]("saved.triggers")

	// MethodSavedRemove keeps the job's slot: the command line of release 0.2.0 would not say that a slot was dropped.
	MethodSavedRemove = NewMethod[string, savedjob.Removal]("saved.remove")
)

// Methods for connections, alerts and users.
var (
	MethodConnectionList     = NewMethod[Empty, []connection.View]("connection.list")
	MethodConnectionTest     = NewMethod[string, connection.Outcome]("connection.test")
	MethodConnectionSave     = NewMethod[connection.Request, connection.Outcome]("connection.save")
	MethodConnectionGroup    = NewMethod[connection.GroupRequest, []string]("connection.group")
	MethodConnectionRemove   = NewMethod[string, Empty]("connection.remove")
	MethodAlertList          = NewMethod[Empty, alert.Overview]("alert.list")
	MethodChannelSave        = NewMethod[alert.Channel, Empty]("channel.save")
	MethodChannelTest        = NewMethod[alert.Channel, Empty]("channel.test")
	MethodChannelRemove      = NewMethod[string, Empty]("channel.remove")
	MethodRuleSave           = NewMethod[state.AlertRule, Empty]("rule.save")
	MethodRuleRemove         = NewMethod[string, Empty]("rule.remove")
	MethodUserList           = NewMethod[Empty, Users]("user.list")
	MethodUserInvite         = NewMethod[UserRequest, InviteLink]("user.invite")
	MethodUserAdd            = NewMethod[UserRequest, Empty]("user.add")
	MethodUserCredential     = NewMethod[UserRequest, Credential]("user.credential")
	MethodUserRole           = NewMethod[UserRequest, Empty]("user.role")
	MethodUserPassword       = NewMethod[UserRequest, Empty]("user.password")
	MethodUserGroups         = NewMethod[UserRequest, Empty]("user.groups")
	MethodUserRemove         = NewMethod[UserRequest, Empty]("user.remove")
	MethodConnectionTestHere = NewMethod[string, connection.Result]("connection.test.here")

	// MethodUserReset is a method of its own, because release 0.2.0 would ignore a new field of MethodUserPassword's request.
	MethodUserReset = NewMethod[UserRequest, Empty]("user.reset")
)

// Methods for the cluster, its nodes, its key and its history.
var (
	MethodAbout            = NewMethod[Empty, About]("about")
	MethodNodes            = NewMethod[Empty, []master.NodeView]("nodes")
	MethodWarnings         = NewMethod[Empty, []string]("warnings")
	MethodClusterStatus    = NewMethod[Empty, ClusterStatus]("cluster.status")
	MethodClusterBackup    = NewMethod[Empty, BackupStatus]("cluster.backup")
	MethodClusterJoin      = NewMethod[NodeRequest, Empty]("cluster.join")
	MethodClusterRemove    = NewMethod[NodeRequest, Removal]("cluster.remove")
	MethodClusterRemoved   = NewMethod[Empty, []state.RemovedNode]("cluster.removed")
	MethodClusterRetire    = NewMethod[NodeRequest, Removal]("cluster.retire")
	MethodClusterTransfer  = NewMethod[NodeRequest, Empty]("cluster.transfer")
	MethodClusterBootstrap = NewMethod[Empty, Empty]("cluster.bootstrap")
	MethodInviteCreate     = NewMethod[InviteRequest, Invitation]("invite.create")
	MethodInviteList       = NewMethod[Empty, []state.JoinToken]("invite.list")
	MethodInviteRevoke     = NewMethod[string, Empty]("invite.revoke")
	MethodNodeDrain        = NewMethod[NodeRequest, Drained]("node.drain")
	MethodNodeTags         = NewMethod[NodeRequest, Empty]("node.tags")
	MethodRefuses          = NewMethod[NodeRequest, bool]("refuses")
	MethodKeyOwn           = NewMethod[bool, NodeKeys]("key.own")
	MethodKeyForgetHashKey = NewMethod[KeyRequest, Empty]("key.forget-hash-key")
	MethodKeyStatus        = NewMethod[KeyRequest, KeyReport]("key.status")
	MethodKeyReseal        = NewMethod[KeyRequest, Resealing]("key.reseal")
	MethodKeyRetire        = NewMethod[KeyRequest, KeyReport]("key.retire")

	// MethodClusterKey gives the key to a node that joins. No other method carries a key.
	MethodClusterKey = NewMethod[Empty, []byte]("cluster-key")

	// MethodQuery is a query.Config.Remote for a command on the host of a node that keeps no history.
	MethodQuery = NewMethod[[]byte, []byte]("holder.query")

	// MethodQueried records a query that a command has run on the history file of a node, in the audit log.
	MethodQueried = NewMethod[Queried, Empty]("history.queried")
)
