//go:build files

package endtoend

import (
	"slices"
	"testing"

	"seikan/appliance/testbed/seeds"

	"seikan/storage/open"
)

// Disaster recovery: every node is killed and loses its disk. Only the configuration and the storage with
// checkpoints and backups are left.

// storages returns the kinds of storage on which a test usually runs, or all kinds with a server in a release check.
func storages(usual ...string) []string {
	if seeds.ReleaseCheck() {
		return slices.DeleteFunc(slices.Clone(open.Kinds), func(k string) bool { return k == open.Local })
	}
	return usual
}

func TestAllDisksLostWithBackupsOnAServer(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	for _, kind := range storages() {
		t.Run(kind, func(t *testing.T) { loseAllDisks(t, kind, nil) })
	}
}

func TestABackupOnAServerIsRestoredIntoAClusterOfAnotherSize(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	for _, kind := range storages() {
		t.Run(kind, func(t *testing.T) { resize(t, kind) })
	}
}
