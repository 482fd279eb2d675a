package rest

import (
	"strconv"
	"strings"
	"time"

	"seikan/engine/runtime/task"
)

// jobMetrics are a job's counters in the form of SeaTunnel's REST API: as text, in total and per table.
type jobMetrics struct {
	SourceReceivedCount             string            `json:"SourceReceivedCount"`
	SinkWriteCount                  string            `json:"SinkWriteCount"`
	SourceReceivedBytes             string            `json:"SourceReceivedBytes"`
	SinkWriteBytes                  string            `json:"SinkWriteBytes"`
	SourceReceivedQPS               string            `json:"SourceReceivedQPS"`
	SinkWriteQPS                    string            `json:"SinkWriteQPS"`
	SourceReceivedBytesPerSeconds   string            `json:"SourceReceivedBytesPerSeconds"`
	SinkWriteBytesPerSeconds        string            `json:"SinkWriteBytesPerSeconds"`
	TableSourceReceivedCount        map[string]string `json:"TableSourceReceivedCount"`
	TableSinkWriteCount             map[string]string `json:"TableSinkWriteCount"`
	TableSourceReceivedBytes        map[string]string `json:"TableSourceReceivedBytes"`
	TableSinkWriteBytes             map[string]string `json:"TableSinkWriteBytes"`
	TableSourceReceivedQPS          map[string]string `json:"TableSourceReceivedQPS"`
	TableSinkWriteQPS               map[string]string `json:"TableSinkWriteQPS"`
	TableSourceReceivedBytesPerSecs map[string]string `json:"TableSourceReceivedBytesPerSeconds"`
	TableSinkWriteBytesPerSeconds   map[string]string `json:"TableSinkWriteBytesPerSeconds"`
	*committedMetrics
	IntermediateQueueSize string `json:"IntermediateQueueSize,omitempty"` // rows that wait for a sink
}

// committedMetrics count what a checkpoint has made final. Newer versions of SeaTunnel have them.
type committedMetrics struct {
	SinkCommittedCount                string            `json:"SinkCommittedCount"`
	SinkCommittedBytes                string            `json:"SinkCommittedBytes"`
	SinkCommittedQPS                  string            `json:"SinkCommittedQPS"`
	SinkCommittedBytesPerSeconds      string            `json:"SinkCommittedBytesPerSeconds"`
	TableSinkCommittedCount           map[string]string `json:"TableSinkCommittedCount"`
	TableSinkCommittedBytes           map[string]string `json:"TableSinkCommittedBytes"`
	TableSinkCommittedQPS             map[string]string `json:"TableSinkCommittedQPS"`
	TableSinkCommittedBytesPerSeconds map[string]string `json:"TableSinkCommittedBytesPerSeconds"`
}

// committed returns what m counts as written, for counters of a checkpoint.
func (m *jobMetrics) committed() *committedMetrics {
	return &committedMetrics{m.SinkWriteCount, m.SinkWriteBytes, m.SinkWriteQPS, m.SinkWriteBytesPerSeconds,
		m.TableSinkWriteCount, m.TableSinkWriteBytes, m.TableSinkWriteQPS, m.TableSinkWriteBytesPerSeconds}
}

// metricsOf formats counters. Rates are means over the time ran of the current run, without what earlier runs counted.
func metricsOf(counters, before map[string]int64, ran time.Duration) *jobMetrics {
	gained := task.Since(counters, before)
	rate := func(n int64) string {
		if ran <= 0 {
			return double(0)
		}
		return double(float64(n) / ran.Seconds())
	}
	count := func(n int64) string { return strconv.FormatInt(n, 10) }
	sum := func(of map[string]int64, name string, form func(int64) string) string {
		return form(task.Sum(of, name))
	}
	tables := func(of map[string]int64, name string, form func(int64) string) map[string]string {
		out := map[string]string{}
		for key, n := range of {
			if k, table, ok := strings.Cut(key, "#"); ok && k == name && table != "" {
				out[table] = form(n)
			}
		}
		return out
	}
	const readRows, wroteRows, readBytes, wroteBytes = "SourceReceivedCount", "SinkWriteCount", "SourceReceivedBytes", "SinkWriteBytes"
	return &jobMetrics{
		SourceReceivedCount: sum(counters, readRows, count), SinkWriteCount: sum(counters, wroteRows, count),
		SourceReceivedBytes: sum(counters, readBytes, count), SinkWriteBytes: sum(counters, wroteBytes, count),
		SourceReceivedQPS: sum(gained, readRows, rate), SinkWriteQPS: sum(gained, wroteRows, rate),
		SourceReceivedBytesPerSeconds: sum(gained, readBytes, rate), SinkWriteBytesPerSeconds: sum(gained, wroteBytes, rate),
		TableSourceReceivedCount: tables(counters, readRows, count), TableSinkWriteCount: tables(counters, wroteRows, count),
		TableSourceReceivedBytes: tables(counters, readBytes, count), TableSinkWriteBytes: tables(counters, wroteBytes, count),
		TableSourceReceivedQPS: tables(gained, readRows, rate), TableSinkWriteQPS: tables(gained, wroteRows, rate),
		TableSourceReceivedBytesPerSecs: tables(gained, readBytes, rate), TableSinkWriteBytesPerSeconds: tables(gained, wroteBytes, rate),
	}
}
