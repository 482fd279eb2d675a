// Package alert tells people when jobs or nodes need attention.
//
// Start reading at [Monitor.Run] in monitor.go. Every second on the master it gathers the [Facts] (gather.go), applies
// the rules with [Evaluate], which is pure, records the changes together with their messages, and delivers the messages
// (channel.go, chat.go, email.go). [Service] manages channels and rules. hook.go has the --on-failure of a single
// schedule.
//
// A [Message] must never quote an error or a row, because both may contain data (cause.go), and a change of master must
// never lose a message: it may be delivered twice instead.
package alert

import (
	"maps"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/manage/submit"
)

// The kinds of rules.
const (
	Failed       = "failed"
	Stalled      = "stalled"
	Lag          = "lag"
	OutOfSync    = "out_of_sync"
	RetainedLog  = "retained_log"
	RejectedRows = "rejected_rows"
	Differences  = "differences"
	Cleanup      = "cleanup"
	MissedStart  = "missed_start"
	NoSuccess    = "no_success"
	NodeLost     = "node_lost"
)

// Unit is the unit of a rule's threshold.
type Unit string

// The units.
const (
	Seconds Unit = "seconds"
	Percent Unit = "percent"
	Rows    Unit = "rows"
)

// Kind describes a kind of rule.
type Kind struct {
	Unit            Unit   // empty: it has no threshold
	Default         int64  // threshold
	fired, resolved string // the titles of messages, with %s for the job or node
	nextStep        string // what to do when the alert fires
	since           string // the release whose master first applies it; empty: all
}

// Kinds are the kinds of rules by name.
var Kinds = map[string]Kind{
	Failed: {
		fired:    "Job %s failed",
		resolved: "Job %s works again",
		nextStep: "Read the error on the job's page and fix its cause, then resume or rerun the job.",
	},
	Stalled: {
		fired:    "Job %s is stalled",
		resolved: "Job %s is no longer stalled",
		nextStep: "Check the source and the target for locks and outages.",
	},
	Lag: {
		Unit:     Seconds,
		Default:  300,
		fired:    "Job %s is lagging",
		resolved: "Job %s has caught up",
		nextStep: "Look for the bottleneck in the graph of the job.",
	},
	OutOfSync: {
		fired:    "Job %s has tables that are out of sync",
		resolved: "The tables of job %s are in sync",
		nextStep: "Copy these tables again.",
	},
	RetainedLog: {
		Unit:     Percent,
		Default:  80,
		fired:    "The retained log of job %s is near its limit",
		resolved: "The retained log of job %s is below its limit",
		nextStep: "Raise the limit on the source before it deletes unread changes.",
	},
	RejectedRows: {
		Unit:     Rows,
		fired:    "Job %s rejected rows",
		resolved: "The rejected rows of job %s are written or discarded",
		nextStep: "Retry or discard them on the job's Problems tab.",
	},
	Differences: {
		fired:    "The target of job %s differs from its source",
		resolved: "Job %s reports no differences",
		nextStep: "Follow the remedies in the job's report.",
		since:    "0.3.0",
	},
	Cleanup: {
		fired:    "A cleanup for job %s is not done",
		resolved: "Job %s has no failed cleanup",
		nextStep: "Fix the problem that the overview shows. The cleanup is retried.",
		since:    "0.3.0",
	},
	MissedStart: {
		fired:    "Job %s missed a start",
		resolved: "Job %s started on time",
		nextStep: "Check the last run, or change the schedule.",
	},
	NoSuccess: {
		Unit:     Seconds,
		Default:  26 * 3600,
		fired:    "Job %s has no recent success",
		resolved: "Job %s succeeded",
		nextStep: "Check the last run and the trigger.",
	},
	NodeLost: {
		fired:    "Node %s is offline",
		resolved: "Node %s is online again",
		nextStep: "Start the node, or remove it from the cluster.",
	},
}

// defaultRules come with the first channel. No threshold for no_success suits all jobs, and many jobs have differences that their
// owners accept.
func defaultRules() (out []state.AlertRule) {
	for _, kind := range slices.Sorted(maps.Keys(Kinds)) {
		if kind != NoSuccess && kind != Differences {
			out = append(out, state.AlertRule{Name: kind, Kind: kind, Threshold: Kinds[kind].Default})
		}
	}
	return out
}

const maxSeconds = 400 * 24 * 3600

func checkRule(r state.AlertRule) error {
	kind, known := Kinds[r.Kind]
	switch {
	case !known:
		return submit.Invalid("unknown rule kind %.70q: expected one of %s",
			r.Kind, strings.Join(slices.Sorted(maps.Keys(Kinds)), ", "))
	case kind.Unit == "" && r.Threshold != 0:
		return submit.Invalid("a rule of kind %s has no threshold", r.Kind)
	case r.Threshold < 0,
		kind.Unit == Percent && r.Threshold > 100,
		kind.Unit == Seconds && r.Threshold > maxSeconds:
		return submit.Invalid("a threshold of %d %s is out of range", r.Threshold, kind.Unit)
	case r.Kind == NodeLost && r.Job != "":
		return submit.Invalid("a rule of kind %s cannot be limited to a job", r.Kind)
	}
	return submit.CheckName(r.Name)
}
