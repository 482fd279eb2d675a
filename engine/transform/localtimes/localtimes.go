// Package localtimes is the transform that shows the instants of a database as the local times of plugin.Job.SeaTunnelZone. Job
// files cannot name it: the plan puts it behind the sources that need it. Start at Factory. It never changes a verbatim column,
// whose target converts it by the zone of its session.
package localtimes

import (
	"context"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/transform/column"
)

// Factory creates the transform, which has no options.
var Factory = &plugin.TransformFactory{
	Spec:      &option.Spec{Name: "LocalTimes", Kind: "transform"},
	Defines:   change.Types,
	KeepsRows: true,
	Sentinels: plugin.PassesSentinels,
	New:       open,
}

// Converts reports whether the transform changes a column.
func Converts(c record.Column) bool { return c.Type.Contains(record.TimestampTZ) && !c.Verbatim }

type transform struct {
	*column.Layout
	zone    *time.Location
	varies  bool  // the zone has daylight saving time
	columns []int // that it converts
}

var (
	_ plugin.ColumnCopier  = (*transform)(nil)
	_ plugin.ColumnDeriver = (*transform)(nil)
)

func open(_ context.Context, job plugin.Job, input *record.Schema, _ *option.Values) (plugin.Transform, error) {
	t := &transform{zone: job.SeaTunnelZone, varies: fit.OffsetVaries(job.SeaTunnelZone)}
	var converted []record.Column
	for i, c := range input.Columns {
		if !Converts(c) {
			continue
		}
		c.Type = fit.WithTimestamps(c.Type, record.Timestamp)
		c.Meaning = record.Meaning{}
		if c.Type.Kind == record.Timestamp {
			c.Zone = t.zone
		}
		c.Origin = record.Origin{}
		converted = append(converted, c)
		t.columns = append(t.columns, i)
	}
	t.Layout = column.Put(input, converted...)
	return t, nil
}

// DerivedFrom implements plugin.ColumnDeriver.
func (*transform) DerivedFrom(column int) []int { return []int{column} }

// Apply implements plugin.Transform.
func (t *transform) Apply(_ context.Context, task plugin.Task, in *record.Batch) (*record.Batch, error) {
	if in.Data == nil {
		return in.With(t.Schema(), nil), nil
	}
	arrays := make([]arrow.Array, len(t.columns))
	for i, c := range t.columns {
		arrays[i] = fit.RezoneAs(in.Data.Column(c), time.UTC, t.zone, t.Schema().Columns[c].Type)
		t.reportAmbiguous(task, t.Schema().Columns[c], arrays[i])
	}
	return t.Layout.Apply(in, arrays), nil
}

// reportAmbiguous counts the local times that stand for two instants.
func (t *transform) reportAmbiguous(task plugin.Task, c record.Column, times arrow.Array) {
	if !t.varies || c.Type.Kind != record.Timestamp {
		return
	}
	isUnambiguous := fit.Unambiguous(t.zone)
	var count int64
	for row := range times.Len() {
		if times.IsValid(row) && !isUnambiguous(times, row) {
			count++
		}
	}
	if count > 0 {
		task.ReportFor(t.Schema().Table(), report.Difference{Code: report.ValuesChanged, Column: c.Name, Count: count,
			Cause:  "local times of the hour that repeats when daylight saving time ends do not say which instant they are",
			Remedy: "set compatibility = seikan in env, and copy again"})
	}
}

// Close implements plugin.Transform.
func (*transform) Close() error { return nil }
