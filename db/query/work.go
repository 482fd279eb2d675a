package query

import (
	"errors"
	"fmt"
	"io"
	"os"

	"seikan/engine/foundation/platform"

	"modernc.org/libc"
	sqlite3 "modernc.org/sqlite/lib"
)

// Work is the main function of a worker: it runs queries that its parent process sends to standard input.
func Work() error {
	_ = os.WriteFile("/proc/self/comm", []byte("seikan-sql"), 0) // for process lists on Linux
	if err := platform.LowerProcessPriority(); err != nil {
		return err
	}
	if err := countMemory(); err != nil {
		return err
	}
	return serve(parent{}, os.Stdout, limitMemory)
}

// parent is standard input. When the parent has ended, so does this process, whatever it does.
type parent struct{}

func (parent) Read(p []byte) (int, error) {
	n, err := os.Stdin.Read(p)
	if errors.Is(err, io.EOF) {
		os.Exit(0)
	}
	return n, err
}

// limitMemory makes queries fail that need more memory. SQLite's own limit gives the better error; the one of the process
// is for what SQLite does not count, such as the functions of a dialect.
func limitMemory(bytes int64) error {
	tls := libc.NewTLS()
	defer tls.Close()
	sqlite3.Xsqlite3_hard_heap_limit64(tls, bytes*5/8) // its allocator rounds sizes up
	const program = 256 << 20                          // what Go reserves without a query
	if err := platform.LimitData(uint64(program + 2*bytes)); err != nil {
		return fmt.Errorf("limit the memory of the query: %w", err)
	}
	return nil
}

// countMemory makes SQLite count its memory, which its limit needs. It must be called before the first database is opened.
func countMemory() error {
	tls := libc.NewTLS()
	defer tls.Close()
	list := libc.Xmalloc(tls, 8)
	defer libc.Xfree(tls, list)
	if rc := sqlite3.Xsqlite3_config(tls, sqlite3.SQLITE_CONFIG_MEMSTATUS, libc.VaList(list, int32(1))); rc != sqlite3.SQLITE_OK {
		return fmt.Errorf("limit the memory of queries: SQLite answers %d", rc)
	}
	return nil
}
