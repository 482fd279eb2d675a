package localfile

import (
	"os"
	"testing"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/framework/file/filetest"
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

func TestSystem(t *testing.T) {
	t.Parallel()
	filetest.System(t, func(t *testing.T) (file.System, string) { return System{}, inMemory(t) })
}

func TestConformance(t *testing.T) {
	t.Parallel()
	filetest.Connector(t, filetest.Case{Connector: connector, Dir: inMemory})
}

func TestExactlyOnceAcrossCrashes(t *testing.T) {
	t.Parallel()
	filetest.Crashes(t, filetest.Case{Connector: connector, Dir: inMemory}, 12)
}
