package setupcmd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"seikan/appliance/api"
	"seikan/appliance/cli/clustercmd"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/cluster"
	"seikan/appliance/cluster/member"
	"seikan/appliance/config"
	"seikan/appliance/doctor"
	"seikan/appliance/join"
	"seikan/appliance/relocation"
	"seikan/appliance/setup"
	"seikan/db/raft"
	"seikan/storage/open"
)

// clusterFlags are the flags of setup that make a secured cluster.
type clusterFlags struct {
	cluster   bool
	join      bool
	address   string
	tokenFile string
}

func (c *clusterFlags) addClusterFlags(f *pflag.FlagSet) {
	f.BoolVar(&c.cluster, "cluster", false, "start the first node of a cluster with TLS, logins and backups, and print a token for two more hosts")
	f.BoolVar(&c.join, "join", false, "test this host, add it to the cluster of a token, and start its node")
	f.StringVar(&c.tokenFile, "token-file", "", "with --join: read the token from `FILE` (default: ask, or read standard input)")
	f.StringVar(&c.address, "address", "", "with --cluster or --join: `HOST` under which other nodes reach this one (default: an IP address of this host)")
}

// checkClusterFlags refuses flags that would have no effect.
func (r setupRequest) checkClusterFlags() error {
	var mode string
	var excluded []string
	switch {
	case r.join:
		mode = "with --join, which takes the settings from the cluster"
		excluded = []string{"cluster", "cluster-name", "member", "backup-count", "backup-dir", "remote", "storage", "namespace", "storage-key", "leave-checkpoints"}
	case r.cluster:
		mode = "with --cluster, whose other hosts use --join, and need a login"
		excluded = []string{"member", "remote", "witness", "token-file"}
	default:
		mode = "without --cluster or --join"
		excluded = []string{"address", "token-file"}
	}
	if i := slices.IndexFunc(excluded, r.given); i >= 0 {
		return fmt.Errorf("--%s cannot be used %s", excluded[i], mode)
	}
	if m, err := config.ParseMember(r.address); r.given("address") && (err != nil || m.Port != 0) {
		return fmt.Errorf("--address %q: expected the name or IP address of this host; --port sets the port", r.address)
	}
	return nil
}

// ownAddress returns the host:port under which other nodes reach this one. usual is the host if neither flags nor files name one.
func (r setupRequest) ownAddress(ctx context.Context, now *config.Config, port int, usual string) (string, error) {
	host := usual
	if public, err := config.ParseMember(now.Network.PublicAddress); err == nil {
		if public.Port != 0 {
			port = public.Port
		}
		return net.JoinHostPort(public.Host, strconv.Itoa(port)), nil
	}
	if now.Network.BindAddress != "" || len(now.Network.Interfaces) > 0 {
		bound, err := now.Network.Listen(config.LocalAddresses())
		if err != nil {
			return "", err
		}
		if ip, err := netip.ParseAddr(bound); err != nil || !ip.IsUnspecified() {
			host = bound
		}
	}
	if r.given("address") {
		m, _ := config.ParseMember(r.address) // see checkClusterFlags
		if !config.OnlyThisHost(config.Resolve(ctx, net.DefaultResolver, []config.Member{m}), config.LocalAddresses()) {
			return "", fmt.Errorf("--address %s is no address of this host; behind NAT, set hazelcast.network.public-address instead", r.address)
		}
		host = m.Host
	}
	if host == "" {
		return "", errors.New("this host has no network address: connect it, or use --address 127.0.0.1 for several nodes on this host")
	}
	return net.JoinHostPort(host, strconv.Itoa(port)), nil
}

// isSecuredMember reports whether a node is in a cluster with the built-in authority. A certificate outlasts a cleared state.
func isSecuredMember(cfg *config.Config) bool {
	disk, err := cluster.ReadMembership(cfg.StateDir)
	return err == nil && disk.ClusterID() != "" && UsesAuthority(cfg)
}

// asksOwnNodeFirst reports whether --cluster or --join has written the addresses of this host's commands.
func asksOwnNodeFirst(cfg *config.Config) bool {
	members := cfg.Client.Members
	return len(members) > 1 && members[0].Host == "localhost" && UsesAuthority(cfg)
}

// hasOtherMembers reports whether a node has the state of a cluster with other nodes. Its member list may lack them.
func hasOtherMembers(cfg *config.Config) bool {
	return raft.HadOthers(filepath.Join(cfg.StateDir, "raft"))
}

