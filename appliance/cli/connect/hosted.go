package connect

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"time"

	"seikan/appliance/cli/terminal"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
)

// askHostedWithin limits the delay of the error about a misspelled plugin while the cluster is down.
const askHostedWithin = 3 * time.Second

// CheckForCluster is plan.Check for a job that a cluster will run. It asks the cluster about the plugins that this host lacks.
func CheckForCluster(ctx context.Context, t *terminal.Terminal, p Target, file *job.File) error {
	local := plan.Check(file)
	foreign := plan.ForeignPlugins(file)
	if local == nil || len(foreign) == 0 {
		return local
	}
	ctx, cancel := context.WithTimeout(ctx, askHostedWithin)
	defer cancel()
	c, _, err := Dial(ctx, t, p, slog.New(slog.DiscardHandler))
	if err != nil {
		return local
	}
	about, err := c.Connect(ctx)
	if err != nil {
		return local
	}
	problems := submit.Review(file, func(name string) bool {
		return slices.ContainsFunc(about.Hosted, func(allowed string) bool { return strings.EqualFold(allowed, name) })
	})
	for i, d := range problems {
		isForeign := slices.ContainsFunc(foreign, func(f plan.ForeignPlugin) bool { return f.Pos == d.Pos })
		if isForeign && d.Code == submit.CodeUnknownPlugin && d.Suggestion() == "" {
			problems[i].Help = "to run it from a jar, copy the jar to $SEATUNNEL_HOME/connectors on the workers, add the plugin to " +
				"seatunnel.seikan.hosted-connectors.allow in seatunnel.yaml on every node, and restart the nodes"
			problems[i].HelpParts = ""
		}
	}
	return problems.Err()
}
