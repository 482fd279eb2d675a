package file

import (
	"path"

	"seikan/engine/format/archive"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// refuseUnpacked returns an error if a new file is an archive whose entries an earlier run has delivered with archive_as_directory.
// Skipping it could lose rows, because that run may have selected other entries.
func (t *table) refuseUnpacked(task plugin.Task, all []*candidate) error {
	listed, tells := task.History.(listedHistory)
	if !tells || t.found.archives != nil || t.format.Name() == binaryFormat || task.Targets().Upserts(t.schema.Table()) {
		return nil
	}
	whole := map[string]*candidate{}
	for _, c := range all {
		if mayBeArchive := t.archive != "" || archive.Named(c.file.Path); c.table == t && c.isNew() && mayBeArchive {
			whole[path.Clean(c.file.Path)] = c
		}
	}
	if len(whole) == 0 {
		return nil
	}
	keyOf := t.key(task.History)
	for key, text := range listed.Items() {
		name, isOwn := t.pathOf(keyOf, key)
		for ; isOwn && name != path.Dir(name); name = path.Dir(name) {
			c := whole[path.Dir(name)]
			if c == nil {
				continue
			}
			if entry := parseDelivery(text); entry.size > 0 && entry.modified == c.next.modified {
				return retry.Permanent(advice.Errorf("an earlier run has read %s as a directory, so reading it as a whole would duplicate rows; "+
					"%s, or move the delivered archives away", advice.Place(c.file.Path), advice.Set(asDirectory.Key, "true")))
			}
		}
	}
	return nil
}
