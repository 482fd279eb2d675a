package file_test

import (
	"os"
	"testing"
)

// inMemory returns a directory in memory if possible, because disks are slow.
func inMemory(t testing.TB) string {
	t.Helper()
	dir, err := os.MkdirTemp("/dev/shm", "seikan-file-")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}
