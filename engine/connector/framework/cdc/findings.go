package cdc

import (
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// Findings collects problems with the server or the tables before a job starts. The help of each names the fix.
type Findings struct {
	Options *option.Values
	Job     plugin.Job // gets the differences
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

// Differ adds a difference to the report. A job that is submitted or checked shows it as a warning about an option. A
// running job logs it, because the table may be new.
func (f *Findings) Differ(option string, d report.Difference) {
	if f.Quiet {
		f.Job.Report(d)
		return
	}
	f.Job.Differences.Add(d)
	f.Warn(option, d.Remedy, "%s", d.Cause)
}
