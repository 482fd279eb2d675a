package rest

import (
	"context"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"seikan/db"
	"seikan/db/state"
)

// jobCollector collects rows and bytes of running jobs, which SeaTunnel's metrics lack.
type jobCollector struct{ a *API }

// Describe sends nothing, since the labels depend on the jobs.
func (*jobCollector) Describe(chan<- *prometheus.Desc) {}

var ownNames = map[string]string{
	"SourceReceivedCount": "seikan_job_read_rows_total", "SourceReceivedBytes": "seikan_job_read_bytes_total",
	"SinkWriteCount": "seikan_job_written_rows_total", "SinkWriteBytes": "seikan_job_written_bytes_total",
	"DirtyCount": "seikan_job_dirty_rows_total",
}

// Collect sends the counters of the running jobs.
func (k *jobCollector) Collect(out chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), scrapeWithin)
	defer cancel()
	e := emitter{out: out}
	defer e.keepIn("seikan_ready")
	e.cluster = k.a.b.About().ClusterName
	ready := 1.0
	if k.a.b.Ready(ctx) != nil {
		ready = 0
	}
	e.gauge("seikan_ready", "1 if this node accepts jobs", ready)
	if k.a.b.About().NoReplica { // the replicas report the same counters
		return
	}
	jobs, err := k.a.list(db.Stale(ctx), state.Live()) // a scrape must not wait for a master
	if err != nil {
		e.broken("seikan_job_read_rows_total", err)
		return
	}
	for id, counters := range k.a.counters(ctx, jobs) {
		for key, n := range counters {
			name, table, _ := strings.Cut(key, "#")
			if own, ok := ownNames[name]; ok {
				e.send(prometheus.CounterValue, own, "Of a running job, per table", float64(n), "job", id, "table", table)
			}
		}
	}
}
