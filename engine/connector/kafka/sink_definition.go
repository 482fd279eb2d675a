package kafka

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

const copyDefinition = "copy_definition"

// The settings of a topic that decide which messages it takes and keeps.
const (
	cleanupPolicy  = "cleanup.policy"
	retentionTime  = "retention.ms"
	retentionBytes = "retention.bytes"
	messageBytes   = "max.message.bytes"
	timestampType  = "message.timestamp.type"
)

var copiedSettings = []string{cleanupPolicy, retentionTime, retentionBytes, "delete.retention.ms", "min.compaction.lag.ms", messageBytes}

// settings are those of a topic, including the defaults of its broker.
type settings map[string]string

// keepsAll stands for the settings of a source that are not known.
var keepsAll = settings{cleanupPolicy: "delete", retentionTime: "-1", retentionBytes: "-1"}

// settingsOf returns the settings of a topic, or nil if the user may not see them.
func settingsOf(ctx context.Context, admin *kadm.Client, name string) (settings, error) {
	all, err := admin.DescribeTopicConfigs(ctx, name)
	var found kadm.ResourceConfig
	if err == nil {
		found, err = all.On(name, func(c *kadm.ResourceConfig) error { return c.Err })
	}
	if errors.Is(err, kerr.TopicAuthorizationFailed) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	out := settings{}
	for _, c := range found.Configs {
		out[c.Key] = c.MaybeValue()
	}
	return out, nil
}

func (s settings) compacts() bool { return strings.Contains(s[cleanupPolicy], "compact") }

// limit returns the age or size beyond which messages are deleted.
func (s settings) limit(key string) int64 {
	n, err := strconv.ParseInt(s[key], 10, 64)
	if err != nil || n < 0 || !strings.Contains(s[cleanupPolicy], "delete") {
		return math.MaxInt64
	}
	return n
}

// discardsMore returns the setting by which a topic deletes messages that another keeps, or "".
func (s settings) discardsMore(other settings) string {
	if s.compacts() && !other.compacts() {
		return cleanupPolicy
	}
	for _, key := range []string{retentionTime, retentionBytes} {
		if s.limit(key) < other.limit(key) {
			return key
		}
	}
	return ""
}

// originalOf returns the topics from which a sink gets its rows, or nil.
func originalOf(job plugin.Job, input *record.Schema) *table {
	from, isKafka := job.Source.(*source)
	switch {
	case !isKafka:
		return nil
	case len(from.tables) == 1:
		return from.tables[0]
	}
	return from.find(input.Table())
}

// chooseDefinition reads the option copyDefinition.
func (s *sink) chooseDefinition(opts *option.Values, format plugin.MessageFormat) {
	if format.Name() != (native{}).Name() || s.original == nil || s.topic == "" {
		opts.Ignore(copyDefinition, "it is for a copy from a Kafka source to one topic, with format = native")
		return
	}
	s.defines = opts.Bool(copyDefinition)
	s.retains = !opts.Given(copyDefinition)
}

// definition returns the number of partitions and the copiedSettings that suit all topics of a table. The latter are nil if the
// user may not see them, if they differ, or if the compaction of one topic would remove the messages of another.
func (t *table) definition(ctx context.Context) (partitions int, common settings, _ error) {
	client, err := t.start.c.open(ctx)
	if err != nil {
		return 0, nil, err
	}
	defer client.Close()
	admin := kadm.NewClient(client)
	topics, err := t.find(ctx, admin, false)
	if err != nil {
		return 0, nil, err
	}
	for i, topic := range topics.Sorted() {
		partitions = max(partitions, len(topic.Partitions))
		all, err := settingsOf(ctx, admin, topic.Topic)
		if err != nil {
			return 0, nil, t.start.c.failed(readTopic(topic.Topic), err)
		}
		var own settings
		if all != nil {
			own = settings{}
		}
		for _, key := range copiedSettings {
			if all[key] != "" {
				own[key] = all[key]
			}
		}
		if i == 0 {
			common = own
		} else if own.compacts() || !maps.Equal(own, common) {
			common = nil
		}
	}
	return partitions, common, nil
}

