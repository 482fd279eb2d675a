//go:build files

package ftpfile

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync"
	"testing"

	"seikan/engine/connector/framework/file/filetest"
	"seikan/storage/interrupt"
)

// TestOthersChangeTheSameFiles has another client of the server change files between two commands of an operation.
func TestOthersChangeTheSameFiles(t *testing.T) { // not parallel, see pauses
	options := server(t)
	pause := pauses(t)
	s := filetest.Open(t, connector, options).(*System)
	other := filetest.Open(t, connector, options)
	s.exact = true
	ctx := t.Context()
	create := func(name string) error {
		h, err := other.Create(ctx, name)
		if err != nil {
			return err
		}
		return h.Close()
	}
	for name, test := range map[string]struct {
		after  string // a command, $DIR is a directory with the file "a"
		change func(dir string) error
		call   func(dir string) error
		left   string // names in the directory afterwards, or - without one
	}{
		"TheDirectoryOfAnUploadAppears": {
			after:  "STOR $DIR/new/b",
			change: func(dir string) error { return other.MkdirAll(ctx, dir+"/new") },
			call: func(dir string) error {
				h, err := s.Create(ctx, dir+"/new/b")
				return errors.Join(err, h.Close())
			},
			left: "a new",
		},
		"AFileAppearsWhileItIsRemoved": {
			after:  "RMD $DIR/b",
			change: func(dir string) error { return create(dir + "/b") },
			call:   func(dir string) error { return s.Remove(ctx, dir+"/b") },
			left:   "a",
		},
		"AFileAppearsInADirectoryThatIsRemoved": {
			after:  "DELE $DIR/a",
			change: func(dir string) error { return create(dir + "/b") },
			call:   func(dir string) error { return s.RemoveAll(ctx, dir) },
			left:   "-",
		},
		"ADirectoryIsGoneBeforeItIsListedToRemoveIt": {
			after:  "RMD $DIR",
			change: func(dir string) error { return other.RemoveAll(ctx, dir) },
			call:   func(dir string) error { return s.RemoveAll(ctx, dir) },
			left:   "-",
		},
		"AFileIsGoneAfterItIsListed": {
			after:  "LIST",
			change: func(dir string) error { return other.Remove(ctx, dir+"/a") },
			call: func(dir string) error {
				_, err := s.ReadDir(ctx, dir)
				return err
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := filetest.Make(t, s, "/")
			if err := create(dir + "/a"); err != nil {
				t.Fatal(err)
			}
			changed := false
			pause(strings.ReplaceAll(test.after, "$DIR", dir), func() {
				changed = true
				if err := test.change(dir); err != nil {
					t.Error(err)
				}
			})
			if err := test.call(dir); err != nil || !changed {
				t.Errorf("%v, changed: %v", err, changed)
			}
			var names []string
			entries, err := other.ReadDir(ctx, dir)
			for _, e := range entries {
				names = append(names, strings.TrimPrefix(e.Path, dir+"/"))
			}
			if err != nil {
				names = []string{"-"}
			}
			if got := strings.Join(names, " "); got != test.left {
				t.Errorf("%q is left, want %q", got, test.left)
			}
		})
	}
}

// pauses returns a function that has do called once, between a command to the server and the next one.
func pauses(t *testing.T) func(after string, do func()) {
	p := &pause{}
	before := interrupt.Network
	t.Cleanup(func() { interrupt.Network = before })
	interrupt.Network = func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := before(ctx, network, address)
		return &pausing{c, p}, err
	}
	return func(after string, do func()) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.after = after
		p.do = do
		p.sent = false
	}
}

type pause struct {
	mu    sync.Mutex
	after string
	do    func()
	sent  bool // the command
}

type pausing struct {
	net.Conn
	pause *pause
}

func (c *pausing) Write(b []byte) (int, error) {
	if do := c.pause.next(string(b)); do != nil {
		do()
	}
	return c.Conn.Write(b)
}

func (p *pause) next(command string) (do func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.sent {
		do = p.do
		p.do = nil
		p.sent = false
		return do
	}
	p.sent = p.do != nil && strings.HasPrefix(command, p.after)
	return nil
}
