package kafka

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"seikan/engine/foundation/notekey"
	"seikan/engine/plugin"
)

// firstTopics keeps foundTopic.First in the notes of the job. A cancel deletes the checkpoints, but not the ledgers in the targets,
// which would skip the first messages of a recreated topic if its splits had the same IDs as before.
type firstTopics struct {
	ids     map[string]map[string]string // by table and topic; nil until they are loaded
	unsaved bool
}

// load reads the note, unless it has been read before.
func (f *firstTopics) load(ctx context.Context, task plugin.Task) error {
	if f.ids != nil {
		return nil
	}
	ids := map[string]map[string]string{}
	if task.Notes != nil {
		text, err := task.Notes.Get(ctx, notekey.FirstTopicIDs(task.Pipeline))
		if err == nil && text != "" {
			err = json.Unmarshal([]byte(text), &ids)
		}
		if err != nil {
			return fmt.Errorf("read the saved IDs of the topics: %w", err)
		}
	}
	f.ids = ids
	return nil
}

// reconcile remembers the new topics of a table, and sets First in those that had another ID when the job found them.
func (f *firstTopics) reconcile(table string, topics map[string]foundTopic) {
	if f.ids[table] == nil {
		f.ids[table] = map[string]string{}
	}
	for name, topic := range topics {
		first := f.ids[table][name]
		switch {
		case topic.ID == "": // the broker has no IDs
		case first == "":
			f.ids[table][name] = cmp.Or(topic.First, topic.ID)
			f.unsaved = true
		case first != topic.ID:
			topic.First = first
			topics[name] = topic
		}
	}
}

// save writes the note if it has changed. It must succeed before the splits of new topics are read.
func (f *firstTopics) save(ctx context.Context, task plugin.Task) error {
	if !f.unsaved || task.Notes == nil {
		return nil
	}
	text, err := json.Marshal(f.ids)
	if err == nil {
		err = task.Notes.Set(ctx, notekey.FirstTopicIDs(task.Pipeline), string(text))
	}
	if err != nil {
		return fmt.Errorf("save the IDs of the topics: %w", err)
	}
	f.unsaved = false
	return nil
}
