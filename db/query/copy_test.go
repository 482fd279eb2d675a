package query

import (
	"context"
	"database/sql"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"seikan/db/views"
	"seikan/db/views/viewstest"
)

func newHistory(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), views.File)
	if _, err := viewstest.Write(file, viewstest.Small(time.Now())); err != nil {
		t.Fatal(err)
	}
	return file
}

// save writes a copy to a file in an empty folder.
func save(t *testing.T, c *Copy) string {
	t.Helper()
	data, err := io.ReadAll(c.Reader())
	if err != nil || int64(len(data)) != c.Size {
		t.Fatalf("read %d of %d bytes: %v", len(data), c.Size, err)
	}
	path := filepath.Join(t.TempDir(), "copy.db")
	if err := os.WriteFile(path, data, 0o400); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestCopyIsConsistentWhileTheNodeWrites(t *testing.T) {
	t.Parallel()
	file := newHistory(t)
	w, err := views.Create(file, "1.2.3", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	written := make(chan error, 1)
	put := func(n int64) error { // an event and the age of the data in one transaction
		return w.Put(context.Background(), views.Batch{AsOf: time.UnixMilli(n), Events: []views.Event{{N: n, AtMS: n, Type: "x", Severity: "info", Attrs: "{}"}}})
	}
	n := time.Now().UnixMilli()
	if err := put(n); err != nil {
		t.Fatal(err)
	}
	go func() {
		var err error
		for err == nil && ctx.Err() == nil {
			n++
			err = put(n)
		}
		written <- errors.Join(err, w.Close())
	}()
	g, err := New(Config{File: file})
	if err != nil {
		t.Fatal(err)
	}
	for range 5 {
		c, err := g.Copy(t.Context(), Asker{User: "ana"})
		if err != nil {
			t.Fatal(err)
		}
		path := save(t, c)
		c.Close()
		db, err := sql.Open("sqlite", "file:"+path+"?mode=ro")
		if err != nil {
			t.Fatal(err)
		}
		var check, mode string
		var newest, asOf int64
		err = db.QueryRow("SELECT (SELECT integrity_check FROM pragma_integrity_check), (SELECT journal_mode FROM pragma_journal_mode), "+
			"(SELECT max(event_ms) FROM events WHERE event_type = 'x'), (SELECT snapshot_ms FROM schema_info)").Scan(&check, &mode, &newest, &asOf)
		if err != nil || check != "ok" || mode != "delete" || newest != asOf || c.AsOf.UnixMilli() != asOf {
			t.Errorf("check %s, mode %s, newest event %d, data of %d, said to be of %d: %v", check, mode, newest, asOf, c.AsOf.UnixMilli(), err)
		}
		if err := db.Close(); err != nil {
			t.Error(err)
		}
		if beside, _ := filepath.Glob(path + "?*"); len(beside) > 0 {
			t.Errorf("to open the copy, SQLite created %v", beside)
		}
	}
	stop()
	if err := <-written; err != nil {
		t.Error(err)
	}
	if left, _ := filepath.Glob(filepath.Join(filepath.Dir(file), "history-part-*")); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

func TestSimultaneousDownloadsShareACopy(t *testing.T) {
	t.Parallel()
	var rooms int
	var said []Record
	g, err := New(Config{File: newHistory(t), Room: func(size int64) error {
		rooms++
		if size < 100_000 {
			t.Errorf("the copy is said to need %d bytes", size)
		}
		return nil
	}, Ended: func(r Record) { said = append(said, r) }})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = g.Close() }) // a copy that nobody waits for may still be in the making
	by := Asker{User: "ana", Client: "api"}
	one, err := g.Copy(t.Context(), by)
	if err != nil {
		t.Fatal(err)
	}
	two, err := g.Copy(t.Context(), by)
	if err != nil {
		t.Fatal(err)
	}
	one.Close()
	one.Close()
	save(t, two) // the first user's leaving does not end it
	two.Close()
	if one.of != two.of || rooms != 1 || one.of.file != nil || g.copies.count != 0 || g.copies.newest != nil {
		t.Errorf("two users: same copy %v, made %d, %+v", one.of == two.of, rooms, &g.copies)
	}
	if len(said) != 2 || said[0].SQL != CopyStatement || said[0].By != by || said[0].Err != nil {
		t.Errorf("recorded: %+v", said)
	}

	gone, leave := context.WithCancel(t.Context())
	leave()
	if _, err := g.Copy(gone, by); !errors.Is(err, context.Canceled) {
		t.Errorf("nobody waits for the copy: %v", err)
	}
	g.cfg.Room = func(int64) error { return errors.New("full") }
	var e *Error
	if _, err := g.Copy(t.Context(), by); !errors.As(err, &e) || e.Code != NoRoom {
		t.Errorf("a full disk: %v", err)
	}
	g.copies.count = maxCopies
	if _, err := g.Copy(t.Context(), by); !errors.As(err, &e) || e.Code != TooMany {
		t.Errorf("slow downloads: %v", err)
	}
}
