package ftpfile

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
	"seikan/storage/interrupt"
	"seikan/storage/transfer"
)

const (
	loginTimeout = 20 * time.Second
	ioTimeout    = time.Minute // without any data or reply
	implicitPort = 990
)

// login is how to reach a server, and what its connections have learned about it.
type login struct {
	opts         *option.Values
	address      string
	user, secret string
	tls          *tls.Config // nil without TLS
	implicit     bool        // TLS begins before the greeting
	charset      encoding.Encoding
	verifyPeer   bool
	chosen       bool // connection_mode is given

	active       atomic.Bool // the server opens the data connections
	passiveWorks atomic.Bool
	sizeWorks    atomic.Bool // so a refused SIZE means that there is no such file
}

func newLogin(job plugin.Job, opts *option.Values) (l *login, err error) {
	l = &login{opts: opts, user: opts.String(user), secret: opts.String(password), chosen: opts.Given(mode), verifyPeer: opts.Bool(verification), implicit: opts.String(tlsMode) == implicit}
	l.active.Store(opts.String(mode) == active)
	name := strings.Trim(opts.String(host), "[]")
	number := opts.Int(port)
	if l.implicit && !opts.Given(port) {
		number = implicitPort
	}
	l.address = net.JoinHostPort(name, fmt.Sprint(number))
	if l.charset, err = htmlindex.Get(opts.String(controlEncoding)); err != nil {
		return nil, opts.Problem(controlEncoding, "", "unknown encoding %q", opts.String(controlEncoding))
	}
	if canonical, _ := htmlindex.Name(l.charset); canonical == "utf-8" {
		l.charset = encoding.Nop // names in other encodings pass unchanged
	}
	if opts.String(tlsMode) == noTLS {
		for _, o := range endpoint.TLSOptions() {
			if opts.Given(o.Key) && o.Path { // the user expects encryption
				return nil, opts.Problem(o.Key, "tls_mode = explicit", "this option requires tls_mode")
			}
		}
		return l, nil
	}
	if l.tls, err = endpoint.TLS(job, opts); err != nil {
		return nil, err
	}
	l.tls.ServerName = name
	return l, nil
}

// demandsTLS matches the replies of servers that accept no login in clear text.
var demandsTLS = lazyregexp.New(`(?i)encrypt|\bTLS|\bSSL|\bAUTH\b`)

func (l *login) connect(ctx context.Context) (*client, error) {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	raw, err := interrupt.Dial(ctx, l.address, ioTimeout)
	if err != nil {
		return nil, l.explain(host, "an FTP server", advice.Errorf("cannot connect to %s: %w", advice.Plain(l.address), err))
	}
	defer context.AfterFunc(ctx, func() { raw.Close() })()
	c := &client{login: l, home: "/"}
	c.use(raw)
	for _, step := range []func() error{c.greet, c.authenticate, c.configure} {
		if err := step(); err != nil {
			raw.Close()
			return nil, err
		}
	}
	return c, nil
}

// greet reads the greeting, and starts TLS before or after it.
func (c *client) greet() error {
	l := c.login
	if l.implicit {
		if err := c.secure(); err != nil {
			return err
		}
	}
	if _, err := c.reply(completed); err != nil {
		return l.explain(host, "an FTP server", advice.Errorf("cannot connect to %s: %w", advice.Plain(l.address), err))
	}
	if l.tls == nil || l.implicit {
		return nil
	}
	if err := c.command("AUTH", "TLS"); err != nil {
		return l.explain(tlsMode, "", fmt.Errorf("%s does not offer TLS: %w", l.address, err))
	}
	return c.secure()
}

func (c *client) secure() error {
	c.tls = c.login.tls.Clone()
	c.tls.ClientSessionCache = tls.NewLRUClientSessionCache(1)
	secured := tls.Client(c.conn, c.tls)
	c.use(secured)
	switch err := secured.Handshake(); {
	case err == nil:
		return nil
	case retry.IsPermanent(endpoint.Classify(err)):
		return c.login.opts.Problem("tls_truststore_path", "", "%v", err)
	case errors.As(err, new(tls.RecordHeaderError)):
		return c.login.opts.Problem(tlsMode, "tls_mode = explicit", "%v", err)
	default:
		return c.login.explain(tlsMode, "", fmt.Errorf("TLS handshake with %s: %w", c.login.address, err))
	}
}

func (c *client) authenticate() error {
	l := c.login
	err := c.command("USER", l.user)
	if codeOf(err) == codeNeedPassword {
		err = c.command("PASS", l.secret)
	}
	switch {
	case err == nil:
		return nil
	case c.tls == nil && refuses(err) && demandsTLS.MatchString(err.Error()):
		return l.explain(tlsMode, "tls_mode = explicit", fmt.Errorf("%s requires TLS: %w", l.address, err))
	}
	rejection := fmt.Errorf("%s rejected the login of user %q: %w", l.address, l.user, err)
	if refuses(err) {
		rejection = cause.LoginRejected.Mark(rejection)
	}
	return l.explain(password, "the password of this user", rejection)
}

// configure sets up a session. Old servers refuse FEAT, OPTS and PWD.
func (c *client) configure() error {
	features, err := c.query(completed, "FEAT", "")
	features = strings.ToUpper(features)
	c.mlst = err == nil && strings.Contains(features, "MLST")
	if err == nil && strings.Contains(features, "UTF8") && c.login.charset == encoding.Nop {
		err = c.command("OPTS", "UTF8 ON")
	}
	if lost(err) {
		return err
	}
	if c.tls != nil {
		if err := cmp.Or(c.command("PBSZ", "0"), c.command("PROT", "P")); err != nil {
			return c.login.explain(tlsMode, "", fmt.Errorf("%s does not encrypt data connections: %w", c.login.address, err))
		}
	}
	text, err := c.query(completed, "PWD", "")
	if from, to := strings.Index(text, `"`), strings.LastIndex(text, `"`); err == nil && from < to {
		c.home, err = c.decode(strings.ReplaceAll(text[from+1:to], `""`, `"`))
	}
	if err != nil && !refuses(err) {
		return err
	}
	return c.command("TYPE", "I")
}

// explain names the option to change, and says whether a retry may help.
func (l *login) explain(key, label string, err error) error {
	text := advice.Of(err)
	if why := transfer.Unreachable(err); why != "" {
		text = advice.New("cannot connect to %s: %s", advice.Plain(l.address), advice.Text(why))
	}
	if lost(err) {
		key, label = host, "an FTP server"
	}
	problem := l.opts.Problem(key, label, "%s", text)
	problem.Facts = conf.FactsAmong(err)
	if !refuses(err) { // 421: too many connections
		problem.Cause = retry.Transient(err)
	}
	return problem
}
