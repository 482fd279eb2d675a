package ftpfile

import (
	"bufio"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/textproto"
	"path"
	"slices"
	"strings"

	"seikan/engine/connector/framework/file/session"
)

// Reply codes of RFC 959.
const (
	codeNeedPassword     = 331
	codeUnavailable      = 421
	codeNoDataConnection = 425
	codeTransferAborted  = 426
	codeFileBusy         = 450
	codeActionAborted    = 451
	codeFileUnavailable  = 550
	codeBadFileName      = 553
)

// Classes of replies: the first digit of the code.
const (
	started   = 1
	completed = 2
	continued = 3
)

// client is a control connection. It has one user at a time.
type client struct {
	login   *login
	conn    net.Conn
	replies *textproto.Reader
	tls     *tls.Config // nil without TLS. It has the session that data connections must resume
	home    string      // where relative paths start
	mlst    bool        // the server has MLST and MLSD
	noEPSV  bool
}

// Close ends the connection.
func (c *client) Close() error {
	_, _ = io.WriteString(c.conn, "QUIT\r\n") // a courtesy
	return c.conn.Close()
}

func (c *client) use(conn net.Conn) {
	c.conn = conn
	c.replies = textproto.NewReader(bufio.NewReader(conn))
}

// query sends a command and returns the text of its reply. A reply of another class is a *textproto.Error.
func (c *client) query(class int, verb, argument string) (string, error) {
	encoded, err := c.login.charset.NewEncoder().String(argument)
	if err != nil || strings.ContainsAny(argument, "\r\n\x00") {
		return "", fmt.Errorf("the argument of %s has a line break, or a character that %s lacks: %w", verb, controlEncoding, fs.ErrInvalid)
	}
	if encoded != "" {
		verb += " " + encoded
	}
	if _, err := io.WriteString(c.conn, verb+"\r\n"); err != nil {
		return "", err
	}
	return c.reply(class)
}

// command sends a command that must complete.
func (c *client) command(verb, argument string) error {
	_, err := c.query(completed, verb, argument)
	return err
}

func (c *client) reply(class int) (string, error) {
	_, text, err := c.replies.ReadResponse(class)
	if err == io.EOF {
		err = io.ErrUnexpectedEOF
	}
	return text, err
}

// decode converts text of the server to UTF-8.
func (c *client) decode(text string) (string, error) {
	decoded, err := c.login.charset.NewDecoder().String(text)
	if back, _ := c.login.charset.NewEncoder().String(decoded); err != nil || back != text {
		return "", c.login.opts.Problem(controlEncoding, "", "the server sent %q, which is invalid in this encoding", text)
	}
	return decoded, nil
}

// at returns an absolute path, because listings change the current directory.
func (c *client) at(name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join(c.home, name)
}

// codeOf returns the code of an unexpected reply, and 0 for other errors.
func codeOf(err error) int {
	if reply, ok := errors.AsType[*textproto.Error](err); ok {
		return reply.Code
	}
	return 0
}

// refuses reports whether the server has permanently rejected a command.
func refuses(err error) bool { return codeOf(err) >= 500 && !lost(err) }

// lost reports whether a connection is gone, or could not be made now.
func lost(err error) bool {
	if reply, ok := errors.AsType[*textproto.Error](err); ok {
		return slices.Contains([]int{codeUnavailable, codeTransferAborted, codeNoDataConnection}, reply.Code) ||
			strings.HasPrefix(reply.Msg, "OOPS") // vsftpd has crashed
	}
	return session.Lost(err) || errors.Is(err, io.EOF) || errors.As(err, new(tls.RecordHeaderError))
}

// denial turns the refusal of a command, whose file or directory exists, into an error of the file system.
func denial(err error) error {
	if code := codeOf(err); code == codeFileUnavailable || code == codeBadFileName {
		return denied{err}
	}
	return err
}

// denied is a refusal that a retry cannot change.
type denied struct{ error }

func (d denied) Unwrap() error { return d.error }

// Is makes the refusal a missing permission, which is the usual cause.
func (denied) Is(target error) bool { return target == fs.ErrPermission }
