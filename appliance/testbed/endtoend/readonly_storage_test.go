//go:build processes

package endtoend

import (
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/lacking"
)

// TestAReadOnlyFolderIsRefusedAtStart uses a read-only mount, since root ignores file permissions.
func TestAReadOnlyFolderIsRefusedAtStart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", syscall.MS_RDONLY, ""); err != nil {
		lacking.Skip(t, "no file system can be mounted: %v", err)
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(dir, 0); err != nil {
			t.Error(err)
		}
	})
	for name, namespace := range map[string]string{"the folder": dir, "a folder in it": dir + "/checkpoint"} {
		t.Run(name, func(t *testing.T) {
			if out := refused(t, map[string]string{"storage.type": "hdfs", "fs.defaultFS": "file:///", "namespace": namespace}); !strings.Contains(out, "read-only file system") || !strings.Contains(out, namespace) {
				t.Error(out)
			}
		})
	}
}
