// Package connection manages named connections: sets of a connector's options that jobs refer to by name. The console,
// the API and the command line all use [Service].
//
// Start reading at [Service.Save] in save.go. probe.go tests a connection, and [Service.Find] gives it to a job.
// reference.go resolves ${secret:NAME}.
//
// A secret must never be stored unsealed or appear in a [View] or in an error, and a stored secret must never be sent
// to a changed address.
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
	"seikan/engine/foundation/advice"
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
	// ReadSecret returns the present value of ${secret:NAME} on this machine.
	ReadSecret func(ctx context.Context, name string) (string, error)
	// Everywhere calls Probe on each node that runs tasks.
	Everywhere func(context.Context, state.Connection) ([]Result, error)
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
	Group    string         `json:"group,omitempty"`   // only its members and admins can use the connection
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
		v := View{
			Name:     c.Name,
			Plugin:   c.Plugin,
			UsedBy:   append([]string{}, users[c.Name]...),
			SavedBy:  c.Owner,
			SavedMS:  c.ChangedMS,
			TestedMS: c.TestedMS,
			Problem:  c.Problem,
			Group:    c.Group,
		}
		if err := json.Unmarshal([]byte(c.Shown), &v.Options); err != nil {
			return nil, fmt.Errorf("read connection %s: %w", c.Name, err)
		}
		if spec, err := typeOf(c.Plugin); err == nil {
			v.Address = addressIn(v.Options[spec.Options[0].Key])
		}
		out[i] = v
	}
	return out, nil
}

// addressIn returns the address in the first option of a connection: a text, a list of hosts, or a catalog's properties.
func addressIn(value any) string {
	switch v := value.(type) {
	case []any:
		if len(v) > 0 {
			value = v[0]
		}
	case map[string]any:
		value = cmp.Or(v["uri"], v["warehouse"])
	}
	address, _ := value.(string)
	return address
}

// usersOf returns the names of the saved and running jobs that use each connection.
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

// runLimit is an option of every kind of connection. The master reads it, and no plugin gets it.
var runLimit = option.Option{Key: state.RunLimitOption, Type: option.Int, Min: 1, Max: 100_000, Group: option.Connection, Since: "0.5.0",
	Doc: runLimitDoc}

var runLimitDoc = advice.Define("How many batch runs of a cluster may use the connection at once. The others wait in order.")

// Types describes the options of each kind of connection.
func Types() (out []*option.Spec) {
	for _, spec := range plugin.Specs("source") {
		factory, _ := plugin.FindSource(spec.Name)
		if factory.Connect != nil && spec.ConnectionOf == "" && len(spec.Shared().Options) > 0 {
			shared := spec.Shared()
			shared.Options = append(shared.Options, runLimit)
			out = append(out, shared)
		}
	}
	return out
}

// typeOf returns the options of the kind of connection that a plugin uses.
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

// Find returns a connection with its secrets, and reads those that it refers to. It is a plugin.Services.FindConnection.
// A caller outside the connection's group gets a state.ErrForbidden.
func (s *Service) Find(ctx context.Context, name string) (*option.Spec, *conf.Node, error) {
	c, err := s.stored(ctx, name)
	if err != nil {
		return nil, nil, err
	}
	return s.resolved(ctx, c)
}

var createInCluster = advice.Define("%s", advice.New("an admin can create it in the console, or with seikan connection set -m cluster").
	For(advice.Console, "an admin can add it under Connections"))

// stored returns a connection that the caller of ctx may use.
func (s *Service) stored(ctx context.Context, name string) (state.Connection, error) {
	c, err := s.Jobs.Connection(ctx, name)
	switch {
	case errors.Is(err, state.ErrNotFound) && s.Admit == nil:
		return c, retry.Permanent(fmt.Errorf("%w on this machine; create it with seikan connection set", err))
	case errors.Is(err, state.ErrNotFound):
		return c, retry.Permanent(advice.Errorf("%w in the cluster; %s", err, advice.Text(createInCluster)))
	case err != nil:
		return c, err
	}
	if err := state.CallerOf(ctx).Check(c.Owned()); err != nil {
		return state.Connection{}, retry.Permanent(err)
	}
	return c, nil
}

// resolved returns the plugin's options of a stored connection, with values in place of its references.
func (s *Service) resolved(ctx context.Context, c state.Connection) (*option.Spec, *conf.Node, error) {
	spec, values, err := s.open(c)
	if err != nil {
		return nil, nil, err
	}
	values.Remove(runLimit.Key)
	if values.Get(referencesKey) == nil {
		return spec, values, nil
	}
	values.Remove(referencesKey)
	if err := resolve(ctx, values, s.ReadSecret); err != nil {
		return nil, nil, fmt.Errorf("connection %s: %w", c.Name, err)
	}
	return spec, values, nil
}

// open returns the options of a connection as they are sealed, with referencesKey if they have references.
func (s *Service) open(c state.Connection) (*option.Spec, *conf.Node, error) {
	spec, err := typeOf(c.Plugin)
	if err != nil {
		return nil, nil, err
	}
	sealer, err := s.Sealer()
	if err != nil {
		return nil, nil, err
	}
	text, err := sealer.OpenText("connection "+c.Name, c.Sealed)
	if err != nil {
		return nil, nil, err
	}
	values, err := conf.ParseJSON("connection", []byte(text))
	if err == nil && text == c.Sealed && values.Get(referencesKey) != nil { // Save has not seen it
		return nil, nil, submit.Invalid("connection %s refers to secrets, but is not sealed", c.Name)
	}
	return spec, values, err
}

// Remove deletes a connection that no saved or running job uses.
func (s *Service) Remove(ctx context.Context, name string) error {
	users, err := usersOf(ctx, s.Jobs)
	if err != nil {
		return err
	}
	if jobs := users[name]; len(jobs) > 0 {
		return submit.Conflict("connection %s is used by %s; change or remove these jobs first",
			name, strings.Join(jobs[:min(len(jobs), 20)], ", "))
	}
	return s.Jobs.RemoveConnection(ctx, name)
}
