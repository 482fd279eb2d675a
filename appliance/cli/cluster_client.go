package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"sync"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/certs"
	"seikan/appliance/config"
	"seikan/appliance/unit"
	"seikan/db/raft"
	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/submit"
)

// clusterTarget is the cluster, or the node of it, that a command talks to.
type clusterTarget struct {
	cluster string // its name; "" is the one in hazelcast-client.yaml
	node    string // host:port of the only node to ask, or URLs; "" is any
	jvm     string // -DJvmOption
	compat  bool
	credentials
}

// clusterTargetFlags adds the flags that choose the cluster.
func clusterTargetFlags(c *cobra.Command) *clusterTarget {
	p := &clusterTarget{}
	c.PersistentFlags().StringVar(&p.cluster, "cluster", "", "`NAME` of the cluster (default: as in hazelcast-client.yaml)")
	c.PersistentFlags().StringVar(&p.node, "at", "", "ask the node at `HOST:PORT` (default: any node in hazelcast-client.yaml)")
	return p
}

// flags returns the flags that the user has given to choose the cluster, quoted for a shell.
func (p *clusterTarget) flags() (words []string) {
	for _, flag := range [][2]string{{"--cluster", p.cluster}, {"--at", p.node}, {"--token-file", p.tokenFile}, {"--cacert", p.ca}} {
		if name, value := flag[0], flag[1]; value != "" {
			words = append(words, name, shellWord(secret.Mask(value)))
		}
	}
	return words
}

// executable returns the path that the program was called by, since SEATUNNEL_HOME may be above it.
func (t *terminal) executable() string {
	if path, err := exec.LookPath(t.program); err == nil {
		if path, err = filepath.Abs(path); err == nil && filepath.Base(filepath.Dir(path)) == "bin" {
			return path
		}
	}
	path, err := os.Executable()
	if err != nil {
		return t.program
	}
	return path
}

// loadConfig reads the configuration and prints its errors and warnings. It returns false if there are errors.
func loadConfig(t *terminal, o config.Options) (*config.Config, bool) {
	o.Executable = t.executable()
	cfg, problems := config.Load(o)
	if len(problems) > 0 && (o.Role != config.Client || problems.Err() != nil) {
		t.showFiles(problems)
	}
	return cfg, problems.Err() == nil
}

// loadQuietly is loadConfig without the warnings of a valid configuration.
func loadQuietly(t *terminal, o config.Options) (*config.Config, bool) {
	o.Executable = t.executable()
	cfg, problems := config.Load(o)
	if problems.Err() == nil {
		return cfg, true
	}
	t.showFiles(problems)
	return cfg, false
}

// showFiles prints problems together with the lines of the files that they are about.
func (t *terminal) showFiles(problems conf.Diagnostics) {
	t.show(problems, func(file string) []byte {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil
		}
		return text
	})
}

// dial creates a client of the cluster and finds a node that answers.
func dial(ctx context.Context, t *terminal, p clusterTarget, log *slog.Logger) (*api.Client, *config.Config, error) {
	t.dialed.Store(new(p.flags()))
	if p.usesToken() {
		c, err := dialWithToken(ctx, t, p, log)
		return c, &config.Config{}, err
	}
	cfg, ok := loadConfig(t, config.Options{Role: config.Client, ClusterName: p.cluster, JVMOption: p.jvm})
	if !ok {
		return nil, nil, coded{code: exitConfig}
	}
	if p.node != "" {
		m, err := config.ParseMember(p.node)
		if err != nil {
			return nil, nil, coded{exitUsage, fmt.Errorf("--at: %w", err)}
		}
		cfg.Client.Members = []config.Member{m}
	}
	credential, err := credentialOf(cfg)
	if err != nil {
		return nil, nil, err
	}
	if credential != nil {
		c, err := dialWithCredential(ctx, p, cfg, *credential, log)
		return c, cfg, err
	}
	if own, isPackaged := packages.Directories(cfg.Dir, cfg.Role); isPackaged && unit.StateVariable() == "" {
		cfg.StateDir = own.State
	}
	c, err := api.NewClient(cfg, log)
	if err != nil {
		return nil, nil, err
	}
	if p.node != "" { // only this node may answer, so c must not learn the addresses of the others
		probe, err := api.NewClient(cfg, log)
		if err == nil {
			_, err = probe.Connect(ctx)
		}
		switch {
		case errors.Is(err, api.ErrCredential):
			err = fmt.Errorf("%w\n  on a node, omit --at or run the command as root; for another host: %s", err, credentialHint)
		case errors.Is(err, api.ErrTLS):
			err = fmt.Errorf("%w\n  %s", err, tlsHint(cfg))
		case err != nil && !errors.Is(err, api.ErrKey):
			err = fmt.Errorf("%w\n  --at expects the node port (usually %d), not the HTTP port", err, nodePort)
		}
		return c, cfg, err
	}
	c.Learn(joinedNodes(cfg)...)
	c.SetOwnNodes(sync.OnceValue(func() []string { return ownNodes(ctx, t) }))
	if _, err := c.Connect(ctx); err != nil {
		hint := "is the cluster started (" + cmp.Or(packages.StartCommand(cfg.Home, cfg.Role), "seatunnel-cluster.sh -d") + ")? To run a job without a cluster, use -m local"
		switch {
		case errors.Is(err, api.ErrCredential):
			hint = "if this host has a node, start it; otherwise, " + credentialHint
		case errors.Is(err, api.ErrTLS):
			hint = tlsHint(cfg)
		case errors.Is(err, api.ErrOtherCluster):
			hint = "set the cluster name with -cn or --cluster, or with cluster-name in hazelcast-client.yaml"
		}
		return nil, nil, fmt.Errorf("%w\n  these addresses are from hazelcast-client.yaml or ST_DOCKER_MEMBER_LIST; %s", err, hint)
	}
	return c, cfg, nil
}