// defineTopic creates a missing topic like the original, or reports how an existing one keeps less.
func (s *sink) defineTopic(ctx context.Context, task plugin.Task, admin *kadm.Client) error {
	partitions, wanted, err := s.original.definition(ctx)
	if err != nil || partitions == 0 { // a pattern may match no topic yet
		return err
	}
	isKnown := wanted != nil
	if !isKnown {
		wanted = keepsAll
	}
	switch exists, err := s.topicExists(ctx, admin); {
	case err != nil:
		return err
	case exists:
		return s.compareTopic(ctx, task, admin, wanted)
	}
	if s.topics.create.partitions > 0 {
		partitions = int(s.topics.create.partitions)
	}
	configs := map[string]*string{timestampType: new("CreateTime")} // the messages keep their times
	for key, value := range wanted {
		configs[key] = &value
	}
	_, err = admin.CreateTopic(ctx, int32(partitions), s.topics.create.replicas, configs, s.topic)
	if errors.Is(err, kerr.TopicAlreadyExists) {
		return s.compareTopic(ctx, task, admin, wanted)
	}
	if err != nil {
		return s.cannotCreate(err)
	}
	if !isKnown {
		s.reportEndless(task)
	}
	return nil
}

func (s *sink) cannotCreate(err error) error {
	return advice.Add(s.c.failed(createTopic(s.topic, false), err), "the copy can also use a topic that you have created")
}

// reportEndless reports a new topic that has got keepsAll.
func (s *sink) reportEndless(task plugin.Task) {
	task.ReportFor(s.table, report.Difference{Code: report.ObjectOmitted, Origin: report.Predicted, Example: "topic " + s.topic,
		Cause:  "the new topic keeps its messages forever, because the source has no single cleanup policy and retention that the user may see",
		Remedy: "set cleanup.policy and retention.ms of the topic; to have them copied, read one topic with DESCRIBE_CONFIGS on it"})
}

// topicExists never makes the broker create the topic.
func (s *sink) topicExists(ctx context.Context, admin *kadm.Client) (bool, error) {
	found, err := admin.ListTopics(ctx, s.topic)
	if err != nil {
		return false, s.c.failed(writeTopic(s.topic, false), err)
	}
	return !errors.Is(found[s.topic].Err, kerr.UnknownTopicOrPartition), nil
}

// compareTopic reports what the existing topic does not keep of the original. Its settings stay as they are.
func (s *sink) compareTopic(ctx context.Context, task plugin.Task, admin *kadm.Client, original settings) error {
	stored, err := settingsOf(ctx, admin, s.topic)
	if err != nil {
		return s.c.failed(writeTopic(s.topic, false), err)
	}
	if stored == nil {
		task.ReportFor(s.table, report.Difference{Code: report.TargetDiscards, Origin: report.Predicted, Strict: report.PassesStrict,
			Example: "topic " + s.topic,
			Cause:   "the topic may expire copied messages earlier than the source",
			Remedy:  "grant DESCRIBE_CONFIGS on it to have that checked"})
	}
	if key := stored.discardsMore(original); key != "" {
		task.ReportFor(s.table, report.Difference{Code: report.TargetDiscards, Origin: report.Predicted,
			Example: fmt.Sprintf("topic %s has %s=%s", s.topic, key, stored[key]),
			Cause:   "the topic deletes messages that the source keeps, and copied messages keep their age",
			Remedy:  "give the topic the cleanup.policy, retention.ms and retention.bytes of the source, or copy to a new topic"})
	}
	if stored[timestampType] == "LogAppendTime" {
		task.ReportFor(s.table, report.Difference{Code: report.MetadataOmitted, Origin: report.Predicted, Example: "topic " + s.topic,
			Cause:  "the topic replaces the timestamps of messages",
			Remedy: "give the topic message.timestamp.type=CreateTime, or copy to a new topic"})
	}
	return nil
}
