package submit

import (
	"cmp"
	"context"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
)

// GroupAddition describes the group of a connection, a job or a user, which nodes of earlier releases would ignore.
func GroupAddition(owner string) []option.Addition {
	return []option.Addition{{Key: "group", Owner: owner, Since: "0.3.0"}}
}

// Group returns the group of the run that the caller of ctx submits: that of its ID, its name, its connections or its hosted plugins. It
// returns a state.ErrForbidden if the caller is outside one of them, and a state.ErrConflict if they differ.
func (j *Job) Group(ctx context.Context, jobs *state.Jobs) (state.RunGroup, error) {
	plugins := plan.ForeignPlugins(j.File)
	if used, err := jobs.UsesGroups(db.Weak(ctx)); err != nil || (!used && len(plugins) == 0) {
		return state.RunGroup{}, err
	}
	name := j.Identity().String()
	job, jobErr := jobs.OwnedJob(ctx, name)
	run, runErr := jobs.OwnedRun(ctx, j.ID)
	connections, connectionsErr := jobs.OwnedConnections(ctx, Connections(j.File)...)
	if err := cmp.Or(jobErr, runErr, connectionsErr); err != nil {
		return state.RunGroup{}, err
	}
	group, err := NodeGrants().GroupOfJob(state.CallerOf(ctx), job, nil, append(connections, run), plugins)
	if err != nil || group == "" {
		return state.RunGroup{}, err
	}
	out := state.RunGroup{Name: group, Job: name, Claims: name != "" && job.Group == ""}
	all, err := jobs.SavedJobsOfRun(ctx, name, j.ID)
	if err != nil {
		return out, err
	}
	for _, saved := range all {
		if saved.Group != group { // whoever can start the saved job could continue this run
			return out, Conflict("this run would belong to group %s, but the saved job %s does not; give both the same group", group, saved.Name)
		}
		out.Job = saved.Name
		out.Claims = false
	}
	return out, nil
}
