// Package setupcmd is seikan setup, which writes the configuration of a node, and starts or joins a cluster.
package setupcmd

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/appliance/doctor"
	"seikan/appliance/setup"
	"seikan/engine/jobfile/job"
	"seikan/storage/open"
)

// setupRequest has the flags of setup.
type setupRequest struct {
	home      string
	role      string
	name      string
	members   []string
	port      int
	http      int
	backups   int
	backupDir string
	remote    string
	kind      string
	space     string
	keys      []string
	witness   bool
	force     bool
	leave     bool
	current   *config.Config // before the change
	given     func(flag string) bool
	clusterFlags
}

// Command returns seikan setup.
func Command(t *terminal.Terminal) *cobra.Command {
	var r setupRequest
	c := &cobra.Command{
		Use:   "setup",
		Short: "Configure a node, start a cluster or join one",
		Long: "With --cluster, setup starts the first node of a cluster that uses TLS, requires a login from other hosts, and backs up its\n" +
			"state to the storage. If that has a backup for this host's cluster key, the node restores it. With --join, setup asks for a token,\n" +
			"tests this host, and starts its node with the cluster's settings. Both replace files without asking, and keep copies.\n\n" +
			"Setup writes seatunnel.yaml, hazelcast.yaml (hazelcast-master.yaml or hazelcast-worker.yaml with that role) and\n" +
			"hazelcast-client.yaml, and creates the cluster key. Without flags it asks, and suggests the current values. All other\n" +
			"settings and all comments stay. Before it replaces a file, it checks the result, asks (or needs --force) and keeps a copy\n" +
			"of the old one. Running it again with the same answers changes nothing.\n\n" +
			"If the checkpoint storage changes, setup copies its data and the backups in it, for which all nodes must be stopped.\n" +
			"The old storage stays as it is.\n\n" +
			"Exit codes: 0 the files are up to date, 1 the changes were not confirmed or the data was not copied, 2 wrong flags, 3 the result would be invalid.",
		Example: "  seikan setup\n" +
			"  seikan setup --cluster --namespace /mnt/shared/seikan   # on the first host\n" +
			"  seikan setup --join                                     # on the others\n" +
			"  seikan setup --remote login   # open the web console to other hosts, over HTTPS\n" +
			"  seikan setup --witness        # a third, small voter for a cluster of two nodes\n" +
			"  seikan setup --member 10.0.0.1 --member 10.0.0.2 --member 10.0.0.3 --storage s3 \\\n" +
			"    --storage-key s3.bucket=s3a://checkpoints --storage-key fs.s3a.access.key='${env:S3_KEY}' --storage-key fs.s3a.secret.key='${file:/etc/seikan/s3}'",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			r.given = func(flag string) bool { return c.Flags().Changed(flag) }
			return r.run(c.Context(), t)
		},
	}
	f := c.Flags()
	r.addClusterFlags(f)
	f.StringVar(&r.home, "home", "", "write the files in `DIR`/config, in place of $SEATUNNEL_HOME")
	f.StringVarP(&r.role, "role", "r", "", "master, worker or master_and_worker (default master_and_worker)")
	f.StringVar(&r.name, "cluster-name", "", "`NAME` of the cluster, the same on all nodes and clients")
	f.StringArrayVar(&r.members, "member", nil, "`HOST[:PORT]` of a node; repeat it for all nodes, including this one")
	f.IntVar(&r.port, "port", 0, "port of the node")
	f.IntVar(&r.http, "http-port", 0, "port of the console and REST V2; 0 turns both off")
	f.IntVar(&r.backups, "backup-count", 0, "how many nodes may fail at once")
	f.StringVar(&r.backupDir, "backup-dir", "", "back up the state continuously to `DIR`, which is created for the node's user; all nodes must share it")
	f.StringVar(&r.remote, "remote", "", setup.RemoteDoc+": "+remotes)
	f.StringVar(&r.kind, "storage", "", "where to store checkpoints: "+strings.Join(open.Kinds, ", "))
	f.StringVar(&r.space, "namespace", "", "`DIR` of the checkpoints, or the prefix of their names")
	f.StringArrayVar(&r.keys, "storage-key", nil, "`KEY=VALUE` of the storage (repeatable); ${env:NAME} and ${file:/path} keep secrets out of the files and this command line")
	f.BoolVar(&r.leave, "leave-checkpoints", false, "do not copy the previous checkpoint storage, because it is lost; jobs that need it fail or repeat rows")
	f.BoolVar(&r.witness, "witness", false, "this node only votes: it has the role master, runs no jobs and gives up leadership")
	f.BoolVar(&r.force, "force", false, "replace files without asking")
	return c
}

