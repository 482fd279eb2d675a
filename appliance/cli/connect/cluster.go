// Package connect reaches the jobs that a command is about: those of a cluster, or those in this user's local state.
// Start at Scope, which chooses between them, and at JobStore, which is the same for both.
package connect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/certs"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/appliance/unit"
	"seikan/db/raft"
	"seikan/engine/foundation/secret"
)

// Target is the cluster, or the node of it, that a command talks to.
type Target struct {
	Name   string // its name; "" is the one in hazelcast-client.yaml
	Node   string // host:port of the only node to ask, or URLs; "" is any
	JVM    string // -DJvmOption
	Compat bool
	Credentials
}

// TargetFlags adds the flags that choose the cluster.
func TargetFlags(c *cobra.Command) *Target {
	p := &Target{}
	c.PersistentFlags().StringVar(&p.Name, "cluster", "", "`NAME` of the cluster (default: as in hazelcast-client.yaml)")
	c.PersistentFlags().StringVar(&p.Node, "at", "", "ask the node at `HOST:PORT` (default: any node in hazelcast-client.yaml)")
	return p
}

// flags returns the flags that the user has given to choose the cluster, quoted for a shell.
func (p *Target) flags() (words []string) {
	for _, flag := range [][2]string{{"--cluster", p.Name}, {"--at", p.Node}, {"--token-file", p.TokenFile}, {"--cacert", p.CA}} {
		if name, value := flag[0], flag[1]; value != "" {
			words = append(words, name, terminal.ShellWord(secret.Mask(value)))
		}
	}
	return words
}

// Dial creates a client of the cluster and finds a node that answers.
func Dial(ctx context.Context, t *terminal.Terminal, p Target, log *slog.Logger) (*api.Client, *config.Config, error) {
	t.Dialed.Store(new(p.flags()))
	if p.UsesToken() {
		c, err := dialWithToken(ctx, t, p, log)
		return c, &config.Config{}, err
	}
	cfg, ok := installed.LoadConfig(t, config.Options{Role: config.Client, ClusterName: p.Name, JVMOption: p.JVM})
	if !ok {
		return nil, nil, exit.Error{Code: exit.Config}
	}
	if p.Node != "" {
		m, err := config.ParseMember(p.Node)
		if err != nil {
			return nil, nil, exit.Error{Code: exit.Usage, Err: fmt.Errorf("--at: %w", err)}
		}
		cfg.Client.Members = []config.Member{m}
	}
	credential, err := CredentialOf(cfg)
	if err != nil {
		return nil, nil, err
	}
	if credential != nil {
		c, err := dialWithCredential(ctx, p, cfg, *credential, log)
		return c, cfg, err
	}
	if own, isPackaged := installed.Packages.Directories(cfg.Dir, cfg.Role); isPackaged && unit.StateVariable() == "" {
		cfg.StateDir = own.State
	}
	c, err := api.NewClient(cfg, log)
	if err != nil {
		return nil, nil, err
	}
	if p.Node != "" { // only this node may answer, so c must not learn the addresses of the others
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
			err = fmt.Errorf("%w\n  --at expects the node port (usually %d), not the HTTP port", err, installed.NodePort)
		}
		return c, cfg, err
	}
	c.Learn(joinedNodes(cfg)...)
	c.SetOwnNodes(sync.OnceValue(func() []string { return ownNodes(ctx, t) }))
	if _, err := c.Connect(ctx); err != nil {
		hint := "is the cluster started (" + cmp.Or(installed.Packages.StartCommand(cfg.Home, cfg.Role),
			"seatunnel-cluster.sh -d") + ")? To run a job without a cluster, use -m local"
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
	if hidden := installed.Unreadable(cfg.Files); len(hidden) > 0 {
		return "the settings for TLS are in " + hidden[0] + ", which this user cannot read: an administrator can set hazelcast-client.seikan.tls in hazelcast-client.yaml for all users"
	}
	return "set seatunnel.seikan.tls in seatunnel.yaml as on the nodes, or hazelcast-client.seikan.tls in hazelcast-client.yaml"
}

// WithCluster connects to a cluster, and calls f with its jobs.
func WithCluster(ctx context.Context, t *terminal.Terminal, p Target, f func(JobStore) error) error {
	c, _, err := Dial(ctx, t, p, slog.New(terminal.NewLogHandler(t, slog.LevelWarn)))
	if err != nil {
		return err
	}
	return f(ClusterJobs{c})
}

// Scope says whose jobs or connections a command is about: this user's or a cluster's.
type Scope struct {
	*Target
	Where *cmdline.Choice
}

// ScopeFlags adds -m and the flags that choose the cluster.
func ScopeFlags(c *cobra.Command, byDefault, usage string) *Scope {
	s := &Scope{TargetFlags(c), &cmdline.Choice{Value: byDefault, Choices: []string{"local", "cluster"}}}
	c.PersistentFlags().VarP(s.Where, "master", "m", usage+": local or cluster")
	return s
}

// LocalScope is the scope of a command that has no -m.
func LocalScope() *Scope { return &Scope{&Target{}, &cmdline.Choice{Value: "local"}} }

// Cluster reports whether the command is about a cluster: it has -m cluster, or a flag that chooses one.
func (p *Scope) Cluster() bool {
	return p.Where.Value == "cluster" || *p.Target != (Target{})
}

// WithJobs calls f with the jobs of the cluster or of this user.
func (p *Scope) WithJobs(ctx context.Context, t *terminal.Terminal, f func(JobStore) error) error {
	if p.Cluster() {
		return WithCluster(ctx, t, *p.Target, f)
	}
	return WithLocal(ctx, t, f)
}
