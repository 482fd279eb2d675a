package kafka

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"seikan/engine/foundation/pause"
	"seikan/engine/plugin"
)

// commitTimeout limits how long the end of a job waits for a consumer group.
const commitTimeout = 5 * time.Second

// CheckpointComplete implements plugin.CheckpointListener: the offsets of the consumer groups show other programs how far the job is.
func (r *reader) CheckpointComplete(ctx context.Context, _ int64, splits []plugin.Split) error {
	if !r.s.commits {
		return nil
	}
	groups := map[string][]readOffset{}
	for _, split := range splits {
		p, err := partitionOf(split)
		if err != nil {
			return err
		}
		t := r.s.find(split.Table)
		if t == nil {
			continue
		}
		groups[t.start.group] = append(groups[t.start.group], readOffset{partition: p, next: split.At.Rows})
	}
	const work = "a commit of consumer offsets"
	gate := pause.From(ctx)
	if err := gate.Begin(ctx, work); err != nil {
		return err
	}
	before, done := r.committing, make(chan struct{})
	r.committing = done
	go func() { // so that messages are read in the meantime
		defer close(done)
		defer gate.End(work)
		// The limit includes the wait for older commits, which would otherwise pile up while the coordinator is unavailable.
		ctx, cancel := context.WithTimeout(context.Background(), commitTimeout)
		defer cancel()
		if before != nil {
			<-before // an older commit must not come last
		}
		for group, offsets := range groups {
			if err := r.commit(ctx, group, offsets); err != nil {
				r.warned.Warn(r.task.Log, "commit "+group, "cannot commit offsets to the consumer group; this run is not affected, "+
					"but the next one with start_mode = group_offsets may repeat rows", "error", r.s.connection.failed(useGroup(group), err))
			}
		}
	}()
	return nil
}

// readOffset is the offset of the next message that a reader needs from a partition.
type readOffset struct {
	partition
	next int64
}

// commit stores offsets in a consumer group. It leaves out those of topics that have been recreated, because the group knows
// topics only by name, and its next consumer would skip the first messages of the new topic.
func (r *reader) commit(ctx context.Context, group string, read []readOffset) error {
	ids, err := r.currentTopicIDs(ctx, read)
	if err != nil {
		return err
	}
	var offsets kadm.Offsets
	for _, at := range read {
		if at.ID != "" && at.ID != ids[at.Topic] {
			continue
		}
		if old, ok := offsets.Lookup(at.Topic, at.Partition); !ok || at.next < old.At { // the least of several tables
			offsets.AddOffset(at.Topic, at.Partition, at.next, -1)
		}
	}
	if len(offsets) == 0 {
		return nil
	}
	answer, err := r.admin.CommitOffsets(ctx, group, offsets)
	return errors.Join(err, answer.Error())
}

// currentTopicIDs returns the IDs of the topics that exist, by name. Unlike kadm, it does not use the client's cache.
func (r *reader) currentTopicIDs(ctx context.Context, read []readOffset) (map[string]string, error) {
	ids := map[string]string{}
	request := kmsg.NewPtrMetadataRequest()
	for _, at := range read {
		if _, requested := ids[at.Topic]; !requested {
			ids[at.Topic] = ""
			request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: new(at.Topic)})
		}
	}
	answer, err := request.RequestWith(ctx, r.client)
	if err != nil {
		return nil, err
	}
	for _, topic := range answer.Topics {
		err := kerr.ErrorForCode(topic.ErrorCode)
		if err != nil && !errors.Is(err, kerr.UnknownTopicOrPartition) {
			return nil, err
		}
		if topic.Topic != nil {
			ids[*topic.Topic] = idOf(kadm.TopicDetail{ID: topic.TopicID})
		}
	}
	return ids, nil
}

// AcknowledgeEnd implements plugin.EndAcknowledger: it moves the consumer groups to where a batch job has ended. It moves none
// back, because a later job may have read further.
func (s *source) AcknowledgeEnd(ctx context.Context, state plugin.State) error {
	saved, err := knownOf(&state)
	if err != nil || !s.commits {
		return err
	}
	groups := map[string]kadm.Offsets{}
	for _, t := range s.tables {
		offsets := groups[t.start.group]
		for topic, found := range saved[t.schema.Table()] {
			for n, end := range found.Ends {
				if old, ok := offsets.Lookup(topic, n); !ok || end < old.At { // the least of several tables
					offsets.AddOffset(topic, n, end, -1)
				}
			}
		}
		groups[t.start.group] = offsets
	}
	client, err := s.connection.open(ctx)
	if err != nil {
		return err
	}
	defer client.Close()
	for group, offsets := range groups {
		if err := advance(ctx, kadm.NewClient(client), group, offsets); err != nil {
			return s.connection.failed(useGroup(group), err)
		}
	}
	return nil
}

// advance commits those offsets that are ahead of the group's.
func advance(ctx context.Context, admin *kadm.Client, group string, offsets kadm.Offsets) error {
	committed, err := admin.FetchOffsets(ctx, group)
	if err != nil && !errors.Is(err, kerr.GroupIDNotFound) {
		return err
	}
	offsets.DeleteFunc(func(o kadm.Offset) bool {
		now, ok := committed.Lookup(o.Topic, o.Partition)
		return ok && now.At >= o.At
	})
	if len(offsets) == 0 {
		return nil
	}
	answer, err := admin.CommitOffsets(ctx, group, offsets)
	return errors.Join(err, answer.Error())
}

// Close implements plugin.Reader.
func (r *reader) Close() error {
	if r.committing != nil {
		<-r.committing
	}
	r.client.Close()
	return nil
}
