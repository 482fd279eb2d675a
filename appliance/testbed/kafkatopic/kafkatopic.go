// Package kafkatopic creates and deletes the Kafka topics of tests. The controller confirms such a change before the broker has
// applied it, so the functions here also wait for the broker.
package kafkatopic

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"seikan/appliance/testbed/wait"
)

// Create creates topics with one replica, and returns when the broker lists them.
func Create(ctx context.Context, client *kgo.Client, partitions int32, names ...string) error {
	for _, name := range names {
		if _, err := kadm.NewClient(client).CreateTopic(ctx, partitions, 1, nil, name); err != nil {
			return fmt.Errorf("create topic %s: %w", name, err)
		}
	}
	for _, name := range names {
		if err := await(ctx, client, name, nil); err != nil {
			return fmt.Errorf("%s the broker lists topic %s: %w", wait.TimedOut, name, err)
		}
	}
	return nil
}

// Delete deletes a topic, and returns when the broker no longer lists it.
func Delete(ctx context.Context, client *kgo.Client, name string) error {
	if _, err := kadm.NewClient(client).DeleteTopic(ctx, name); err != nil {
		return fmt.Errorf("delete topic %s: %w", name, err)
	}
	if err := await(ctx, client, name, kerr.UnknownTopicOrPartition); err != nil {
		return fmt.Errorf("%s the broker forgets topic %s: %w", wait.TimedOut, name, err)
	}
	return nil
}

// await polls until the broker's metadata of the topic has the error want, which may be nil.
func await(ctx context.Context, client *kgo.Client, name string, want error) error {
	return wait.Poll(func() error {
		request := kmsg.NewPtrMetadataRequest()
		request.Topics = []kmsg.MetadataRequestTopic{{Topic: &name}}
		response, err := request.RequestWith(ctx, client)
		if err != nil {
			return err
		}
		if len(response.Topics) != 1 {
			return fmt.Errorf("the response has %d topics", len(response.Topics))
		}
		if got := kerr.ErrorForCode(response.Topics[0].ErrorCode); !errors.Is(got, want) {
			return fmt.Errorf("the topic's error is %v", got)
		}
		return nil
	})
}
