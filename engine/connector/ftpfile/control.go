package ftpfile

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	"seikan/storage/interrupt"
)

// control is the connection for commands. In active mode it translates for the library, which knows only passive mode: PASV becomes
// PORT or EPRT, and the address in the answer stands for the connection that the server will open.
type control struct {
	*interrupt.Conn
	active   bool
	reader   *bufio.Reader
	answer   strings.Reader // to be read before what the server sends
	listener net.Listener   // for the next data connection
	refused  bool           // the last command
}

func (c *control) Read(p []byte) (int, error) {
	if c.answer.Len() > 0 {
		return c.answer.Read(p)
	}
	n, err := c.reader.Read(p)
	c.refused = n > 0 && (p[0] == '4' || p[0] == '5')
	return n, err
}

func (c *control) Write(p []byte) (int, error) {
	if !c.active || string(p) != "PASV\r\n" {
		return c.Conn.Write(p)
	}
	answer, err := c.offer()
	if err != nil {
		return 0, err
	}
	c.answer.Reset(answer)
	return len(p), nil
}

// offer tells the server where to connect to, and returns the answer to PASV.
func (c *control) offer() (string, error) {
	own, ok := c.LocalAddr().(*net.TCPAddr)
	if !ok {
		own = &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}
	}
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: own.IP, Zone: own.Zone})
	if err != nil {
		return "", err
	}
	number := l.Addr().(*net.TCPAddr).Port
	command := fmt.Sprintf("EPRT |2|%s|%d|\r\n", own.IP, number)
	if v4 := own.IP.To4(); v4 != nil {
		command = fmt.Sprintf("PORT %d,%d,%d,%d,%d,%d\r\n", v4[0], v4[1], v4[2], v4[3], number>>8, number&255)
	}
	if _, err := c.Conn.Write([]byte(command)); err != nil {
		l.Close()
		return "", err
	}
	answer, err := c.reader.ReadString('\n')
	if err != nil || !strings.HasPrefix(answer, "200") {
		l.Close()
		return answer, err
	}
	c.listener = l
	return fmt.Sprintf("227 here (0,0,0,0,%d,%d)\r\n", number>>8, number&255), nil
}

// data returns the next data connection.
func (c *control) data(ctx context.Context, address string) (net.Conn, error) {
	if !c.active {
		return interrupt.Dial(ctx, address, ioTimeout)
	}
	return &accepted{control: c, listener: c.listener, from: c.RemoteAddr()}, nil
}

// accepted is a data connection that the server opens after the next command.
type accepted struct {
	control  *control
	listener net.Listener
	from     net.Addr
	once     sync.Once
	conn     net.Conn
	err      error
}

func (a *accepted) wait() error {
	a.once.Do(func() {
		defer a.listener.Close()
		_ = a.listener.(*net.TCPListener).SetDeadline(time.Now().Add(loginTimeout)) // fails only if it is closed
		for a.conn == nil && a.err == nil {
			conn, err := a.listener.Accept()
			switch {
			case err != nil:
				a.err = fmt.Errorf("the server did not open a data connection to this node; try %s = %s: %w", mode, passive, err)
			case !conn.RemoteAddr().(*net.TCPAddr).IP.Equal(a.from.(*net.TCPAddr).IP):
				conn.Close() // somebody else
			default:
				a.conn = &interrupt.Conn{Conn: conn, Timeout: ioTimeout}
			}
		}
	})
	return a.err
}

func (a *accepted) Read(p []byte) (int, error) {
	if err := a.wait(); err != nil {
		return 0, err
	}
	return a.conn.Read(p)
}

func (a *accepted) Write(p []byte) (int, error) {
	if err := a.wait(); err != nil {
		return 0, err
	}
	return a.conn.Write(p)
}

// Close implements net.Conn. An empty file is a connection without data.
func (a *accepted) Close() error {
	if a.conn == nil && a.control.refused {
		return a.listener.Close()
	}
	if err := a.wait(); err != nil {
		return err
	}
	return a.conn.Close()
}

func (a *accepted) LocalAddr() net.Addr              { return a.listener.Addr() }
func (a *accepted) RemoteAddr() net.Addr             { return a.from }
func (a *accepted) SetDeadline(time.Time) error      { return nil }
func (a *accepted) SetReadDeadline(time.Time) error  { return nil }
func (a *accepted) SetWriteDeadline(time.Time) error { return nil }
