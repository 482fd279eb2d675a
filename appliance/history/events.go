package history

import (
	"encoding/json"
	"fmt"
	"strings"

	"seikan/db/state"
	"seikan/db/views"
)

// addEvent adds an event of the state in the form of the views, with its number.
func addEvent(b *views.Batch, e state.Event, number int64) {
	if e.Kind == "DESIRED" && e.Detail == state.Audited {
		return
	}
	if e.Kind == state.CommandKind || e.Kind == state.ClaimKind {
		return
	}
	if e.Kind == state.FileKind {
		b.Files = append(b.Files, views.JobFile{JobID: e.JobID, Path: e.Message})
		return
	}
	out := views.Event{N: number, AtMS: ms(e.At), Severity: "info", StartKey: views.StartKey{JobID: e.JobID, StartNo: e.RunNo}, Attrs: "{}"}
	attrs := func(v map[string]string) {
		text, err := json.Marshal(v)
		if err == nil {
			out.Attrs = string(text)
		}
	}
	switch e.Kind {
	case "STATUS":
		switch state.Status(e.Message) {
		case state.Failed:
			out.Type = "job_failed"
			out.Severity = "error"
			out.Message = firstLine(e.Detail)
		case state.Finished:
			out.Type = "job_finished"
		case state.Running:
			out.Type = "job_started"
		default:
			out.Type = "job_status"
			attrs(map[string]string{"status": e.Message})
		}
	case "DESIRED", "CLAIMED": // who requested it is another event
		out.Type = "job_status"
		attrs(map[string]string{strings.ToLower(e.Kind): e.Message})
	case string(state.ReasonFailure), string(state.ReasonOffline), string(state.ReasonMoved):
		out.Type = map[string]string{"FAILURE": "task_failed", "OFFLINE": "task_interrupted", "MOVED": "task_moved"}[e.Kind]
		out.Message = firstLine(e.Message)
		if e.Kind != string(state.ReasonMoved) {
			out.Severity = "warning"
			x := exceptionOf(e, out.N)
			b.Exceptions = append(b.Exceptions, x)
			out.Node = x.Node
			out.Message = firstLine(x.RootCause)
		}
	case state.RestoredKind:
		out.Type = "restored"
		out.Severity = "warning"
		out.Message = e.Message
	case state.AlertFiredKind:
		out.Type = "alert_fired"
		out.Severity = "warning"
		out.Message = e.Message
	case state.WarningKind:
		out.Type = "job_warning"
		out.Severity = "warning"
		out.Message = e.Message
	case state.TableOutOfSyncKind, state.TableFailedKind:
		out.Type = strings.ToLower(e.Kind)
		out.Severity = "warning"
		out.Message = e.Message
		out.Attrs = withoutParts(e.Detail)
		if e.Kind == state.TableFailedKind {
			out.Severity = "error"
		}
	case state.AuditKind:
		var d state.AuditDetail
		if json.Unmarshal([]byte(e.Detail), &d) == nil {
			out.Actor = d.Name
			out.Client = d.Client
			out.ClientIP = d.Address
			out.Node = d.Node
			out.PlannedMS = d.PlannedMS
			d.Actor, d.Node = state.Actor{}, ""
			if rest, err := json.Marshal(d); err == nil {
				out.Attrs = string(rest)
			}
		}
		out.Type = e.Message
		if out.Type == state.StartSkipped {
			out.Severity = "warning"
			b.Skips = append(b.Skips, views.Skip{N: number, AtMS: out.AtMS, JobKey: d.Schedule, Reason: d.Reason, Starts: int64(d.Count),
				FirstMS: d.PlannedMS, LastMS: d.LastPlannedMS})
		}
		if out.Type == state.SignInFailed || out.Type == state.SignInRefused {
			out.Severity = "warning"
		}
	case state.NodeKind:
		var d state.NodeDetail
		if json.Unmarshal([]byte(e.Detail), &d) == nil {
			out.Node = d.ID
			if d.Tasks > 0 {
				attrs(map[string]string{"count": fmt.Sprint(d.Tasks)})
			}
		}
		out.Type = e.Message
		if out.Type == state.NodeOffline {
			out.Severity = "warning"
		}
	default:
		out.Type, out.Message = strings.ToLower(e.Kind), e.Message
		if json.Valid([]byte(e.Detail)) {
			out.Attrs = withoutParts(e.Detail)
		}
	}
	b.Events = append(b.Events, out)
}

// exceptionOf returns the error that an event of a failed pipeline has. See state.Failure.
func exceptionOf(e state.Event, n int64) views.Exception {
	var d struct {
		Pipeline *int64 `json:"pipeline"`
		state.Failure
	}
	if json.Unmarshal([]byte(e.Detail), &d) != nil {
		d.Failure = state.Failure{}
	}
	x := views.Exception{N: n, AtMS: ms(e.At), StartKey: views.StartKey{JobID: e.JobID, StartNo: e.RunNo}, Pipeline: d.Pipeline, Node: d.Node, Code: d.Code,
		Message: e.Message, RootCause: d.RootCause, Stack: d.Stack, Root: true}
	if x.Code == "" {
		x.Code = codeOf(e.Message)
	}
	if x.RootCause == "" {
		x.RootCause = firstLine(e.Message)
	}
	number := func(n int) *int64 {
		v := int64(n)
		return &v
	}
	if d.Vertex > 0 {
		x.Vertex = number(d.Vertex)
	}
	if d.Subtask != nil {
		x.Subtask = number(*d.Subtask)
	}
	if d.Line > 0 {
		x.Line = number(d.Line)
	}
	switch {
	case d.Stack != "":
		x.Class = "panic"
	case e.Kind == string(state.ReasonOffline):
		x.Class = "node"
	case strings.HasPrefix(x.Code, "SQLSTATE"):
		x.Class = "database"
	case strings.HasPrefix(x.Code, "CFG-"):
		x.Class = "configuration"
	}
	x.Cause = views.Cause{Code: d.Cause.Code, Side: d.Cause.Side, Connection: d.Cause.Connection, Table: d.Cause.Table}
	x.Fingerprint = views.Fingerprint(x.RootCause)
	return x
}
