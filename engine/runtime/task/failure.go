package task

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin/readiness"
	"seikan/engine/runtime/fault"
)

// vertexError is an error with the vertex that it comes from. It does not change the text.
type vertexError struct {
	error
	vertex int // its ID in the job's graph
	plugin string
	line   int         // of its block in the job's text
	place  cause.Facts // its side and its connection
}

func (e *vertexError) Unwrap() error { return e.error }

// inVertex puts the name of a vertex before an error.
func inVertex(name string, err error) error { return advice.Errorf("%s: %w", advice.Vertex(name), err) }

// handlingRows marks the error of a step that has seen rows, so that viewers get no text that may quote them.
func handlingRows(err error) error {
	if err == context.Canceled { // not errors.Is: a wrapper may quote a row
		return err
	}
	return advice.WhileHandlingRows(err)
}

// located adds to an error that it comes from a vertex of a pipeline: 0 is the source, then come the transforms and the
// sinks. first is the source's ID in the job's graph.
func located(err error, first int, p *plan.Pipeline, vertex int) error {
	var known *vertexError
	if err == nil || errors.As(err, &known) || errors.Is(err, context.Canceled) {
		return err
	}
	if isTransform := vertex > 0 && vertex <= len(p.Transforms); !isTransform { // see transform.withoutValues
		err = p.Exposure(vertex).Error(err)
	}
	if readiness.IsOfSource(err) { // a sink has asked the source
		vertex = 0
	}
	e := &vertexError{error: err, vertex: first + vertex}
	var spec *option.Spec
	var options *option.Values
	switch sink := vertex - 1 - len(p.Transforms); {
	case vertex == 0:
		if p.Source.Factory != nil {
			spec = p.Source.Factory.Spec
		}
		options = p.Source.Options
		e.place = placeOfSource(p)
	case sink < 0:
		spec = p.Transforms[vertex-1].Factory.Spec
		options = p.Transforms[vertex-1].Options
		e.place = cause.Facts{Side: cause.Transform}
	case sink < len(p.Sinks):
		spec = p.Sinks[sink].Factory.Spec
		options = p.Sinks[sink].Tables[0].Options
		e.place = placeOf(p.Sinks[sink])
	default: // the sink of rejected rows, which is not in the graph
		return err
	}
	if spec != nil {
		e.plugin = spec.Name
	}
	if options != nil {
		e.line = options.Pos().Line
	}
	return e
}

// placeOfSource returns the side and the connection of a pipeline's source.
func placeOfSource(p *plan.Pipeline) cause.Facts {
	return cause.Facts{Side: cause.Source, Connection: p.Source.Connection}
}

// placeOf returns the side and the connection of a sink.
func placeOf(s *plan.SinkNode) cause.Facts {
	return cause.Facts{Side: cause.Sink, Connection: s.Connection}
}

const (
	longestCause = 2000 // bytes; details are stored in the replicated state
	longestStack = 8000
)

// Describe returns the details of an error that ended a task or the planning of a job.
func Describe(err error) *state.Failure {
	out := &state.Failure{RootCause: fault.Truncate(secret.Conceal(rootCause(err)), longestCause), Permanent: retry.IsPermanent(err)}
	out.Full = retry.IsFull(err)
	out.RefusedBy = retry.RefusingServer(err)
	if vertex, ok := errors.AsType[*vertexError](err); ok {
		out.Vertex = vertex.vertex
		out.Plugin = vertex.plugin
		out.Line = vertex.line
	}
	if p, ok := diagnostic(err); ok {
		out.Code, out.Option = p.Code, p.Option
		if _, name, ok := strings.Cut(p.Plugin, "/"); ok && out.Plugin == "" {
			out.Plugin = name
		}
		if p.Pos.Line > 0 {
			out.Line = p.Pos.Line
		}
	}
	var sql interface{ SQLState() string }
	if errors.As(err, &sql) && sql.SQLState() != "" {
		out.Code = "SQLSTATE " + sql.SQLState()
	}
	if bug, ok := errors.AsType[*fault.Panic](err); ok {
		out.Stack = CutStack(bug.Stack)
	}
	out.Parts = advice.Pack(err)
	out.Cause, out.Summary = causeOf(err)
	return out
}

// CutStack shortens a stack to what state.Failure may hold.
func CutStack(stack string) string { return fault.Truncate(stack, longestStack) }

// diagnostic returns the first problem of the job file in an error.
func diagnostic(err error) (conf.Diagnostic, bool) {
	var one conf.Diagnostic
	if many, ok := errors.AsType[conf.Diagnostics](err); ok {
		for _, p := range many {
			if !p.Warning {
				return p, true
			}
		}
	}
	return one, errors.As(err, &one)
}

// rootCause is the text of the innermost error that says everything its wrappers say after their own context: "dial tcp …:
// connection refused", without what was being done, and not "connection refused" alone.
func rootCause(err error) string {
	if p, ok := diagnostic(err); ok {
		p.Pos = conf.Pos{}
		return p.Error()
	}
	for {
		switch e := err.(type) {
		case *fault.Panic:
			return fmt.Sprintf("panic: %v", e.Value)
		case *fs.PathError, *os.LinkError, *os.SyscallError, *net.OpError:
			return err.Error()
		case interface{ Unwrap() []error }:
			inner := e.Unwrap()
			if len(inner) == 0 {
				return err.Error()
			}
			if joined := errors.Join(inner...); joined.Error() == err.Error() {
				err = inner[0] // what happened first
				continue
			}
			last := inner[len(inner)-1]
			if !strings.HasSuffix(err.Error(), last.Error()) || isSentinel(last) {
				return err.Error()
			}
			err = last
		default:
			inner := errors.Unwrap(err)
			if inner == nil || isSentinel(inner) {
				return err.Error()
			}
			if !strings.HasSuffix(err.Error(), inner.Error()) || hasOwnClause(err) {
				return err.Error()
			}
			err = inner
		}
	}
}

// hasOwnClause reports whether the format of a wrapper says more than what was being done, such as a remedy.
func hasOwnClause(err error) bool {
	m, ok := err.(*advice.Message)
	return ok && m.Kind == advice.KindSentence && strings.Contains(m.Text, "; ")
}

// isSentinel says whether an error is a constant that means nothing without its context, such as io.EOF.
func isSentinel(err error) bool {
	if advised, ok := err.(*advice.Error); ok {
		return isSentinel(advised.Err)
	}
	if m, ok := err.(*advice.Message); ok {
		return m.Unwrap() == nil || isSentinel(m.Unwrap())
	}
	fromErrorsNew := errors.Unwrap(err) == nil && fmt.Sprintf("%T", err) == "*errors.errorString"
	return fromErrorsNew || errors.Is(err, context.DeadlineExceeded)
}
