package kafka

import (
	"context"
	"slices"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// heldGroups is plugin.SourceFactory.Held. The job never joins a group, so it cannot know who else uses one.
func heldGroups(_ context.Context, _ plugin.Job, opts *option.Values, _ string) (held []plugin.Held, _ error) {
	list, err := tableList.Parse(opts)
	if err != nil {
		return nil, err
	}
	for _, entry := range list.Entries {
		group := entry.Own.String("consumer.group")
		if !slices.ContainsFunc(held, func(h plugin.Held) bool { return h.Name == group }) {
			held = append(held, plugin.Held{Kind: plugin.ConsumerGroup, Name: group, Server: opts.String("bootstrap.servers"),
				Keep: "other consumers may use it, and the broker expires unused offsets"})
		}
	}
	return held, nil
}
