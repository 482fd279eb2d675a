package cdc

import (
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

// Findings collects problems with the server or the tables before a job starts. The help of each names the fix.
type Findings struct {
	Options *option.Values
	Errors  conf.Diagnostics
	Quiet   bool // warnings are left out, because the job is already running
}

// Reject adds an error, which keeps the job from running.
func (f *Findings) Reject(option, help, format string, args ...any) {
	p := f.Options.Problem(option, "", format, args...)
	p.Help = help
	f.Errors.Add(p)
}

// Warn adds a warning, unless f.Quiet is set.
func (f *Findings) Warn(option, help, format string, args ...any) {
	if f.Quiet {
		return
	}
	p := f.Options.Problem(option, "", format, args...)
	p.Help = help
	f.Options.Warn(p)
}
