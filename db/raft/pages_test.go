package raft

import (
	"bytes"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/db"
)

// interruptedWriter calls a function before it takes its first bytes.
type interruptedWriter struct {
	bytes.Buffer
	first func()
}

func (w *interruptedWriter) Write(b []byte) (int, error) {
	if w.Len() == 0 {
		w.first()
	}
	return w.Buffer.Write(b)
}

func TestABackupIsConsistentDuringWritesAndCheckpoints(t *testing.T) {
	t.Parallel()
	for name, logged := range map[string]int{"empty log": 0, "pages in the log": 20} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := single(t)
			if size := number(t, n.LeaderStore(), "SELECT page_size FROM pragma_page_size()"); size != 1024 {
				t.Errorf("a new database has pages of %d bytes", size)
			}
			add := func(prefix string, rows int) {
				for i := range rows {
					write(t, n.LeaderStore(), op(fmt.Sprint(prefix, i, strings.Repeat("x", 3000))))
				}
			}
			add("in the file", 30)
			must(t, n.Snapshot())
			add("in the log", logged)
			copied := interruptedWriter{first: func() {
				write(t, n.LeaderStore(), db.S("DELETE FROM op"))
				add("later", 5)
				pool, release := poolOf(n.st(), "rwDB")
				defer release()
				_, err := pool.Exec("PRAGMA wal_checkpoint(PASSIVE)")
				must(t, err)
			}}
			path := filepath.Join(t.TempDir(), "backup.db")
			must(t, n.Backup(&copied))
			must(t, os.WriteFile(path, copied.Bytes(), 0o600))

			other, err := sql.Open("sqlite", "file:"+path+"?mode=ro")
			must(t, err)
			var got string
			err = other.QueryRow(`SELECT concat_ws(' ', (SELECT * FROM pragma_integrity_check), (SELECT * FROM pragma_journal_mode), count(*))
				FROM op WHERE id LIKE 'in the %'`).Scan(&got)
			must(t, errors.Join(err, other.Close()))
			if want := fmt.Sprint("ok delete ", 30+logged); got != want {
				t.Errorf("another SQLite says %q, want %q", got, want)
			}
		})
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
