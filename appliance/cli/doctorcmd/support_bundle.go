package doctorcmd

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/appliance/doctor"
	"seikan/appliance/support"
)

// SupportBundleCommand returns seikan support-bundle.
func SupportBundleCommand(t *terminal.Terminal) *cobra.Command {
	var g gatherer
	var home, role, instance, file string
	c := &cobra.Command{
		Use:   "support-bundle",
		Short: "Pack configuration, status and logs for support, without secrets",
		Long: "Support-bundle writes a .tar.gz with the effective configuration, versions, the findings of seikan doctor, the status of\n" +
			"the cluster, jobs, recent logs, goroutines and metrics of each node, the sizes of the state files and the status of the\n" +
			"systemd units. Values of secret options, and everything that looks like a secret, are masked. manifest.json lists the\n" +
			"content and what could not be collected. Read the files before you share them: they contain names of hosts, tables and jobs.",
		Example: "  seikan support-bundle\n  seikan support-bundle -f - | tar tz",
		Args:    cobra.NoArgs,
	}
	output := cmdline.OutputFlag(c)
	f := c.Flags()
	installed.NodeFlags(f, &home, &role, &instance)
	f.StringVarP(&file, "file", "f", "", "write to `FILE` instead of seikan-support-HOST-TIME.tar.gz; - means stdout")
	f.IntVar(&g.days, "days", 7, "include the logs of this many days")
	c.RunE = func(c *cobra.Command, _ []string) error {
		nodes, err := installed.Nodes(c.Context(), config.Options{Home: home, Role: config.Role(role), Executable: t.Executable()}, instance,
			c.Flags().Changed("instance"))
		if err != nil {
			return err
		}
		g.t, g.nodes = t, nodes
		return writeBundle(c.Context(), g, file, *output)
	}
	return c
}

func writeBundle(ctx context.Context, g gatherer, file, output string) (err error) {
	host, err := os.Hostname()
	if err != nil {
		host = "unknown"
	}
	now := time.Now()
	folder := "seikan-support-" + host + "-" + now.Format("20060102-150405")
	if file == "" {
		file = folder + ".tar.gz"
	}
	var to io.Writer = g.t.Out
	if file != "-" {
		f, err := os.OpenFile(file, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
		if err != nil {
			return fmt.Errorf("write the bundle: %w; choose another file with -f", err)
		}
		defer func() {
			if err = errors.Join(err, f.Close()); err != nil {
				_ = os.Remove(file) // an incomplete bundle is useless
			}
		}()
		to = f
	}
	g.cfg, _ = config.Load(g.nodes[0].Options)
	g.b = support.New(to, folder, host, g.t.Build.Version, now, support.NewScrubber(g.secrets()))
	g.gather(ctx)
	if err := errors.Join(ctx.Err(), g.b.Close()); err != nil {
		return err
	}
	switch {
	case file == "-":
	case output == "json":
		return terminal.PrintJSON(g.t, map[string]any{"file": file, "manifest": g.b.Manifest})
	default:
		fmt.Fprintf(g.t.Out, "%s: %s; %d could not be collected (see manifest.json)\n", file, terminal.Counted(len(g.b.Manifest.Files), "file"),
			len(g.b.Manifest.Missing))
	}
	return nil
}

// gatherer collects what goes into a bundle.
type gatherer struct {
	t     *terminal.Terminal
	nodes []installed.Node
	days  int
	cfg   *config.Config // of the first node; also used to reach the cluster
	b     *support.Bundle
}

func (g gatherer) gather(ctx context.Context) {
	g.b.Add("versions.txt", "this program, its modules, the system", versionText(g.t.Build), nil)
	for _, n := range g.nodes {
		g.configuration(n)
	}
	findings, err := examine(ctx, g.nodes, g.t.Build.Version)
	g.b.Add("doctor.txt", "seikan doctor --all", []byte(diagnosis(findings, true)), err)
	g.addJSON("doctor.json", "seikan doctor -o json", findings, nil)
	for _, n := range g.cluster(ctx) {
		g.node(ctx, n)
	}
	g.logs(g.logDirs(), time.Now().AddDate(0, 0, -g.days))
	g.system(ctx)
}

// of returns the name of a file about a node. If there are several nodes, each has a directory.
func (g gatherer) of(n installed.Node, name string) string {
	if len(g.nodes) == 1 {
		return name
	}
	return "units/" + n.Unit + "/" + name
}

// configuration adds the effective configuration of a node and the sizes of its state files.
func (g gatherer) configuration(n installed.Node) {
	cfg, problems := config.Load(n.Options)
	var settings bytes.Buffer
	quiet := terminal.New(nil, &settings, &settings)
	err := printSettings(quiet, cfg, "table")
	g.b.Add(g.of(n, "config/effective.txt"), "every setting and where it came from (seikan config check)", settings.Bytes(), err)
	if len(problems) > 0 {
		g.b.Add(g.of(n, "config/problems.txt"), "errors and warnings in the files", []byte(problems.Error()+"\n"), nil)
	}
	g.stateSizes(g.of(n, "state/files.txt"), cfg.StateDir)
}

func (g gatherer) addJSON(name, about string, v any, err error) {
	if err != nil {
		g.b.Add(name, about, nil, err)
		return
	}
	text, err := json.MarshalIndent(v, "", "  ")
	g.b.Add(name, about, append(text, '\n'), err)
}

// recentJobs is how many jobs are listed, failedJobs how many of them are shown in full.
const (
	recentJobs = 200
	failedJobs = 10
)

// cluster adds the status and jobs of the cluster and returns its nodes.
func (g gatherer) cluster(ctx context.Context) (nodes []doctor.Node) {
	cfg := g.cfg
	facts := doctor.Gather(ctx, doctor.Request{Config: clientView(cfg), Version: g.t.Build.Version})
	g.addJSON("cluster/nodes.json", "each node's view of itself and the cluster", facts.Nodes, nil)
	if facts.Status == nil {
		g.b.Add("cluster/status.json", "", nil, errors.New(facts.Down))
		return nil
	}
	g.addJSON("cluster/status.json", "seikan cluster status -o json", facts.Status, nil)
	c, err := newest(cfg, facts.Nodes)
	if err != nil {
		g.b.Add("cluster/jobs.json", "", nil, err)
		return facts.Nodes
	}
	g.jobs(ctx, connect.ClusterJobs{Client: c})
	return facts.Nodes
}

// stateSizes lists the files of the state directory, without their content.
func (g gatherer) stateSizes(name, dir string) {
	var b bytes.Buffer
	var total int64
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return nil // deleted in the meantime
		}
		total += info.Size()
		fmt.Fprintf(&b, "%12d  %s  %s\n", info.Size(), info.ModTime().UTC().Format(time.RFC3339), path)
		return nil
	})
	fmt.Fprintf(&b, "%12d  total\n", total)
	g.b.Add(name, "files of the state directory and their sizes", b.Bytes(), err)
}