// firstNodeAnswers changes the answers for the first node of a cluster.
func (r setupRequest) firstNodeAnswers(ctx context.Context, now *config.Config, a setup.Answers) (setup.Answers, error) {
	alone := config.OnlyThisHost(config.Resolve(ctx, net.DefaultResolver, now.Network.Members), config.LocalAddresses())
	disk, err := cluster.ReadMembership(now.StateDir)
	if err != nil {
		return a, err
	}
	hasState := disk.ClusterID() != ""
	secured := isSecuredMember(now)
	switch {
	case a.Role == config.Worker:
		return a, errors.New("a worker cannot be the first node: run --cluster on a master, and --join here")
	case now.TLS.On():
		return a, errors.New("--cluster uses the built-in authority, but this node has certificates of its own: remove seatunnel.seikan.tls, or use --member")
	case hasState && !alone && !secured:
		return a, errors.New("the member list of this node has other hosts: to secure their cluster, run seikan cluster authority enable")
	case secured && !r.given("address") && !r.given("port"):
		return a, nil
	}
	if a.Remote == setup.Anyone {
		a.Remote = setup.Members
	}
	usual := ""
	if own, err := member.InterfaceAddrs(); err == nil && len(own) > 0 {
		usual = own[0].String()
	}
	addr, err := r.ownAddress(ctx, now, a.Port, usual)
	a.Members = []string{addr}
	return a, err
}

// startCluster completes the changes of --cluster, tests and writes them, and starts the node. cfg is the result of changes, and
// now the present configuration.
func (r setupRequest) startCluster(ctx context.Context, t *terminal.Terminal, o config.Options, a setup.Answers, changes []setup.Change, now,
	cfg *config.Config) error {
	checkpoints := cfg.Checkpoint.Storage
	if checkpoints.Kind == open.Local && strings.HasPrefix(checkpoints.Location+"/", cfg.StateDir+"/") && !r.given("namespace") {
		return exit.Error{Code: exit.Usage, Err: errors.New("a cluster needs storage that all its hosts share: add --namespace DIR for a shared mount, " +
			"or --storage KIND with --storage-key, as in seikan setup --help")}
	}
	change := r.storageChange(cfg)
	if change.MayHaveData() && hasOtherMembers(now) {
		return errors.New("no files were written: --cluster cannot change the storage of a cluster with several nodes. " +
			"Stop all nodes, run seikan setup --force with only the flags of the storage on each, and then start them; their jobs continue")
	}
	prepareDirectory(t, change, cfg)
	changes, err := setup.WithOwnNodeFirst(changes, a)
	if err == nil && !cfg.MapStore.Enabled {
		changes, err = setup.WithBackups(changes, cfg, "backup")
	}
	if err != nil {
		return err
	}
	cfg, problems := setup.Validate(a, changes, o, os.ReadFile)
	if err := problems.Err(); err != nil {
		return exit.Error{Code: exit.Config, Err: fmt.Errorf("no files were written: %w", err)}
	}
	node := ownNodeOf(t, cfg)
	origin, err := node.testFirst(ctx, now, changes)
	if err != nil {
		return fmt.Errorf("no files were written: %w", err)
	}
	secured := isSecuredMember(cfg)
	var stopped []string
	if slices.ContainsFunc(changes, setup.Change.Changed) || !secured {
		stopped, err = node.stop(ctx)
	}
	if err == nil {
		r.force = true
		err = r.write(ctx, t, &terminal.Questioner{Context: ctx, Terminal: t}, a, changes, cfg)
	}
	if err != nil {
		return errors.Join(err, resume(ctx, stopped))
	}
	if !secured {
		if _, err := node.do(ctx, setupStep{Do: stepRequest}); err != nil {
			return err
		}
	}
	client, err := node.start(ctx)
	if err != nil {
		return err
	}
	if origin != "" {
		fmt.Fprintln(t.Out, origin)
	}
	return printNewCluster(ctx, t, client, cfg)
}

// localAddress returns where commands on this host reach the node.
func (n ownNode) localAddress() string {
	host, _ := n.cfg.Network.Listen(config.LocalAddresses()) // the node reports an error
	if ip, err := netip.ParseAddr(host); host == "" || (err == nil && ip.IsUnspecified()) {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, strconv.Itoa(n.cfg.Network.Port))
}