func (r setupRequest) run(ctx context.Context, t *terminal.Terminal) error {
	if err := r.checkClusterFlags(); err != nil {
		return exit.Error{Code: exit.Usage, Err: err}
	}
	if r.witness {
		r.role = string(config.Master)
	}
	o := installed.Packages.Options(config.Options{Home: r.home, Role: config.Role(r.role), Executable: t.Executable()})
	asked := &terminal.Questioner{Context: ctx, Terminal: t}
	asking := asked.Possible() && !slices.ContainsFunc([]string{"cluster", "join", "role", "cluster-name", "member", "port", "http-port", "backup-count", "backup-dir", "remote", "storage", "namespace", "storage-key", "leave-checkpoints"}, r.given)
	if asking && o.Role == "" {
		fmt.Fprintln(t.Err, "Press Enter to keep the value in [brackets].")
		o.Role = config.Role(asked.One("role of this node: "+strings.Join([]string{string(config.Hybrid), string(config.Master), string(config.Worker)}, ", "), string(config.Hybrid), CheckRole))
	}
	now, problems := config.Load(o)
	if problems.Err() != nil {
		t.ShowFiles(problems)
		fmt.Fprintln(t.Err, "fix the existing files first; setup cannot change invalid ones")
		return exit.Error{Code: exit.Config}
	}
	if now.Home == "" && !now.Files[0].Found {
		return exit.Error{Code: exit.Usage, Err: errors.New("SEATUNNEL_HOME is not set: choose the directory for config/ with --home DIR")}
	}
	r.current = now
	paths := pathsOf(now)
	if r.join {
		return (&joining{setupRequest: r, t: t, options: o, now: now, paths: paths}).run(ctx)
	}
	before := setup.Of(now)
	offered := before
	if before.Role != config.Hybrid && !found(now, "hazelcast-"+string(before.Role)+".yaml") { // this host may have had another role in the cluster
		o := o
		o.Role = config.Hybrid
		if other, problems := config.Load(o); found(other, "hazelcast.yaml") && problems.Err() == nil {
			offered.ClusterName = other.ClusterName
			offered.Members = setup.Of(other).Members
		}
	}
	answers, err := r.answers(offered)
	switch {
	case err != nil:
	case r.cluster:
		answers, err = r.firstNodeAnswers(ctx, now, answers)
	case asking:
		answers, err = askForAnswers(asked, answers)
	case !r.given("port"):
		err = portsOfRoles(answers)
	}
	if err != nil {
		return exit.Error{Code: exit.Usage, Err: err}
	}
	answers.SDKChain = r.isNewCluster(t)
	changes, err := setup.Plan(before, answers, paths, os.ReadFile)
	if err != nil {
		return exit.Error{Code: exit.Usage, Err: err}
	}
	if answers.OwnCertificate() {
		made, err := setup.PlanCertificate(filepath.Dir(paths["seatunnel.yaml"]), hostNames(ctx, answers), time.Now(), os.ReadFile)
		if err != nil {
			return err
		}
		changes = append(changes, made...)
	}
	changes, err = r.withMovedBackups(answers, changes, o)
	if err == nil && asksOwnNodeFirst(now) {
		changes, err = setup.WithOwnNodeFirst(changes, answers)
	}
	if err != nil {
		return err
	}
	cfg, problems := setup.Validate(answers, changes, o, os.ReadFile)
	if len(problems) > 0 {
		t.Show(problems, textOf(changes))
	}
	if problems.Err() != nil {
		return exit.Error{Code: exit.Config, Err: errors.New("no files were written: the result would be invalid")}
	}
	if r.cluster {
		return r.startCluster(ctx, t, o, answers, changes, now, cfg)
	}
	return r.write(ctx, t, asked, answers, changes, cfg)
}

// pathsOf returns where the files of a configuration are or belong, by name.
func pathsOf(now *config.Config) map[string]string {
	paths := map[string]string{}
	for _, f := range now.Files {
		paths[f.Name] = f.Path
		if f.Path == "" || (!filepath.IsAbs(f.Path) && now.Home != "") {
			paths[f.Name] = filepath.Join(now.Home, "config", f.Name)
		}
	}
	return paths
}

