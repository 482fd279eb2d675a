package tcp

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"reflect"
	"testing"
	"time"
)

// connected returns the two ends of a connection.
func connected(t *testing.T) (client *Conn, server *net.TCPConn) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	dialed, err := new(Dialer).DialContext(t.Context(), "tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = dialed.Close() })
	accepted, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = accepted.Close() })
	return dialed.(*Conn), accepted.(*net.TCPConn)
}

func TestMoreBytesThanTheKernelHoldsArriveInOrder(t *testing.T) {
	t.Parallel()
	client, server := connected(t)
	sent := bytes.Repeat([]byte(rand.Text()), 1<<20)
	go func() {
		_, _ = io.CopyN(server, server, int64(len(sent))) // the comparison shows a failure
		_ = server.Close()
	}()
	go func() { _, _ = client.Write(sent) }()
	if echoed, err := io.ReadAll(client); err != nil || !bytes.Equal(echoed, sent) {
		t.Fatalf("%d of %d bytes return, error %v", len(echoed), len(sent), err)
	}
}

// Client libraries and the causes of failures depend on the types of these errors.
func TestErrorsAreThoseOfPackageNet(t *testing.T) {
	t.Parallel()
	for name, spoil := range map[string]func(client *Conn, server *net.TCPConn) error{
		"deadline": func(client *Conn, _ *net.TCPConn) error { return client.SetDeadline(time.Unix(1, 0)) },
		"closed":   func(client *Conn, _ *net.TCPConn) error { return client.Close() },
		"reset":    func(_ *Conn, server *net.TCPConn) error { return errors.Join(server.SetLinger(0), server.Close()) },
	} {
		failures := func(through func(*Conn) io.ReadWriter) (all []net.OpError) {
			client, server := connected(t)
			if err := spoil(client, server); err != nil {
				t.Fatal(err)
			}
			_, readErr := through(client).Read(make([]byte, 1))
			_, writeErr := through(client).Write([]byte{0})
			for _, err := range []error{readErr, writeErr} {
				failure, ok := errors.AsType[*net.OpError](err)
				if !ok || failure.Source != client.LocalAddr() || failure.Addr != client.RemoteAddr() {
					t.Fatalf("%s: the error is %#v", name, err)
				}
				all = append(all, net.OpError{Op: failure.Op, Net: failure.Net, Err: failure.Err})
			}
			return all
		}
		got, want := failures(func(c *Conn) io.ReadWriter { return c }), failures(func(c *Conn) io.ReadWriter { return c.socket })
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
