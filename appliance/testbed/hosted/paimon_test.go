//go:build kafka

package hosted

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"
)

// warehouse is a folder of Paimon tables.
type warehouse struct {
	t      *testing.T
	path   string
	reader *client
}

func newWarehouse(t *testing.T) warehouse {
	useHome(t, currentHome)
	return warehouse{t, t.TempDir(), startClient(t, "paimon")}
}

func (w warehouse) block(table, options string) string {
	return fmt.Sprintf("Paimon { warehouse = %q, database = shop, table = %q\n%s }\n", "file://"+w.path, table, options)
}

func (w warehouse) rows(table string) []string {
	return w.reader.ask(w.t, filepath.Join(w.path, "shop.db", table))
}

// awaitCommit returns as soon as a table has a new snapshot, which is usually before the job has recorded its commit.
func (w warehouse) awaitCommit(j *job, table string) {
	snapshots := func() []string {
		names, err := filepath.Glob(filepath.Join(w.path, "shop.db", table, "snapshot", "snapshot-*"))
		check(w.t, err)
		return names
	}
	before := snapshots()
	deadline := time.Now().Add(wait.Timeout)
	for !j.finished() && slices.Equal(before, snapshots()) { // the pauses of wait.For would miss the moment
		if time.Now().After(deadline) {
			w.t.Fatal("the job does not commit")
		}
	}
}

func TestHostedPaimonAppendsEachRowOnceInKills(t *testing.T) {
	w := newWarehouse(t)
	sink := w.block("events", "paimon.table.write-props { bucket = 1, bucket-key = id }")
	j := newJob(t, streaming, fileSource(t, asJSON, 0), sink) // in batch mode, the connector can commit only once
	inCommit := false
	j.killRepeatedly(func() {
		j.awaitProgress()
		if inCommit = !inCommit; inCommit {
			w.awaitCommit(j, "events")
		}
	})
	j.awaitEnd()
	exactlyOnce(t, w.rows("events"), numbered(asText, 0, rowCount))
}

func TestHostedPaimonAppliesTheChangesOfTwoTablesInKills(t *testing.T) {
	w := newWarehouse(t)
	s := newShop(t, 500)
	stop := s.keepChanging()
	j := newJob(t, streaming, s.source(""), w.block("${table_name}", "paimon.table.write-props { bucket = 2 }"))
	j.killRepeatedly(j.awaitProgress)
	stop()
	for _, table := range tables {
		j.awaitRowsOf(table, func() []string { return w.rows(table) }, s.rows(table))
	}
}

func TestHostedPaimonReadsTwoTablesOnceInKills(t *testing.T) {
	w := newWarehouse(t)
	// Each bucket is a split, and the source has a position only between splits.
	layout := fmt.Sprintf("paimon.table.primary-keys = id, paimon.table.write-props { bucket = %d }", rowCount/500)
	var sources, sinks string
	var targets []folder
	for i, table := range tables {
		load := newJob(t, "job.mode = BATCH", fileSource(t, asWideJSON, i*rowCount), w.block(table, layout))
		load.start(fullSpeed)
		load.awaitEnd()
		exactlyOnce(t, w.rows(table), numbered(asWideText, i*rowCount, rowCount))
		targets = append(targets, newFolder(t))
		sources += w.block(table, "plugin_output = "+table)
		sinks += targets[i].sink("json", "plugin_input = "+table)
	}
	j := newJob(t, batch, sources, sinks)
	j.killRepeatedly(func() { j.awaitGrowth(targets[0]) })
	j.awaitEnd()
	for i, table := range tables {
		exactlyOnce(t, targets[i].rows(), w.rows(table))
	}
}
