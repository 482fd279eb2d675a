package iceberg

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/plugin/keys"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// chooseKey sets keys if rows are replaced by a key that the input does not declare.
func (s *sink) chooseKey(ctx context.Context) error {
	own := s.keys
	if own == nil && s.upsert {
		own = schemadiff.Key(s.input)
	}
	key, err := keys.Choose(ctx, s.job, s.input, keys.Sink{
		Own:           own,
		Asks:          s.upsert,
		Appends:       !s.upsert && (s.opts.Given(upsertKey) || s.job.Key.Placeholder),
		TargetOptions: []string{"namespace", "table"},
		Setting:       upsertKey + " = true and " + keysKey + ` = "%s"`,
		Inspect:       s.inspectKey,
	})
	if own == nil {
		s.keys = key
	}
	return err
}

// inspectKey is keys.Sink.Inspect. The key of a table is its identifier fields.
func (s *sink) inspectKey(ctx context.Context, key []string) (keys.Target, error) {
	cannotIdentify := func(name string) bool {
		kind := s.input.Columns[s.input.Index(name)].Type.Kind
		return kind == record.Float || kind == record.Double || kind >= record.Array
	}
	t, err := s.load(ctx)
	missing := errors.Is(err, catalog.ErrNotFound)
	switch {
	case err != nil && !missing:
		return keys.Unkeyed, err
	case missing || s.Recreates():
		if !s.Creates() || slices.ContainsFunc(key, cannotIdentify) {
			return keys.Unkeyed, nil
		}
		return keys.Created, nil
	}
	stored := t.Schema().IdentifierFieldIDs
	wanted := s.identifiers(t.Schema().Fields(), key)
	switch {
	case len(stored) == 0:
		return keys.Unkeyed, nil
	case slices.Equal(slices.Sorted(slices.Values(stored)), slices.Sorted(slices.Values(wanted))):
		return keys.Keyed, nil
	}
	return keys.OtherKey, nil
}
