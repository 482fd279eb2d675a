package cdc

import (
	"context"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"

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

// Logical implements plugin.VerbatimSource.
func (s *source) Logical(table string) (*record.Schema, string) {
	if v := plugin.ResolveSource(s.capture).VerbatimSource; v != nil {
		return v.Logical(table)
	}
	return nil, ""
}

// Printer implements plugin.VerbatimSource.
func (s *source) Printer(c record.Column) func([]byte, arrow.Array, int) []byte {
	if v := plugin.ResolveSource(s.capture).VerbatimSource; v != nil {
		return v.Printer(c)
	}
	return nil
}

// Literals implements plugin.VerbatimSource. No database with a log has them.
func (*source) Literals(record.Column) plugin.Literals { return nil }
