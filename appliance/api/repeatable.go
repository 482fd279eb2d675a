package api

import "slices"

// repeatable are the methods whose second application changes nothing. Every other request is sent to a node at most once, unless
// the answer says that it was not applied.
var repeatable = []interface{ Name() string }{
	// These only read.
	MethodJob, MethodJobs, MethodJobsTables, MethodJobsFailing, MethodJobProgress, MethodJobPipelines, MethodJobCheckpoints,
	MethodJobRuns, MethodJobEvents, MethodJobTables, MethodJobReport, MethodJobSchema, MethodJobCutover, MethodJobLogs,
	MethodJobDefinitions, MethodCheckpointShow, MethodCheckpointVerify, MethodSavedList, MethodSavedShow, MethodSavedHoldings,
	MethodSavedTriggers, MethodCleanupList, MethodScheduleList, MethodConnectionList, MethodConnectionTest, MethodAlertList,
	MethodUserList, MethodAbout, MethodNodes, MethodWarnings, MethodClusterStatus, MethodClusterRemoved, MethodRefuses,
	MethodKeyStatus, MethodQuery, MethodAuthorityPlan, MethodInviteList, MethodConnectionTestHere, MethodSavedSelect,

	// The node recognizes these by the request's operation ID or start key.
	MethodJobSubmit, MethodJobRestore, MethodJobStart, MethodJobCompare, MethodSavedActMany,

	// These name the state to reach, and some of them cause the election that interrupts them.
	MethodSetDesired, MethodClusterBackup, MethodClusterJoin, MethodClusterRemove, MethodClusterRetire, MethodClusterTransfer,
	MethodClusterBootstrap, MethodNodeDrain, MethodNodeTags, MethodKeyOwn, MethodKeyForgetHashKey, MethodKeyReseal, MethodKeyRetire,
	MethodAuthorityEnable, MethodInviteRevoke,
}

func isRepeatable(method string) bool {
	return slices.ContainsFunc(repeatable, func(m interface{ Name() string }) bool { return m.Name() == method })
}
