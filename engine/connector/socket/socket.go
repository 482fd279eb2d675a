// Package socket reads and writes lines over TCP. It is the example of the contributing guide.
package socket

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"time"

	"seikan/engine/format/json"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/plugin/scan"
	"seikan/engine/record"
)

var connection = []option.Option{
	{Key: "host", Group: option.Connection, Main: true, Doc: "Host of the TCP server."},
	{Key: "port", Group: option.Connection, Main: true, Type: option.Int, Min: 1, Max: 65535, Doc: "Port of the TCP server."},
}

func init() {
	spec := option.Spec{Name: "Socket", Category: "search", Options: connection, Rules: []option.Rule{option.Required("host", "port")},
		Example: `Socket { host = "localhost", port = 9999 }`}
	spec.Summary = "Reads lines from a TCP server until the server closes the connection."
	plugin.RegisterSource(&plugin.SourceFactory{Spec: spec.With(nil), New: newSource, Connect: connect})
	spec.Summary = "Sends rows to a TCP server as JSON lines, without acknowledgment."
	plugin.RegisterSink(&plugin.SinkFactory{Promises: bulk.SendOnlyPromises, Prototype: (*bulk.Sink)(nil),
		New: newSink, Connect: connect, Spec: spec.With([]option.Option{
			{Key: "max_retries", Group: option.Errors, Type: option.Int, Default: int64(0), Min: -1, Max: math.MaxInt32,
				Doc: "How often to reconnect after an error; -1 means no limit. Rows in transit are lost."},
		})})
}

func address(opts *option.Values) string {
	return net.JoinHostPort(opts.String("host"), fmt.Sprint(opts.Int("port")))
}

func connect(ctx context.Context, _ plugin.Job, opts *option.Values, _ string) (plugin.Connection, error) {
	conn, err := endpoint.Dial(ctx, address(opts), nil)
	if err != nil {
		return plugin.Connection{}, err
	}
	return plugin.Connection{System: "TCP"}, conn.Close()
}

const maxLine = 32 << 20

func newSource(_ context.Context, job plugin.Job, opts *option.Values) (plugin.Source, error) {
	addr := address(opts)
	read := func(ctx context.Context, _ plugin.Split, out *scan.Output) error {
		conn, err := endpoint.Dial(ctx, addr, nil)
		if err != nil {
			return err
		}
		defer conn.Close()
		chunks := bufio.NewScanner(conn)
		chunks.Buffer(make([]byte, 64<<10), maxLine)
		chunks.Split(completeLines)
		for chunks.Scan() && chunks.Err() == nil { // after an error, the last line is incomplete
			var items []scan.Item
			for line := range bytes.Lines(bytes.Clone(chunks.Bytes())) {
				items = append(items, scan.Item{Text: bytes.TrimRight(line, "\r\n"), Where: addr})
			}
			if err := out.Emit(items, nil); err != nil {
				return err
			}
		}
		switch {
		case errors.Is(chunks.Err(), bufio.ErrTooLong):
			return retry.Permanent(advice.Errorf("%s: a line exceeds %d MiB", advice.Plain(addr), maxLine>>20))
		case chunks.Err() == nil && job.Streaming:
			return advice.Errorf("%s closed the connection", advice.Plain(addr))
		}
		return chunks.Err()
	}
	return &scan.Source{Readings: []plugin.MessageReading{scan.Text("value")}, SourceTraits: plugin.SourceTraits{Unbounded: job.Streaming}, Read: read}, nil
}

// completeLines is a bufio.SplitFunc that returns all lines that have arrived, so that they make one batch.
func completeLines(data []byte, atEOF bool) (int, []byte, error) {
	if !atEOF {
		data = data[:bytes.LastIndexByte(data, '\n')+1]
	}
	if len(data) == 0 {
		return 0, nil, nil
	}
	return len(data), data, nil
}

func newSink(_ context.Context, _ plugin.Job, _ *record.Schema, opts *option.Values) (plugin.Sink, error) {
	addr := address(opts)
	return &bulk.Sink{Server: addr, Name: addr, AppendOnly: true, Encode: json.BulkEncoder,
		Retry: &retry.Policy{First: 500 * time.Millisecond, Max: 5 * time.Second, Attempts: int(opts.Int("max_retries")) + 1},
		Open: func(ctx context.Context, _ plugin.Task) (bulk.Sender, error) {
			conn, err := endpoint.DialOneWay(ctx, addr)
			return sender{conn}, err
		}}, nil
}

type sender struct{ net.Conn }

func (s sender) Send(_ context.Context, changes []bulk.Change) error {
	var lines []byte
	for _, c := range changes {
		lines = append(append(lines, c.Data...), '\n')
	}
	_, err := s.Write(lines)
	return err
}
