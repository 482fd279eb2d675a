package setupcmd

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/certs"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/cluster"
	"seikan/appliance/config"
	"seikan/appliance/doctor"
	"seikan/appliance/join"
	"seikan/appliance/setup"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/connection"
)

// joining is a run of setup --join.
type joining struct {
	setupRequest
	t       *terminal.Terminal
	options config.Options
	now     *config.Config
	paths   map[string]string // of the files, by name

	token   join.Token
	client  *join.Client
	offer   join.Offer
	addr    string // of the new node
	changes []setup.Change
	node    ownNode
	stopped []string // units that run again if the host does not join
}

// run tests the host and adds it to the cluster. Nothing is written until the cluster has admitted it.
func (j *joining) run(ctx context.Context) error {
	j.node = ownNodeOf(j.t, j.now)
	if err := j.readToken(ctx); err != nil {
		return notJoined(exit.Error{Code: exit.Usage, Err: err})
	}
	if j.isMember(ctx) {
		fmt.Fprintf(j.t.Out, "this host is already a node of the cluster %s; nothing was changed\n", j.now.ClusterName)
		return nil
	}
	step, err := j.apply(ctx)
	if err != nil {
		return errors.Join(notJoined(err), resume(ctx, j.stopped))
	}
	if err := j.install(context.WithoutCancel(ctx), step); err != nil {
		return fmt.Errorf("the cluster has admitted this host, but: %w; correct that, and join with a new token", err)
	}
	client, err := j.node.start(ctx)
	if err != nil {
		return err
	}
	fmt.Fprintf(j.t.Out, "This host has joined the cluster %s as %s.\n", j.offer.ClusterName, j.addr)
	j.reportConnections(ctx, client)
	return nil
}

func notJoined(err error) error {
	return fmt.Errorf("this host has not joined, and nothing was changed: %w", err)
}

func (j *joining) readToken(ctx context.Context) error {
	text, err := j.tokenText(ctx)
	if err != nil {
		return fmt.Errorf("read the token: %w", err)
	}
	j.token, err = join.ParseToken(text)
	return err
}

func (j *joining) askOffer(ctx context.Context) (err error) {
	j.client = join.NewClient(j.token)
	j.offer, err = j.client.Offer(ctx)
	return err
}

func (j *joining) tokenText(ctx context.Context) (string, error) {
	const most = 16 << 10
	asked := &terminal.Questioner{Context: ctx, Terminal: j.t}
	in := j.t.In
	switch {
	case j.tokenFile != "" && j.tokenFile != "-":
		f, err := os.Open(j.tokenFile)
		if err != nil {
			return "", err
		}
		defer f.Close()
		in = f
	case asked.IsTyped():
		return asked.Hidden("Paste the token from seikan setup --cluster or seikan cluster invite (input is hidden): "), nil
	}
	text, err := io.ReadAll(io.LimitReader(in, most))
	return string(conf.Decode(text)), err
}

// isMember reports whether the node already serves in the cluster of the token, which may be used up by now.
func (j *joining) isMember(ctx context.Context) bool {
	own, err := certs.Open(certs.FolderOf(j.now.StateDir))
	if err != nil || !slices.ContainsFunc(own.Authorities(), func(c *x509.Certificate) bool { return certs.Fingerprint(c) == j.token.Fingerprint }) {
		return false
	}
	_, err = j.node.ready(ctx)
	return err == nil
}

// apply runs all tests, and then uses the token. It returns the step that enrolls the node.
func (j *joining) apply(ctx context.Context) (setupStep, error) {
	tests := []func(context.Context) error{j.testAccess, j.askOffer, j.testVacant, j.testClock, j.plan, j.testOutbound, j.testStorage, j.testInbound,
		j.stopNode, j.testVacant, j.testHTTPPort}
	for _, test := range tests {
		if err := test(ctx); err != nil {
			return setupStep{}, err
		}
	}
	fmt.Fprintln(j.t.Out, "The clock, the ports and the storage are in order.")
	admission, key, err := j.client.Redeem(ctx, j.addr, hostNames(ctx, setup.Answers{Members: []string{j.addr}}))
	return setupStep{Do: stepEnroll, Admission: admission, PrivateKey: key,
		Folder: j.offer.CheckpointFolder, FolderPath: j.node.cfg.Checkpoint.Storage.Location}, err
}

