package connection

import (
	"context"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
)

// GroupRequest gives connections to a group.
type GroupRequest struct {
	Names    []string `json:"names"`
	Group    string   `json:"group"`               // empty: none
	MoveJobs bool     `json:"move_jobs,omitempty"` // also the saved and running jobs that use them
}

// SetGroup gives existing connections to a group, and returns the jobs that it has moved with them. It returns a
// state.ErrConflict if a saved or running job would be left with a connection that it may not use.
func (s *Service) SetGroup(ctx context.Context, r GroupRequest) (moved []string, _ error) {
	for _, name := range r.Names {
		if _, err := s.Jobs.Connection(ctx, name); err != nil {
			return nil, err
		}
	}
	change, err := s.groupChange(ctx, r)
	if err != nil {
		return nil, err
	}
	return slices.Concat(change.Jobs, change.Runs), s.Jobs.ChangeGroups(ctx, change)
}

// groupChange returns what a request changes.
func (s *Service) groupChange(ctx context.Context, r GroupRequest) (state.GroupChange, error) {
	if err := s.checkGroup(ctx, r.Group); err != nil {
		return state.GroupChange{}, err
	}
	all, err := s.Jobs.Connections(ctx)
	if err != nil {
		return state.GroupChange{}, err
	}
	groups := map[string]string{}
	for _, c := range all {
		groups[c.Name] = c.Group
	}
	users, err := s.jobsWithGroups(ctx)
	if err != nil {
		return state.GroupChange{}, err
	}
	return planGroupChange(r, groups, users)
}

func (s *Service) checkGroup(ctx context.Context, group string) error {
	if group == "" {
		return nil
	}
	if s.Admit == nil {
		return submit.Invalid("only the connections of a cluster can belong to a group; add -m cluster")
	}
	if err := state.CheckGroupName(group); err != nil {
		return submit.Invalid("%v", err)
	}
	return s.Admit(ctx, submit.GroupAddition("a connection"))
}

// user is a saved or running job that may use connections.
type user struct {
	state.Owned
	unnamed     bool // Name is its job ID
	connections []string
	upstream    state.Owned // the job that it runs after, if any
}

// jobsWithGroups returns the saved and the running jobs that may use connections.
func (s *Service) jobsWithGroups(ctx context.Context) (out []user, _ error) {
	texts, err := s.Jobs.TextsWithConnections(ctx)
	if err != nil {
		return nil, err
	}
	saved, err := s.Jobs.SavedJobHeads(ctx)
	if err != nil {
		return nil, err
	}
	byName := map[string]state.SavedJob{}
	byRun := map[string]state.SavedJob{}
	for _, j := range saved {
		byName[j.Name] = j
		byRun[j.JobID] = j
	}
	for _, t := range texts {
		file, err := job.Stored("job.json", []byte(t.Text), nil)
		if err != nil {
			return nil, err
		}
		j, isSaved := byName[t.Name]
		if t.JobID != "" {
			j, isSaved = byRun[t.JobID]
		}
		u := user{Owned: j.Owned(), upstream: byName[j.After].Owned()}
		if !isSaved {
			if u, err = s.runWithGroup(ctx, t); err != nil {
				return nil, err
			}
		}
		u.connections = submit.Connections(file)
		out = append(out, u)
	}
	return out, nil
}

// runWithGroup returns a running job that is not saved.
func (s *Service) runWithGroup(ctx context.Context, t state.NamedText) (user, error) {
	run, err := s.Jobs.OwnedRun(ctx, t.JobID)
	if err != nil {
		return user{}, err
	}
	name, file, err := s.Jobs.Identity(ctx, state.Job{ID: t.JobID, Name: t.Name})
	if name+file != "" {
		run.Name = name + file
	}
	return user{Owned: run, unnamed: name+file == ""}, err
}

// planGroupChange decides a request. groups has the groups of all connections by name, and is changed to those after the request.
func planGroupChange(r GroupRequest, groups map[string]string, users []user) (state.GroupChange, error) {
	change := state.GroupChange{Group: r.Group}
	for _, name := range r.Names {
		if groups[name] != r.Group {
			change.Connections = append(change.Connections, name)
		}
		groups[name] = r.Group
	}
	var moved []user
	var names []string
	for _, u := range users {
		usesOne := slices.ContainsFunc(u.connections, func(name string) bool { return slices.Contains(r.Names, name) })
		if usesOne && !state.MemberOf(u.Group).May(r.Group) {
			moved = append(moved, u)
			names = append(names, u.Name)
		}
	}
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	if len(moved) > 0 && !r.MoveJobs {
		return change, submit.Conflict("jobs outside group %s use the connection: %s; move them with it (--move-jobs), or change them first",
			r.Group, strings.Join(names[:min(len(names), 20)], ", "))
	}
	for _, u := range users {
		if !slices.Contains(names, u.Name) {
			continue
		}
		u.Group = r.Group
		if slices.Contains(names, u.upstream.Name) {
			u.upstream.Group = r.Group
		}
		if err := u.check(groups); err != nil {
			return change, err
		}
		if u.unnamed {
			change.Runs = append(change.Runs, u.Name)
		} else if !slices.Contains(change.Jobs, u.Name) {
			change.Jobs = append(change.Jobs, u.Name)
		}
	}
	return change, nil
}

// check returns an error unless the job's group fits those of its connections and of the job that it runs after.
func (u user) check(groups map[string]string) error {
	for _, name := range u.connections {
		if err := state.CheckUse(u.Name, u.Group, state.Owned{Kind: "connection", Name: name, Group: groups[name]}); err != nil {
			return err
		}
	}
	if u.upstream.Name == "" {
		return nil
	}
	return savedjob.CheckUpstream(u.Owned, u.upstream)
}

// FindFor returns the plugin.Services.FindConnection of a run. It finds only the connections of the run's group and those of none,
// however their names have got into its file.
func (s *Service) FindFor(jobID string) func(context.Context, string) (*option.Spec, *conf.Node, error) {
	return func(ctx context.Context, name string) (*option.Spec, *conf.Node, error) {
		c, err := s.stored(ctx, name)
		if err != nil {
			return nil, nil, err
		}
		if c.Group == "" {
			return s.resolved(ctx, c)
		}
		run, err := s.Jobs.OwnedRun(ctx, jobID)
		if err != nil {
			return nil, nil, err
		}
		if err := state.CheckUse(jobID, run.Group, c.Owned()); err != nil {
			return nil, nil, retry.Permanent(err)
		}
		return s.resolved(ctx, c)
	}
}
