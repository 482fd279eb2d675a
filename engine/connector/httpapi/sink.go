package httpapi

import (
	"context"
	"fmt"
	"slices"

	"seikan/engine/format/json"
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

func newSink(_ context.Context, job plugin.Job, _ *record.Schema, opts *option.Values) (plugin.Sink, error) {
	c, err := authenticator(oauth).client(job, opts)
	if err != nil {
		return nil, err
	}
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
		_, err := c.send(ctx, r)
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

// sink returns a sink that sends one row at a time, and lacks Name and Open.
func (c *client) sink(encode func(*record.Batch) (bulk.Encoder, error)) *sink {
	return &sink{bulk.Sink{Server: c.origin.Host, SenderKey: fmt.Sprint(c.url, c.header, c.params), AppendOnly: true, MaxRows: 1, Retry: &c.policy, Encode: encode}, c}
}
