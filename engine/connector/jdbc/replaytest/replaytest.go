// Package replaytest lets a test talk to a recording of PostgreSQL, MySQL or MariaDB, through the real drivers.
//
// Start with Server, which replays testdata/TEST.wire and fails the test at the first request that differs. So every statement of
// a passing test is one that a real server has answered. Golden compares a test's results with testdata/TEST.golden.
//
// The test package declares the flag update. With it, Golden writes its file; with the tag databases too, Server records:
//
//	go test -tags databases ./engine/connector/jdbc/mysql -run TestName -update
//
// A test must open its connections and send its requests in the same order each time, and must not be parallel. The package must
// never import a dialect, whose own tests import it.
package replaytest

import (
	"bufio"
	"flag"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"
)

// A recording has a paragraph for each connection. Each line has one of these marks, and messages that tabs separate.
const (
	request = "> "
	answer  = "< "
)

// patience ends a connection on which both sides wait.
const patience = time.Minute

// protocol converts the messages of one connection. A message whose text is "" is left out, as those of a login are.
type protocol interface {
	// readRequest and readAnswer run concurrently.
	readRequest(in *bufio.Reader) (raw []byte, text string, err error)
	readAnswer(in *bufio.Reader) (raw []byte, text string, err error)
	encodeAnswer(words []string) ([]byte, error)
}

// live is an empty database on a real server.
type live struct{ address, user, password string }

// createDatabase is set only with the tag databases.
var createDatabase func(t *testing.T, part, name string) live

// Server returns the URL of an empty database on a part of the test bed: postgres, postgres17, mysql or mariadb. The database is
// named replay_FOLDER, after the test's package. The test must close its connections.
func Server(t *testing.T, part string) string {
	t.Helper()
	folder, err := os.Getwd()
	must(t, err)
	database := "replay_" + filepath.Base(folder)
	s := &server{t: t, file: fileOf(t, ".wire"), live: live{user: "parts", password: "unused"}}
	url := "jdbc:mysql://%s/%s?sslMode=DISABLED&user=%s&password=%s"
	s.newProtocol = func() protocol { return new(mysqlProtocol) }
	if isPostgres(part) {
		url = "jdbc:postgresql://%s/%s?sslmode=disable&user=%s&password=%s"
		s.newProtocol = func() protocol { return new(postgresProtocol) }
	}
	serve, finish := s.replay, s.checkUsed
	if updating() && createDatabase != nil {
		s.live = createDatabase(t, part, database)
		serve, finish = s.record, s.save
	} else {
		s.load()
	}
	t.Cleanup(finish)
	return fmt.Sprintf(url, listen(t, serve), database, s.user, s.password)
}

func isPostgres(part string) bool { return strings.HasPrefix(part, "postgres") }

// listen serves each connection with its number, until the end of the test.
func listen(t *testing.T, serve func(client net.Conn, n int)) net.Addr {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	var running sync.WaitGroup
	running.Go(func() {
		for n := 0; ; n++ {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			running.Go(func() {
				defer client.Close()
				_ = client.SetDeadline(time.Now().Add(patience)) // a closed connection fails at its first read
				serve(client, n)
			})
		}
	})
	t.Cleanup(func() {
		listener.Close()
		running.Wait()
	})
	return listener.Addr()
}

type server struct {
	live
	t           *testing.T
	file        string
	newProtocol func() protocol

	mu       sync.Mutex
	sessions [][]message // by connection
}

type message struct{ mark, text string }

func (s *server) load() {
	text, err := os.ReadFile(s.file)
	must(s.t, err)
	for paragraph := range strings.SplitSeq(strings.TrimSpace(string(text)), "\n\n") {
		var session []message
		for line := range strings.SplitSeq(paragraph, "\n") {
			if !strings.HasPrefix(line, request) && !strings.HasPrefix(line, answer) {
				s.t.Fatalf("%s has a line that is neither a request nor an answer: %s", s.file, line)
			}
			for text := range strings.SplitSeq(line[len(request):], "\t") {
				session = append(session, message{line[:len(request)], text})
			}
		}
		s.sessions = append(s.sessions, session)
	}
}