func (j *joining) testAccess(context.Context) error {
	if j.now.TLS.On() {
		return errors.New("this node has certificates of its own, but the cluster issues them: remove seatunnel.seikan.tls from seatunnel.yaml")
	}
	disk, err := cluster.ReadMembership(j.now.StateDir)
	if err != nil {
		return err
	}
	if disk.ClusterID() != "" && hasOtherMembers(j.now) {
		return fmt.Errorf("its node has the state of a cluster with other nodes: if the node is removed there, or that cluster is gone, %s", j.node.howToClear(j.now.StateDir))
	}
	return j.node.checkAccess()
}

// testVacant refuses a host whose nodes would lose something. All nodes of a host share its cluster key.
func (j *joining) testVacant(ctx context.Context) error {
	dirs := []string{j.now.StateDir}
	for _, role := range []config.Role{config.Hybrid, config.Worker} {
		p, packaged := installed.Packages.Directories(j.now.Dir, role)
		if !packaged || p.State == j.now.StateDir {
			continue
		}
		if disk, err := cluster.ReadMembership(p.State); err != nil || disk.ClusterID() != j.offer.ClusterID {
			dirs = append(dirs, p.State)
		}
	}
	for _, dir := range dirs {
		found, err := j.node.do(ctx, setupStep{Do: stepBelongings, StateDir: dir})
		if err != nil {
			return fmt.Errorf("read the state in %s: %w", dir, err)
		}
		if len(found.Belongings) > 0 {
			return fmt.Errorf("it already has %s, which a cluster does not take over: to keep them, start the cluster here with seikan setup --cluster; "+
				"to give them up, %s", strings.Join(found.Belongings, ", "), j.node.howToClear(dir))
		}
	}
	return nil
}

// maxSkew is how far the clocks of nodes may differ.
const maxSkew = 2 * time.Second

func (j *joining) testClock(context.Context) error {
	if skew := j.client.Skew(); skew > maxSkew {
		return fmt.Errorf("its clock differs from the cluster's by %s, but at most %s is safe: synchronize both, for example with timedatectl set-ntp true",
			skew.Round(100*time.Millisecond), maxSkew)
	}
	return nil
}

// plan works out the files of the new node.
func (j *joining) plan(ctx context.Context) error {
	before := setup.Of(j.now)
	a, err := j.answers(before)
	if err != nil {
		return err
	}
	if j.addr, err = j.ownAddress(ctx, j.now, a.Port, j.client.LocalHost()); err != nil {
		return exit.Error{Code: exit.Usage, Err: err}
	}
	a.ClusterName = j.offer.ClusterName
	a.Members = slices.DeleteFunc(slices.Clone(j.offer.Nodes), func(addr string) bool { return addr == j.addr })
	a.Members = append(a.Members, j.addr)
	if a.Witness && len(a.Members) < 3 {
		return exit.Error{Code: exit.Usage, Err: errors.New("a witness is the third voter of a cluster: join a second node first")}
	}
	own, err := setup.Plan(before, a, j.paths, os.ReadFile)
	if err == nil {
		own, err = setup.WithOwnNodeFirst(own, a)
	}
	if err == nil {
		j.changes, err = setup.WithShared(own, j.offer.Settings)
	}
	if err != nil {
		return exit.Error{Code: exit.Usage, Err: err}
	}
	draft, _ := setup.Validate(a, j.changes, j.options, os.ReadFile) // undefined references may make it invalid
	shared, secrets, err := setup.StoreUndefined(j.offer.Settings, draft.Given(), resolvedPath(j.now.Dir), os.ReadFile)
	if err == nil {
		j.changes, err = setup.WithShared(append(own, secrets...), shared)
	}
	if err != nil {
		return err
	}
	cfg, problems := setup.Validate(a, j.changes, j.options, os.ReadFile)
	if err := problems.Err(); err != nil {
		return exit.Error{Code: exit.Config,
			Err: fmt.Errorf("the settings of the cluster are not valid here; copy the files that they name, and use the cluster's release: %w", err)}
	}
	j.node.cfg = cfg
	return nil
}

// each calls test for all items, some at a time, and joins the errors.
func each[T any](items []T, test func(T) error) error {
	failures := make([]error, len(items))
	free := make(chan struct{}, 16)
	var testing sync.WaitGroup
	for i, item := range items {
		free <- struct{}{}
		testing.Go(func() {
			failures[i] = test(item)
			<-free
		})
	}
	testing.Wait()
	return errors.Join(failures...)
}

func (j *joining) testOutbound(ctx context.Context) error {
	return each(j.offer.Nodes, func(addr string) error {
		if err := join.Reach(ctx, addr); err != nil {
			return fmt.Errorf("it cannot connect to the node %s (%w): check the name and the route, and open that port for TCP and UDP", addr, err)
		}
		return nil
	})
}

