// Package alert tells people when jobs or nodes need attention. Evaluate applies the rules, Monitor records the result and delivers
// the messages, and Service manages channels and rules. hook.go has the --on-failure of a single schedule.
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
	Unit    Unit  // empty: it has no threshold
	Default int64 // threshold

	fired, resolved, nextStep string // for messages
}

// Kinds are the kinds of rules by name.
var Kinds = map[string]Kind{
	Failed:       {"", 0, "Job %s failed", "Job %s works again", "Read the error on the job's page and fix its cause, then resume or rerun the job."},
	Stalled:      {"", 0, "Job %s is stalled", "Job %s is no longer stalled", "Check the source and the target for locks and outages."},
	Lag:          {Seconds, 300, "Job %s is lagging", "Job %s has caught up", "Look for the bottleneck in the graph of the job."},
	OutOfSync:    {"", 0, "Job %s has tables that are out of sync", "The tables of job %s are in sync", "Copy these tables again."},
	RetainedLog:  {Percent, 80, "The retained log of job %s is near its limit", "The retained log of job %s is below its limit", "Raise the limit on the source before it deletes unread changes."},
	RejectedRows: {Rows, 0, "Job %s rejected rows", "Job %s finished without too many rejected rows", "Retry or discard them under Rejected rows."},
	MissedStart:  {"", 0, "Job %s missed a start", "Job %s started on time", "Check the last run, or change the schedule."},
	NoSuccess:    {Seconds, 26 * 3600, "Job %s has no recent success", "Job %s succeeded", "Check the last run and the trigger."},
	NodeLost:     {"", 0, "Node %s is offline", "Node %s is online again", "Start the node, or remove it from the cluster."},
}

// defaultRules come with the first channel. No threshold for no_success suits all jobs.
func defaultRules() (out []state.AlertRule) {
	for _, kind := range slices.Sorted(maps.Keys(Kinds)) {
		if kind != NoSuccess {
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
		return submit.Invalid("unknown rule kind %.70q: expected one of %s", r.Kind, strings.Join(slices.Sorted(maps.Keys(Kinds)), ", "))
	case kind.Unit == "" && r.Threshold != 0:
		return submit.Invalid("a rule of kind %s has no threshold", r.Kind)
	case r.Threshold < 0, kind.Unit == Percent && r.Threshold > 100, kind.Unit == Seconds && r.Threshold > maxSeconds:
		return submit.Invalid("a threshold of %d %s is out of range", r.Threshold, kind.Unit)
	case r.Kind == NodeLost && r.Job != "":
		return submit.Invalid("a rule of kind %s cannot be limited to a job", r.Kind)
	}
	return submit.CheckName(r.Name)
}
