package kafka

import (
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// refuseLoop fails if a topic is one that the job reads. Behind a transform that chooses rows, a job may feed some back on purpose, as
// for a retry.
func (s *sink) refuseLoop(ctx context.Context, client *kgo.Client, topic string) error {
	read := s.original
	if read == nil || !read.reads(topic) {
		return nil
	}
	if _, isOther := s.namesakes.Load(topic); isOther {
		return nil
	}
	same, err := s.sharesTopic(ctx, client, read.start.c, topic)
	if same {
		return retry.Permanent(advice.Errorf("the job reads topic %s, so it would get its own messages again; write to another topic or cluster",
			advice.Plain(topic)))
	}
	return err
}

// sharesTopic reports whether another connection reaches the same topic. Its ID is the same at every address, and in no other cluster.
func (s *sink) sharesTopic(ctx context.Context, client *kgo.Client, other *connection, topic string) (bool, error) {
	if slices.Equal(s.c.servers, other.servers) {
		return true, nil
	}
	written, err := kadm.NewClient(client).ListTopics(ctx, topic)
	id := written[topic].ID
	if err != nil || id == (kadm.TopicID{}) { // the topic is missing, or the broker is older than 2.8
		return false, s.c.failed(writeTopic(topic, topic != s.topic), err)
	}
	source, err := other.browse(ctx, nil)
	if err != nil {
		return false, err
	}
	defer source.admin.Close()
	read, err := source.admin.ListTopics(ctx, topic)
	if err != nil {
		return false, other.failed(connecting, err)
	}
	if read[topic].ID == id {
		return true, nil
	}
	s.namesakes.Store(topic, true)
	return false, nil
}
