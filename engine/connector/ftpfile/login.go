package ftpfile

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"net/textproto"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jlaffaye/ftp"

	"seikan/engine/conf"
	"seikan/engine/connector/file/session"
	"seikan/engine/option"
	"seikan/engine/plugin"
	"seikan/storage/interrupt"
	"seikan/storage/transfer"
)

const (
	loginTimeout = 20 * time.Second
	ioTimeout    = time.Minute // without any data or answer
)

// login is how to reach a server.
type login struct {
	opts    *option.Values
	address string
	user    string
	secret  string
	chosen  bool        // connection_mode is given
	active  atomic.Bool // the server opens the data connections
}

func newLogin(opts *option.Values) *login {
	l := &login{opts: opts, user: opts.String(user), secret: opts.String(password), address: net.JoinHostPort(strings.Trim(opts.String(host), "[]"), fmt.Sprint(opts.Int(port))), chosen: opts.Given(mode)}
	l.active.Store(opts.String(mode) == active)
	return l
}

// client is a connection to a server. It has one user at a time.
type client struct {
	*ftp.ServerConn
	home string // where relative paths start
}

// Close ends the connection.
func (c *client) Close() error { return c.Quit() }

// errMode says that the server does not let the node open data connections, so it should open them itself from now on.
var errMode = errors.New("no data connection in passive mode")

func (l *login) connect(ctx context.Context) (*client, error) {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	var commands *control
	dial := func(_, address string) (net.Conn, error) {
		if commands != nil {
			ctx, cancel := context.WithTimeout(context.Background(), loginTimeout)
			defer cancel()
			data, err := commands.data(ctx, address)
			if err != nil && !l.chosen && !commands.active {
				l.active.Store(true)
				err = fmt.Errorf("%w: %w", errMode, err)
			}
			return data, err
		}
		raw, err := interrupt.Dial(ctx, address, ioTimeout)
		if err != nil {
			return nil, err
		}
		commands = &control{Conn: raw, active: l.active.Load(), reader: bufio.NewReader(raw)}
		return commands, nil
	}
	server, err := ftp.Dial(l.address, ftp.DialWithDialFunc(dial), ftp.DialWithDisabledEPSV(l.active.Load()))
	if err != nil {
		return nil, l.explain(host, "an FTP server", fmt.Errorf("cannot connect to %s: %w", l.address, err))
	}
	defer context.AfterFunc(ctx, func() { commands.Close() })()
	if err := server.Login(l.user, l.secret); err != nil {
		_ = server.Quit() // it may be gone
		return nil, l.explain(password, "the password of this user", fmt.Errorf("%s rejected the login of user %q: %w", l.address, l.user, err))
	}
	c := &client{ServerConn: server, home: "/"}
	if home, err := server.CurrentDir(); err == nil {
		c.home = home
	}
	return c, nil
}

// explain names the option to change, and says whether a retry may help.
func (l *login) explain(key, label string, err error) error {
	var refused *textproto.Error
	text := err.Error()
	if why := transfer.Unreachable(err); why != "" {
		text = fmt.Sprintf("cannot connect to %s: %s", l.address, why)
	}
	if lost(err) {
		key, label = host, "an FTP server"
	}
	problem := l.opts.Problem(key, label, "%s", text)
	if !errors.As(err, &refused) || refused.Code < 500 { // 421: too many connections
		problem.Cause = plugin.Transient(err)
	}
	return problem
}

// lost reports whether a connection is gone, or could not be made now.
func lost(err error) bool {
	var refused *textproto.Error
	if errors.As(err, &refused) {
		return slices.Contains([]int{ftp.StatusNotAvailable, ftp.StatusTransfertAborted, ftp.StatusCanNotOpenDataConnection}, refused.Code) ||
			strings.HasPrefix(refused.Msg, "OOPS") // vsftpd has crashed
	}
	return errors.Is(err, errMode) || session.Lost(err) || strings.HasSuffix(err.Error(), "EOF") && !errors.As(err, new(conf.Diagnostics))
}

// at is a path from the root on: the library changes the current directory.
func (c *client) at(name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join(c.home, name)
}
