package connection

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/submit"
)

// Request creates or changes a connection.
type Request struct {
	Name   string `json:"name"`
	Plugin string `json:"plugin,omitempty"` // required for a new connection
	// Options are merged into the stored ones, and null removes one. A masked or omitted secret keeps its value unless another option changes.
	Options map[string]any `json:"options"`
	Create  bool           `json:"create,omitempty"`  // refuse to change an existing connection
	Force   bool           `json:"force,omitempty"`   // save it even if the test fails
	DryRun  bool           `json:"dry_run,omitempty"` // only test it
	// Group replaces the group of the connection, and an empty one removes it. Without it, the group stays.
	Group *string `json:"group,omitempty"`
	// MoveJobs also gives the saved and running jobs that use the connection to Group.
	MoveJobs bool `json:"move_jobs,omitempty"`
}

// Outcome is the result of a test from all nodes.
type Outcome struct {
	Saved   bool     `json:"saved"`
	Results []Result `json:"results"`
}

// Problem returns the first error of the test, or "".
func (o Outcome) Problem() string {
	for _, r := range o.Results {
		if r.Error != "" {
			return r.Error
		}
	}
	return ""
}

const maxOptions = 64 << 10 // bytes

// Save tests a connection, and stores it if it works from all nodes. Jobs use it from their next attempt on.
func (s *Service) Save(ctx context.Context, r Request) (out Outcome, err error) {
	if err := submit.CheckName(r.Name); err != nil {
		return out, err
	}
	spec, old, err := s.current(ctx, r)
	if err != nil {
		return out, err
	}
	values, err := merge(spec, old, r.Options)
	if err != nil {
		return out, err
	}
	refers := withReferences(values) != nil
	if s.Admit != nil {
		parsed, _ := spec.Parse(values) // merge has checked them
		added := parsed.AddedAfter(release.Unreported)
		if refers {
			added = append(added, option.Addition{Key: "${secret:NAME}", Owner: "connection " + r.Name, Since: referencesSince})
		}
		if err := s.Admit(ctx, added); err != nil {
			return out, err
		}
	}
	var change state.GroupChange
	if r.Group != nil {
		if change, err = s.groupChange(ctx, GroupRequest{Names: []string{r.Name}, Group: *r.Group, MoveJobs: r.MoveJobs}); err != nil {
			return out, err
		}
	}
	sealer, err := s.Sealer()
	if err != nil {
		return out, err
	}
	shown := masked(spec, values)
	if refers {
		showReferences(shown, values)
		values.Put(referencesKey, true)
	}
	c := state.Connection{
		Name:   r.Name,
		Plugin: spec.Name,
		Shown:  string(conf.JSON(shown)),
		Sealed: sealer.SealText("connection "+r.Name, string(conf.JSON(values))),
	}
	if out.Results, err = s.Everywhere(ctx, c); err != nil {
		return out, err
	}
	c.Problem = out.Problem()
	out.Saved = !r.DryRun && (c.Problem == "" || r.Force)
	if out.Saved {
		return out, s.Jobs.SaveConnection(ctx, c, change)
	}
	return out, s.Jobs.NoteConnectionTest(ctx, c)
}

// current returns the type and the options of the connection that a request changes, as open does. A new one has no options.
func (s *Service) current(ctx context.Context, r Request) (*option.Spec, *conf.Node, error) {
	c, err := s.Jobs.Connection(ctx, r.Name)
	if errors.Is(err, state.ErrNotFound) {
		spec, err := typeOf(r.Plugin)
		return spec, conf.ObjectOf(), err
	}
	if err != nil {
		return nil, nil, err
	}
	spec, values, err := s.open(c)
	if errors.Is(err, job.ErrOtherKey) {
		spec, values, err = withoutLost(c, r)
	}
	if err != nil {
		return nil, nil, err
	}
	if r.Create {
		return nil, nil, submit.Conflict("connection %s exists; choose another name", r.Name)
	}
	if r.Plugin != "" {
		if asked, _ := typeOf(r.Plugin); asked == nil || asked.Name != spec.Name {
			return nil, nil, submit.Invalid("connection %s is for %s; its type cannot be changed", r.Name, spec.Name)
		}
	}
	return spec, values, nil
}

// asBlock returns the options as the block of a job file, which shares their fields.
func asBlock(spec *option.Spec, values *conf.Node) *conf.Node {
	fields := append(slices.Clone(values.Fields), conf.Entry("plugin_name", spec.Name))
	return &conf.Node{Kind: conf.Object, Fields: fields}
}

// masked returns a copy of the options with their secrets masked.
func masked(spec *option.Spec, values *conf.Node) *conf.Node {
	out := submit.Redact(asBlock(spec, values))
	out.Remove("plugin_name")
	return out
}

// merge applies changes to the options of a connection, and checks the result.
func merge(spec *option.Spec, old *conf.Node, changes map[string]any) (*conf.Node, error) {
	text, err := json.Marshal(changes)
	if err != nil || len(text) > maxOptions || changes == nil {
		return nil, submit.Invalid("expected options of at most %d KiB", maxOptions>>10)
	}
	given, err := conf.ParseJSON("connection", text)
	if err != nil {
		return nil, submit.Invalid("%v", err)
	}
	values := masked(spec, old)
	if old.Get(referencesKey) != nil {
		values.Remove(referencesKey)
		showReferences(values, old)
	}
	for _, f := range given.Fields {
		switch o := spec.Find(f.Key); {
		case o == nil:
			var keys []string
			for _, known := range spec.Options {
				keys = append(keys, known.Key)
			}
			return nil, submit.Invalid("unknown option %.70q: a connection for %s has %s",
				f.Key, spec.Name, strings.Join(keys, ", "))
		case f.Value.Kind == conf.Null:
			values.Remove(o.Key)
		case o.Type == option.Map:
			values.Put(o.Key, option.Inline(f.Value, conf.Object))
		default:
			values.Put(o.Key, f.Value)
		}
	}
	// Unmask fills in the secrets of values, whose fields the block shares.
	edited := &job.File{Source: []*conf.Node{asBlock(spec, values)}}
	before := &job.File{Source: []*conf.Node{asBlock(spec, old)}}
	problems := submit.Unmask(edited, before)
	_, invalid := spec.Parse(values)
	for _, p := range append(problems, invalid...) {
		if !p.Warning {
			return nil, submit.Invalid("%s", p.MessageParts.In(submit.HideSecrets(p.Message, asBlock(spec, values))))
		}
	}
	if err := checkFormerText(old, given, values); err != nil {
		return nil, err
	}
	return values, checkReferences(spec, values)
}
