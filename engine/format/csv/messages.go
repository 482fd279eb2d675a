package csv

import (
	"context"

	"seikan/engine/format/delimited"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Messages is the format csv of message queues. Each line of a message is a row.
type Messages struct{}

// Name implements plugin.MessageFormat.
func (Messages) Name() string { return "csv" }

// ReadOptions implements plugin.MessageFormat.
func (Messages) ReadOptions() []option.Option {
	return append(delimited.MessageReadOptions(), quoteChar, escapeChar)
}

// WriteOptions implements plugin.MessageFormat.
func (Messages) WriteOptions() []option.Option {
	return append(delimited.MessageWriteOptions(), quoteMode)
}

// Reading implements plugin.MessageFormat.
func (Messages) Reading(_ context.Context, _ plugin.Job, opts *option.Values, declared *record.Schema, _ string) (plugin.MessageReading, error) {
	m, err := delimited.NewMessages(opts, declared)
	if err != nil || declared == nil {
		return m, err
	}
	lines, rules, err := scanner(opts, nil)
	if err != nil {
		return nil, err
	}
	lines.SkipEmpty = true
	m.Rules = rules
	m.Scanner = func() delimited.MessageScanner {
		return messageLines{lines, delimited.Width{Columns: declared.Names(), Delimiter: string(lines.Delim)}}
	}
	return m, nil
}

// messageLines finds the lines of messages.
type messageLines struct {
	lines *delimited.Lines
	width delimited.Width
}

// ScanMessage implements delimited.MessageScanner.
func (r messageLines) ScanMessage(data []byte, from int, g *delimited.Grid) (int, error) {
	first := g.Rows
	n := r.lines.Scan(data[from:], true, g)
	for row := first; row < g.Rows; row++ {
		g.Move(row, from)
		if err := r.width.Check(g, row); err != nil {
			g.Fail(row, "", err)
		}
	}
	return from + n, nil
}

// Writing implements plugin.MessageFormat.
func (Messages) Writing(
	_ context.Context, _ plugin.Job, opts *option.Values, schema *record.Schema, _ string, _ plugin.MessagePart,
) (plugin.MessageWriting, error) {
	w, values, err := delimited.NewMessageWriting(opts, schema)
	if err != nil {
		return nil, err
	}
	q, err := quotingOf(opts, "\n")
	if err != nil {
		return nil, err
	}
	if q.mode == quoteNone {
		w.Reject = func(b *record.Batch) map[int]error { return q.unwritable(b, values) }
	}
	w.Bind = func(b *record.Batch) delimited.RowPrinter { return q.row(b, values) }
	return w, nil
}
