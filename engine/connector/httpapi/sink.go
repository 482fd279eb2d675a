package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/format/json"
	"seikan/engine/foundation/report"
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
		if err == nil && reportsRefusal(response, table) {
			refused := refusedInside
			refused.Example = fmt.Sprintf("status %d: %.300s", response.Status, c.mask(r, response.Body))
			for i := range rows {
				rows[i].Differs = &refused
			}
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

var refusedInside = report.Difference{
	Code:   report.TargetDiscards,
	Cause:  "rows were sent in requests whose response has a status of success, but reports errors; the API may have refused them",
	Remedy: "correct what the response names and send these rows again; with array_mode = false, each response concerns one row",
}

// failedItem matches the status of a failed item in a response with the status 207.
var failedItem = regexp.MustCompile(`(?i)"(status|status_?code|code)"\s*:\s*"?[45]\d\d\b`)

// reportsRefusal reports whether a response with a status 2xx says that rows were not accepted. A member with the name of a column
// is taken for an echo of the row.
func reportsRefusal(response endpoint.Response, table *record.Schema) (refused bool) {
	members(response.Body, func(name string, value []byte) {
		switch {
		case table.Index(name) >= 0:
		case successName.MatchString(name):
			refused = refused || strings.Trim(string(value), `"`) == "false"
		case name == "errors" || name == "error":
			refused = refused || !blank.Match(value)
		}
	})
	return refused || response.Status == http.StatusMultiStatus && failedItem.Match(response.Body)
}

// sink returns a sink that sends one row at a time, and lacks Name and Open.
func (c *client) sink(encode func(*record.Batch) (bulk.Encoder, error)) *sink {
	return &sink{bulk.Sink{Server: c.origin.Host, SenderKey: fmt.Sprint(c.url, c.header, c.params), AppendOnly: true, MaxRows: 1, Retry: &c.policy, Encode: encode}, c}
}