func (s *server) save() {
	var out strings.Builder
	for _, session := range s.sessions {
		for i, m := range session {
			kind, _, _ := strings.Cut(m.text, " ")
			if i == 0 || m.mark != session[i-1].mark || kind == "row" || kind == "parse" {
				out.WriteString("\n" + m.mark + m.text)
			} else {
				out.WriteString("\t" + m.text)
			}
		}
		out.WriteString("\n")
	}
	write(s.t, s.file, strings.TrimPrefix(out.String(), "\n"))
}

func (s *server) checkUsed() {
	for n, session := range s.sessions {
		if session != nil && !s.t.Failed() {
			s.t.Errorf("the test has not opened connection %d of %s", n+1, s.file)
		}
	}
}

// random matches what the dialects choose anew each time. An answer may repeat the last such text.
var random = regexp.MustCompile(`\b[A-Z2-7]{26}\b|seikan_(moved|spare)_[a-z2-7]{12}|'%\d+%'`)

const randomMark = "{random}"

func (s *server) replay(client net.Conn, n int) {
	if n >= len(s.sessions) {
		s.t.Errorf("the test opens more connections than %s has", s.file)
		return
	}
	session := s.sessions[n]
	s.sessions[n] = nil
	p, in := s.newProtocol(), bufio.NewReader(client)
	var unsent []byte
	chosen := ""
	for _, m := range append(session, message{request, hangUp}) {
		if m.mark == answer {
			raw, err := p.encodeAnswer(splitWords(strings.ReplaceAll(m.text, randomMark, chosen)))
			if err != nil {
				s.t.Errorf("%s has the invalid answer %s: %v", s.file, m.text, err)
				return
			}
			unsent = append(unsent, raw...)
			continue
		}
		_, _ = client.Write(unsent) // the read finds a closed connection
		unsent = nil
		got := nextRequest(p, in)
		if abridge(got) != m.text {
			s.t.Errorf("a request differs from %s; if that is intended, record it with -tags databases -update\ngot  %.5000s\nwant %s", s.file, got, m.text)
			return
		}
		chosen = random.FindString(got)
	}
}

const hangUp = "the end of the connection"

func nextRequest(p protocol, in *bufio.Reader) string {
	for {
		if _, text, err := p.readRequest(in); err != nil {
			return hangUp
		} else if text != "" {
			return text
		}
	}
}

func (s *server) record(client net.Conn, n int) {
	upstream, err := net.Dial("tcp", s.address)
	if err != nil {
		s.t.Errorf("connecting to the server to record: %v", err)
		return
	}
	chosen := ""
	note := func(mark, text string) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if mark == request {
			chosen, text = random.FindString(text), abridge(text)
		} else if chosen != "" {
			text = strings.ReplaceAll(text, chosen, randomMark)
		}
		for len(s.sessions) <= n {
			s.sessions = append(s.sessions, nil)
		}
		s.sessions[n] = append(s.sessions[n], message{mark, text})
	}
	p := s.newProtocol()
	var answers sync.WaitGroup
	answers.Go(func() { forward(upstream, client, p.readAnswer, func(text string) { note(answer, text) }) })
	forward(client, upstream, p.readRequest, func(text string) { note(request, text) })
	answers.Wait()
}

// forward passes on messages that have arrived together in one piece, so that no answer is recorded between them.
func forward(from, to net.Conn, read func(*bufio.Reader) ([]byte, string, error), note func(text string)) {
	defer to.Close()
	in := bufio.NewReaderSize(from, 1<<16)
	var unsent []byte
	for {
		raw, text, err := read(in)
		if err != nil {
			return
		}
		if text != "" {
			note(text)
		}
		unsent = append(unsent, raw...)
		if in.Buffered() > 0 {
			continue
		}
		if _, err := to.Write(unsent); err != nil {
			return
		}
		unsent = nil
	}
}

func updating() bool {
	f := flag.Lookup("update")
	return f != nil && f.Value.String() == "true"
}

func fileOf(t *testing.T, extension string) string {
	return filepath.Join("testdata", strings.ReplaceAll(strings.TrimPrefix(t.Name(), "Test"), "/", ".")+extension)
}

func write(t *testing.T, file, text string) {
	must(t, os.MkdirAll(filepath.Dir(file), 0o755))
	must(t, os.WriteFile(file, []byte(text), 0o644))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
