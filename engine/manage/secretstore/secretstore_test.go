package secretstore

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
)

func TestADirectoryHasAFileForEachSecret(t *testing.T) {
	dir, outside := t.TempDir(), t.TempDir()
	write := func(path, text string) error { return os.WriteFile(path, []byte(text), 0o600) }
	if err := errors.Join(os.Mkdir(dir+"/..2026_01", 0o700), write(dir+"/..2026_01/mounted", "first value\n"),
		os.Symlink("..2026_01", dir+"/..data"), os.Symlink("..data/mounted", dir+"/mounted"), write(dir+"/spaces", " a b \r\n"),
		write(dir+"/empty", "\n"), write(dir+"/large", strings.Repeat("x", maxValue+1)), os.Mkdir(dir+"/folder", 0o700),
		write(outside+"/plain", "readable by jobs"), os.Symlink(outside+"/plain", dir+"/escapes")); err != nil {
		t.Fatal(err)
	}
	store := Store{Directory: dir}
	for name, want := range map[string]string{"mounted": "first value", "spaces": " a b "} {
		if got, err := store.Read(t.Context(), name); got != want || err != nil {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
	for name, want := range map[string]string{"empty": "it is empty", "large": "more than 64 KiB", "folder": "not a regular file",
		"escapes": "escapes from parent", "missing": "no such file", "../plain": "not the name", "-v": "not the name", "1a": "not the name",
		"a.key": "not the name", "": "not the name", "mounted\n": "not the name"} {
		permanent := name == "large" || want == "not the name"
		if _, err := store.Read(t.Context(), name); retry.IsPermanent(err) != permanent || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: got %v, want %q", name, err, want)
		}
	}

	// Kubernetes rotates by replacing the link to the directory.
	if err := errors.Join(os.Mkdir(dir+"/..2026_02", 0o700), write(dir+"/..2026_02/mounted", "second value"),
		os.Symlink("..2026_02", dir+"/..new"), os.Rename(dir+"/..new", dir+"/..data")); err != nil {
		t.Fatal(err)
	}
	if got, err := store.Read(t.Context(), "mounted"); got != "second value" {
		t.Errorf("after the rotation: %q, %v", got, err)
	}
	if got := secret.Conceal("first value, second value"); got != "******, ******" {
		t.Errorf("logs would have %q", got)
	}
}

func TestACommandPrintsTheSecret(t *testing.T) {
	for _, c := range []struct {
		command      []string
		timeout      time.Duration
		value, error string
	}{
		{[]string{"/bin/echo", "of"}, time.Minute, "of shop", ""},
		{[]string{"/bin/echo", "kv/{name}", "$HOME;", "`id`"}, time.Minute, "kv/shop $HOME; `id`", ""},
		{[]string{"/bin/sh", "-c", "echo leaked; echo leaked >&2; exit 2"}, time.Minute, "", "exit status 2"},
		{[]string{"/bin/sh", "-c", "echo leaked; sleep 600 & wait"}, 50 * time.Millisecond, "", "did not finish within 50ms"},
		{[]string{"/bin/sh", "-c", "yes leaked"}, time.Minute, "", "more than 64 KiB"},
		{[]string{"/bin/sh", "-c", "true"}, time.Minute, "", "it is empty"},
		{[]string{t.TempDir() + "/missing"}, time.Minute, "", "no such file"},
		{nil, 0, "", "no source of secrets is configured"},
	} {
		got, err := Store{Command: c.command, Timeout: c.timeout}.Read(t.Context(), "shop")
		if said := fmt.Sprint(err); got != c.value || !strings.Contains(said, c.error) || strings.Contains(said, "leaked") {
			t.Errorf("%q: got %q, %v", c.command, got, err)
		}
	}
}
