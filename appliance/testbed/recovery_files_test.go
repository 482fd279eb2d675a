//go:build files

package testbed

import (
	"slices"
	"testing"

	"seikan/appliance/testbed/seeds"

	"seikan/storage/open"
)

// Disaster recovery: every node is killed and loses its disk. Only the configuration and the storage with
// checkpoints and backups are left.

// storages returns the kinds of storage on which a test usually runs, or all kinds with a server in a soak test.
func storages(usual ...string) []string {
	if seeds.Soak() {
		return slices.DeleteFunc(slices.Clone(open.Kinds), func(k string) bool { return k == open.Local })
	}
	return usual
}

func TestAllDisksLostWithBackupsOnAServer(t *testing.T) {
	t.Parallel()
	for _, kind := range storages(open.HDFS) {
		t.Run(kind, func(t *testing.T) { loseAllDisks(t, kind, nil) })
	}
}

func TestABackupOnAServerIsRestoredIntoAClusterOfAnotherSize(t *testing.T) {
	if !seeds.Soak() {
		t.Skip("repeats the local test on each storage: make soak")
	}
	t.Parallel()
	for _, kind := range storages() {
		t.Run(kind, func(t *testing.T) { resize(t, kind) })
	}
}