// joinedNodes returns the members that this host's node knows, if commands are configured for that node. Joining edits no list.
func joinedNodes(cfg *config.Config) []string {
	isForOwnNode := len(cfg.Client.Members) > 0 && cfg.Client.Members[0].Host == "localhost"
	if !isForOwnNode || !certs.FolderOf(cfg.StateDir).Active() {
		return nil
	}
	return raft.LastAddresses(filepath.Join(cfg.StateDir, "raft"))
}

// tlsHint says where to turn on TLS for commands.
func tlsHint(cfg *config.Config) string {
	if hidden := unreadable(cfg.Files); len(hidden) > 0 {
		return "the settings for TLS are in " + hidden[0] + ", which this user cannot read: an administrator can set hazelcast-client.seikan.tls in hazelcast-client.yaml for all users"
	}
	return "set seatunnel.seikan.tls in seatunnel.yaml as on the nodes, or hazelcast-client.seikan.tls in hazelcast-client.yaml"
}

func withCluster(ctx context.Context, t *terminal, p clusterTarget, f func(jobStore) error) error {
	c, _, err := dial(ctx, t, p, slog.New(newLogHandler(t, slog.LevelWarn)))
	if err != nil {
		return err
	}
	return f(clusterJobs{c})
}

// scope says whose jobs or connections a command is about: this user's or a cluster's.
type scope struct {
	*clusterTarget
	where *choice
}

// scopeFlags adds -m and the flags that choose the cluster.
func scopeFlags(c *cobra.Command, byDefault, usage string) *scope {
	s := &scope{clusterTargetFlags(c), &choice{value: byDefault, choices: []string{"local", "cluster"}}}
	c.PersistentFlags().VarP(s.where, "master", "m", usage+": local or cluster")
	return s
}

// localScope is the scope of a command that has no -m.
func localScope() *scope { return &scope{&clusterTarget{}, &choice{value: "local"}} }

func (p *scope) cluster() bool {
	return p.where.value == "cluster" || *p.clusterTarget != (clusterTarget{})
}

func (p *scope) withJobs(ctx context.Context, t *terminal, f func(jobStore) error) error {
	if p.cluster() {
		return withCluster(ctx, t, *p.clusterTarget, f)
	}
	return withLocal(ctx, t, f)
}

// withCode gives the error of a service its exit code.
func withCode(err error) error {
	switch {
	case errors.Is(err, state.ErrNotFound):
		return coded{exitNotFound, err}
	case errors.Is(err, submit.ErrInvalid):
		return coded{exitConfig, err}
	}
	return err
}

// namedCommand returns a command whose argument is a name.
func namedCommand(use, short string, do func(ctx context.Context, name string) error) *cobra.Command {
	return &cobra.Command{Use: use + " NAME", Short: short, Args: exactlyOne("a name"), RunE: func(c *cobra.Command, args []string) error { return withCode(do(c.Context(), args[0])) }}
}
