package connect

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"seikan/appliance/api"
	"seikan/appliance/cli/terminal"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/savedjob"
)

// Ask sends one request to the cluster.
func Ask[Q, A any](ctx context.Context, t *terminal.Terminal, p Target, method api.Method[Q, A], request Q, response *A) error {
	c, _, err := Dial(ctx, t, p, slog.New(terminal.NewLogHandler(t, slog.LevelWarn)))
	if err != nil {
		return err
	}
	return method.Call(ctx, c, request, response)
}

// NeedsTriggers reports whether a node of release 0.2.0 would ignore a part of a request.
func NeedsTriggers(r savedjob.Request) bool {
	root, err := conf.ParseJSON("job.json", []byte(r.Resolved))
	hasParameters := err == nil && root.Lookup("env."+job.ParametersKey) != nil
	return hasParameters || len(r.Additions()) > 0
}

// CheckNodeKnows fails if the node that answers would ignore a part of a request.
func CheckNodeKnows(ctx context.Context, t *terminal.Terminal, p Target, r savedjob.Request) error {
	if !NeedsTriggers(r) && !r.DryRun && r.Plan == "" && len(r.Delete) == 0 {
		return nil
	}
	return NewerNode(Ask(ctx, t, p, api.MethodSavedTriggers, api.Empty{}, nil))
}

// NewerNode explains the error of a node that does not know the method saved.triggers.
func NewerNode(err error) error {
	if errors.Is(err, api.ErrRequest) {
		return errors.New("plans, parameters, labels and these settings require release 0.3.0 on all nodes; upgrade them first")
	}
	return err
}

// Tell returns a function that calls a method of the cluster with a name, and prints result with that name.
func Tell(
	t *terminal.Terminal, p *Target, output *string, method api.Method[string, api.Empty], result string,
) func(context.Context, string) error {
	return func(ctx context.Context, name string) error {
		if err := Ask(ctx, t, *p, method, name, nil); err != nil {
			return err
		}
		return terminal.PrintResult(t, *output, fmt.Sprintf(result, name))
	}
}
