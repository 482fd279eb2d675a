package builtin

import (
	"bufio"
	"context"
	"crypto/ed25519"
	"errors"
	"io"
	"log/slog"
	"net"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"
	"google.golang.org/grpc/test/bufconn"

	"seikan/storage/interrupt"
)

func init() { interrupt.Network = dialFileServer }

// dialFileServer answers all connections of file connectors in this package's tests, without a network. The hosts are those of
// the language models.
func dialFileServer(_ context.Context, _, address string) (net.Conn, error) {
	host, port, _ := net.SplitHostPort(address)
	log, ok := service.logs.Load(host)
	serve := map[string]func(net.Conn, *slog.Logger) error{"21": serveFTP, "22": serveSFTP, "8020": serveHDFS}[port]
	if !ok || serve == nil {
		return nil, errors.New("tests have no network")
	}
	l := bufconn.Listen(1 << 16)
	go func() {
		c, err := l.Accept()
		if err == nil {
			fileClients.Store(c, host)
			defer fileClients.Delete(c)
			_ = serve(c, log.(*slog.Logger)) // it ends with the connection
		}
	}()
	c, err := l.Dial()
	return tcp{c}, err
}

// fileClients has the open connections of the file servers, each with its host.
var fileClients sync.Map

// disconnect closes the connections that jobs have kept open for the next one.
func disconnect(host string) {
	fileClients.Range(func(c, of any) bool {
		if of == host {
			_ = c.(net.Conn).Close() // the server may have closed it
		}
		return true
	})
}

// tcp is a connection that says it is one of TCP.
type tcp struct{ net.Conn }

func (tcp) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)} }

// serveFTP lets everybody in, refuses to transfer data, and logs the commands.
func serveFTP(c net.Conn, log *slog.Logger) error {
	defer c.Close()
	_, err := io.WriteString(c, "220 here\r\n")
	lines := bufio.NewScanner(c)
	for err == nil && lines.Scan() {
		command, argument, _ := strings.Cut(lines.Text(), " ")
		answer := map[string]string{"USER": "331", "PASS": "230", "TYPE": "200", "PWD": `257 "/"`, "CWD": "250"}[command]
		switch command {
		case "USER", "PASS":
			log.Info(command, "argument", argument)
		case "PORT", "PASV":
			log.Info(command)
		case "CWD":
			if strings.Contains(argument, "/out/") { // the target is empty
				answer = ""
			}
		}
		if answer == "" {
			answer = "550"
		}
		_, err = io.WriteString(c, answer+" so\r\n")
	}
	return err
}

// serveHDFS only logs who connects.
func serveHDFS(c net.Conn, log *slog.Logger) error {
	defer c.Close()
	text := make([]byte, 4096)
	time.Sleep(time.Millisecond) // on the simulated clock: until the client has written all and waits for an answer
	n, err := c.Read(text)
	log.Info("call", "user", string(regexp.MustCompile("loader7?").Find(text[:n])))
	return err
}

// serveSFTP serves the files of this machine to everybody and logs who logs in.
func serveSFTP(c net.Conn, log *slog.Logger) error {
	defer c.Close()
	config := &ssh.ServerConfig{PasswordCallback: func(who ssh.ConnMetadata, password []byte) (*ssh.Permissions, error) {
		log.Info("login", "user", who.User(), "password", string(password))
		return nil, nil
	}}
	key, err := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		return err
	}
	config.AddHostKey(key)
	_, channels, requests, err := ssh.NewServerConn(c, config)
	if err != nil {
		return err
	}
	go ssh.DiscardRequests(requests)
	for offered := range channels {
		channel, requests, err := offered.Accept()
		if err != nil {
			return err
		}
		go func() {
			for r := range requests {
				_ = r.Reply(r.Type == "subsystem", nil) // the client has gone if this fails
			}
		}()
		server, err := sftp.NewServer(channel)
		if err != nil {
			return err
		}
		go func() { _ = server.Serve() }()
	}
	return nil
}
