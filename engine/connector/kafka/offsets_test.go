//go:build kafka

package kafka

import (
	"log/slog"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"seikan/appliance/testbed/testlog"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// The broker is simulated, because a single real one leads all of its partitions.
func TestPartitionsWithoutALeader(t *testing.T) {
	t.Parallel()
	const topic = "orders"
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(2, topic))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	b := connect(t, cluster.ListenAddrs()[0])
	b.send(topic, 0, numbered(1, 1)...)
	b.send(topic, 1, numbered(2, 2)...)
	metadata, err := kmsg.NewPtrMetadataRequest().RequestWith(t.Context(), b.client)
	if err != nil {
		t.Fatal(err)
	}
	partitions := metadata.Topics[0].Partitions
	for i := range partitions {
		if p := &partitions[i]; p.Partition == 1 {
			p.Leader, p.ErrorCode = -1, kerr.LeaderNotAvailable.Code
		}
	}
	var elected atomic.Bool
	cluster.ControlKey(kmsg.Metadata.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		return metadata, nil, !elected.Load()
	})

	block := schemaN + "topic = orders, ignore_no_leader_partition = true"
	wantRows(t, b.read(block), 1)
	task, log := plugintest.Task(t, 1), testlog.New()
	task.Log = slog.New(slog.NewTextHandler(log, nil))
	stream := begin(t, b.source(streaming, block), task, nil)
	stream.until(1) // of either partition: the simulated broker also serves the one that it does not lead
	if !log.Has("WARN", "no leader", "partition=1") {
		t.Errorf("the log is %q", log)
	}
	elected.Store(true)
	wantRows(t, stream.until(2), 1, 2)
}

// The broker is simulated, so that no other test shares its default group.
func TestOffsetsOfTheDefaultGroupWarn(t *testing.T) {
	t.Parallel()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	b := connect(t, cluster.ListenAddrs()[0])
	b.send("orders", 0, numbered(1, 3)...)
	var stored kadm.Offsets
	stored.AddOffset("orders", 0, 2, -1)
	for group, option := range map[string]string{defaultGroup: "", "own": ", consumer.group = own"} {
		if err := b.admin.CommitAllOffsets(t.Context(), group, stored); err != nil {
			t.Fatal(err)
		}
		task, log := plugintest.Task(t, 1), testlog.New()
		task.Log = slog.New(slog.NewTextHandler(log, nil))
		wantRows(t, begin(t, b.source(plugin.Job{}, schemaN+"topic = orders"+option), task, nil).until(1), 3)
		found := task.Differences.List()
		if skipped := len(found) == 1 && found[0].Count == 2; skipped != (group == defaultGroup) {
			t.Errorf("group %s: the log is %q", group, log)
		}
	}
}
