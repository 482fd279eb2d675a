package influxdb

import (
	"bytes"
	"cmp"
	"context"
	"hash/maphash"
	"net/http"
	"slices"
	"strings"
	"time"

	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/record"
)

func newSink(_ context.Context, job plugin.Job, table *record.Schema, opts *option.Values) (plugin.Sink, error) {
	c, err := newClient(job, opts)
	if err != nil {
		return nil, err
	}
	c.policy = opts.String("rp")
	m := &mapping{measurement: cmp.Or(opts.String("measurement"), table.Table()), time: opts.String("key_time"), tags: opts.List("key_tags"), unit: epochUnit(opts),
		unitGiven: opts.Given("epoch"), merges: mergeWatchOf(job), client: c, log: job.Log}
	m.place = maphash.Comparable(m.merges.seed, [2]string{c.String(), c.policy})
	if m.measurement == "" {
		return nil, opts.Problem("measurement", "", "the source table has no name, so measurement is required")
	}
	if m.time == "" && table.Index(timeColumn) >= 0 {
		m.time = timeColumn
	}
	if from, ok := job.Source.(*source); ok && !opts.Given("key_tags") {
		m.tags = slices.DeleteFunc(slices.Clone(from.tags), func(tag string) bool { return table.Index(tag) < 0 })
	}
	m.isKeyed = m.identifies(job, table)
	m.rounds = opts.String(plugin.RoundingOption.Key) == plugin.RoundAllow
	l, err := m.layout(table)
	if err != nil {
		return nil, opts.Problem("measurement", "", "%v", err)
	}
	m.reportLosses(job, table, l)
	policy := retry.Outage(nil)
	policy.First = time.Duration(max(opts.Int("retry_backoff_multiplier_ms"), 1)) * time.Millisecond
	policy.Max = max(time.Duration(opts.Int("max_retry_backoff_ms"))*time.Millisecond, policy.First)
	if opts.Given("max_retries") {
		policy.Attempts = int(opts.Int("max_retries")) + 1
		policy.Within = 0
	}
	return &sink{mapping: m, Sink: bulk.Sink{Server: c.String(), SenderKey: c.policy, Name: m.measurement, AppendOnly: true,
		MaxRows: int(opts.Int("batch_size")), Retry: &policy, Begin: m.begin, Bind: m.encoder, Open: bulk.SendFunc(c.send).Open}}, nil
}

// send writes points. After a partial write, the server does not say which points it has dropped, so each half is sent again until they
// are found. The others overwrite themselves.
func (c *client) send(ctx context.Context, points []bulk.Change) error {
	lines := make([][]byte, len(points))
	for i := range points {
		lines[i] = points[i].Data
	}
	switch err := c.write(ctx, bytes.Join(lines, nil)); {
	case !blamesPoints(err):
		return err
	case len(points) == 1:
		points[0].Err = err
		return nil
	}
	if err := c.send(ctx, points[:len(points)/2]); err != nil {
		return err
	}
	return c.send(ctx, points[len(points)/2:])
}

func blamesPoints(err error) bool {
	switch endpoint.Status(err) {
	case http.StatusRequestEntityTooLarge, http.StatusUnprocessableEntity:
		return true
	case http.StatusBadRequest:
		return slices.ContainsFunc([]string{"partial write", "unable to parse", "field type conflict"}, func(text string) bool { return strings.Contains(err.Error(), text) })
	}
	return false
}
