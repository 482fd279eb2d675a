package cli

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"seikan/appliance/config"
	"seikan/engine/connector/hosted"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// hostAsUser allows all installed connectors, because a local job has the rights of the person who runs it. jvm is -DJvmOption.
func hostAsUser(t *terminal, jvm string) {
	hosted.Configure(sync.OnceValue(func() hosted.Settings {
		cfg, _ := config.Load(config.Options{Role: config.Client, JVMOption: jvm, Executable: t.executable()}) // seikan config check reports its problems
		return hosted.Settings{JavaOptions: cfg.JVM.Hosted, HeapBytes: cfg.Hosted.HeapBytes}
	}))
}

// hostAsNode allows only the connectors that the administrator has listed.
func hostAsNode(cfg *config.Config) {
	grants := submit.HostedGrants(cfg.Hosted.Allow)
	submit.SetNodeGrants(grants)
	hosted.Configure(func() hosted.Settings {
		return hosted.Settings{JavaOptions: cfg.JVM.Hosted, HeapBytes: cfg.Hosted.HeapBytes, Allows: grants.Allows}
	})
}

// askHostedWithin limits the delay of the error about a misspelled plugin while the cluster is down.
const askHostedWithin = 3 * time.Second

// checkForCluster is plan.Check for a job that a cluster will run. It asks the cluster about the plugins that this host lacks.
func checkForCluster(ctx context.Context, t *terminal, p clusterTarget, file *job.File) error {
	local := plan.Check(file)
	foreign := plan.ForeignPlugins(file)
	if local == nil || len(foreign) == 0 {
		return local
	}
	ctx, cancel := context.WithTimeout(ctx, askHostedWithin)
	defer cancel()
	c, _, err := dial(ctx, t, p, slog.New(slog.DiscardHandler))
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

// describeHosted prints the jar of a plugin in a plan, if it has one.
func describeHosted(w io.Writer, h *plugin.Hosted) {
	if h != nil {
		fmt.Fprintf(w, "      hosted: %s\n", withoutControls(filepath.Base(h.Jar)))
	}
}

// handsOver reports whether a run has a hosted sink, whose rows are not known to be written.
func handsOver(plugins []report.HostedPlugin) bool {
	return slices.ContainsFunc(plugins, func(h report.HostedPlugin) bool { return h.Kind == "sink" })
}

// writtenBy returns the word for the rows that the sinks of a run have taken.
func writtenBy(plugins []report.HostedPlugin) string {
	if handsOver(plugins) {
		return "handed over"
	}
	return "written"
}

// writeHosted names the jars of a run.
func writeHosted(b *strings.Builder, r report.Report) {
	var lines []string
	for _, h := range r.Hosted {
		lines = append(lines, withoutControls(fmt.Sprintf("Hosted %s %s: %s, SHA-256 %s", h.Kind, h.Name, h.Jar, h.SHA256)))
	}
	if len(lines) > 0 {
		fmt.Fprintf(b, "\n%s\nGuarantee: %s\n", strings.Join(slices.Compact(slices.Sorted(slices.Values(lines))), "\n"), plan.NotVerified)
	}
}
