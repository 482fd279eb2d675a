package hazard

import (
	"context"
	"encoding/json"
	"slices"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
	"seikan/engine/runtime/records"
)

// This file keeps masks in the targets that have records, where they outlast the history and other installations find them. The text
// of a record is a mask with one column and without its target, so a record is only ever set or released.

type recordedMask struct {
	mask
	record plugin.MaskRecord
}

type sinkTable struct {
	sink  *plan.SinkNode
	index int
}

type masksByTable map[sinkTable][]recordedMask

// recordedMasks returns the masks in the surveys. Any user of a target may edit its records, so a damaged one is left out.
func recordedMasks(targets []target) masksByTable {
	all := masksByTable{}
	for _, t := range targets {
		for i, table := range t.Tables {
			at := sinkTable{t.sink, t.group.Tables[i]}
			for _, record := range table.Masks {
				if m := (recordedMask{record: record}); json.Unmarshal([]byte(record.Text), &m.mask) == nil {
					all[at] = append(all[at], m)
				}
			}
		}
	}
	return all
}

// meetRecordedMasks is meetMask for the records of a route.
func (g *Guard) meetRecordedMasks(ctx context.Context, f *maskFacts, route *maskRoute) (err error) {
	for _, m := range route.recorded {
		var ended []string
		if route.reads(m.Source) {
			if ended, err = g.meetMask(ctx, f, exposure{route: route, job: m.record.JobID}, m.mask); err != nil {
				return err
			}
		} else if m.Owner != "" && m.Owner == route.own.Owner { // or a job that reads another file each time would add records without end
			ended = common(m.Columns, route.own.Columns)
		}
		if len(ended) > 0 {
			route.released = append(route.released, m.record)
		}
	}
	return nil
}

// records returns those of the route's own masks. They leave out the parts of the source that differ between runs.
func (r *maskRoute) records() (all []plugin.MaskRecord) {
	source := r.own.Source
	m := mask{Owner: r.own.Owner, Stream: r.own.Stream}
	m.Source = feed.Origin{Table: source.Table, Address: source.Address, Database: source.Database, File: source.File}
	for _, column := range r.own.Columns {
		m.Columns = []string{column}
		text, _ := json.Marshal(m) // plain data
		all = append(all, plugin.MaskRecord{Table: r.keeper.Own.Table, Text: string(text)})
	}
	return all
}

// recordMasks follows the save modes. It brings the records of the targets up to date, as far as the user may write them.
func (g *Guard) recordMasks(ctx context.Context, task plugin.Task, allowed func() error) error {
	changes := map[*records.Target]plugin.FeedChange{}
	owners := map[*records.Target]*plan.Pipeline{}
	isSet := map[plugin.MaskRecord]bool{}
	for _, route := range g.found.masks.routes {
		if route.keeper == nil {
			continue
		}
		target := route.keeper.Target
		c := changes[target]
		for _, record := range route.records() {
			c.SetMasks = append(c.SetMasks, record)
			isSet[record] = true
		}
		c.ReleaseMasks = append(c.ReleaseMasks, route.released...)
		changes[target], owners[target] = c, route.pipeline
	}
	for target, c := range changes {
		c.ReleaseMasks = slices.DeleteFunc(c.ReleaseMasks, func(r plugin.MaskRecord) bool {
			return isSet[plugin.MaskRecord{Table: r.Table, Text: r.Text}]
		})
		if err := allowed(); err != nil {
			return err
		}
		denied, err := target.Write(ctx, task, c)
		if err != nil {
			return &SinkError{owners[target], target.Sink, err}
		}
		if denied != nil {
			task.Log.Debug("the target keeps no record of the masks", "reason", denied)
		}
	}
	return nil
}
