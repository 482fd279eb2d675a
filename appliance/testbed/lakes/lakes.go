// Package lakes reads and writes Iceberg tables with programs that share no code with Seikan: Iceberg's Java library, DuckDB and PyIceberg.
package lakes

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"

	"seikan/appliance/testbed/parts"
)

//go:embed session.py
var program string

// Readers are the names that Session.Read takes.
var Readers = []string{"Java", "DuckDB", "PyIceberg"}

// Session is a Python process, which takes seconds to start. It is safe for concurrent use.
type Session struct {
	mu      sync.Mutex
	process *exec.Cmd
	in      io.WriteCloser
	out     *json.Decoder
}

// Start starts a session. catalogURL is that of the part iceberg, or "" for a session without Java.
func Start(catalogURL string) (*Session, error) {
	c := parts.Command("lakereaders", "python", "-c", program, catalogURL)
	c.Stderr = os.Stderr
	in, noInput := c.StdinPipe()
	out, noOutput := c.StdoutPipe()
	return &Session{process: c, in: in, out: json.NewDecoder(out)}, cmp.Or(noInput, noOutput, c.Start())
}

// Run formats Python code, runs it with the names of session.py, and returns what it prints.
func (s *Session) Run(code string, args ...any) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var answer struct{ Output, Error string }
	err := cmp.Or(json.NewEncoder(s.in).Encode(fmt.Sprintf(code, args...)), s.out.Decode(&answer))
	if answer.Error != "" {
		err = errors.New(answer.Error)
	}
	return answer.Output, err
}

// Read returns the rows of a table as JSON lines.
func (s *Session) Read(reader, table string) (string, error) {
	return s.Run("read(%q, %q)", reader, table)
}

// Close ends the process.
func (s *Session) Close() error { return cmp.Or(s.in.Close(), s.process.Wait()) }
