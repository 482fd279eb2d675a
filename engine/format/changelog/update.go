package changelog

import (
	"bytes"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// updateKinds returns the kinds of the old and the new row of an update. If the key has changed, the update is a delete and an insert,
// because sinks find rows by their key. old may have only the values that were different. keys is a JSON list of names, or nil for those
// of the schema.
func (c *changes) updateKinds(old, row, keys []byte) (before, after record.RowKind, err error) {
	changed, err := c.keyChanged(old, row, keys)
	if changed {
		return record.Delete, record.Insert, err
	}
	return record.UpdateBefore, record.UpdateAfter, err
}

func (c *changes) keyChanged(old, row, keys []byte) (bool, error) {
	if isNull(keys) && len(c.values.keys) == 0 {
		return false, nil
	}
	changed := false
	_, err := textvalue.JSONMembers(old, 0, func(name, value []byte) error {
		if changed || !c.isKey(name, keys) {
			return nil
		}
		_, err := textvalue.JSONMembers(row, 0, func(other, now []byte) error {
			changed = changed || (bytes.Equal(name, other) && !bytes.Equal(value, now))
			return nil
		})
		return err
	})
	return changed, err
}

func (c *changes) isKey(name, keys []byte) bool {
	if isNull(keys) {
		i := c.values.names.Column(name)
		return i >= 0 && c.values.keys[c.values.columns[i].Name]
	}
	return bytes.Contains(keys, textvalue.AppendJSONString(nil, string(name)))
}
