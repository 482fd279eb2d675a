package sftpfile

import (
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// hostKeys decides whether a server is the right one.
type hostKeys struct {
	opts        *option.Values
	log         *slog.Logger
	key         ssh.PublicKey // host_key, or nil
	fingerprint string        // host_key, or ""
	known       ssh.HostKeyCallback
	strict      bool
}

func newHostKeys(job plugin.Job, opts *option.Values) (*hostKeys, error) {
	h := &hostKeys{opts: opts, log: job.Log, strict: opts.Bool(strict)}
	switch text := strings.TrimSpace(opts.String(hostKey)); {
	case strings.HasPrefix(text, "SHA256:"):
		h.fingerprint = strings.TrimRight(text, "=")
	case text != "":
		var err error
		if h.key, err = parseKey(text); err != nil {
			return nil, opts.Problem(hostKey, "ssh-ed25519 AAAA… or SHA256:…", "%v", err)
		}
	}
	if path := opts.String(knownHosts); path != "" {
		if err := job.Guard.Path("open", path); err != nil {
			return nil, opts.Problem(knownHosts, "name a file elsewhere", "%v", err)
		}
		var err error
		if h.known, err = knownhosts.New(path); err != nil {
			return nil, opts.Problem(knownHosts, "a file like ~/.ssh/known_hosts", "%v", err)
		}
	}
	if h.strict && h.key == nil && h.fingerprint == "" && h.known == nil {
		return nil, opts.Problem(strict, nameServer, "no server is known")
	}
	return h, nil
}

// parseKey reads a public key with or without the host before it.
func parseKey(text string) (ssh.PublicKey, error) {
	fields := strings.Fields(text)
	for i, f := range fields {
		if raw, err := base64.StdEncoding.DecodeString(f); err == nil && len(raw) > 16 && i > 0 {
			return ssh.ParsePublicKey(raw)
		}
	}
	return nil, errors.New("this is not a valid public key")
}

// fingerprinted are the kinds of keys that a fingerprint may stand for.
var fingerprinted = [][]string{{ssh.KeyAlgoED25519}, {ssh.KeyAlgoECDSA256, ssh.KeyAlgoECDSA384, ssh.KeyAlgoECDSA521}, {ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSASHA256}}

// algorithms returns the kinds of keys to ask the server for, one after another until a key is accepted. nil is any kind. A
// server has several keys and may otherwise show one that is not known.
func (h *hostKeys) algorithms(address string) [][]string {
	if h.fingerprint != "" {
		return fingerprinted
	}
	var keys []ssh.PublicKey
	if h.key != nil {
		keys = append(keys, h.key)
	}
	var unknown *knownhosts.KeyError
	if h.known != nil && errors.As(h.known(address, &net.TCPAddr{}, noKey{}), &unknown) {
		for _, k := range unknown.Want {
			keys = append(keys, k.Key)
		}
	}
	var out []string
	for _, k := range keys {
		out = append(out, k.Type())
		if k.Type() == ssh.KeyAlgoRSA {
			out = append(out, ssh.KeyAlgoRSASHA512, ssh.KeyAlgoRSASHA256)
		}
	}
	return [][]string{out}
}

// noKey is a key that no server has.
type noKey struct{}

func (noKey) Type() string                        { return "none" }
func (noKey) Marshal() []byte                     { return nil }
func (noKey) Verify([]byte, *ssh.Signature) error { return errors.New("no key") }

// shown has the servers whose key was logged.
var shown sync.Map

// check implements ssh.HostKeyCallback.
func (h *hostKeys) check(address string, remote net.Addr, key ssh.PublicKey) error {
	is := ssh.FingerprintSHA256(key)
	if h.key != nil || h.fingerprint != "" {
		if h.fingerprint == is || (h.key != nil && string(h.key.Marshal()) == string(key.Marshal())) {
			return nil
		}
		return h.opts.Problem(hostKey, "the key of this server", "%s has a different host key: %s", address, is)
	}
	if h.known != nil {
		var other *knownhosts.KeyError
		err := h.known(address, remote, key)
		switch {
		case err == nil:
			return nil
		case !errors.As(err, &other):
			return h.opts.Problem(knownHosts, "", "%s with key %s: %v", address, is, err)
		case len(other.Want) > 0:
			return h.opts.Problem(knownHosts, "the key of this server", "%s has a different host key than in %s:%d: %s", address, other.Want[0].Filename, other.Want[0].Line, is)
		}
	}
	if h.strict {
		return h.opts.Problem(strict, fmt.Sprintf("%s = %q accepts it", hostKey, is), "the host key of %s is unknown: %s", address, is)
	}
	if _, before := shown.LoadOrStore(address+is, true); !before && h.log != nil {
		h.log.Info("the key of the SFTP server is not checked; to accept only this server, set "+hostKey, "server", address, hostKey, is)
	}
	return nil
}

var nameServer = advice.Define("%s or %s", advice.Set(hostKey, ""), advice.Option(knownHosts))
