package tcp

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"
)

// backlog is more than the server's window, and less than the client's buffer. The server does not read, so some of it stays unsent.
const backlog = 128 << 10

// listen returns the address of a server with a small window, and a function that reads all that its first client has sent.
func listen(t *testing.T) (address string, receive func() int64) {
	config := net.ListenConfig{Control: func(_, _ string, raw syscall.RawConn) (err error) {
		failed := raw.Control(func(fd uintptr) { err = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVBUF, 8<<10) })
		return errors.Join(failed, err)
	}}
	listener, err := config.Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	return listener.Addr().String(), func() int64 {
		conn, err := listener.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		n, _ := io.Copy(io.Discard, conn) // a reset is an error
		return n
	}
}

func sendBacklog(address string) (*Conn, error) {
	conn, err := new(Dialer).DialContext(context.Background(), "tcp", address)
	if err != nil {
		return nil, err
	}
	c := conn.(*Conn)
	if err := c.socket.SetWriteBuffer(2 * backlog); err != nil {
		return nil, err
	}
	_, err = c.Write(make([]byte, backlog))
	return c, err
}

func TestOnlyANormalCloseSendsTheRest(t *testing.T) {
	for name, end := range map[string]func(*testing.T, *Conn) error{
		"normal": func(_ *testing.T, c *Conn) error { return c.Close() },
		"abort":  func(_ *testing.T, c *Conn) error { return c.Abort() },
		"during a read": func(t *testing.T, c *Conn) error {
			go func() { _, _ = c.Read(make([]byte, 1)) }()
			wait.For(t, "the read begins", func() bool { return c.calls.Load() > 0 })
			return c.Close()
		},
		"after a deadline and a goodbye": func(t *testing.T, c *Conn) error {
			_ = c.SetReadDeadline(time.Unix(1, 0))
			if _, err := c.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
				t.Fatal(err)
			}
			_, err := c.Write([]byte("QUIT"))
			return errors.Join(err, c.Close())
		},
	} {
		t.Run(name, func(t *testing.T) {
			address, receive := listen(t)
			conn, err := sendBacklog(address)
			if err != nil {
				t.Fatal(err)
			}
			if err := end(t, conn); err != nil {
				t.Fatal(err)
			}
			if got := receive(); (got >= backlog) != (name == "normal") {
				t.Errorf("the server got %d of %d bytes", got, backlog)
			}
		})
	}
}

func TestAKilledProcessSendsNothingMore(t *testing.T) {
	const variable = "SEIKAN_TEST_SEND_TO"
	if address := os.Getenv(variable); address != "" {
		conn, err := sendBacklog(address)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		fmt.Println("written")
		_, _ = io.Copy(io.Discard, os.Stdin) // until the kill
		return
	}
	address, receive := listen(t)
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), variable+"="+address)
	_, inErr := child.StdinPipe()
	out, outErr := child.StdoutPipe()
	if err := errors.Join(inErr, outErr, child.Start()); err != nil {
		t.Fatal(err)
	}
	line, _ := bufio.NewReader(out).ReadString('\n')
	if err := child.Process.Kill(); err != nil || line != "written\n" {
		t.Fatal(line, err)
	}
	_ = child.Wait() // killed
	if got := receive(); got >= backlog {
		t.Errorf("the server got all %d bytes", got)
	}
}
