package influxdb

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/maphash"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

const tellRowsApart = "compare the number of points with the source; if time and key_tags identify a row, declare them as its primary key"

var (
	pointsMerge = report.Difference{Code: report.RowsReplaced,
		Cause:  "rows with the same time and tags overwrite each other",
		Remedy: "add the columns that tell them apart to key_tags"}
	forgottenPoints = report.Difference{Code: report.KeysMayMerge, Strict: report.PassesStrict, Remedy: tellRowsApart,
		Cause: "points lie between the times of points that the job no longer remembers, and may have overwritten these"}
	earlierPoints = report.Difference{Code: report.KeysMayMerge, Strict: report.PassesStrict, Remedy: tellRowsApart,
		Cause: "points may have overwritten those with the same time and tags that were written before a restart"}
	spreadPoints = report.Difference{Code: report.KeysMayMerge, Strict: report.PassesStrict, Remedy: tellRowsApart,
		Cause: "several nodes write points, and those with the same time and tags overwrite each other uncounted"}
)

// mergeWatch finds the points that overwrite earlier ones. The tables of a block share it, because they may share a measurement.
type mergeWatch struct {
	seed    maphash.Seed
	written *pointMemory

	mu        sync.Mutex
	announced map[int]string          // the attempt in which each subtask has set its note
	earlier   map[string]*storedTimes // by place and measurement
}

// mergeWatchOf returns the watch of a sink's block.
func mergeWatchOf(job plugin.Job) *mergeWatch {
	if previous, ok := job.Previous.(*sink); ok {
		return previous.mapping.merges
	}
	return &mergeWatch{seed: maphash.MakeSeed(), written: newPointMemory(job.Streaming),
		announced: map[int]string{}, earlier: map[string]*storedTimes{}}
}

// identifies reports whether the time and the tags of a mapping are known to differ between all rows of the measurement.
func (m *mapping) identifies(job plugin.Job, table *record.Schema) bool {
	var key []string
	if from, ok := job.Source.(*source); ok && from.measurement != "" {
		key = append([]string{timeColumn}, from.tags...)
	} else if table.PrimaryKey != nil {
		key = table.PrimaryKey.Columns
	}
	isField := func(column string) bool { return column != m.time && !slices.Contains(m.tags, column) }
	if len(key) == 0 || job.History || slices.ContainsFunc(key, isField) {
		return false
	}
	return job.SharesTarget == nil || !job.SharesTarget("database", "rp", "measurement")
}

// seriesOf returns point.series for the beginning of a line.
func (m *mapping) seriesOf(line []byte) uint64 {
	return maphash.Comparable(m.merges.seed, [2]uint64{m.place, maphash.Bytes(m.merges.seed, line)})
}

// finder returns the function that tells how a point of one batch differs. It gets the line without the time, and the length of the
// series in it. first is the time of the batch's first point.
func (m *mapping) finder(ctx context.Context, task plugin.Task, first int64) func(line []byte, series int, at int64) *report.Difference {
	if m.time == "" {
		return func([]byte, int, int64) *report.Difference { return nil }
	}
	seed := m.merges.seed
	attempt := maphash.String(seed, task.AttemptID())
	earlier := m.earlierTimes(ctx, task, first)
	var inBatch hashSet
	return func(line []byte, series int, at int64) *report.Difference {
		p := point{series: m.seriesOf(line[:series]), at: at}
		p.identity = maphash.Comparable(seed, [3]uint64{attempt, p.series, uint64(at)})
		p.content = p.identity ^ maphash.Bytes(seed, line[series:])
		found := m.merges.written.add(p)
		isDoubled := m.merges.written.allowsRepeats && inBatch.add(p.identity)
		switch {
		case found == merges, isDoubled:
			return &pointsMerge
		case m.isKeyed:
			return nil
		case found == mayMerge:
			return &forgottenPoints
		case earlier.has(p.series, at):
			return &earlierPoints
		}
		return nil
	}
}

// begin is bulk.Sink.Begin. It reports a sink that writes from several processes, which cannot compare their points. Each subtask
// sets its note before it reads the others, so of any two, one notices the other.
func (m *mapping) begin(ctx context.Context, task plugin.Task) error {
	if m.time == "" || m.isKeyed || task.Parallelism < 2 || task.Notes == nil {
		return nil
	}
	w := m.merges
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.announced[task.Subtask] == task.AttemptID() {
		return nil
	}
	attempt := task.AttemptID() + " in "
	process := fmt.Sprint(attempt, maphash.String(w.seed, "process"))
	if err := task.Notes.Set(ctx, notekey.PointWriter(task.Pipeline, task.Action, task.Subtask), process); err != nil {
		return err
	}
	for subtask := range task.Parallelism {
		other, err := task.Notes.Get(ctx, notekey.PointWriter(task.Pipeline, task.Action, subtask))
		if err != nil {
			return err
		}
		if other != process && strings.HasPrefix(other, attempt) {
			task.Report(spreadPoints)
			break
		}
	}
	w.announced[task.Subtask] = task.AttemptID()
	return nil
}

// storedTimes has the ranges in which a measurement may have had points when an attempt began.
type storedTimes struct {
	attempt string
	times   spans
}

const (
	// lateness is how much older than the first point of an attempt the points are for which the server is asked.
	lateness = int64(time.Hour)
	// askWithin limits how long that question delays a restart.
	askWithin = 10 * time.Second
)

// earlierTimes returns the ranges in which earlier attempts may have written points. The first call of an attempt asks the server.
func (m *mapping) earlierTimes(ctx context.Context, task plugin.Task, first int64) spans {
	if task.Attempt <= 1 || m.isKeyed {
		return nil
	}
	w := m.merges
	w.mu.Lock()
	defer w.mu.Unlock()
	name := fmt.Sprint(m.place, " ", m.measurement)
	if known := w.earlier[name]; known != nil && known.attempt == task.AttemptID() {
		return known.times
	}
	times, err := m.newestTimes(ctx, max(first, math.MinInt64+lateness)-lateness)
	if err != nil { // a user may only write
		task.Log.Debug("cannot find the newest points", "measurement", m.measurement, "error", err)
		times = spans{anySeries: allTimes}
	}
	w.earlier[name] = &storedTimes{attempt: task.AttemptID(), times: times}
	return times
}

// newestTimes returns ranges that end with the newest stored point of each series. They include all times before since.
func (m *mapping) newestTimes(ctx context.Context, since int64) (spans, error) {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	times := spans{anySeries: {math.MinInt64, since}}
	statement := fmt.Sprintf("SELECT * FROM %s WHERE time > %d GROUP BY * ORDER BY time DESC LIMIT 1", quote(m.measurement), since)
	return times, m.client.query(ctx, statement, func(s series) error {
		var newest [1][1]int64 // the time comes first
		if err := json.Unmarshal(s.Values, &newest); err != nil {
			return err
		}
		line := appendEscaped(nil, []byte(m.measurement), inMeasurement)
		for _, tag := range slices.Sorted(maps.Keys(s.Tags)) {
			if s.Tags[tag] != "" {
				line = appendEscaped(append(line, ','), []byte(tag), inTag)
				line = appendEscaped(append(line, '='), []byte(s.Tags[tag]), inTag)
			}
		}
		times.add(m.seriesOf(line), span{since, newest[0][0]})
		return nil
	})
}
