package task

import (
	"cmp"
	"errors"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/runtime/fault"
	"seikan/engine/runtime/reporting"
)

// rejectedError is the error of a job that may reject no more rows. It does not change the text.
type rejectedError struct{ error }

func (e rejectedError) Unwrap() error { return e.error }

// longestTable limits the bytes of the name in a cause.
const longestTable = 500

// causeOf returns the cause of an error, and its summary.
func causeOf(err error) (state.Cause, string) {
	verdict := cause.Facts{Code: engineCode(err)}
	if vertex, ok := errors.AsType[*vertexError](err); ok {
		verdict = verdict.Or(vertex.place)
	}
	if problems, ok := errors.AsType[conf.Diagnostics](err); ok && problems.Err() != nil {
		err, _ = diagnostic(problems) // the others may have other causes
	}
	err = verdict.Mark(err)
	place := cause.Of(err)
	code := codeOf(err, place.Side)
	out := state.Cause{Code: string(code), Side: place.Side, Connection: place.Connection}
	if code.Meaning().OfTable {
		out.Table = fault.Truncate(secret.Conceal(cmp.Or(place.Table, tableOf(err))), longestTable)
	}
	return out, cause.Summarize(err, code)
}

// engineCode returns the code of an error that is the engine's own verdict, or "".
func engineCode(err error) cause.Code {
	switch {
	case errors.Is(err, fault.ErrBug):
		return cause.Crashed
	case errors.As(err, new(rejectedError)):
		return cause.RowRejected
	case errors.As(err, new(reporting.StrictError)):
		return cause.Differences
	}
	return ""
}

// codeOf returns the code of an error on a side. It is never empty.
func codeOf(err error, side string) cause.Code {
	switch code := cause.Of(err).Code; {
	case code == cause.TableMissing && side == cause.Sink: // a dialect does not know its side
		return cause.TargetMissing
	case code != "":
		return code
	case errors.As(err, new(conf.Diagnostic)):
		return cause.Misconfigured
	}
	return cause.Other
}

// tableOf returns the table that an error is about, or "".
func tableOf(err error) string {
	if failed, ok := errors.AsType[*plugin.TableError](err); ok {
		return failed.Table
	}
	named := advice.Of(err).Find(func(part *advice.Message) bool { return part.Kind == advice.KindTable })
	if named == nil {
		return ""
	}
	return cmp.Or(named.Name, named.Text)
}
