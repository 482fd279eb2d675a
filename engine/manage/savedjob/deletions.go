package savedjob

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/checkpoint"
)

// deletion is the Detail of a cleanup that drops a column or a target.
type deletion struct {
	change.Deletion
	Version int64          `json:"version"`           // of the job that has requested it
	Removed bool           `json:"removed,omitempty"` // that version does not read the table
	Output  plan.Output    `json:"output"`
	Data    plugin.Dataset `json:"data"` // the target when the deletion was requested
}

// DeletionCleanups returns the cleanups for the approved deletions of columns and targets, which state.Jobs.SaveJob stores with
// the version that follows s. changes is the comparison that has offered them. The error is a submit.ErrInvalid if one of them
// has to be done by hand.
func (v *Service) DeletionCleanups(
	ctx context.Context, s state.SavedJob, changes change.Plan, approved []change.Deletion,
) (cleanups []state.Cleanup, _ error) {
	drops := slices.DeleteFunc(slices.Clone(approved), func(d change.Deletion) bool { return d.Kind == change.DeleteRows })
	if len(drops) == 0 {
		return nil, nil
	}
	writers := pastWriters{service: v, job: s}
	for _, d := range drops {
		i := slices.IndexFunc(changes, func(c change.TableChange) bool { return slices.Contains(c.Deletions, d) })
		if i < 0 {
			return nil, submit.Invalid("%s is not left behind by this change", d.ID())
		}
		old, err := writers.of(ctx, d)
		if err != nil {
			return nil, submit.Invalid("%s cannot be deleted, because the version that has written it cannot be planned: %s; %s",
				d.ID(), secret.Conceal(err.Error()), byHand(d, ""))
		}
		detail := deletion{Deletion: d, Version: s.Version + 1, Removed: changes[i].Kind == change.Removed}
		statement, err := v.examine(ctx, &detail, old.plan.OutputsOf(d), old.file)
		if err == nil && changes[i].Kind == change.OutOfSync {
			err = fmt.Errorf("table %s is not copied again", d.Table)
		}
		if err != nil {
			return nil, submit.Invalid("%s cannot be deleted: %s; %s", d.ID(), secret.Conceal(err.Error()), byHand(d, statement))
		}
		text, err := json.Marshal(detail)
		if err != nil {
			return nil, err
		}
		c := state.Cleanup{ID: v.NewID(), Job: s.Name, Kind: state.CleanupTable, Name: detail.Data.Name, Statement: statement,
			Status: state.CleanupWaiting, Detail: string(text), File: state.Source{Text: old.row.Text, Format: old.row.TextFormat}}
		if d.Kind == change.DropColumn {
			c.Kind = state.CleanupColumn
			c.Name = "column " + d.Column + " of " + c.Name
		}
		cleanups = append(cleanups, c)
	}
	return cleanups, nil
}

// rowToPlan returns a version of a saved job as it would start now. Version 0 is the current one.
func (v *Service) rowToPlan(ctx context.Context, s state.SavedJob, version int64) (state.Job, error) {
	run, err := v.runOf(ctx, s, version)
	id := cmp.Or(s.JobID, v.NewID())
	return state.Job{ID: id, Name: run.Name, Text: fillStart(run.Text, v.Now()), TextFormat: run.TextFormat}, err
}

// byHand says what to do about a deletion that is refused.
func byHand(d change.Deletion, statement string) string {
	switch {
	case statement != "":
	case d.Kind == change.DropColumn:
		statement = fmt.Sprintf("remove %s from %s", d.Column, d.Target)
	default:
		statement = "delete " + d.Target
	}
	return "save without that deletion, and do this in the target once the new version has copied its tables: " + statement
}

// examine completes a deletion with its target, and returns the statement that does it by hand.
func (v *Service) examine(ctx context.Context, d *deletion, outputs []plan.Output, file *job.File) (statement string, _ error) {
	if len(outputs) != 1 {
		return "", fmt.Errorf("the old version has %d targets of that name for table %s", len(outputs), d.Table)
	}
	d.Output = outputs[0]
	sink, err := v.dropperOf(ctx, *d, file)
	if err != nil {
		return "", err
	}
	d.Data = sink.Writes(ctx)
	drop, err := findDrop(ctx, sink, *d)
	return drop.Statement, err
}

