package httpapi

import (
	"context"
	"fmt"
	"slices"

	"seikan/engine/format/json"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/record"
)

// sink keeps its client, so that the tables of a block share connections and the rate limit.
type sink struct {
	bulk.Sink
	client *client
}

func newSink(_ context.Context, job plugin.Job, table *record.Schema, opts *option.Values) (plugin.Sink, error) {
	c, err := authenticator(oauth).client(job, opts)
	if err != nil {
		return nil, err
	}
	success, err := newSuccessField(opts)
	if err != nil {
		return nil, err
	}
	x := examiner{success: success, isColumn: func(name string) bool { return table.Index(name) >= 0 }}
	t := template{method: opts.String("method"), url: c.url, header: c.header, params: c.params}
	array, sink := opts.Bool("array_mode"), c.sink(json.BulkEncoder)
	_, sink.Name = c.NameOf("")
	if array {
		sink.MaxRows = int(opts.Int("batch_size"))
	}
	var send bulk.SendFunc
	send = func(ctx context.Context, rows []bulk.Change) error {
		r := t.request()
		r.Body = rows[0].Data
		if array {
			r.Body = []byte{'['}
			for _, row := range rows {
				r.Body = append(append(r.Body, row.Data...), ',')
			}
			r.Body[len(r.Body)-1] = ']'
		}
		response, err := c.send(ctx, r)
		if err == nil {
			quote := func(text []byte) string { return fmt.Sprintf("status %d: %.300s", response.Status, c.mask(r, text)) }
			return x.settle(rows, response, quote, job.Has(release.HTTPVerdicts))
		}
		if !slices.Contains([]int{400, 409, 413, 422}, endpoint.Status(err)) {
			return err
		}
		if len(rows) == 1 || !job.AllowsRejected {
			for i := range rows {
				rows[i].Err = err
			}
			return nil
		}
		if err := send(ctx, rows[:len(rows)/2]); err != nil { // bisect, to reject only the rows at fault
			return err
		}
		return send(ctx, rows[len(rows)/2:])
	}
	sink.Open = send.Open
	return sink, t.checkFilled(opts)
}

var perhapsRefused = report.Difference{
	Code:   report.TargetDiscards,
	Cause:  "rows were sent in requests whose response has a status of success, but may report errors; the API may have refused them",
	Remedy: resendRefused,
}

var resendRefused = advice.Define("correct what the response names and send these rows again; if it reports no error, %s",
	advice.Set("success_field", ""))

// settle marks the rows that a response with a status 2xx refuses, and fails if it does not tell which they are. Unless
// rejects is set, all of that is only a difference. quote makes a part of the response fit for a message.
func (x examiner) settle(rows []bulk.Change, response endpoint.Response, quote func([]byte) string, rejects bool) error {
	for _, row := range rows {
		x.rows = append(x.rows, row.Data)
	}
	v := x.examine(response)
	switch {
	case v.unclear, !rejects && (v.unplaced || len(v.refused) > 0):
		difference := perhapsRefused
		difference.Example = quote(response.Body)
		for i := range rows {
			rows[i].Differs = &difference
		}
		return nil
	case v.unplaced:
		return retry.Permanent(advice.Errorf("the response to %d rows reports errors, but not for which rows: %s; "+
			"send one row per request to reject only those, or %s if these are no errors",
			len(rows), advice.Server(quote(response.Body)), advice.Set("success_field", "none")))
	}
	for i, r := range v.refused {
		rows[i].Err = advice.Errorf("the response reports an error: %s; if that is no error, %s",
			advice.Server(quote(r.text)), advice.Set("success_field", "none"))
		if !r.temporary() {
			rows[i].Err = retry.Permanent(rows[i].Err)
		}
	}
	return nil
}

// sink returns a sink that sends one row at a time, and lacks Name and Open.
func (c *client) sink(encode func(*record.Batch) (bulk.Encoder, error)) *sink {
	return &sink{bulk.Sink{Server: c.origin.Host, SenderKey: fmt.Sprint(c.url, c.header, c.params), AppendOnly: true, MaxRows: 1, Retry: &c.policy, Encode: encode}, c}
}
