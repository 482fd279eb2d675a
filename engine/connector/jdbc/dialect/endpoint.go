package dialect

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/url"
	"strings"
	"time"

	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
	"seikan/engine/plugin/pathguard"
	"seikan/engine/plugin/sshclient"
)

// Endpoint is where a database is, and how its sessions are set up.
type Endpoint struct {
	URL        string
	Properties map[string]string
	Target     *jdbcurl.Target   // what URL and Properties say together; nil for files and for a Bridged dialect
	Tunnel     *sshclient.Tunnel // nil: the database is dialed directly
	Timeout    time.Duration
	Waits      bool            // Timeout is given, and not the default
	Write      bool            // the sessions are for a sink
	Verbatim   bool            // they carry the values of an ExactTyper
	Generated  bool            // they run no SQL of the job, so they may accept several statements in one text
	Probe      bool            // to read names only: nothing is changed, not even by properties
	Log        *slog.Logger    // for warnings about ignored properties; may be nil
	Guard      pathguard.Paths // for the files that statements name
}

// Shown returns the URL without parts that may contain a password.
func (c Endpoint) Shown() string {
	base, _, _ := strings.Cut(c.URL, "?")
	if c.Target == nil {
		base, _, _ = strings.Cut(secret.Mask(c.URL), "?")
	}
	if scheme, rest, ok := strings.Cut(base, "://"); ok {
		if at := strings.LastIndexByte(rest, '@'); at >= 0 {
			base = scheme + "://" + rest[at+1:]
		}
	}
	return c.Tunnel.Qualify(base)
}

// Server identifies the first server of Target.
func (c Endpoint) Server() string {
	return c.Tunnel.Qualify(strings.ToLower(c.Target.Hosts[0].String()))
}

// Dial connects to one of the servers, through the tunnel if there is one.
func (c Endpoint) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := c.Tunnel.DialContext(ctx, network, address)
	if retry.IsPermanent(err) {
		return nil, SetupError{Err: err}
	}
	return conn, err
}

// Parameters returns the parameters of the URL and the properties, which take precedence.
func (c Endpoint) Parameters() (map[string]string, error) {
	out := map[string]string{}
	if _, query, ok := strings.Cut(c.URL, "?"); ok {
		values, err := url.ParseQuery(query)
		if err != nil {
			return nil, fmt.Errorf("parameters of %s: %w", c.Shown(), err)
		}
		for k := range values {
			out[k] = values.Get(k)
		}
	}
	maps.Copy(out, c.Properties)
	return out, nil
}

// PasswordOf is Target.CurrentPassword with errors that dialects can classify.
func PasswordOf(ctx context.Context, t *jdbcurl.Target) (string, error) {
	password, err := t.CurrentPassword(ctx)
	if retry.IsPermanent(err) {
		err = SetupError{Err: err}
	}
	return password, err
}
