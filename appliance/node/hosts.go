package node

import (
	"cmp"
	"context"

	"golang.org/x/sync/singleflight"

	"seikan/appliance/api"
	"seikan/appliance/config"
	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/runtime/fault"
	"seikan/engine/runtime/master"
	consoleapi "seikan/web/api"
)

// hosts implements master.Hosts, and answers its requests from other nodes.
type hosts struct {
	s *Server
	// examining has one call for each path, so that a mount that hangs blocks one thread, however often the master asks.
	examining singleflight.Group
}

var _ master.Hosts = (*hosts)(nil)

var _ consoleapi.Placer = consoleControl{}

// Locate implements consoleapi.Placer.
func (c consoleControl) Locate(ctx context.Context, name string, file *job.File) (*savedjob.Location, error) {
	return c.s.hosts.locate(ctx, state.Job{Name: name}, file, c.s.submitNode())
}

// TryOn implements consoleapi.Placer.
func (c consoleControl) TryOn(ctx context.Context, addr string, t consoleapi.Trial) (out consoleapi.TrialResult, err error) {
	err = methodConsoleTry.Call(ctx, c.s.peers.To(addr), t, &out)
	return out, err
}

func (h *hosts) tryHere(ctx context.Context, t consoleapi.Trial) (consoleapi.TrialResult, error) {
	console := h.s.http.restHandlers.console.Load()
	if console == nil {
		return consoleapi.TrialResult{}, api.ErrNotReady
	}
	return console.Try(ctx, t)
}

func (h *hosts) locator() master.Locator {
	return master.Locator{Jobs: h.s.jobs, Hosts: h, Self: h.s.Raft.ID()}
}

// Members implements master.Hosts.
func (h *hosts) Members() (out []master.Member) {
	for _, m := range h.s.leader.members() {
		out = append(out, master.Member{ID: m.ID, Addr: m.Addr, Online: m.Online})
	}
	return out
}

// Declared implements master.Hosts.
func (h *hosts) Declared(ctx context.Context, row state.Job) (plan.LocalData, map[string]string, error) {
	file, err := h.s.jobAPI.opened(row)
	if err != nil {
		return plan.LocalData{}, nil, err
	}
	data, tags := h.declaredIn(ctx, file)
	return data, tags, nil
}

func (h *hosts) declaredIn(ctx context.Context, file *job.File) (data plan.LocalData, tags map[string]string) {
	env, _ := plan.ParseEnv(file.Env)            // planning reports its problems
	_ = fault.CatchPanic(h.s.Log, func() error { // it logs the panic, and planning fails the job for the same bug
		data = plan.DeclaredLocalData(ctx, file, h.s.services.Jobs.Host.Plugins())
		return nil
	})
	return data, env.Tags()
}

// locateVersion is savedjob.Service.Locate.
func (h *hosts) locateVersion(ctx context.Context, trial savedjob.Trial) (*savedjob.Location, error) {
	file, err := h.s.jobAPI.opened(trial.Job)
	if err != nil {
		return nil, err
	}
	return h.locate(ctx, trial.Job, file, trial.Node)
}

// locate says where a job would run if it were submitted to the worker at an address. It returns nil if any node will do.
func (h *hosts) locate(ctx context.Context, row state.Job, file *job.File, submitted string) (*savedjob.Location, error) {
	data, tags := h.declaredIn(ctx, file)
	locator := h.locator()
	locator.Plugins = plan.ForeignPlugins(file)
	if !submit.NodeGrants().Permits(state.CallerOf(ctx), locator.Plugins...) { // any node refuses the job
		return nil, nil
	}
	located, err := locator.Preview(ctx, row, data, tags, submitted)
	if err != nil {
		return nil, err
	}
	if problem := cmp.Or(located.Wait.String(), located.Refusal); problem != "" {
		return &savedjob.Location{Problem: secret.Mask(problem)}, nil
	}
	binding := located.Binding()
	if binding == nil && located.Node != nil && len(locator.Plugins) > 0 {
		return &savedjob.Location{Node: located.Node.Info.Addr}, nil
	}
	if binding == nil {
		return nil, nil
	}
	out := &savedjob.Location{Node: binding.At.Addr, Why: binding.Why}
	for _, warning := range located.Warnings {
		out.Warnings = append(out.Warnings, secret.Mask(warning))
	}
	return out, nil
}

// Examine implements master.Hosts.
func (h *hosts) Examine(ctx context.Context, addr string, paths []string) (*master.Examined, error) {
	var out master.Examined
	return &out, methodPathsExamine.Call(ctx, h.s.peers.To(addr), paths, &out)
}

func (h *hosts) examineHere(ctx context.Context, paths []string) (master.Examined, error) {
	out := master.Examined{Info: h.s.info(), Paths: map[string]master.PathFacts{}}
	if h.s.MasterAddr() == "" {
		return out, api.ErrNotReady
	}
	for _, path := range paths {
		answer := h.examining.DoChan(path, func() (any, error) {
			if h.s.jobAPI.private.Path("stat", path) != nil { // planning reports it
				return master.PathFacts{}, nil
			}
			return examinePath(path), nil
		})
		select {
		case result := <-answer:
			out.Paths[path], _ = result.Val.(master.PathFacts) // the only type that the function returns
		case <-ctx.Done():
			return out, ctx.Err()
		}
	}
	return out, nil
}

// Plan implements master.Hosts.
func (h *hosts) Plan(ctx context.Context, addr, jobID string) (out master.Planned, err error) {
	err = methodJobPlan.Call(ctx, h.s.peers.To(addr), api.JobRequest{ID: jobID}, &out)
	return out, err
}

// Probe implements master.Hosts.
func (h *hosts) Probe(ctx context.Context, addr string, servers []string) (works map[string]bool, err error) {
	err = methodServersProbe.Call(ctx, h.s.peers.To(addr), servers, &works)
	return works, err
}

// planHere plans a job for the master. An error is not the job's fault, so the master asks again.
func (h *hosts) planHere(ctx context.Context, q api.JobRequest) (master.Planned, error) {
	row, err := h.s.jobs.Job(ctx, q.ID)
	if err != nil {
		return master.Planned{}, err
	}
	if _, err := h.s.jobAPI.opened(row); err != nil { // the master can read the file, so this node lacks the cluster key
		return master.Planned{}, err
	}
	planned := h.s.Master.PlanJob(ctx, h.s.jobs, row)
	if planned.Failure != nil && h.s.MasterAddr() == "" { // plugins read the state, too
		return master.Planned{}, h.s.Raft.NoLeader()
	}
	if planned.Failure != nil {
		if _, err := h.s.keys.Current(); err != nil { // the job's connections are sealed, too
			return master.Planned{}, err
		}
	}
	return planned, ctx.Err()
}

// move gives a job another node.
func (h *hosts) move(ctx context.Context, q api.MoveRequest) (master.Moved, error) {
	id, addr, err := h.s.peers.Find(q.Node)
	if err != nil {
		return master.Moved{}, err
	}
	moved, err := h.locator().Move(ctx, q.Job, addr)
	if err != nil {
		return moved, err
	}
	by, _ := state.ActorOf(ctx)
	return moved, h.s.jobs.Audit(ctx, state.JobMoved, "", state.AuditDetail{Actor: by, Node: id, Data: q.Job})
}

// submitNode returns the state.Submit.Node of the jobs that this node accepts.
func (s *Server) submitNode() string {
	if s.Config.Role == config.Master {
		return ""
	}
	return s.Raft.Addr()
}
