package sshclient

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cloud"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/tcp"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/pathguard"
)

// TunnelPrefix begins the keys of TunnelOptions.
const TunnelPrefix = "ssh_"

const defaultPort = 22

// TunnelOptions are the options of a connector whose database may be behind an SSH server.
var TunnelOptions = []option.Option{
	{Key: TunnelPrefix + Host, Group: option.Connection, Since: "0.4.0", Example: "bastion.example.com",
		Doc: "SSH server through which to reach the database. It resolves the database's host name."},
	{Key: TunnelPrefix + Port, Group: option.Connection, Since: "0.4.0", Type: option.Int, Min: 1, Max: 65535, Default: int64(defaultPort),
		Doc: "Port of the SSH server."},
	{Key: TunnelPrefix + User, Group: option.Connection, Since: "0.4.0",
		Doc: "User on the SSH server."},
	{Key: TunnelPrefix + KeyFile, Group: option.Connection, Since: "0.4.0", Path: true,
		Doc: "Private key of `ssh_user`. On a node, an admin must list it in `cloud.credential-files`. Default: the SSH agent."},
	{Key: TunnelPrefix + Passphrase, Group: option.Connection, Since: "0.4.0", Sensitive: true,
		Doc: "Passphrase of `ssh_key_file`."},
	{Key: TunnelPrefix + HostKey, Group: option.Connection, Since: "0.4.0",
		Doc: "Key of the SSH server, as `ssh-keyscan` prints it, or its fingerprint (`SHA256:…`)."},
	{Key: TunnelPrefix + KnownHosts, Group: option.Connection, Since: "0.4.0", Path: true,
		Doc: "File with the key of the SSH server, instead of `ssh_host_key`. Default, except on a node: `~/.ssh/known_hosts`."},
}

// Tunnel dials through an SSH server. Each connection has its own SSH connection, so a driver that reconnects restores the tunnel,
// too, and reads the keys again. A nil Tunnel dials directly.
type Tunnel struct{ login Login }

// ParseTunnel reads TunnelOptions. It returns nil if none is set, and opens neither files nor connections.
func ParseTunnel(opts *option.Values, guard pathguard.Paths) (*Tunnel, error) {
	t := &Tunnel{Login{Options: opts, Prefix: TunnelPrefix, Guard: guard, Strict: TunnelPrefix + HostKey, Credential: TunnelPrefix + User}}
	if strings.Join(t.settings(), "") == "" && opts.Int(TunnelPrefix+Port) == defaultPort {
		return nil, nil
	}
	for _, key := range []string{Host, User} {
		if t.login.text(key) == "" {
			return nil, opts.Problem(TunnelPrefix+key, "", "an SSH tunnel needs this option")
		}
	}
	policy := cloud.Current()
	if err := policy.CheckFile(t.login.text(KeyFile)); err != nil {
		return nil, opts.Problem(TunnelPrefix+KeyFile, "", "%v", err)
	}
	if !policy.OnNode && t.login.text(HostKey) == "" {
		t.login.DefaultKnownHosts = knownHostsOfUser()
	}
	return t, nil
}

// knownHostsOfUser returns the file that ssh uses; "" if there is none.
func knownHostsOfUser() string {
	home, err := os.UserHomeDir()
	if err != nil {
		return ""
	}
	path := filepath.Join(home, ".ssh", "known_hosts")
	if _, err := os.Stat(path); err != nil {
		return ""
	}
	return path
}

func (t *Tunnel) settings() (values []string) {
	for _, key := range []string{Host, User, KeyFile, Passphrase, HostKey, KnownHosts} {
		values = append(values, t.login.text(key))
	}
	return values
}

// Identity returns what interchangeable tunnels have in common. It includes the passphrase.
func (t *Tunnel) Identity() []string {
	if t == nil {
		return nil
	}
	return append(t.settings(), t.login.Address())
}

// Via precedes the SSH server in a name that Qualify returns.
const Via = " (via "

// Qualify adds the SSH server to the name of a database, because one name means different databases behind different servers.
// The result is part of stored state.
func (t *Tunnel) Qualify(name string) string {
	if t == nil {
		return name
	}
	return name + Via + strings.ToLower(t.login.Address()) + ")"
}

// CheckForTokens refuses a tunnel through which the node's tokens must not flow, because its server can pose as any endpoint.
func (t *Tunnel) CheckForTokens() error {
	if t == nil {
		return nil
	}
	return cloud.Current().CheckEndpoint(t.login.Address(), func(string) bool { return false })
}

// DialContext connects to an address as the SSH server sees it. The connection is a syscall.Conn and supports deadlines. An error
// is permanent if another attempt cannot help.
func (t *Tunnel) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	if t == nil {
		return new(tcp.Dialer).DialContext(ctx, network, address)
	}
	client, err := t.connect(ctx)
	if err != nil {
		return nil, retry.Permanent(err) // except for a transient cause
	}
	channel, err := client.DialContext(ctx, network, address)
	if err == nil {
		return relay(client, channel, address)
	}
	client.Close()
	if refusal, is := errors.AsType[*ssh.OpenChannelError](err); is && refusal.Reason == ssh.Prohibited {
		return nil, retry.Permanent(advice.Errorf("the SSH server %s does not forward to %s; allow that with AllowTcpForwarding and PermitOpen",
			advice.Plain(t.login.Address()), advice.Plain(address)))
	}
	return nil, advice.Errorf("the SSH server %s cannot connect to %s: %w", advice.Plain(t.login.Address()), advice.Plain(address), err)
}

func (t *Tunnel) connect(ctx context.Context) (client *ssh.Client, err error) {
	login := t.login
	if err := login.Prepare(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	keys, err := t.userKeys(ctx)
	if err != nil {
		return nil, err
	}
	err = login.Connect(ctx, []ssh.AuthMethod{keys}, func(c *ssh.Client) error {
		client = c
		return nil
	})
	return client, err
}

// userKeys returns the key in the file, or else those of the agent, which signs until ctx ends.
func (t *Tunnel) userKeys(ctx context.Context) (ssh.AuthMethod, error) {
	if t.login.text(KeyFile) != "" {
		signer, err := t.login.ReadKey(pathguard.Paths{}) // the policy allows this login, but the job's guard no reading
		return ssh.PublicKeys(signer), err
	}
	socket, err := cloud.Current().Agent()
	if err != nil {
		return nil, t.login.Options.Problem(TunnelPrefix+KeyFile, "", "%v", err)
	}
	conn, err := new(net.Dialer).DialContext(ctx, "unix", socket)
	if err != nil {
		problem := t.login.Options.Problem(TunnelPrefix+KeyFile, "", "no key is set, and no SSH agent answers: %v", err)
		if socket != "" { // the agent may start after the node
			problem.Cause = retry.Transient(err)
		}
		return nil, problem
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	return ssh.PublicKeysCallback(agent.NewClient(conn).Signers), nil
}
