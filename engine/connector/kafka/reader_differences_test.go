//go:build kafka

package kafka

import (
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// The broker is simulated, because these differences depend only on the messages.
func TestRemediesOfTheSource(t *testing.T) {
	t.Parallel()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	b := connect(t, cluster.ListenAddrs()[0])
	b.produce(&kgo.Record{Topic: "orders", Value: []byte(`{"n":1,"__deleted":"false"}`), Headers: []kgo.RecordHeader{{Key: "tenant"}}},
		&kgo.Record{Topic: "orders", Value: []byte(`{"n":1,"__deleted":"true"}`)})
	read := func(job plugin.Job, options string) (rows []string, _ []report.Difference) {
		task := plugintest.Task(t, 1)
		s := b.source(job, "topic = orders, start_mode = earliest\n"+options)
		err := plugin.ReadAll(t.Context(), s, task, func(batch *record.Batch) error {
			rows = append(rows, plugintest.Rows(batch)...)
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return rows, task.Differences.List()
	}

	rows, marked := read(plugin.Job{}, schemaN)
	if !slices.Equal(rows, []string{"+I|1", "+I|1"}) || len(marked) != 1 || marked[0].Count != 1 {
		t.Fatalf("rows %q, differences %+v", rows, marked)
	}
	reporttest.Remedy(t, report.ChangesMissed, marked, func(report.Difference) []report.Difference {
		rows, after := read(plugin.Job{}, schemaN+"format = debezium_json")
		if len(rows) != 2 || rows[1] != "-D|1" {
			t.Errorf("rows %q", rows)
		}
		return after
	})

	toKafka := plugin.Job{TargetSystem: system}
	_, copied := read(toKafka, "")
	reporttest.Remedy(t, report.MetadataOmitted, copied, func(d report.Difference) []report.Difference {
		rows, after := read(toKafka, "format = native")
		if d.Count != 1 || !strings.Contains(rows[0], "tenant") {
			t.Errorf("rows %q after %+v", rows, d)
		}
		return after
	})
}
