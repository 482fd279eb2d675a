package filetest

import (
	"bytes"
	"context"
	"io"
	"net"
	"strings"
	"sync"
	"testing"

	"seikan/engine/connector/framework/file"
	"seikan/storage/interrupt"
)

// Cables returns a function that cuts all connections made since. The test must not be parallel to others.
func Cables(t *testing.T) (cut func()) {
	var mu sync.Mutex
	var all []net.Conn
	before := interrupt.Network
	t.Cleanup(func() { interrupt.Network = before })
	interrupt.Network = func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := before(ctx, network, address)
		mu.Lock()
		defer mu.Unlock()
		if err == nil {
			all = append(all, c)
		}
		return c, err
	}
	return func() {
		mu.Lock()
		defer mu.Unlock()
		for _, c := range all {
			c.Close()
		}
		all = nil
	}
}

// Outage tests that a file can be read on after the server was unavailable, and that everything else works again.
func Outage(t *testing.T, sys file.System, dir string, harm func()) {
	p := testDir{T: t, sys: sys, dir: dir}
	content := strings.Repeat("0123456789abcdef", 1<<19)
	p.write("large", content)
	stream, err := sys.Open(t.Context(), dir+"/large")
	p.must(err)
	at, err := sys.OpenAt(t.Context(), dir+"/large")
	p.must(err)
	start := make([]byte, 3<<20)
	_, err = io.ReadFull(stream, start)
	p.must(err)
	part := make([]byte, 1000)
	_, err = at.ReadAt(part, 16)
	p.must(err)
	harm()
	rest, err := io.ReadAll(stream)
	p.must(err)
	if string(start)+string(rest) != content {
		t.Errorf("%d bytes before and %d after the outage are not the file", len(start), len(rest))
	}
	again := make([]byte, 1000)
	_, err = at.ReadAt(again, 1<<20+16)
	p.must(err)
	if !bytes.Equal(part, again) {
		t.Error("another part of the file after the outage")
	}
	p.must(stream.Close())
	p.must(at.Close())
	for _, step := range []func(){
		func() { p.must(sys.Rename(t.Context(), dir+"/large", dir+"/sub/moved")) },
		func() { p.write("new", "text") },
		func() { p.expectList("", "new", "sub/") },
	} {
		harm()
		step()
	}
}
