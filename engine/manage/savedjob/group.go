package savedjob

import (
	"context"
	"fmt"

	"seikan/db/state"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
)

// groupOf returns the group that a job has after the caller of ctx has saved a version of it.
func (v *Service) groupOf(ctx context.Context, s state.SavedJob, requested *string, run state.Submit) (string, error) {
	if requested != nil && *requested != "" {
		if err := state.CheckGroupName(*requested); err != nil {
			return "", submit.Invalid("%v", err)
		}
	}
	if used, err := v.Jobs.UsesGroups(ctx); err != nil || (!used && requested == nil && !submit.NodeGrants().UsesGroups()) {
		return "", err
	}
	run.Text = fillStart(run.Text, v.Now())
	file, err := submit.ParseStored(rowOf(run), nil)
	if err != nil {
		return "", err
	}
	connections, err := v.Jobs.OwnedConnections(ctx, submit.Connections(file)...)
	if err != nil {
		return "", err
	}
	return submit.NodeGrants().GroupOfJob(state.CallerOf(ctx), s.Owned(), requested, connections, plan.ForeignPlugins(file))
}

// checkGroup returns the error of groupOf, before a review connects to the systems of the version.
func (v *Service) checkGroup(ctx context.Context, r Request, run state.Submit) error {
	job, err := v.Jobs.OwnedJob(ctx, r.Name)
	if err != nil {
		return err
	}
	_, err = v.groupOf(ctx, state.SavedJob{Name: r.Name, Group: job.Group}, r.Group, run)
	return err
}

// applyGroup gives an edited job its group. old is the job before the edit.
func (v *Service) applyGroup(ctx context.Context, s *state.SavedJob, old state.SavedJob, r Request, run state.Submit) (err error) {
	if s.Group, err = v.groupOf(ctx, old, r.Group, run); err != nil {
		return err
	}
	unchanged := s.Group == old.Group && s.After == old.After
	isChecked := r.DryRun && r.OrderChecked
	if s.Group == "" || s.After == "" || unchanged || isChecked {
		return nil
	}
	upstream, err := v.Jobs.OwnedJob(ctx, s.After)
	if err != nil {
		return err
	}
	return CheckUpstream(s.Owned(), upstream)
}

// CheckUpstream returns a state.ErrConflict if others than the members of a job's group could start the job through the job that
// it runs after.
func CheckUpstream(job, upstream state.Owned) error {
	if job.Group == "" || job.Group == upstream.Group {
		return nil
	}
	return submit.Conflict("job %s of group %s cannot run after %s, which is not in that group; give both the same group",
		job.Name, job.Group, upstream.Name)
}

// checkStart returns a state.ErrConflict if a run of a saved job would continue from the position of another group's job.
// Parameters may have given it that job's name.
func (v *Service) checkStart(ctx context.Context, s state.SavedJob, run state.Submit, resume bool) error {
	if run.Name == s.Name && !resume {
		return nil
	}
	other, err := v.Jobs.OwnedJob(ctx, run.Name)
	if err == nil && resume && state.MemberOf(s.Group).May(other.Group) {
		other, err = v.Jobs.OwnedRun(ctx, s.JobID)
	}
	if err != nil {
		return fmt.Errorf("read the group of job %s: %w", run.Name, err)
	}
	return state.CheckUse(s.Name, s.Group, other)
}
