package doctorcmd

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/certs"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/appliance/doctor"
	"seikan/appliance/support"
	"seikan/appliance/unit"
	"seikan/db/state"
)

// secrets returns the secrets of the examined nodes and, with the packages, of every node configured on this
// host, since their logs are in the bundle, too.
func (g gatherer) secrets() (out []string) {
	nodes := slices.Clone(g.nodes)
	if installed.Packages.Owns(g.cfg.Dir) {
		for _, role := range unit.Roles {
			u, _ := installed.Packages.Directories(installed.Packages.Config, role)
			nodes = append(nodes, installed.Node{Options: config.Options{Home: g.nodes[0].Options.Home, Executable: g.t.Executable(), Role: role,
				Env: u.Env()}})
		}
		for _, name := range installed.Packages.Instances() {
			if o, _, ok := installed.Packages.InstanceOptions(config.Options{Executable: g.t.Executable()}, name); ok {
				nodes = append(nodes, installed.Node{Options: o})
			}
		}
	}
	for _, n := range nodes {
		cfg, _ := config.Load(n.Options)
		out = append(out, support.Secrets(cfg)...)
	}
	return out
}

// clientView returns the configuration of a client for the members of a node's configuration.
func clientView(c *config.Config) *config.Config {
	view := *c
	view.Role = config.Client
	if len(c.Network.Members) > 0 {
		view.Client.Members = slices.Clone(c.Network.Members)
	}
	return &view
}

// newest creates a client for the nodes that answered.
func newest(c *config.Config, nodes []doctor.Node) (*api.Client, error) {
	view := *c
	view.Client = config.ClientSettings{ClusterName: c.ClusterName}
	for _, n := range nodes {
		if m, err := config.ParseMember(n.Addr); err == nil && n.Err == "" {
			view.Client.Members = append(view.Client.Members, m)
		}
	}
	return api.NewClient(&view, slog.New(slog.DiscardHandler))
}

// jobs adds the newest jobs, and the last failed ones with their job files, without secrets.
func (g gatherer) jobs(ctx context.Context, b connect.JobStore) {
	rows, _, err := b.Jobs(ctx, state.Filter{}, "", recentJobs)
	views := make([]jobview.Job, 0, len(rows))
	failed := 0
	for _, j := range rows {
		v, verr := jobview.Summary(ctx, b, j)
		err = errors.Join(err, verr)
		views = append(views, v)
		if j.Status != state.Failed || failed == failedJobs {
			continue
		}
		failed++
		full, verr := jobview.Full(ctx, b, j.ID)
		g.addJSON("jobs/"+j.ID+".json", "a failed job", full, verr)
		if j, verr := b.Job(ctx, j.ID); verr == nil {
			var text bytes.Buffer
			err := json.Indent(&text, []byte(j.Text), "", "  ")
			g.b.Add("jobs/"+j.ID+".job.json", "its job file, without the values of secret options", text.Bytes(), err)
		}
	}
	g.addJSON("cluster/jobs.json", "the newest jobs", views, err)
}

// maxText is the size limit of one file, bytes. Of a larger one, the end is kept.
const maxText = 4 << 20

// node adds the goroutines and the metrics of a node.
func (g gatherer) node(ctx context.Context, n doctor.Node) {
	if n.Err != "" {
		return
	}
	name := strings.NewReplacer(":", "_", "[", "", "]", "").Replace(n.Addr)
	v2 := ""
	if _, port, err := net.SplitHostPort(n.About.HTTP); err == nil {
		host, _, _ := net.SplitHostPort(n.Addr)
		v2 = net.JoinHostPort(host, port) + g.cfg.HTTP.ContextPath
	}
	text, err := g.fetch(ctx, n.Addr+"/metrics")
	g.b.Add("nodes/"+name+"/metrics.txt", "metrics", text, err)
	text, err = g.fetch(ctx, n.Addr+"/hazelcast/rest/maps/thread-dump")
	if err != nil && v2 != "" { // REST V1 may be off
		text, err = g.fetch(ctx, v2+"/thread-dump")
	}
	g.b.Add("nodes/"+name+"/goroutines.json", "stacks of all goroutines", text, err)
}

// fetch reads a page of a node.
func (g gatherer) fetch(ctx context.Context, page string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	scheme := "http://"
	transport := &http.Transport{DisableKeepAlives: true}
	if g.cfg.TLS.On() || certs.FolderOf(g.cfg.StateDir).Active() {
		scheme = "https://"
		transport.TLSClientConfig = &tls.Config{MinVersion: tls.VersionTLS12, InsecureSkipVerify: true} // the proof is only valid for this page
		if pair, err := tls.LoadX509KeyPair(g.cfg.TLS.Cert, g.cfg.TLS.Key); err == nil {
			transport.TLSClientConfig.Certificates = []tls.Certificate{pair}
		}
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, scheme+page, nil)
	if err != nil {
		return nil, err
	}
	if c, err := api.NewClient(clientView(g.cfg), slog.New(slog.DiscardHandler)); err == nil { // else the node says if it needs a login
		c.Sign(r, r.URL.Path, nil)
	}
	got, err := (&http.Client{Transport: transport}).Do(r)
	if err != nil {
		return nil, err
	}
	defer got.Body.Close()
	text, err := io.ReadAll(io.LimitReader(got.Body, maxText))
	if err == nil && got.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("HTTP status %d: %s", got.StatusCode, bytes.TrimSpace(text[:min(len(text), 300)]))
	}
	return text, err
}

