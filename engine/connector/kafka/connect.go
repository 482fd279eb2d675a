package kafka

import (
	"context"
	"strings"

	"github.com/twmb/franz-go/pkg/kadm"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// listTopics lists the topics for somebody who fills in a form.
func listTopics(ctx context.Context, job plugin.Job, opts *option.Values, search string) (plugin.Connection, error) {
	found := plugin.Connection{Option: "topic"}
	c, err := connectionOf(job, opts)
	if err != nil {
		return found, err
	}
	client, err := c.open(ctx)
	if err != nil {
		return found, opts.Problem("bootstrap.servers", "", "%v", err)
	}
	defer client.Close()
	admin := kadm.NewClient(client)
	topics, err := admin.ListTopics(ctx) // without internal ones
	if err != nil {
		return found, opts.Problem("bootstrap.servers", "", "%v", c.failed(connecting, err))
	}
	found.System = "Kafka"
	if versions, err := admin.ApiVersions(ctx); err == nil {
		for _, broker := range versions.Sorted() {
			if broker.Err == nil {
				found.System += " " + strings.TrimPrefix(broker.VersionGuess(), "v")
				break
			}
		}
	}
	var names []string
	for _, name := range topics.Names() {
		if plugin.MatchesSearch(name, search) {
			names = append(names, name)
		}
	}
	found.List(names)
	return found, nil
}
