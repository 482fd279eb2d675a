package cdc

import (
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

// Findings are what the server or the tables lack, found out before a job starts. Each has the statement that helps.
type Findings struct {
	Options *option.Values
	Errors  conf.Diagnostics
	Quiet   bool // warnings are left out, because the job runs already
}

// Reject adds what keeps the job from running.
func (f *Findings) Reject(option, help, format string, args ...any) {
	p := f.Options.Problem(option, "", format, args...)
	p.Help = help
	f.Errors.Add(p)
}

// Warn adds what may cause trouble later.
func (f *Findings) Warn(option, help, format string, args ...any) {
	if f.Quiet {
		return
	}
	p := f.Options.Problem(option, "", format, args...)
	p.Help = help
	f.Options.Warn(p)
}
