package connection

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/cloud"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/submit"
	"seikan/engine/manage/wording"
	"seikan/engine/plugin"
	"seikan/engine/plugin/pathguard"
)

// Result is the test of a connection from one node.
type Result struct {
	Node       string        `json:"node"`             // its address
	System     string        `json:"system,omitempty"` // what answered, with its version
	TookMS     int64         `json:"took_ms"`
	Error      string        `json:"error,omitempty"`
	ErrorParts advice.Packed `json:"error_parts,omitempty" jsonschema:"-"`
	// LoginRejected indicates that a database answered, and did not accept the user or the password.
	LoginRejected bool `json:"login_rejected,omitempty"`
	// Tables is how many tables, topics or files the test saw. With MoreTables, there are more than that.
	Tables     int  `json:"tables,omitempty"`
	MoreTables bool `json:"more_tables,omitempty"`
	// Identity names the cloud identities that the test has used.
	Identity string `json:"identity,omitempty"`
}

// ProbeTimeout limits the test of a connection.
const ProbeTimeout = 15 * time.Second

// Test tests a stored connection from all nodes and records the result.
func (s *Service) Test(ctx context.Context, name string) (out Outcome, err error) {
	c, err := s.Jobs.Connection(ctx, name)
	if err = cmp.Or(err, state.CallerOf(ctx).Check(c.Owned())); err != nil {
		return out, err
	}
	out.Results, err = s.Everywhere(ctx, c)
	if err != nil {
		return out, err
	}
	c.Problem = out.Problem()
	return out, s.Jobs.NoteConnectionTest(ctx, c)
}

// Probe tests a connection from this process.
func (s *Service) Probe(ctx context.Context, c state.Connection, guard pathguard.Paths) Result {
	ctx, cancel := context.WithTimeout(ctx, ProbeTimeout)
	defer cancel()
	spec, values, err := s.resolved(ctx, c)
	if err != nil {
		return Result{Error: err.Error()}
	}
	factory, _ := plugin.FindSource(spec.Name)
	block := asBlock(spec, values)
	ctx, used := cloud.WithIdentities(ctx)
	began := time.Now()
	if factory.Spec.Find("path") != nil {
		block.Put("path", "/")
	}
	var found plugin.Connection
	options, problems := factory.Spec.ForConnection().Parse(block)
	if err = problems.Err(); err == nil {
		common := jobs.Host{Services: plugin.Services{Guard: guard}}.Plugins()
		common.Env = conf.ObjectOf()
		found, err = factory.Connect(ctx, common, options, "")
	}
	out := Result{System: found.System, TookMS: time.Since(began).Milliseconds(), Tables: len(found.Tables), MoreTables: found.More}
	out.Identity = strings.Join(used.Names(), "; ")
	switch {
	case err == nil:
	case ctx.Err() != nil:
		reason := advice.New("no answer within %s", ProbeTimeout)
		out.Error = reason.Error()
		out.ErrorParts = advice.Pack(reason)
	default:
		reason := Explain(err, block)
		out.Error = reason.Error()
		out.ErrorParts = advice.Pack(reason)
		out.LoginRejected = cause.Of(err).Code == cause.LoginRejected
	}
	return out
}

// Explain returns why a block cannot connect, without its secrets, for someone who has the block in view.
func Explain(err error, block *conf.Node) *advice.Message {
	m := advice.Of(err)
	if at, ok := errors.AsType[conf.Diagnostic](err); ok {
		m = wording.Brief(at.Parts().Excerpt(at.Message))
	}
	if m.Error() == "" {
		return advice.New("the connection failed")
	}
	return withoutSecrets(m, block)
}

// withoutSecrets hides the secrets of a block in each part of a message. If a secret spans parts, the message loses its types.
func withoutSecrets(m *advice.Message, block *conf.Node) *advice.Message {
	text := submit.HideSecrets(m.Error(), block)
	if text == m.Error() {
		return m
	}
	out := &advice.Message{Kind: m.Kind, Text: m.Text, Rows: m.Rows}
	for _, arg := range m.Args {
		out.Args = append(out.Args, withoutSecrets(arg, block))
	}
	if out.Error() != text {
		return advice.Text(text)
	}
	return out
}