// testFirst tests whether the first node of a cluster would start with the changes, and says what a node without a state starts with.
func (n ownNode) testFirst(ctx context.Context, now *config.Config, changes []setup.Change) (origin string, err error) {
	if err := n.checkAccess(); err != nil {
		return "", err
	}
	disk, err := cluster.ReadMembership(n.cfg.StateDir)
	if err != nil {
		return "", err
	}
	if err := n.makeDirectories(); err != nil {
		return "", err
	}
	hasState := disk.ClusterID() != ""
	isPrepared := (&cluster.Bootstrap{Env: &cluster.Env{Config: n.cfg, Disk: disk}}).Staged()
	keepsBackups := now.MapStore.Storage.Location == n.cfg.MapStore.Storage.Location || relocation.MovingBackups(now, n.cfg) != ""
	ownBackups := hasState && now.MapStore.Enabled && keepsBackups
	found, err := n.do(ctx, setupStep{Do: stepStorage, FindBackups: !ownBackups && !isPrepared}, changes...)
	switch {
	case err != nil:
		return "", fmt.Errorf("as the user %s: %w", n.userName(), err)
	case isPrepared:
		return "Restored the backup that seikan backup restore has prepared.", nil
	case found.Backup.IsZero() && hasState:
		return "", nil
	case found.Backup.IsZero():
		return "The storage has no backup, so this is a new cluster.", nil
	case hasState:
		return "", fmt.Errorf("%s has the backups of a cluster, but this node has a state of its own: to keep the state, choose another --namespace; "+
			"to restore the backup, first %s", n.cfg.MapStore.Storage, n.howToClear(n.cfg.StateDir))
	}
	return "Restored the cluster from its backup of " + found.Backup.Local().Format(terminal.TimeLayout) + ".\n" +
		"If you have revoked users or API tokens since then, revoke them again.", nil
}

// makeDirectories creates the directories of local storages for the node's user.
func (n ownNode) makeDirectories() error {
	uid := -1
	if owner := doctor.NodeUser(n.cfg); owner.Known {
		uid = int(owner.UID)
	}
	for _, s := range []config.Storage{n.cfg.Checkpoint.Storage, n.cfg.MapStore.Storage} {
		if s.Kind != open.Local {
			continue
		}
		if err := setup.Directory(strings.TrimSuffix(s.Location, "/"), uid); err != nil {
			return fmt.Errorf("create the directory of the storage: %w", err)
		}
	}
	return doctor.CheckDirectories(n.cfg)
}

// howToClear returns the commands that put a state aside.
func (n ownNode) howToClear(dir string) string {
	stop := "stop the node, and"
	if n.unit != "" {
		stop = "run systemctl stop 'seikan*', and"
	}
	return fmt.Sprintf("%s move %s/cluster.json and %[2]s/raft to another directory", stop, dir)
}

// firstInvitation is how many hosts the token of a new cluster admits: with them, it survives the loss of a node.
const firstInvitation = 2

// printNewCluster says what to keep, how to sign in, and how to add hosts.
func printNewCluster(ctx context.Context, t *terminal.Terminal, client *api.Client, cfg *config.Config) error {
	var about api.About
	var users api.Users
	var made api.Invitation
	err := errors.Join(
		api.MethodAbout.Call(ctx, client, api.Empty{}, &about),
		api.MethodUserList.Call(ctx, client, api.Empty{}, &users),
		api.MethodInviteCreate.Call(ctx, client, api.InviteRequest{Hosts: firstInvitation, Lifetime: join.Lifetime}, &made))
	if err != nil {
		return fmt.Errorf("the node is running, but did not answer; get a token with seikan cluster invite: %w", err)
	}
	fmt.Fprintf(t.Out, "The cluster %s is running at %s, with TLS. Other hosts need a login.\n\n", cfg.ClusterName, about.Addr)
	fmt.Fprintf(t.Out, "Its state is backed up to %s.\nKeep a copy of %s outside the cluster: no backup can be restored without it.\n\n",
		cfg.MapStore.Storage, resolvedPath(cfg.ClusterKeyFile))
	if users.Link != "" {
		fmt.Fprintf(t.Out, "To create the first admin, open this link within 30 minutes (seikan user prints another):\n  %s\n\n", users.Link)
	}
	fmt.Fprintf(t.Out, "%s\n  %s\n", clustercmd.InvitationText(made), made.Token)
	return nil
}

// resolvedPath returns a path without links, such as that from the packages' home to /etc.
func resolvedPath(path string) string {
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return absolute(resolved)
	}
	return absolute(path)
}
