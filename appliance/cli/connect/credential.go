package connect

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strconv"

	"seikan/appliance/api"
	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
)

// credentialHint says how a client host gets into a cluster with the built-in authority.
const credentialHint = "on a node, run sudo seikan user add NAME --role operator --credential FILE, and put that file into this host's configuration directory as " + api.CredentialFile

// CredentialOf returns the credential in a configuration directory, or nil if there is none.
func CredentialOf(cfg *config.Config) (*api.Credential, error) {
	path := filepath.Join(cfg.Dir, api.CredentialFile)
	if _, err := os.Lstat(path); err != nil { // this user may not even see the directory
		return nil, nil
	}
	credential, err := api.ReadCredential(path)
	if errors.Is(err, fs.ErrPermission) {
		err = fmt.Errorf("%w; its owner can let this user's group read it", err)
	}
	return &credential, err
}

// dialWithCredential is Dial for a host that has a credential.
func dialWithCredential(ctx context.Context, p Target, cfg *config.Config, credential api.Credential, log *slog.Logger) (*api.Client, error) {
	if p.Name != "" && p.Name != credential.Cluster {
		return nil, fmt.Errorf("%s is for the cluster %q, not %q", filepath.Join(cfg.Dir, api.CredentialFile), credential.Cluster, p.Name)
	}
	if p.Node != "" {
		credential.Nodes = []string{api.MemberAddr(cfg.Client.Members[0])}
	}
	c, err := api.NewCredentialClient(credential, cfg.Client.ConnectTimeout, log)
	if err != nil || p.Node != "" { // with --at, c must not learn the addresses of the others
		return c, err
	}
	if _, err := c.Connect(ctx); err != nil {
		return nil, fmt.Errorf("%w\n  this host uses %s", err, filepath.Join(cfg.Dir, api.CredentialFile))
	}
	return c, nil
}

// ownNodes returns the addresses at which the configured nodes of this host listen.
func ownNodes(ctx context.Context, t *terminal.Terminal) (addrs []string) {
	nodes, _ := installed.Nodes(ctx, config.Options{Executable: t.Executable()}, "", false) // it fails only for an instance that was named
	for _, n := range nodes {
		cfg, _ := config.Load(n.Options) // this user may not be able to read all files
		host := cfg.Network.BindAddress
		if ip := net.ParseIP(host); host == "" || ip.IsUnspecified() {
			host = "127.0.0.1"
		}
		if cfg.Network.Port != 0 {
			addrs = append(addrs, net.JoinHostPort(host, strconv.Itoa(cfg.Network.Port)))
		}
	}
	return addrs
}

// AddClient adds a user without a password, and writes a credential with the user's role to a new file, or to the output if path is "-".
func AddClient(ctx context.Context, t *terminal.Terminal, p *Target, output, path string, q api.UserRequest) error {
	if path == "-" {
		done, err := writeCredential(ctx, t, p, t.Out, q)
		if err == nil {
			fmt.Fprintln(t.Err, done)
		}
		return err
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600) // first, so that a failure adds no user
	if err != nil {
		return fmt.Errorf("--credential: %w", err)
	}
	done, err := writeCredential(ctx, t, p, file, q)
	if err = errors.Join(err, file.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return terminal.PrintResult(t, output, done)
}

// writeCredential returns what to tell the user.
func writeCredential(ctx context.Context, t *terminal.Terminal, p *Target, to io.Writer, q api.UserRequest) (string, error) {
	var credential api.Credential
	if err := Ask(ctx, t, *p, api.MethodUserCredential, q, &credential); err != nil {
		return "", err
	}
	encoder := json.NewEncoder(to)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(credential); err != nil {
		return "", fmt.Errorf("write the credential: %w; run seikan user remove %s, and try again", err, q.Name)
	}
	until := ""
	if !credential.Expires.IsZero() {
		until = " until " + credential.Expires.Local().Format(terminal.TimeLayout)
	}
	return fmt.Sprintf("the credential has the %s role%s. Keep it secret, and put it into the client's configuration directory as %s. To revoke it: seikan user remove %s",
		q.Role, until, api.CredentialFile, q.Name), nil
}