// isNewCluster reports whether this host has no sign of a cluster in any role. All roles share seatunnel.yaml.
func (r setupRequest) isNewCluster(t *terminal.Terminal) bool {
	for _, role := range []config.Role{config.Hybrid, config.Master, config.Worker} {
		c, problems := config.Load(installed.Packages.Options(config.Options{Home: r.home, Role: role, Executable: t.Executable()}))
		if problems.Err() != nil || !setup.IsFresh(c) {
			return false
		}
	}
	return true
}

// portsOfRoles requires ports in the member list of separate roles. A member without one is expected at
// this node's port, but masters and workers have different default ports.
func portsOfRoles(a setup.Answers) error {
	if (a.Role != config.Master && a.Role != config.Worker) || len(a.Members) < 2 {
		return nil
	}
	for _, text := range a.Members {
		if m, err := config.ParseMember(text); err == nil && m.Port == 0 {
			return fmt.Errorf("--member %s: expected HOST:PORT, since masters listen on port 5801 and workers on 5802 by default, and without a port this node would use %d; "+
				"or set the same --port on every node", text, a.Port)
		}
	}
	return nil
}

// found reports whether the configuration has a file of that name.
func found(c *config.Config, name string) bool {
	return slices.ContainsFunc(c.Files, func(f config.File) bool { return f.Name == name && f.Found })
}

// textOf returns the content of a file, including changes that are not written yet.
func textOf(changes []setup.Change) func(string) []byte {
	return func(file string) []byte {
		for _, c := range changes {
			if c.Path == file {
				return c.After
			}
		}
		text, err := os.ReadFile(file)
		if err != nil {
			return nil
		}
		return text
	}
}

// write shows the changes, asks for confirmation and writes the files.
func (r setupRequest) write(ctx context.Context, t *terminal.Terminal, asked *terminal.Questioner, a setup.Answers, changes []setup.Change,
	cfg *config.Config) error {
	changed, replaced := false, false
	for _, c := range changes {
		if c.Changed() {
			changed, replaced = true, replaced || (c.Exists && !c.Made)
		}
		if c.Changed() && !r.cluster {
			showChange(t, c, a.Secrets())
		}
	}
	switch {
	case !changed:
		fmt.Fprintln(t.Out, "the files are up to date")
	case replaced && !r.force && asked.Possible():
		if !asked.Yes("Replace these files? Copies of the old ones are kept") {
			return exit.Error{Code: exit.Failed, Err: errors.New("no files were written")}
		}
	case replaced && !r.force:
		return exit.Error{Code: exit.Failed, Err: errors.New("no files were written: use --force to replace them; copies of the old ones are kept")}
	}
	if r.given("backup-dir") {
		if err := prepareBackups(a.BackupDir, cfg); err != nil {
			return exit.Error{Code: exit.Config, Err: fmt.Errorf("no files were written: %w", err)}
		}
	}
	if err := r.moveStorage(ctx, t, cfg); err != nil {
		return exit.Error{Code: exit.Failed, Err: fmt.Errorf("no files were written: %w", err)}
	}
	group := serviceGroup(cfg.Dir)
	copies, err := setup.Write(changes, group, time.Now())
	for _, c := range copies {
		fmt.Fprintf(t.Out, "old file kept as %s\n", c)
	}
	if err != nil {
		return err
	}
	made, err := setup.Key(cfg.ClusterKeyFile, func(b []byte) { _, _ = rand.Read(b) }, group) // never fails (crypto/rand)
	switch {
	case errors.Is(err, fs.ErrPermission):
		fmt.Fprintf(t.Err, "this user cannot create the cluster key %s; the node creates it when it forms the cluster\n", cfg.ClusterKeyFile)
	case err != nil:
		return err
	case r.cluster: // it starts the node, and says what comes next
		return nil
	case made && len(a.Members) > 1:
		fmt.Fprintf(t.Out, "created %s: copy it to the other nodes before you start them\n", cfg.ClusterKeyFile)
	case made:
		fmt.Fprintf(t.Out, "created %s\n", cfg.ClusterKeyFile)
	}
	if a.SDKChain && len(a.Members) > 1 {
		fmt.Fprintln(t.Out, "set cloud.aws.chain to sdk in seatunnel.yaml; if this node joins an existing cluster, use the value of its nodes (default: basic)")
	}
	fmt.Fprintln(t.Out, "next: "+nextStep(ctx, cfg, r.home, replaced))
	if cfg.HTTP.Enabled {
		fmt.Fprintln(t.Out, "open: "+consoleAt(cfg))
	}
	return nil
}