func (j *joining) testStorage(ctx context.Context) error {
	found, err := j.node.do(ctx, setupStep{Do: stepStorage, Folder: j.offer.CheckpointFolder}, j.changes...)
	if err == nil {
		return nil
	}
	if found.Denied { // doctor cannot help on a host that lacks the cluster's settings
		if refused := doctor.CheckDirectoriesToJoin(j.node.cfg); refused != nil {
			return refused
		}
	}
	return fmt.Errorf("as the user %s: %w", j.node.userName(), err)
}

// testInbound lets every node connect to the port of this one.
func (j *joining) testInbound(ctx context.Context) error {
	network := j.node.cfg.Network
	host, err := network.Listen(config.LocalAddresses())
	if err != nil {
		return err
	}
	port := strconv.Itoa(network.Port)
	if host == "" && network.PublicAddress == "" && !j.given("address") { // a node that is alone has only the loopback address
		host = j.client.LocalHost()
	}
	responder, err := join.Respond(ctx, net.JoinHostPort(host, port))
	if err != nil {
		if err := j.stopNode(ctx); err != nil {
			return err
		}
		responder, err = join.Respond(ctx, net.JoinHostPort(host, port))
	}
	if err != nil {
		return fmt.Errorf("open the node port: %w; stop the program that uses it, or choose another --port", err)
	}
	defer responder.Close()
	failures, err := j.client.Knock(ctx, join.Knock{Addr: j.addr, Nonce: responder.Nonce})
	if err != nil || len(failures) == 0 {
		return err
	}
	return fmt.Errorf("the cluster cannot connect to it at %s (%s): open port %s for TCP and UDP in the firewall, or name another address with --address",
		j.addr, strings.Join(failures, "; "), port)
}

func (j *joining) stopNode(ctx context.Context) error {
	stopped, err := j.node.stop(ctx)
	j.stopped = append(j.stopped, stopped...)
	return err
}

func (j *joining) testHTTPPort(ctx context.Context) error {
	cfg := j.node.cfg
	if !cfg.HTTP.Enabled || cfg.HTTP.DynamicPort {
		return nil
	}
	host := cfg.HTTP.BindAddress
	if host == "" {
		host, _ = cfg.Network.Listen(config.LocalAddresses()) // testInbound has reported an error
	}
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(host, strconv.Itoa(cfg.HTTP.Port)))
	if err != nil {
		return fmt.Errorf("open the HTTP port: %w; stop the program that uses it, or choose another --http-port", err)
	}
	return l.Close()
}

// install writes the node's identity, the configuration and the cluster key. What they replace is kept.
func (j *joining) install(ctx context.Context, step setupStep) error {
	cfg := j.node.cfg
	key, err := setup.PlanFile(cfg.ClusterKeyFile, step.Admission.ClusterKey, os.ReadFile)
	if err != nil {
		return err
	}
	enrolled, err := j.node.do(ctx, step)
	if enrolled.Kept != "" {
		fmt.Fprintf(j.t.Out, "old state kept in %s\n", enrolled.Kept)
	}
	if err != nil {
		return err
	}
	copies, err := setup.Write(append(j.changes, key), serviceGroup(cfg.Dir), time.Now())
	for _, c := range copies {
		fmt.Fprintf(j.t.Out, "old file kept as %s\n", resolvedPath(c))
	}
	return err
}

// reportConnections names the saved connections that the new node cannot use.
func (j *joining) reportConnections(ctx context.Context, client *api.Client) {
	var saved []connection.View
	err := api.MethodConnectionList.Call(ctx, client, api.Empty{}, &saved)
	if err != nil {
		fmt.Fprintf(j.t.Err, "warning: the saved connections were not tested: %v\n", err)
		return
	}
	err = each(saved, func(c connection.View) error {
		var result connection.Result
		if err := api.MethodConnectionTestHere.Call(ctx, client, c.Name, &result); err != nil {
			return fmt.Errorf("  %s was not tested: %w", c.Name, err)
		}
		if result.Error != "" {
			return fmt.Errorf("  %s: %s", c.Name, terminal.WithoutControls(result.Error))
		}
		return nil
	})
	switch {
	case err != nil:
		fmt.Fprintf(j.t.Err, "warning: this node cannot use these saved connections:\n%v\n"+
			"Allow this host on their servers, and check with seikan connection test NAME -m cluster.\n", err)
	case len(saved) > 0:
		fmt.Fprintln(j.t.Out, "It can use all saved connections.")
	}
}
