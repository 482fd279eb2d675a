package rabbitmq

import (
	"cmp"
	"context"
	"fmt"

	"seikan/engine/format/messages"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/scan"
)

const defaultPrefetch = 1000

type source struct {
	scan.Source
	broker   *broker
	queue    string
	flags    queueFlags
	prefetch int
	format   string // of the bodies; without a schema, they are text
	copies   bool   // the rows go to a queue, whose messages could have headers and properties

	acknowledge, browseQuorum, deduplicate, oneMessage bool
}

var _ plugin.TableNamer = (*source)(nil)

func newSource(ctx context.Context, job plugin.Job, opts *option.Values) (plugin.Source, error) {
	b, err := newBroker(job, opts)
	if err = cmp.Or(err, checkNames(opts, "queue_name")); err != nil {
		return nil, err
	}
	s := &source{broker: b, queue: opts.String("queue_name"), flags: flagsOf(opts), prefetch: cmp.Or(int(opts.Int("prefetch_count")), defaultPrefetch),
		acknowledge: opts.Bool("acknowledge"), browseQuorum: opts.Bool("browse_quorum_queue"), deduplicate: opts.Bool("use_correlation_id"), oneMessage: opts.Bool("for_e2e_testing")}
	s.copies = job.TargetSystem == system
	switch {
	case s.queue == "":
		return nil, opts.Problem("queue_name", "", "the name of the queue is empty")
	case job.Streaming && !s.acknowledge:
		return nil, opts.Problem("acknowledge", "", "a streaming job must acknowledge its messages; remove acknowledge = false")
	}
	s.Readings = []plugin.MessageReading{scan.Text("content")}
	s.MetaColumn = propertiesColumn
	s.format = "text"
	s.SourceTraits = plugin.SourceTraits{Rereads: true, Consumes: s.acknowledge, Unbounded: job.Streaming && !s.oneMessage}
	if s.Unbounded && !s.flags.exclusive {
		s.Splits = func(context.Context) (splits []plugin.Split, _ error) {
			for i := range max(job.Parallelism, 1) {
				splits = append(splits, plugin.Split{ID: fmt.Sprint("consumer-", i)})
			}
			return splits, nil
		}
	}
	table, err := scan.Declared(opts)
	if format := opts.String("format"); table != nil {
		s.format = format
		s.Readings[0], err = messages.Find(formats, format).Reading(ctx, job, opts, table, "")
	}
	return s, err
}

// NameOf implements plugin.TableNamer.
func (s *source) NameOf(string) (system, name string) { return s.broker.String(), s.queue }

// inspect finds the fields of messages that are JSON objects.
func inspect(ctx context.Context, job plugin.Job, block *conf.Node, size int64) (*plugin.Inspection, error) {
	opts, problems := plugin.FindSpec("source", "RabbitMQ").Parse(block)
	if err := problems.Err(); err != nil {
		return nil, err
	}
	found := &plugin.Inspection{Block: block}
	if !opts.Bool("acknowledge") {
		found.Notes = []*advice.Message{advice.New("The messages stay in the queue. For a job that removes them, %s.",
			advice.Set("acknowledge", "true"))}
	}
	if opts.String("format") != "json" || opts.Given("schema") {
		return found, nil
	}
	s, err := newSource(ctx, job, opts)
	if err != nil {
		return nil, err
	}
	objects, err := scan.InspectJSON(ctx, job.Log, s, opts, size, found)
	if !objects {
		found.Notes = append(found.Notes, advice.New(
			"Some messages are not JSON objects, so each message is read as one text. For another format, %s.", advice.Set("format", "")))
	}
	return found, err
}
