package mongodb

import (
	"context"
	"slices"

	"go.mongodb.org/mongo-driver/v2/mongo"

	"seikan/engine/connector/mongodb/document"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/keys"
	"seikan/engine/plugin/savemode"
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

// keyNames returns the fields by which updates and deletes find a document, and whether inserts do so too.
func (s *sink) keyNames(ctx context.Context, job plugin.Job, server *Server, opts *option.Values) ([]string, bool, error) {
	named := opts.List("primary-key")
	upserts := opts.Bool("upsert-enable") || job.Captured
	if !upserts && job.Key.Placeholder && slices.Equal(named, job.Key.Columns) { // it asks for the key of the rows, and names none
		named = nil
	}
	hasID := s.table.Index(document.ID) >= 0
	var former []string
	switch {
	case len(named) > 0:
		former = named
	case s.table.PrimaryKey != nil:
		former = s.table.PrimaryKey.Columns
	case hasID:
		former = []string{document.ID}
	}
	if former != nil && (upserts || len(named) > 0 || hasID) {
		return former, upserts, nil
	}
	t := &target{server: server, path: s.path}
	key, err := keys.Choose(ctx, job, s.table, keys.Sink{
		Asks:          upserts,
		Appends:       opts.Given("upsert-enable") && !upserts,
		Enforces:      true,
		TargetOptions: []string{"database", "collection"},
		Setting:       "upsert-enable = true and primary-key = [%s]",
		Inspect: func(ctx context.Context, key []string) (keys.Target, error) {
			return t.inspectKey(ctx, key, savemode.Read(opts))
		},
	})
	if key == nil {
		return former, false, err
	}
	return key, true, nil
}

// inspectKey is keys.Sink.Inspect. A collection has a key if it has the unique index that Create adds.
func (t *target) inspectKey(ctx context.Context, key []string, modes savemode.Modes) (found keys.Target, err error) {
	if slices.ContainsFunc(key, isPath) {
		return keys.Unkeyed, nil
	}
	isKey := func(index mongo.IndexSpecification) bool { return isUniqueOn(index, key) }
	err = t.server.Do(ctx, func(c Client) error {
		indexes, err := t.in(c).Indexes().ListSpecifications(ctx)
		switch missing := len(indexes) == 0; { // a collection has at least the index of _id
		case HasCode(err, unauthorized):
			return nil
		case modes.Recreates(), missing && modes.Creates():
			found = keys.Created
		case slices.ContainsFunc(indexes, isKey):
			found = keys.Keyed
		}
		return err
	})
	return found, err
}
