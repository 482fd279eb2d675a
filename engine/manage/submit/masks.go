package submit

import (
	"context"
	"errors"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plan"
)

// CheckMasksCurrent returns a conflict if the newest run of a job has masks, and an earlier run has other ones or none. A retry
// with the file of the earlier run would write values that the job hides.
func CheckMasksCurrent(ctx context.Context, jobs *state.Jobs, jobID string) error {
	run, err := jobs.Job(ctx, jobID)
	if errors.Is(err, state.ErrNotFound) { // so there is no file either, which the caller reports
		return nil
	}
	if err != nil {
		return err
	}
	name, path, err := jobs.Identity(ctx, run)
	if err != nil || name+path == "" {
		return err
	}
	last, err := jobs.SameJob(ctx, name, path, 1)
	if err != nil || len(last) == 0 || last[0].ID == jobID {
		return err
	}
	newest, err := jobs.Job(ctx, last[0].ID)
	if err != nil {
		return err
	}
	current, err := masksOf(newest)
	if err != nil || current == nil {
		return err
	}
	former, err := masksOf(run)
	if err != nil || slices.Equal(former, current) {
		return err
	}
	return Conflict("the rows of run %s cannot be retried, because the newest run has other masks; "+
		"discard them, and copy the table again if it lacks them", jobID)
}

// masksOf returns the texts of the Mask blocks of a run, without their secrets.
func masksOf(run state.Job) (blocks []string, _ error) {
	file, err := ParseStored(run, nil)
	if err != nil {
		return nil, err
	}
	for _, block := range file.Transform {
		if name := block.Get("plugin_name"); name != nil && strings.EqualFold(name.Value.Text, plan.MaskName) {
			blocks = append(blocks, string(conf.JSON(Redact(block))))
		}
	}
	return blocks, nil
}
