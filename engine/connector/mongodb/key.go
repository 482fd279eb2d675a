package mongodb

import (
	"seikan/engine/connector/mongodb/document"
	"seikan/engine/plugin"
	"seikan/engine/record/schemadiff"
)

var _ plugin.KeyedSource = (*Source)(nil)

// UniqueKey implements plugin.KeyedSource. The server enforces only _id, whatever a schema declares.
func (s *Source) UniqueKey(name string) []string {
	for _, t := range s.tables {
		if id := []string{document.ID}; t.schema.Table() == name && schemadiff.SameSet(schemadiff.Key(t.schema), id) {
			return id
		}
	}
	return nil
}
