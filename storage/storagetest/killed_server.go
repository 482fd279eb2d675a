package storagetest

import (
	"errors"
	"io"
	"testing"

	"seikan/storage"
)

// Server is a real server that belongs to the test.
type Server interface {
	Kill()  // like kill -9
	Start() // restarts it with its data
}

// KilledServer kills the server during two Puts, of a new and of an existing name, and checks the
// objects afterwards. open returns a store without objects that uses the server.
func KilledServer(t *testing.T, server Server, open func(t *testing.T) storage.Store) {
	s := open(t)
	put(t, s, "old", "content")
	interrupted := func(name string, halfway func()) {
		source := io.MultiReader(io.LimitReader(&noise{}, 40<<20), &calling{do: halfway}, io.LimitReader(&noise{}, 40<<20))
		_, err := s.Put(Impatient(t.Context()), name, source)
		var e *storage.Error
		if !errors.As(err, &e) || e.Op != "put" || e.Hint == "" {
			t.Errorf("put %s into a killed server: %v is no storage.Error with a hint", name, err)
		} else {
			t.Log(err)
		}
	}
	killed := false
	interrupted("old", func() {
		interrupted("new", func() {
			server.Kill()
			killed = true
		})
	})
	if !killed {
		t.Fatal("a Put failed before the server was killed")
	}
	_ = s.Close()
	server.Start()
	s = open(t)
	if got := get(t, s, "old", 0, -1); got != "content" {
		t.Errorf("the old object has %d bytes", len(got))
	}
	if got := names(t, s, "", 10); len(got) != 1 || got[0] != "old" {
		t.Errorf("objects are %q", got)
	}
	put(t, s, "new", "after")
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}

// calling calls do when it is read, once.
type calling struct{ do func() }

func (c *calling) Read([]byte) (int, error) {
	c.do()
	return 0, io.EOF
}
