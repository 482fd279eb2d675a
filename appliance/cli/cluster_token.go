package cli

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
	"seikan/appliance/config"
	"seikan/appliance/sqlshell"
	"seikan/engine/jobfile/conf"
)

// credentials are the flags of a command that calls the HTTP port.
type credentials struct{ tokenFile, ca string }

// token returns the API token, or "".
func (p credentials) token() (string, error) {
	token := os.Getenv(tokenVariable)
	if p.tokenFile != "" {
		text, err := os.ReadFile(p.tokenFile)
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

// roots returns the authorities that may have issued the certificate of a node: those of this machine, of --cacert, and the one of
// the cluster if this machine is configured for it.
func (p credentials) roots(t *terminal) (*x509.CertPool, error) {
	pool, err := x509.SystemCertPool()
	if err != nil {
		pool = x509.NewCertPool() // there are none
	}
	if cfg, _ := config.Load(config.Options{Role: config.Client, Executable: t.executable()}); cfg.TLS.CA != "" {
		if text, err := os.ReadFile(cfg.TLS.CA); err == nil { // nodes may have another one for HTTPS
			pool.AppendCertsFromPEM(text)
		}
	}
	if p.ca == "" {
		return pool, nil
	}
	text, err := os.ReadFile(p.ca)
	if err == nil && !pool.AppendCertsFromPEM(text) {
		err = fmt.Errorf("%s has no certificate in PEM format", p.ca)
	}
	if err != nil {
		return nil, fmt.Errorf("--cacert: %w", err)
	}
	return pool, nil
}

// acceptToken adds the flags with which a command reaches the cluster by a URL and an API token.
func (p *clusterTarget) acceptToken(c *cobra.Command) {
	f := c.PersistentFlags()
	f.StringVar(&p.tokenFile, "token-file", "", "with --at URL: read the API token from `FILE` (default: $"+tokenVariable+")")
	f.StringVar(&p.ca, "cacert", "", "with --at URL: trust the certificates in `FILE` (PEM)")
	at := f.Lookup("at")
	at.Usage = "ask the node at `HOST:PORT`, or with an API token at URLs such as https://n1:8080,https://n2:8080 (default: hazelcast-client.yaml)"
	at.Value = addressFlag{at.Value}
}

// addressFlag refuses an empty --at beside a token, as from a variable that is not set. It would select this machine's cluster and key.
type addressFlag struct{ pflag.Value }

// Set implements pflag.Value.
func (f addressFlag) Set(text string) error {
	if text == "" && os.Getenv(tokenVariable) != "" {
		return errors.New("expected a URL, since " + tokenVariable + " is set")
	}
	return f.Value.Set(text)
}

func (p clusterTarget) usesToken() bool {
	return strings.Contains(p.node, "://") || p.tokenFile != "" || p.ca != ""
}

// dialWithToken is dial for a target that usesToken.
func dialWithToken(ctx context.Context, t *terminal, p clusterTarget, log *slog.Logger) (*api.Client, error) {
	if p.node == "" || p.cluster != "" {
		return nil, coded{exitUsage, errors.New("an API token needs --at URL, and no --cluster")}
	}
	var urls []string
	for text := range strings.SplitSeq(p.node, ",") {
		address, err := sqlshell.Address(strings.TrimSpace(text))
		if err != nil {
			return nil, coded{exitUsage, fmt.Errorf("--at: %w", err)}
		}
		urls = append(urls, address.String())
	}
	token, err := p.token()
	if err == nil && token == "" {
		err = errors.New("a URL needs an API token: create one in the web console, and set " + tokenVariable + " or use --token-file")
	}
	if err != nil {
		return nil, coded{exitUsage, err}
	}
	roots, err := p.roots(t)
	if err != nil {
		return nil, coded{exitUsage, err}
	}
	c := api.NewTokenClient(urls, token, roots, log)
	_, err = c.Connect(ctx)
	return c, err
}