// dropperOf makes the sink that has written the data of a deletion.
func (v *Service) dropperOf(ctx context.Context, d deletion, file *job.File) (plugin.Dropper, error) {
	ctx, cancel := context.WithTimeout(ctx, systemWithin)
	defer cancel()
	opened, err := d.Output.Open(ctx, file, v.Plugins())
	if err != nil {
		return nil, err
	}
	sink := plugin.ResolveSink(opened)
	dropper := sink.Dropper
	if dropper == nil || len(dropper.Writes(ctx).Within) == 0 {
		return nil, fmt.Errorf("the sink %s does not support that", pluginOf(file.Sink[d.Output.Sink]))
	}
	if bound := sink.NodeBound; bound != nil && bound.NodeBound().Reason != "" && !v.Alone() {
		return nil, errors.New("the target is on the disk of one node, which need not be the master")
	}
	return dropper, nil
}

func findDrop(ctx context.Context, sink plugin.Dropper, d deletion) (plugin.Drop, error) {
	ctx, cancel := context.WithTimeout(ctx, systemWithin)
	defer cancel()
	return sink.FindDrop(ctx, d.Column)
}

// attemptDeletion drops a column or a target if the new version has replaced it, and no job needs it.
func (v *Service) attemptDeletion(ctx context.Context, c *state.Cleanup, known *usage) verdict {
	var d deletion
	if err := json.Unmarshal([]byte(c.Detail), &d); err != nil {
		return failed(err)
	}
	s, f, err := v.read(ctx, c.Job)
	if errors.Is(err, state.ErrNotFound) {
		return canceled("the job was removed")
	}
	if err != nil {
		return v.postponed(err)
	}
	if s.RunVersion < d.Version {
		if !f.Last.Submitted.After(time.UnixMilli(c.CreatedMS)) {
			return verdict{}
		}
		// The run was read after the job, so it may be the new version's. A pending request may still start that version.
		if s, err = v.Jobs.SavedJob(ctx, c.Job); err != nil || s.RunVersion >= d.Version || s.Request != "" {
			return v.postponed(err)
		}
		return canceled("version %d was resumed", s.RunVersion)
	}
	copied, err := v.hasCopied(ctx, f.Last, d)
	if errors.Is(err, errLacksRows) {
		return failed(err)
	}
	if err != nil || !copied {
		return v.postponed(err)
	}
	file, err := v.fileOf(ctx, *c)
	if err != nil {
		return failed(err)
	}
	if objection := known.objection(ctx, s, d, file); objection != (verdict{}) {
		return objection
	}
	if result := v.deleteOnce(ctx, c, d, file, known); result != done {
		return result
	}
	if f.Last.Mode == streaming {
		if err := checkpoint.MarkDropped(ctx, v.Jobs, f.Last.ID, d.Deletion); err != nil {
			return failed(err)
		}
	}
	return done
}

// deleteOnce carries out a deletion. It is repeated only if the target has answered that the last attempt left the data, because
// otherwise the data may be new.
func (v *Service) deleteOnce(ctx context.Context, c *state.Cleanup, d deletion, file *job.File, known *usage) verdict {
	sink, err := v.dropperOf(ctx, d, file)
	if err != nil {
		return failed(err)
	}
	if now := sink.Writes(ctx); !slices.Equal(now.Within, d.Data.Within) {
		return stopped("the old version leads to other data than when the deletion was requested: %s", secret.Mask(now.Name))
	}
	drop, err := findDrop(ctx, sink, d)
	switch {
	case err != nil && drop.Statement != "" && retry.IsPermanent(err):
		return stopped("%s", secret.Conceal(err.Error()))
	case err != nil:
		return failed(err)
	case drop.Do == nil:
		return done
	case c.Begun:
		return stopped("the deletion was interrupted, and is not repeated because the data may have been created again since")
	}
	if current, err := known.isCurrent(ctx); err != nil || !current {
		return failed(err)
	}
	begun := *c
	begun.Begun = true
	if err := v.Jobs.UpdateCleanup(ctx, &begun); err != nil {
		return failed(err)
	}
	*c = begun
	within, cancel := context.WithTimeout(ctx, systemWithin)
	defer cancel()
	err = drop.Do(within)
	if err == nil {
		return done
	}
	if left, unknown := findDrop(ctx, sink, d); unknown == nil && left.Do != nil {
		c.Begun = false
	}
	return failed(err)
}
