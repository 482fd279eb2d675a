package kerberos

import (
	"os"
	"path/filepath"
	"testing"
)

func TestTruncatedFilesAreNotQuoted(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "truncated")
	if err := os.WriteFile(path, []byte("\x05\x02\x00\x00\x01\x00key"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := LoadKeytab(path); err == nil || err.Error() != path+" is not a valid keytab" {
		t.Errorf("keytab: %v", err)
	}
	if _, err := LoadCache(path); err == nil || err.Error() != path+" is not a valid ticket cache" {
		t.Errorf("ticket cache: %v", err)
	}
}
