package node

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/platform"
)

// shedEvery is how often a witness returns memory.
const shedEvery = time.Minute

// shedProgram keeps the resident memory of a witness small, from when it is ready until ctx ends. Most of it is the program
// file: starting uses half of that, and voting a sixth. The kernel maps again what is needed, from its cache.
func (s *Server) shedProgram(ctx context.Context) {
	for !s.Ready(ctx) {
		if clock.Sleep(ctx, time.Second) != nil {
			return
		}
	}
	for wait := 5 * time.Second; clock.Sleep(ctx, wait) == nil; wait = shedEvery {
		if err := unmapProgram(); err != nil {
			s.Log.Debug("cannot release the memory of the program file", "error", err)
			return
		}
	}
}

// unmapProgram removes the pages of the program file from this process.
func unmapProgram() error {
	exe, err := os.Readlink("/proc/self/exe")
	if err != nil {
		return err
	}
	f, err := os.Open("/proc/self/smaps")
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	parts, err := untouched(f, exe)
	if err != nil {
		return err
	}
	for _, p := range parts {
		if err := platform.ReleasePages(p.from, p.to-p.from); err != nil {
			return err
		}
	}
	return nil
}

// addressRange is a range of addresses.
type addressRange struct{ from, to uintptr }

// untouched returns the read-only areas of a file that are as they are on disk. Others have been relocated by the
// linker, and would lose that.
func untouched(smaps io.Reader, file string) (out []addressRange, err error) {
	var a addressRange
	var mode, name string
	lines := bufio.NewScanner(smaps)
	for lines.Scan() {
		line := lines.Text()
		head, value, _ := strings.Cut(line, " ")
		if !strings.HasSuffix(head, ":") { // 00402000-02b7c000 r-xp 00002000 fe:00 1234   /usr/bin/seikan
			if _, err := fmt.Sscanf(head, "%x-%x", &a.from, &a.to); err != nil {
				return nil, fmt.Errorf("read %q: %w", line, err)
			}
			mode, name = value[:min(4, len(value))], ""
			if i := strings.IndexByte(line, '/'); i >= 0 {
				name = line[i:]
			}
			continue
		}
		if head == "Anonymous:" && strings.TrimSpace(value) == "0 kB" && name == file && (mode == "r-xp" || mode == "r--p") {
			out = append(out, a)
		}
	}
	return out, lines.Err()
}