// maxLogs is the size limit of all logs together, bytes.
const maxLogs = 64 << 20

// logDir is a directory of logs and the directory of its files in the bundle.
type logDir struct{ dir, under string }

// logDirs returns the log directories of the examined nodes and, with the packages, of every unit that ever
// ran: the logs of a disabled one may explain the problems of another.
func (g gatherer) logDirs() (out []logDir) {
	add := func(dir, under string) {
		if !slices.ContainsFunc(out, func(d logDir) bool { return d.dir == dir }) {
			out = append(out, logDir{dir, under})
		}
	}
	if installed.Packages.Owns(g.cfg.Dir) {
		add(installed.Packages.Logs, "logs")
		entries, _ := os.ReadDir(installed.Packages.Logs) // an error appears again when the files are read
		for _, e := range entries {
			if e.IsDir() {
				add(filepath.Join(installed.Packages.Logs, e.Name()), "logs/"+e.Name())
			}
		}
	}
	for _, n := range g.nodes {
		cfg, _ := config.Load(n.Options)
		add(cfg.Logs.Dir, g.of(n, "logs"))
	}
	return out
}

// logs adds the log files written since a time, newest first.
func (g gatherer) logs(dirs []logDir, since time.Time) {
	type file struct {
		os.FileInfo
		path, name string
	}
	var files []file
	for _, d := range dirs {
		entries, err := os.ReadDir(d.dir)
		if err != nil {
			g.b.Add(d.under, "", nil, err)
		}
		for _, e := range entries {
			if info, err := e.Info(); err == nil && info.Mode().IsRegular() && info.ModTime().After(since) {
				files = append(files, file{info, filepath.Join(d.dir, e.Name()), d.under + "/" + e.Name()})
			}
		}
	}
	slices.SortFunc(files, func(a, b file) int {
		return cmp.Or(b.ModTime().Compare(a.ModTime()), cmp.Compare(a.name, b.name))
	})
	left := maxLogs
	for i, f := range files {
		if left <= 0 {
			g.b.Add("logs", "", nil, fmt.Errorf("%s omitted: the newer ones reach the limit of %d MiB", terminal.Counted(len(files)-i, "older file"),
				maxLogs>>20))
			return
		}
		text, err := tail(f.path, maxText)
		left -= len(text)
		g.b.Add(f.name, "a log file, or its tail if it is large", text, err)
	}
}

// tail returns the last n bytes of a file, from the beginning of a line.
func tail(path string, n int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	skip := max(info.Size()-n, 0)
	text, err := io.ReadAll(io.NewSectionReader(f, skip, n))
	if skip > 0 {
		_, text, _ = bytes.Cut(text, []byte("\n"))
	}
	return text, err
}

// system adds information about the operating system.
func (g gatherer) system(ctx context.Context) {
	for _, f := range []struct{ path, about string }{{"/proc/meminfo", "memory"}, {"/proc/loadavg", "load"}, {"/proc/self/mountinfo", "mounts"}, {"/etc/os-release", "the system"}} {
		text, err := os.ReadFile(f.path)
		g.b.Add("system/"+filepath.Base(f.path), f.about, text, err)
	}
	for _, c := range []struct {
		name, about string
		argv        []string
	}{
		{"units.txt", "status of the systemd units", []string{"systemctl", "show", "--no-pager", "--property=Id,LoadState,ActiveState,SubState,UnitFileState,Result,NRestarts,ExecMainPID,ExecMainStatus,ActiveEnterTimestamp,StatusText,MemoryCurrent,MemoryPeak,MemoryMax,LimitNOFILE,DropInPaths", "seikan*"}},
		{"journal.txt", "journal of the systemd units", []string{"journalctl", "--no-pager", "-o", "short-iso", "-n", "20000", "-u", "seikan*"}},
		{"sockets.txt", "listening sockets", []string{"ss", "-ltnp"}},
	} {
		if _, err := exec.LookPath(c.argv[0]); err != nil {
			g.b.Add("system/"+c.name, "", nil, err)
			continue
		}
		running, cancel := context.WithTimeout(ctx, 20*time.Second)
		text, err := exec.CommandContext(running, c.argv[0], c.argv[1:]...).CombinedOutput()
		cancel()
		g.b.Add("system/"+c.name, c.about, text[max(len(text)-maxText, 0):], err)
	}
}

func versionText(program terminal.Build) []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, "seikan %s (%s) %s %s/%s\n%d processors\n", program.Version, program.Commit, runtime.Version(), runtime.GOOS, runtime.GOARCH, runtime.NumCPU())
	if text, err := os.ReadFile("/proc/version"); err == nil {
		b.Write(text)
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range info.Deps {
			fmt.Fprintf(&b, "%s %s\n", m.Path, m.Version)
		}
	}
	return b.Bytes()
}
