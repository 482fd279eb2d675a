package sftpfile

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"time"

	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"

	"seikan/engine/connector/framework/file/session"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/storage/interrupt"
	"seikan/storage/transfer"
)

const (
	loginTimeout = 20 * time.Second
	ioTimeout    = time.Minute   // without any answer
	keepAlive    = ioTimeout / 4 // between two questions whether the server is there
)

// login is how to reach a server.
type login struct {
	opts    *option.Values
	address string
	user    string
	auth    []ssh.AuthMethod
	keys    *hostKeys
	config  ssh.Config
}

func newLogin(job plugin.Job, opts *option.Values) (*login, error) {
	l := &login{opts: opts, user: opts.String(user), address: net.JoinHostPort(strings.Trim(opts.String(host), "[]"), fmt.Sprint(opts.Int(port)))}
	if path := opts.String(keyFile); path != "" {
		signer, err := l.signer(job, path)
		if err != nil {
			return nil, err
		}
		l.auth = append(l.auth, ssh.PublicKeys(signer))
	}
	if secret := opts.String(password); secret != "" {
		answer := func(_, _ string, questions []string, _ []bool) ([]string, error) {
			answers := make([]string, len(questions))
			for i := range answers {
				answers[i] = secret
			}
			return answers, nil
		}
		l.auth = append(l.auth, ssh.Password(secret), ssh.KeyboardInteractive(answer))
	}
	if len(l.auth) == 0 {
		return nil, opts.Problem(password, "set it or "+keyFile, "the user needs a password or a key")
	}
	var err error
	if l.config, err = negotiable(opts); err != nil {
		return nil, err
	}
	l.keys, err = newHostKeys(job, opts)
	return l, err
}

func (l *login) signer(job plugin.Job, path string) (ssh.Signer, error) {
	f, err := os.Open(path)
	if err == nil {
		err = job.Guard.File(f)
		defer f.Close()
	}
	var text []byte
	if err == nil {
		text, err = io.ReadAll(io.LimitReader(f, 1<<20))
	}
	if err != nil {
		return nil, l.opts.Problem(keyFile, "a private key that the job may read", "%v", err)
	}
	signer, err := ssh.ParsePrivateKey(text)
	secret := l.opts.String(passphrase)
	if errors.As(err, new(*ssh.PassphraseMissingError)) {
		if secret == "" {
			return nil, l.opts.Problem(passphrase, "", "%s is encrypted", path)
		}
		if signer, err = ssh.ParsePrivateKeyWithPassphrase(text, []byte(secret)); err != nil {
			return nil, l.opts.Problem(passphrase, "", "%s cannot be decrypted: %v", path, err)
		}
	}
	if err != nil {
		return nil, l.opts.Problem(keyFile, "a private key in OpenSSH or PEM format", "%s: %v", path, err)
	}
	return signer, nil
}

// client is a connection to a server.
type client struct {
	*sftp.Client
	ssh *ssh.Client
}

// Close ends the connection. It does not wait for the server.
func (c *client) Close() error { return c.ssh.Close() }

func (l *login) connect(ctx context.Context) (*client, error) {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	var c *client
	var err error
	for _, algorithms := range l.keys.algorithms(l.address) {
		if c, err = l.open(ctx, algorithms); err == nil {
			return c, nil
		}
		if !errors.As(err, new(conf.Diagnostic)) && !strings.Contains(err.Error(), noCommon) {
			break
		}
	}
	if ctx.Err() == context.DeadlineExceeded {
		err = fmt.Errorf("no answer in %v: %w", loginTimeout, os.ErrDeadlineExceeded)
	}
	return nil, l.explain(err)
}

// noCommon is the text of the error if a server has no key of the requested kind.
const noCommon = "no common algorithm"

func (l *login) open(ctx context.Context, algorithms []string) (*client, error) {
	raw, err := interrupt.Dial(ctx, l.address, ioTimeout)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, func() { raw.Close() })()
	conn, channels, requests, err := ssh.NewClientConn(raw, l.address, &ssh.ClientConfig{
		Config: l.config, User: l.user, Auth: l.auth, HostKeyCallback: l.keys.check, HostKeyAlgorithms: algorithms})
	if err != nil {
		raw.Close()
		return nil, err
	}
	c := &client{ssh: ssh.NewClient(conn, channels, requests)}
	if c.Client, err = sftp.NewClient(c.ssh, sftp.UseConcurrentWrites(true)); err != nil {
		c.ssh.Close()
		return nil, fmt.Errorf("start SFTP: %w", err)
	}
	go c.keepAlive()
	return c, nil
}

// keepAlive asks for an answer from time to time: a connection without any is closed by its timeout, and one without questions by
// firewalls.
func (c *client) keepAlive() {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = c.ssh.Wait()
	}()
	ticker := time.NewTicker(keepAlive)
	defer ticker.Stop()
	for {
		select {
		case <-ended:
			return
		case <-ticker.C:
			if _, _, err := c.ssh.SendRequest("keepalive@openssh.com", true, nil); err != nil {
				return
			}
		}
	}
}

// explain names the option to change.
func (l *login) explain(err error) error {
	var problem conf.Diagnostic
	switch text := err.Error(); {
	case errors.As(err, &problem):
		return problem
	case strings.Contains(text, "unable to authenticate"), strings.Contains(text, "unexpected message type 51"): // a refusal
		key, with := password, "password"
		if l.opts.String(password) == "" {
			key, with = keyFile, "key"
		}
		return l.opts.Problem(key, "the "+with+" of this user", "%s rejected the login of user %q", l.address, l.user)
	case strings.Contains(text, noCommon) && !strings.Contains(text, "for host key"):
		return l.opts.Problem(legacy, weakAlgorithms(), "%s: %v", l.address, err)
	case strings.Contains(text, noCommon):
		return l.opts.Problem(host, "", "%s: %v", l.address, err)
	}
	why := transfer.Unreachable(err)
	if why == "" {
		why = err.Error()
	}
	problem = l.opts.Problem(host, "an SFTP server", "cannot connect to %s: %s", l.address, why)
	problem.Cause = retry.Transient(err)
	return problem
}

// lost reports whether a connection is gone, or could not be made now.
func lost(err error) bool {
	if errors.Is(err, sftp.ErrSSHFxConnectionLost) || errors.Is(err, sftp.ErrSSHFxNoConnection) || session.Lost(err) {
		return true
	}
	endedDuringLogin := errors.As(err, new(conf.Diagnostic)) && errors.Is(err, io.EOF)
	cannotSend := err != nil && strings.Contains(err.Error(), "failed to send packet") // of this library
	return endedDuringLogin || cannotSend
}
