package submit

import (
	"slices"
	"strings"
	"sync/atomic"

	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// HostedGrants has the groups that may use each hosted plugin on a node, by the plugin's name in any case.
type HostedGrants map[string][]string

// everyone stands for all who may submit jobs, with or without a group.
const everyone = "*"

// CodeUnknownPlugin is the code of the diagnostic about a plugin that this process cannot run.
const CodeUnknownPlugin = "CFG-081"

var nodeGrants atomic.Value // like the registry of plugins, they hold for the process

// SetNodeGrants sets what NodeGrants returns.
func SetNodeGrants(g HostedGrants) { nodeGrants.Store(g) }

// NodeGrants returns the grants of the node in this process. By default, they allow nothing.
func NodeGrants() HostedGrants {
	g, _ := nodeGrants.Load().(HostedGrants)
	return g
}

func (g HostedGrants) groupsOf(name string) []string {
	name = strings.ToLower(name) // as the registry compares names
	for listed, groups := range g {
		if lower := strings.ToLower(listed); lower == name {
			return groups
		}
	}
	return nil
}

// Allows reports whether anyone may use a plugin.
func (g HostedGrants) Allows(name string) bool { return len(g.groupsOf(name)) > 0 }

// UsesGroups reports whether a plugin is reserved for some groups.
func (g HostedGrants) UsesGroups() bool {
	for _, groups := range g {
		if !slices.Contains(groups, everyone) {
			return true
		}
	}
	return false
}

// Permits reports whether a caller may use all of some plugins.
func (g HostedGrants) Permits(c state.Caller, plugins ...plan.ForeignPlugin) bool {
	return !slices.ContainsFunc(plugins, func(p plan.ForeignPlugin) bool {
		groups := g.groupsOf(p.Name)
		return !slices.Contains(groups, everyone) && !slices.ContainsFunc(groups, c.May)
	})
}

// Check returns a state.ErrForbidden unless a caller may use a plugin. It leaves an unknown name to the planner.
func (g HostedGrants) Check(c state.Caller, p plan.ForeignPlugin) error {
	switch {
	case g.Permits(c, p):
		return nil
	case g.Allows(p.Name):
		return refuse(state.ErrForbidden, "the hosted connector %s is reserved for the groups [%s]; sign in as a member, or ask an admin to add "+
			"your group to seatunnel.seikan.hosted-connectors.allow in seatunnel.yaml", p.Name, strings.Join(g.groupsOf(p.Name), ", "))
	case plugin.FindHosted(p.Kind, p.Name) != nil:
		return refuse(state.ErrForbidden, "the hosted connector %s is not allowed; add it to seatunnel.seikan.hosted-connectors.allow "+
			"in seatunnel.yaml, and restart the node", p.Name)
	}
	return nil
}

// CheckJob returns a state.ErrConflict if a job of a group has a plugin that is reserved for others.
func (g HostedGrants) CheckJob(group string, plugins []plan.ForeignPlugin) error {
	for _, p := range plugins {
		if g.Allows(p.Name) && !g.Permits(state.MemberOf(group), p) {
			return Conflict("the hosted connector %s is reserved for the groups [%s], and the job belongs to none of them; change the group of "+
				"the job, or seatunnel.seikan.hosted-connectors.allow in seatunnel.yaml", p.Name, strings.Join(g.groupsOf(p.Name), ", "))
		}
	}
	return nil
}

// GroupOfJob is state.Caller.GroupOfJob for a job that may have hosted plugins. A job that would be open takes the first group of the
// caller that may use all of them, so that nobody else can start or change it.
func (g HostedGrants) GroupOfJob(c state.Caller, j state.Owned, requested *string, used []state.Owned, plugins []plan.ForeignPlugin) (string, error) {
	group, err := c.GroupOfJob(j, requested, used)
	if err != nil {
		return "", err
	}
	candidates := []string{group}
	for _, p := range plugins {
		if err := g.Check(c, p); err != nil {
			return "", err
		}
		if group == "" && requested == nil {
			candidates = append(candidates, g.groupsOf(p.Name)...)
		}
	}
	for _, candidate := range candidates {
		if c.May(candidate) && g.CheckJob(candidate, plugins) == nil {
			return candidate, nil
		}
	}
	return "", g.CheckJob(group, plugins)
}

// Review is plan.Review for a cluster: it accepts the hosted plugins that are allowed, even if only other nodes have their jars.
func Review(file *job.File, allows func(name string) bool) conf.Diagnostics {
	problems := plan.Review(file)
	for _, p := range plan.ForeignPlugins(file) {
		if allows(p.Name) {
			problems = slices.DeleteFunc(problems, func(d conf.Diagnostic) bool { return d.Code == CodeUnknownPlugin && d.Pos == p.Pos })
		}
	}
	return problems
}
