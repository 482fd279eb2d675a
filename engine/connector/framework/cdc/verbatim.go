package cdc

import (
	"context"
	"slices"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// TargetSystem returns the jdbc.CaptureOptions.TargetSystem of a job. One that has begun with the usual types keeps them.
func TargetSystem(ctx context.Context, job plugin.Job, opts *option.Values) (string, error) {
	switch {
	case WritesRecords(opts):
		return "", nil
	case job.Saved == nil || job.TargetSystem == "":
		return job.TargetSystem, nil
	}
	saved, err := savedProgress(ctx, job)
	if slices.ContainsFunc(saved.Tables, func(t *record.Schema) bool { return len(t.Columns) > 0 && !t.Columns[0].Verbatim }) {
		return "", err
	}
	return job.TargetSystem, err
}
