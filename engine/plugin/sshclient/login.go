// Package sshclient logs in to SSH servers, for SFTP and for tunnels to databases. Start with Login and Tunnel.
package sshclient

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"strings"
	"time"

	"golang.org/x/crypto/ssh"

	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/pathguard"
	"seikan/storage/interrupt"
	"seikan/storage/transfer"
)

// The options that a Login reads, after its Prefix.
const (
	Host       = "host"
	Port       = "port"
	User       = "user"
	KeyFile    = "key_file"
	Passphrase = "key_passphrase"
	HostKey    = "host_key"
	KnownHosts = "known_hosts_file"
)

const (
	loginTimeout      = 20 * time.Second
	ioTimeout         = time.Minute // without any answer
	keepAliveInterval = ioTimeout / 4
)

// Login is how to reach a server. Its errors name the option to change.
type Login struct {
	Options *option.Values
	Prefix  string
	Guard   pathguard.Paths
	Log     *slog.Logger // may be nil
	Config  ssh.Config
	// Strict is the option to blame for an unknown host key; "": such a key is accepted.
	Strict            string
	DefaultKnownHosts string
	// Credential is the option to blame for a rejected login.
	Credential string

	user string
	keys *hostKeys
}

func (l *Login) text(key string) string { return l.Options.String(l.Prefix + key) }

// Address returns host:port.
func (l *Login) Address() string {
	return net.JoinHostPort(strings.Trim(l.text(Host), "[]"), fmt.Sprint(l.Options.Int(l.Prefix+Port)))
}

// Prepare reads the user and the known host keys. It must precede Connect.
func (l *Login) Prepare() (err error) {
	l.user = l.text(User)
	l.keys, err = newHostKeys(l)
	return err
}

// ReadKey returns the user's key in KeyFile, if guard allows that file.
func (l *Login) ReadKey(guard pathguard.Paths) (ssh.Signer, error) {
	path := l.text(KeyFile)
	f, err := os.Open(path)
	if err == nil {
		err = guard.File(f)
		defer f.Close()
	}
	var text []byte
	if err == nil {
		text, err = io.ReadAll(io.LimitReader(f, 1<<20))
	}
	if err != nil {
		return nil, l.Options.Problem(l.Prefix+KeyFile, "a private key that the job may read", "%v", err)
	}
	signer, err := ssh.ParsePrivateKey(text)
	if errors.As(err, new(*ssh.PassphraseMissingError)) {
		if l.text(Passphrase) == "" {
			return nil, l.Options.Problem(l.Prefix+Passphrase, "", "%s is encrypted", path)
		}
		if signer, err = ssh.ParsePrivateKeyWithPassphrase(text, []byte(l.text(Passphrase))); err != nil {
			return nil, l.Options.Problem(l.Prefix+Passphrase, "", "%s cannot be decrypted: %v", path, err)
		}
	}
	if err != nil {
		return nil, l.Options.Problem(l.Prefix+KeyFile, "a private key in OpenSSH or PEM format", "%s: %v", path, err)
	}
	return signer, nil
}

// Connect logs in, and calls start within the same time limit. The connection ends if start fails, or if the server stops
// answering. The error is a conf.Diagnostic, with a transient cause in an outage.
func (l *Login) Connect(ctx context.Context, auth []ssh.AuthMethod, start func(*ssh.Client) error) error {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	config := ssh.ClientConfig{Config: l.Config, User: l.user, Auth: auth, HostKeyCallback: l.keys.check}
	var failed error
	for _, algorithms := range l.keys.algorithms(l.Address()) {
		config.HostKeyAlgorithms = algorithms
		err := l.open(ctx, &config, start)
		if err == nil {
			return nil
		}
		triesNextKind := errors.As(err, new(conf.Diagnostic)) || errors.As(err, new(*ssh.AlgorithmNegotiationError))
		if !triesNextKind {
			failed = err
			break
		}
		if !errors.As(failed, new(conf.Diagnostic)) { // a different key says more than a missing kind of key
			failed = err
		}
	}
	if ctx.Err() == context.DeadlineExceeded {
		failed = fmt.Errorf("no answer in %v: %w", loginTimeout, os.ErrDeadlineExceeded)
	}
	return l.explain(failed)
}

func (l *Login) open(ctx context.Context, config *ssh.ClientConfig, start func(*ssh.Client) error) error {
	raw, err := interrupt.Dial(ctx, l.Address(), ioTimeout)
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { raw.Close() })()
	conn, channels, requests, err := ssh.NewClientConn(raw, l.Address(), config)
	if err != nil {
		raw.Close()
		return err
	}
	client := ssh.NewClient(conn, channels, requests)
	if err := start(client); err != nil {
		client.Close()
		return err
	}
	go keepAlive(client)
	return nil
}

// keepAlive asks for an answer from time to time: a connection without any is closed by its timeout, and one without questions by
// firewalls.
func keepAlive(client *ssh.Client) {
	ended := make(chan error, 1)
	go func() { ended <- client.Wait() }()
	ticker := time.NewTicker(keepAliveInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ended:
			return
		case <-ticker.C:
			if _, _, err := client.SendRequest("keepalive@openssh.com", true, nil); err != nil {
				return
			}
		}
	}
}

func (l *Login) explain(err error) error {
	if problem, is := errors.AsType[conf.Diagnostic](err); is {
		return problem
	}
	// The library has no type for a refusal.
	if text := err.Error(); strings.Contains(text, "unable to authenticate") || strings.Contains(text, "unexpected message type 51") {
		problem := l.Options.Problem(l.Credential, "", "%s rejected the login of user %q", l.Address(), l.user)
		problem.Facts.Code = cause.LoginRejected
		return problem
	}
	if errors.As(err, new(*ssh.AlgorithmNegotiationError)) {
		problem := l.Options.Problem(l.Prefix+Host, "", "%s: %v", l.Address(), err)
		problem.Cause = err
		return problem
	}
	why := transfer.Unreachable(err)
	if why == "" {
		why = err.Error()
	}
	problem := l.Options.Problem(l.Prefix+Host, "", "cannot connect to %s: %s", l.Address(), why)
	problem.Cause = retry.Transient(err)
	return problem
}
