package connect

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"seikan/appliance/api"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/appliance/sqlshell"
	"seikan/engine/jobfile/conf"
)

// Credentials are the flags of a command that calls the HTTP port.
type Credentials struct{ TokenFile, CA string }

// Token returns the API token, or "".
func (p Credentials) Token() (string, error) {
	token := os.Getenv(TokenVariable)
	if p.TokenFile != "" {
		text, err := os.ReadFile(p.TokenFile)
		if err != nil {
			return "", fmt.Errorf("read the API token: %w", err)
		}
		token = string(conf.Decode(text))
	}
	token = strings.TrimSpace(token)
	if strings.ContainsAny(token, " \r\n\t") {
		return "", errors.New("the API token has several lines or words: expected only the token, such as seikan_…")
	}
	return token, nil
}

// Roots returns the authorities that may have issued the certificate of a node: those of this machine, of --cacert, and the one of
// the cluster if this machine is configured for it.
func (p Credentials) Roots(t *terminal.Terminal) (*x509.CertPool, error) {
	pool, err := x509.SystemCertPool()
	if err != nil {
		pool = x509.NewCertPool() // there are none
	}
	if cfg, _ := config.Load(config.Options{Role: config.Client, Executable: t.Executable()}); cfg.TLS.CA != "" {
		if text, err := os.ReadFile(cfg.TLS.CA); err == nil { // nodes may have another one for HTTPS
			pool.AppendCertsFromPEM(text)
		}
	}
	if p.CA == "" {
		return pool, nil
	}
	text, err := os.ReadFile(p.CA)
	if err == nil && !pool.AppendCertsFromPEM(text) {
		err = fmt.Errorf("%s has no certificate in PEM format", p.CA)
	}
	if err != nil {
		return nil, fmt.Errorf("--cacert: %w", err)
	}
	return pool, nil
}

// AcceptToken adds the flags with which a command reaches the cluster by a URL and an API token.
func (p *Target) AcceptToken(c *cobra.Command) {
	f := c.PersistentFlags()
	f.StringVar(&p.TokenFile, "token-file", "", "with --at URL: read the API token from `FILE` (default: $"+TokenVariable+")")
	f.StringVar(&p.CA, "cacert", "", "with --at URL: trust the certificates in `FILE` (PEM)")
	at := f.Lookup("at")
	at.Usage = "ask the node at `HOST:PORT`, or with an API token at URLs such as https://n1:8080,https://n2:8080 (default: hazelcast-client.yaml)"
	at.Value = addressFlag{at.Value}
}

// addressFlag refuses an empty --at beside a token, as from a variable that is not set. It would select this machine's cluster and key.
type addressFlag struct{ pflag.Value }

// Set implements pflag.Value.
func (f addressFlag) Set(text string) error {
	if text == "" && os.Getenv(TokenVariable) != "" {
		return errors.New("expected a URL, since " + TokenVariable + " is set")
	}
	return f.Value.Set(text)
}

// UsesToken reports whether the flags choose the HTTP port and an API token instead of the node port.
func (p Target) UsesToken() bool {
	return strings.Contains(p.Node, "://") || p.TokenFile != "" || p.CA != ""
}

// dialWithToken is Dial for a target that UsesToken.
func dialWithToken(ctx context.Context, t *terminal.Terminal, p Target, log *slog.Logger) (*api.Client, error) {
	if p.Node == "" || p.Name != "" {
		return nil, exit.Error{Code: exit.Usage, Err: errors.New("an API token needs --at URL, and no --cluster")}
	}
	var urls []string
	for text := range strings.SplitSeq(p.Node, ",") {
		address, err := sqlshell.Address(strings.TrimSpace(text))
		if err != nil {
			return nil, exit.Error{Code: exit.Usage, Err: fmt.Errorf("--at: %w", err)}
		}
		urls = append(urls, address.String())
	}
	token, err := p.Token()
	if err == nil && token == "" {
		err = errors.New("a URL needs an API token: create one in the web console, and set " + TokenVariable + " or use --token-file")
	}
	if err != nil {
		return nil, exit.Error{Code: exit.Usage, Err: err}
	}
	roots, err := p.Roots(t)
	if err != nil {
		return nil, exit.Error{Code: exit.Usage, Err: err}
	}
	c := api.NewTokenClient(urls, token, roots, log)
	_, err = c.Connect(ctx)
	return c, err
}

// TokenVariable is the environment variable with an API token.
const TokenVariable = "SEIKAN_TOKEN"