// prepareBackups creates the backup directory, and checks that the node can write to it.
func prepareBackups(dir string, cfg *config.Config) error {
	uid := -1
	if owner := doctor.NodeUser(cfg); owner.Known {
		uid = int(owner.UID)
	}
	if err := setup.Directory(dir, uid); err != nil {
		return fmt.Errorf("create the backup directory: %w", err)
	}
	return doctor.CheckDirectories(cfg)
}

// showChange prints the changes of a file, without secrets.
func showChange(t *terminal.Terminal, c setup.Change, secrets []string) {
	if c.Exists && c.Made {
		fmt.Fprintf(t.Out, "renew  %s\n", c.Path)
		return
	}
	if !c.Exists {
		fmt.Fprintf(t.Out, "new  %s (%s)\n", c.Path, terminal.Counted(bytes.Count(c.After, []byte("\n")), "line"))
		return
	}
	fmt.Fprintf(t.Out, "change  %s\n", c.Path)
	for _, line := range jobview.DiffLines(strings.Split(string(c.Before), "\n"), strings.Split(string(c.After), "\n")) {
		if key, _, _ := strings.Cut(line, ":"); secretLine(line) {
			line = key + ": " + job.Masked
		}
		for _, s := range secrets {
			line = strings.ReplaceAll(line, s, job.Masked)
		}
		fmt.Fprintln(t.Out, "  "+line)
	}
}

// secretLine reports whether a line of a file sets a secret key of a storage.
func secretLine(line string) bool {
	key, _, _ := strings.Cut(strings.Trim(line[1:], " "), ":")
	return open.IsSecret(strings.Trim(key, `"'`))
}

// answers returns the current answers, changed by the flags.
func (r setupRequest) answers(a setup.Answers) (setup.Answers, error) {
	a.Witness = (a.Witness && a.Role == config.Master) || r.witness
	if r.given("cluster-name") {
		a.ClusterName = r.name
	}
	if r.given("member") {
		a.Members = r.members
	}
	if r.given("port") {
		a.Port = r.port
	}
	if r.given("http-port") {
		a.HTTPPort = r.http
	}
	if r.given("backup-count") {
		a.BackupCount = r.backups
	}
	if r.given("backup-dir") {
		a.BackupDir = filepath.Clean(r.backupDir)
	}
	if r.given("remote") {
		a.Remote = setup.Remote(r.remote)
		if !slices.Contains(setup.Remotes, a.Remote) {
			return a, fmt.Errorf("--remote %s: expected %s", r.remote, remotes)
		}
	}
	if r.given("storage") && r.kind != a.Storage.Kind {
		a.Storage = setup.Storage{Kind: strings.ToLower(r.kind)}
	}
	if r.given("namespace") {
		a.Storage.Namespace = r.space
	}
	a.Storage.Keys = maps.Clone(a.Storage.Keys)
	if a.Storage.Keys == nil {
		a.Storage.Keys = map[string]string{}
	}
	for _, pair := range r.keys {
		k, v, ok := strings.Cut(pair, "=")
		if !ok || k == "" {
			return a, fmt.Errorf("--storage-key %q: expected KEY=VALUE", k)
		}
		a.Storage.Keys[k] = v
	}
	return a, nil
}

// CheckRole fails unless a text is the role of a node.
func CheckRole(text string) error {
	if !slices.Contains([]config.Role{config.Hybrid, config.Master, config.Worker}, config.Role(text)) {
		return fmt.Errorf("expected %s, %s or %s", config.Hybrid, config.Master, config.Worker)
	}
	return nil
}

// serviceGroup returns the owner of new files in the packages' directories: root and the group of the nodes.
func serviceGroup(dir string) setup.Owner {
	none := setup.Owner{UID: -1, GID: -1}
	if os.Geteuid() != 0 {
		return none
	}
	if !installed.Packages.Owns(dir) {
		return none
	}
	g, err := user.LookupGroup("seikan")
	if err != nil {
		return none
	}
	gid, err := strconv.Atoi(g.Gid)
	if err != nil {
		return none
	}
	return setup.Owner{UID: 0, GID: gid}
}
