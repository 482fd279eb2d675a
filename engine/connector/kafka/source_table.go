package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"regexp"

	"seikan/engine/format/changelog"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/spelling"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/javacompat/regex"
	"seikan/engine/record/schemaconf"
)

// table is one table of a source: some topics and how to read them.
type table struct {
	topics  []string
	pattern func(topic string) (bool, error) // selects the topics, if not nil
	start   start
	reading plugin.MessageReading
	columns recordColumns
	schema  *record.Schema

	placements *placements // nil unless the messages are changes
	omissions  []omission
	hasSchemas bool // see namesSchema
	copies     bool // see copyingFormats
	skipErrors bool // format_error_handle_way
	unnamed    bool // the job file gives no name, so the table is named after its topics

	inferred *record.Schema // the columns that checkpoints keep; nil without table_per_topic
}

// selectTopics returns a table that has no columns yet.
func selectTopics(c *connection, opts *option.Values) (*table, error) {
	t := &table{skipErrors: opts.String("format_error_handle_way") == skipErrors}
	topic := opts.String("topic")
	if opts.Bool("pattern") {
		var err error
		if t.pattern, err = topicPattern(topic); err != nil {
			return nil, opts.Problem("topic", "a regular expression", "%v", err)
		}
	} else {
		for name := range strings.SplitSeq(topic, ",") {
			name = strings.TrimSpace(name)
			if name != "" && !slices.Contains(t.topics, name) {
				t.topics = append(t.topics, name)
			}
		}
		if len(t.topics) == 0 {
			return nil, opts.Problem("topic", "the name of a topic", "it is empty")
		}
	}
	var err error
	if t.start, err = startOf(c, opts); err != nil {
		return nil, err
	}
	return t, nil
}

// declaredSchema returns the option schema, or nil.
func declaredSchema(opts *option.Values) (*record.Schema, error) {
	if tree := opts.Tree("schema"); tree != nil {
		return schemaconf.ParseSchema(tree)
	}
	return nil, nil
}

func newTable(ctx context.Context, run plugin.Job, c *connection, client *kgo.Client, opts *option.Values) (*table, error) {
	t, err := selectTopics(c, opts)
	if err != nil {
		return nil, err
	}
	declared, err := declaredSchema(opts)
	if err != nil {
		return nil, err
	}
	found, err := t.find(ctx, kadm.NewClient(client), false)
	if err != nil {
		return nil, err
	}
	first := ""
	if names := found.Names(); len(names) > 0 {
		first = names[0]
	}
	format := findFormat(opts.String("format"))
	if knowing, ok := format.(plugin.MessageInferrer); ok && declared == nil && first != "" {
		if declared, err = c.infer(ctx, run, client, knowing, opts, found[first]); err != nil {
			return nil, err
		}
	}
	return t, t.setColumns(ctx, run, opts, declared, first)
}

// setColumns decides how messages become rows. declared may be nil, and first is one of the topics or "".
func (t *table) setColumns(ctx context.Context, run plugin.Job, opts *option.Values, declared *record.Schema, first string) (err error) {
	format := findFormat(opts.String("format"))
	if t.reading, err = format.Reading(ctx, run, opts, declared, first); err != nil {
		return err
	}
	if t.reading, err = changelog.WithTombstones(opts, format, t.reading); err != nil {
		return err
	}
	if t.columns, t.schema, err = recordColumnsOf(opts, t.reading.Schema()); err != nil {
		return err
	}
	t.copies = slices.Contains(copyingFormats, format.Name())
	t.omissions = omissionsOf(run, opts, format, t)
	if slices.Contains(changeFormats, format.Name()) {
		t.placements = &placements{}
	}
	t.unnamed = t.schema.Table() == ""
	if t.unnamed {
		t.schema = t.schema.Named(record.TablePath{Table: opts.String("topic")})
	}
	return nil
}

// topicPattern compiles a pattern for whole names. Go's syntax comes first, because existing jobs use it; Java's adds lookaround and more.
func topicPattern(text string) (func(topic string) (bool, error), error) {
	if re, err := regexp.Compile("^(?:" + text + ")$"); err == nil && !strings.Contains(text, "&&") { // Go has no intersection of classes
		return func(topic string) (bool, error) { return re.MatchString(topic), nil }, nil
	}
	re, err := regex.Full(text, 0)
	if err != nil {
		return nil, err
	}
	return re.Match, nil
}

// reads reports whether a topic belongs to the table.
func (t *table) reads(topic string) bool {
	if t.pattern == nil {
		return slices.Contains(t.topics, topic)
	}
	matches, _ := t.pattern(topic) // find reports errors
	return matches
}

// find returns the topics of the table. A job that runs leaves out those that are missing: they may be recreated.
func (t *table) find(ctx context.Context, admin *kadm.Client, running bool) (kadm.TopicDetails, error) {
	all, err := admin.ListTopics(ctx, t.topics...)
	if err != nil {
		return nil, t.start.c.failed(connecting, err)
	}
	for name, topic := range all {
		matches := true
		if t.pattern != nil {
			if matches, err = t.pattern(name); err != nil {
				return nil, fmt.Errorf("match topic %s: %w", name, err)
			}
		}
		switch {
		case !matches:
			delete(all, name)
		case running && topic.Err != nil:
			delete(all, name)
		case errors.Is(topic.Err, kerr.UnknownTopicOrPartition):
			return nil, t.missing(ctx, admin, name)
		case topic.Err != nil:
			return nil, t.start.c.failed(readTopic(name), topic.Err)
		}
	}
	return all, nil
}

func (t *table) missing(ctx context.Context, admin *kadm.Client, topic string) error {
	if all, err := admin.ListTopics(ctx); err == nil {
		if near := spelling.Nearest(topic, all.Names()); near != "" {
			return retry.Permanent(advice.Errorf("topic %s does not exist; did you mean %s?", advice.Plain(topic), advice.Plain(near)))
		}
	}
	return retry.Permanent(advice.Errorf("topic %s does not exist, or the user may not see it", advice.Plain(topic)))
}
