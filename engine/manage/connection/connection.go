// Package connection manages named connections: sets of a connector's options that jobs refer to by name. The console, the API and
// the command line all use Service.
package connection

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
)

// Service manages the connections of a cluster, or of a user in local mode.
type Service struct {
	Jobs   *state.Jobs
	Sealer func() (*job.Sealer, error)
	// Everywhere calls Probe on each node that runs tasks.
	Everywhere func(context.Context, state.Connection) ([]Result, error)
	// Upgraded returns an error while a node cannot use connections; nil in local mode.
	Upgraded func(context.Context) error
	// Admit returns an error while a node would ignore one of the options; nil in local mode.
	Admit func(context.Context, []option.Addition) error
}

// View is a connection without its secrets.
type View struct {
	Name     string         `json:"name"`
	Plugin   string         `json:"plugin"`
	Address  string         `json:"address"`
	Options  map[string]any `json:"options"` // secrets masked
	UsedBy   []string       `json:"used_by"` // saved and running jobs
	SavedBy  string         `json:"saved_by"`
	SavedMS  int64          `json:"saved_ms"`
	TestedMS int64          `json:"tested_ms"`
	Problem  string         `json:"problem,omitempty"` // why the last test failed
}

// List returns all connections by name.
func List(ctx context.Context, jobs *state.Jobs) ([]View, error) {
	rows, err := jobs.Connections(ctx)
	out := make([]View, len(rows))
	if len(rows) == 0 {
		return out, err
	}
	users, err := usersOf(ctx, jobs)
	if err != nil {
		return nil, err
	}
	for i, c := range rows {
		v := View{Name: c.Name, Plugin: c.Plugin, UsedBy: append([]string{}, users[c.Name]...), SavedBy: c.Owner, SavedMS: c.ChangedMS, TestedMS: c.TestedMS, Problem: c.Problem}
		if err := json.Unmarshal([]byte(c.Shown), &v.Options); err != nil {
			return nil, fmt.Errorf("read connection %s: %w", c.Name, err)
		}
		if spec, err := typeOf(c.Plugin); err == nil {
			first := v.Options[spec.Options[0].Key]
			if hosts, _ := first.([]any); len(hosts) > 0 {
				first = hosts[0]
			} else if catalog, ok := first.(map[string]any); ok {
				first = cmp.Or(catalog["uri"], catalog["warehouse"])
			}
			v.Address, _ = first.(string)
		}
		out[i] = v
	}
	return out, nil
}

func usersOf(ctx context.Context, jobs *state.Jobs) (map[string][]string, error) {
	texts, err := jobs.TextsWithConnections(ctx)
	users := map[string][]string{}
	for _, t := range texts {
		file, err := job.Stored("job.json", []byte(t.Text), nil)
		if err != nil {
			return nil, fmt.Errorf("read job %s: %w", t.Name, err)
		}
		for _, name := range submit.Connections(file) {
			if !slices.Contains(users[name], t.Name) {
				users[name] = append(users[name], t.Name)
			}
		}
	}
	return users, err
}

// Types describes the options of each kind of connection.
func Types() (out []*option.Spec) {
	for _, spec := range plugin.Specs("source") {
		if f, _ := plugin.FindSource(spec.Name); f.Connect != nil && spec.ConnectionOf == "" && len(spec.Shared().Options) > 0 {
			out = append(out, spec.Shared())
		}
	}
	return out
}

func typeOf(name string) (*option.Spec, error) {
	if spec := plugin.FindSpec("source", name); spec != nil {
		name = cmp.Or(spec.ConnectionOf, spec.Name)
	}
	var names []string
	for _, spec := range Types() {
		names = append(names, spec.Name)
		if spec.Name == name {
			return spec, nil
		}
	}
	return nil, submit.Invalid("unknown type of connection %.70q: expected one of %s", name, strings.Join(names, ", "))
}

// Find returns a connection with its secrets. It is a plugin.Job.FindConnection.
func (s *Service) Find(ctx context.Context, name string) (*option.Spec, *conf.Node, error) {
	c, err := s.Jobs.Connection(ctx, name)
	switch {
	case errors.Is(err, state.ErrNotFound) && s.Upgraded == nil:
		return nil, nil, retry.Permanent(fmt.Errorf("%w on this machine; create it with seikan connection set", err))
	case errors.Is(err, state.ErrNotFound):
		return nil, nil, retry.Permanent(fmt.Errorf("%w in the cluster; an admin can create it in the console, or with seikan connection set -m cluster", err))
	case err != nil:
		return nil, nil, err
	}
	return s.open(c)
}

func (s *Service) open(c state.Connection) (*option.Spec, *conf.Node, error) {
	spec, unknown := typeOf(c.Plugin)
	sealer, err := s.Sealer()
	if err = cmp.Or(unknown, err); err != nil {
		return nil, nil, err
	}
	text, err := sealer.OpenText("connection "+c.Name, c.Sealed)
	if err != nil {
		return nil, nil, err
	}
	values, err := conf.ParseJSON("connection", []byte(text))
	return spec, values, err
}

// Remove deletes a connection that no saved or running job uses.
func (s *Service) Remove(ctx context.Context, name string) error {
	users, err := usersOf(ctx, s.Jobs)
	if err != nil {
		return err
	}
	if jobs := users[name]; len(jobs) > 0 {
		return submit.Conflict("connection %s is used by %s; change or remove these jobs first", name, strings.Join(jobs[:min(len(jobs), 20)], ", "))
	}
	return s.Jobs.RemoveConnection(ctx, name)
}
