package mongodb

import (
	"context"
	"fmt"
	"slices"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"seikan/engine/connector/mongodb/document"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// reach says which changes are sent for all documents with their key.
type reach struct {
	repeats          bool // the collection may have several
	deletes, updates bool
}

// reachIn returns the reach of the changes to a collection. A job that has run with an earlier release keeps changing one document.
// So do the updates for which the server could refuse the other form: in a sharded cluster, and replacements that have an _id.
func (s *sink) reachIn(ctx context.Context, filled *target) (r reach, err error) {
	if s.keys == nil || slices.Contains(s.keys, document.ID) {
		return r, nil
	}
	keyed := &target{server: filled.server, path: filled.path, index: s.keys}
	if r.repeats, err = keyed.mayRepeatKeys(ctx); err != nil || !r.repeats {
		return r, err
	}
	if old, err := s.job.Predates(ctx, release.KeptColumns); err != nil || old {
		return r, err
	}
	r.deletes = true
	mayHaveID := s.table.Index(document.ID) >= 0 || slices.ContainsFunc(s.table.Columns, document.Completes)
	if s.replace && mayHaveID {
		return r, nil
	}
	err = filled.server.Do(ctx, func(c Client) error {
		sharded, err := isRouter(ctx, c)
		r.updates = !sharded
		return err
	})
	return r, err
}

// mayMiss reports whether an operation can leave out documents with its key.
func (r reach) mayMiss(operation int) bool {
	return r.repeats && operation != deleteMany && operation != updateMany
}

// isRouter reports whether the server belongs to a sharded cluster.
func isRouter(ctx context.Context, c Client) (bool, error) {
	var hello struct{ Msg string }
	err := c.Database("admin").RunCommand(ctx, bson.M{"isMaster": 1}).Decode(&hello)
	return hello.Msg == "isdbgrid", err
}

// appendReplacement appends the stage that replaces documents by doc, and keeps their _id. The server has no replaceMany.
func appendReplacement(dst []byte, doc bsoncore.Document) []byte {
	id := bsoncore.NewDocumentBuilder().AppendString(document.ID, "$_id").Build()
	fields := bsoncore.NewDocumentBuilder().AppendDocument("$literal", doc).Build()
	parts := bsoncore.NewArrayBuilder().AppendDocument(id).AppendDocument(fields).Build()
	merged := bsoncore.NewDocumentBuilder().AppendArray("$mergeObjects", parts).Build()
	return bsoncore.BuildDocument(dst, bsoncore.AppendDocumentElement(nil, mergeStage, merged))
}

// mayRepeatKeys reports whether the collection is written by a key that no known unique index enforces.
func (t *target) mayRepeatKeys(ctx context.Context) (may bool, err error) {
	if t.index == nil {
		return false, nil
	}
	isOther := func(e bson.RawElement) bool { return !slices.Contains(t.index, e.Key()) }
	covers := func(index mongo.IndexSpecification) bool {
		fields, err := index.KeysDocument.Elements()
		return err == nil && index.Unique != nil && *index.Unique && !slices.ContainsFunc(fields, isOther)
	}
	err = t.server.Do(ctx, func(c Client) error {
		indexes, err := t.in(c).Indexes().ListSpecifications(ctx)
		may = !slices.ContainsFunc(indexes, covers)
		if HasCode(err, unauthorized) {
			return nil
		}
		return err
	})
	return may, err
}

// repeatedKeys returns a document for each key that several documents have, with an accumulator as its field "documents".
func (t *target) repeatedKeys(ctx context.Context, c Client, accumulator bson.M) (*mongo.Cursor, error) {
	var key bson.D
	hasKey := bson.M{}
	for i, name := range t.index {
		key = append(key, bson.E{Key: fmt.Sprint(i), Value: "$" + name})
		hasKey[name] = bson.M{"$ne": nil}
	}
	return t.in(c).Aggregate(ctx, bson.A{
		bson.M{"$match": hasKey},
		bson.M{"$group": bson.M{document.ID: key, "count": bson.M{"$sum": 1}, "documents": accumulator}},
		bson.M{"$match": bson.M{"count": bson.M{"$gt": 1}}},
	}, options.Aggregate().SetAllowDiskUse(true))
}

// searchDuplicatesWithin limits how long the search for a repeated key delays the start of a job.
const searchDuplicatesWithin = 20 * time.Second

const leaveOneDocument = "leave one document for each key, create a unique index on the key, and copy all rows again"

// reportDuplicates reports a key that several documents have. A search that fails does not stop the job.
func (t *target) reportDuplicates(ctx context.Context, task plugin.Task, table string) {
	repeated := report.Difference{Code: report.RowsExtra, Table: table, Example: t.path.String(),
		Cause:  "the collection has several documents with the same key",
		Remedy: leaveOneDocument}
	ctx, cancel := context.WithTimeout(ctx, searchDuplicatesWithin)
	defer cancel()
	err := t.server.Do(ctx, func(c Client) error {
		cursor, err := t.repeatedKeys(ctx, c, bson.M{"$first": "$_id"})
		if err != nil {
			return err
		}
		defer Release(cursor.Close)
		if cursor.Next(ctx) {
			task.Report(repeated)
		}
		return cursor.Err()
	})
	if err != nil {
		task.Log.Warn("cannot check whether documents have the same key", "collection", t.path.String(), "error", err)
	}
}

// deleteDuplicates leaves one document for each key. It is bulk.Facts.BeforePass, so that document is replaced or deleted next.
func (t *target) deleteDuplicates(ctx context.Context, _ plugin.Task) error {
	if may, err := t.mayRepeatKeys(ctx); err != nil || !may {
		return err
	}
	return t.server.Do(ctx, func(c Client) error {
		cursor, err := t.repeatedKeys(ctx, c, bson.M{"$push": "$_id"})
		if err != nil {
			return err
		}
		defer Release(cursor.Close)
		var deletes []mongo.WriteModel
		for cursor.Next(ctx) {
			ids, err := cursor.Current.Lookup("documents").Array().Values()
			if err != nil {
				return err
			}
			for _, id := range ids[1:] {
				id.Value = slices.Clone(id.Value) // the cursor reuses it
				deletes = append(deletes, mongo.NewDeleteOneModel().SetFilter(bson.M{document.ID: bson.M{"$eq": id}}))
			}
			if cursor.RemainingBatchLength() > 0 {
				continue
			}
			if _, err := t.in(c).BulkWrite(ctx, deletes, options.BulkWrite().SetOrdered(false)); err != nil {
				return err
			}
			deletes = nil
		}
		return cursor.Err()
	})
}
