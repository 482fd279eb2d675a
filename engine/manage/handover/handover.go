// Package handover lets a job continue from a savepoint of SeaTunnel.
//
// Start reading at [Take]. It parses the files that [Find] returns (savepoint.go), checks them against the plan of the job,
// and asks each source for its position (plugin.Successor). The result is a [Record], which is stored with the job. So a
// refusal leaves no trace, and the job never needs the files again.
//
// The package must never write to the storage, run anything that a file names, or show the state of a sink, which may
// contain passwords.
package handover

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/storage"
)

// Record is what a job keeps of its handover. Its JSON is stored.
type Record struct {
	// Files is the result of Find.
	Files []string `json:"files"`
	// Positions is plugin.EarlierRuns.HandedOver.
	Positions []json.RawMessage `json:"positions"`
}

// fileName matches TIME-RANDOM-PIPELINE-CHECKPOINT.ser.
var fileName = lazyregexp.New(`^(\d{1,18})-\d+-(\d+)-\d+\.ser$`)

// Find returns the newest file of each pipeline that SeaTunnel has stored for a job. Files with unknown names are included.
func Find(ctx context.Context, from storage.Store, jobID string) ([]string, error) {
	newest := map[string]string{}
	times := map[string]int64{}
	for after := ""; ; {
		page, err := from.List(ctx, jobID+"/", after, 1000)
		if err != nil {
			return nil, fmt.Errorf("look for SeaTunnel's savepoint of job %s: %w", jobID, err)
		}
		for _, o := range page.Objects {
			parts := fileName.FindStringSubmatch(strings.TrimPrefix(o.Name, jobID+"/"))
			if parts == nil {
				if strings.HasSuffix(o.Name, ".ser") {
					newest[""] = o.Name
				}
				continue
			}
			at, _ := strconv.ParseInt(parts[1], 10, 64) // it has 18 digits at most
			if pipeline := parts[2]; at >= times[pipeline] {
				times[pipeline] = at
				newest[pipeline] = o.Name
			}
		}
		if after = page.Next; after == "" {
			return slices.Sorted(maps.Values(newest)), nil
		}
	}
}

// Take returns the positions at which the pipelines of a plan continue, or why they cannot continue exactly and what to do then.
func Take(ctx context.Context, from storage.Store, files []string, p *plan.Plan) (Record, error) {
	out := Record{Files: files, Positions: make([]json.RawMessage, len(p.Pipelines))}
	for _, name := range files {
		saved, err := read(ctx, from, name)
		if err == nil {
			err = out.add(ctx, saved, p)
		}
		if err != nil {
			return out, fmt.Errorf("cannot continue from SeaTunnel's %s in %s: %w%s", name, from, err, remedyOf(err))
		}
	}
	for i, position := range out.Positions {
		if position == nil {
			return out, fmt.Errorf("SeaTunnel's savepoint in %s lacks source %d of the job%s", from, i+1, remedyOf(plugin.ErrOtherSource))
		}
	}
	return out, nil
}

func read(ctx context.Context, from storage.Store, name string) (pipeline, error) {
	r, err := from.Get(ctx, name, 0, maxBytes+1)
	if err != nil {
		return pipeline{}, err
	}
	data, err := io.ReadAll(r)
	if err = errors.Join(err, r.Close()); err != nil {
		return pipeline{}, err
	}
	return parse(data)
}

// add sets the position of a pipeline.
func (r *Record) add(ctx context.Context, saved pipeline, p *plan.Plan) (err error) {
	i := saved.source.index
	if i >= len(p.Pipelines) || !strings.EqualFold(p.Pipelines[i].Source.Factory.Spec.Name, saved.source.plugin) {
		return fmt.Errorf("%w: source %d was %s", plugin.ErrOtherSource, i+1, saved.source.plugin)
	}
	if r.Positions[i] != nil {
		return fmt.Errorf("%w: source %d has a position in each of several pipelines", errLayout, i+1)
	}
	for _, sink := range saved.sinks {
		if err := checkCommitted(ctx, sink, p.Pipelines[i]); err != nil {
			return fmt.Errorf("sink %d, %s: %w%s", sink.index+1, sink.plugin, err, placeOf(saved.position))
		}
	}
	r.Positions[i], err = p.Pipelines[i].Source.Successor.TakeOver(ctx, saved.position)
	return err
}

// checkCommitted returns an error unless a target is known to have all rows before the savepoint.
func checkCommitted(ctx context.Context, saved sinkState, p *plan.Pipeline) error {
	if saved.opaque != "" {
		return fmt.Errorf("%w (%.80q)", errTransaction, saved.opaque)
	}
	at := slices.IndexFunc(p.Sinks, func(s *plan.SinkNode) bool { return s.Index == saved.index })
	for _, file := range slices.Compact(slices.Sorted(slices.Values(saved.files))) {
		if at < 0 || p.Sinks[at].Tables[0].FileFinder == nil {
			return fmt.Errorf("%w: the job cannot look for %q", errFiles, file)
		}
		found, err := p.Sinks[at].Tables[0].FileFinder.HasFile(ctx, file)
		if err != nil {
			return err
		}
		if !found {
			return fmt.Errorf("%w: %q is missing", errFiles, file)
		}
	}
	return nil
}

// placeOf names the position in a binary log. Slots and consumer groups show the other positions.
func placeOf(s plugin.Savepoint) string {
	if s.Offset["file"] == "" {
		return ""
	}
	return fmt.Sprintf("; the source has stopped at %.100q", s.Offset["file"]+":"+s.Offset["pos"])
}
