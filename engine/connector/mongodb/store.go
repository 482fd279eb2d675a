package mongodb

import (
	"context"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"seikan/engine/connector/mongodb/document"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

func (s *sink) facts(opts *option.Values) bulk.Facts {
	return bulk.Facts{
		Store:      store{s},
		Place:      s.Name,
		Upserts:    s.upserts,
		Whole:      s.replace,
		HasFields:  !slices.ContainsFunc(s.table.Columns, document.Completes),
		DerivedKey: s.keys != nil && len(opts.List("primary-key")) == 0 && slices.Equal(s.keys, schemadiff.Key(s.table)),
		KeyInField: true,
		New:        newSink,
		Alter:      s.target.moveIndex,
		BeforePass: s.target.deleteDuplicates,
	}
}

// store is the collection of a sink, as a bulk.Store.
type store struct{ sink *sink }

func (s store) Count(ctx context.Context, limit int64) (int64, error) {
	return s.sink.target.count(ctx, limit)
}

func (s store) Set(name string) bulk.Set {
	t := s.sink.target
	return set{&target{server: t.server, path: record.TablePath{Database: t.path.Database, Table: name}}}
}

// scanPage is the number of documents that a scan passes on at a time.
const scanPage = 5000

// Scan deletes by _id, so that it also reaches documents without the key.
func (s store) Scan(ctx context.Context, each func([]bulk.Change) error) error {
	t := s.sink.target
	projection := bson.M{document.ID: 1}
	for _, name := range s.sink.keys {
		projection[name] = 1
	}
	return t.server.Do(ctx, func(c Client) error {
		cursor, err := t.in(c).Find(ctx, bson.M{}, options.Find().SetProjection(projection).SetBatchSize(scanPage))
		if err != nil {
			return err
		}
		defer Release(cursor.Close)
		var page []bulk.Change
		for cursor.Next(ctx) {
			doc := bsoncore.Document(cursor.Current)
			equals := bsoncore.AppendValueElement(nil, "$eq", doc.Lookup(document.ID))
			data := bsoncore.BuildDocument(append([]byte(s.sink.Name), 0), bsoncore.BuildDocumentElement(nil, document.ID, equals))
			page = append(page, bulk.Change{Key: s.sink.keyOf(doc), Shard: deleteOne, Data: data})
			if len(page) < scanPage {
				continue
			}
			if err := each(page); err != nil {
				return err
			}
			page = nil
		}
		if err := cursor.Err(); err != nil {
			return err
		}
		return each(page)
	})
}

// moveIndex replaces the unique index on the old primary key of a table by one on the new key.
func (t *target) moveIndex(ctx context.Context, _ plugin.Task, change *record.SchemaChange) error {
	oldKey, newKey := schemadiff.Key(change.Before), schemadiff.Key(change.After)
	if schemadiff.SameSet(oldKey, newKey) || !slices.Equal(t.index, newKey) {
		return nil
	}
	err := t.server.Do(ctx, func(c Client) error {
		view := t.in(c).Indexes()
		indexes, err := view.ListSpecifications(ctx)
		if i := slices.IndexFunc(indexes, func(index mongo.IndexSpecification) bool { return isUniqueOn(index, oldKey) }); i >= 0 {
			return view.DropOne(ctx, indexes[i].Name)
		}
		return err
	})
	if err != nil {
		return err
	}
	return t.Create(ctx)
}

func isUniqueOn(index mongo.IndexSpecification, names []string) bool {
	elements, err := index.KeysDocument.Elements()
	var fields []string
	for _, e := range elements {
		fields = append(fields, e.Key())
	}
	return err == nil && index.Unique != nil && *index.Unique && schemadiff.SameSet(fields, names)
}

// CountTarget implements plugin.CountedSink.
func (s *sink) CountTarget(ctx context.Context, task plugin.Task, limit int64) (int64, error) {
	filled, err := s.filled(ctx, task)
	if err != nil {
		return 0, err
	}
	return filled.count(ctx, limit)
}

func (t *target) count(ctx context.Context, limit int64) (n int64, err error) {
	counting := options.Count()
	if limit > 0 {
		counting.SetLimit(limit)
	}
	err = t.server.Do(ctx, func(c Client) (err error) {
		n, err = t.in(c).CountDocuments(ctx, bson.M{}, counting)
		return err
	})
	if HasCode(err, unauthorized) {
		return 0, plugin.Uncountable("the user may not read the collection")
	}
	return n, err
}
