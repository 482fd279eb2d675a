package views

import (
	"database/sql"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A node may have recorded only events, such as that of a schedule whose first run is still to come.
func TestAHistoryWithoutRunsIsScrubbed(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), File)
	w, err := Create(path, "test", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	if err := w.putMark(t.Context(), markScrubbed, 0); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("sqlite", path)
	if err != nil {
		t.Fatal(err)
	}
	_, err = db.Exec(`INSERT INTO event VALUES (1, 1, 'INFO', 'schedule_saved', '', '', '', '', 0, '', '', '{"name":"x://h?a=b\u0026password=marker"}')`)
	if err := errors.Join(err, db.Close(), Scrub(path)); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(path); err != nil || strings.Contains(string(text), "marker") || !strings.Contains(string(text), "schedule_saved") {
		t.Errorf("the file has the password or lacks the event; error %v", err)
	}
}
