package kafka

import (
	"cmp"
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"seikan/engine/plugin"
)

// kafkaDefaults stands for the settings of a broker that are not known.
var kafkaDefaults = settings{cleanupPolicy: "delete", retentionTime: "604800000", retentionBytes: "-1"}

// keepRetention creates a missing topic if the broker's defaults would delete messages that the original keeps. Copied messages keep
// their age, so they could expire at once. Unlike defineTopic, it never makes a topic keep less than the broker would.
func (s *sink) keepRetention(ctx context.Context, task plugin.Task, admin *kadm.Client) error {
	if exists, err := s.topicExists(ctx, admin); exists || err != nil {
		return err
	}
	originals, wanted, err := s.original.definition(ctx)
	if err != nil || originals == 0 { // a pattern may match no topic yet
		return err
	}
	isKnown := wanted != nil
	if !isKnown {
		wanted = keepsAll
	}
	partitions := cmp.Or(s.topics.create.partitions, -1) // the broker's default
	checked, err := admin.ValidateCreateTopics(ctx, partitions, s.topics.create.replicas, nil, s.topic)
	if err != nil {
		return s.c.failed(createTopic(s.topic, false), err)
	}
	if checked[s.topic].Err != nil { // topics.find says what that means for the job
		return nil
	}
	longer := longerRetention(wanted, defaultsIn(checked[s.topic]))
	if len(longer) == 0 {
		return nil
	}
	_, err = admin.CreateTopic(ctx, partitions, s.topics.create.replicas, longer, s.topic)
	if errors.Is(err, kerr.TopicAlreadyExists) {
		return nil
	}
	if err != nil {
		return s.cannotCreate(err)
	}
	if !isKnown {
		s.reportEndless(task)
	}
	return nil
}

// defaultsIn returns the settings that the broker would give a topic.
func defaultsIn(checked kadm.CreateTopicResponse) settings {
	out := settings{}
	for key, assumed := range kafkaDefaults {
		found := checked.Configs[key]
		out[key] = cmp.Or(found.MaybeValue(), assumed)
	}
	return out
}

// longerRetention returns the settings that a topic needs in order to keep messages as long as the original does.
func longerRetention(original, topic settings) map[string]*string {
	longer := map[string]*string{}
	for _, key := range []string{retentionTime, retentionBytes} {
		switch {
		case topic.limit(key) >= original.limit(key):
		case original.limit(key) == keepsAll.limit(key): // a compacted topic ignores its value
			longer[key] = new(keepsAll[key])
		default:
			longer[key] = new(original[key])
		}
	}
	return longer
}
