package mongodb

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"seikan/engine/connector/mongodb/document"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/bulk"
)

// The operations, as bulk.Change.Shard, in the order in which they are sent: plain inserts are older than all other changes, and deletes
// free the values of unique indexes.
const (
	insertOne = iota
	deleteOne
	deleteMany
	replaceOne
	updateOne
	updateMany
	operations
)

// mayMiss is a flag in bulk.Change.Shard, see reach.mayMiss.
const mayMiss = 1 << 8

func operationOf(c *bulk.Change) int { return c.Shard &^ mayMiss }

// partsOf splits the Data of a change. first is the document of an insert, or else the filter.
func partsOf(c *bulk.Change) (namespace []byte, first, second bson.Raw) {
	namespace, rest, _ := bytes.Cut(c.Data, []byte{0})
	doc, rest, _ := bsoncore.ReadDocument(rest)
	return namespace, bson.Raw(doc), rest
}

func modelOf(c *bulk.Change) mongo.WriteModel {
	switch _, first, second := partsOf(c); operationOf(c) {
	case insertOne:
		return mongo.NewInsertOneModel().SetDocument(first)
	case deleteOne:
		return mongo.NewDeleteOneModel().SetFilter(first)
	case deleteMany:
		return mongo.NewDeleteManyModel().SetFilter(first)
	case replaceOne:
		return mongo.NewReplaceOneModel().SetFilter(first).SetReplacement(second).SetUpsert(true)
	case updateMany:
		return mongo.NewUpdateManyModel().SetFilter(first).SetUpdate(updateOf(second)).SetUpsert(true)
	default:
		return mongo.NewUpdateOneModel().SetFilter(first).SetUpdate(updateOf(second)).SetUpsert(true)
	}
}

// updateOf returns operators as they are, and a stage as a pipeline.
func updateOf(update bson.Raw) any {
	if update.Index(0).Key() == mergeStage {
		return bson.A{update}
	}
	return update
}

// sender writes the changes of all tables of a server.
type sender struct{ *Server }

var identicalDocuments = report.Difference{
	Code:   report.KeysMayMerge,
	Cause:  "identical documents with the same _id are stored once; unless a write was repeated, the source has duplicates",
	Remedy: `to keep them, leave out _id, as with match.projection = "{_id: 0}" in a MongoDB source`,
}

func (s sender) send(ctx context.Context, changes []bulk.Change) error {
	groups := map[string]*[operations][]*bulk.Change{}
	for i := range changes {
		c := &changes[i]
		namespace, _, _ := partsOf(c)
		group := groups[string(namespace)]
		if group == nil {
			group = new([operations][]*bulk.Change)
			groups[string(namespace)] = group
		}
		group[operationOf(c)] = append(group[operationOf(c)], c)
	}
	return s.Do(ctx, func(c Client) error {
		for namespace, group := range groups {
			database, name, _ := strings.Cut(namespace, ".")
			collection := c.Database(database).Collection(name, options.Collection().SetReadPreference(readpref.Primary()))
			for _, pending := range group {
				if err := markMissed(ctx, collection, pending); err != nil {
					return err
				}
				// A conflict ends when a concurrent upsert of the same key has finished, or a later change has freed the value.
				for round, before := 0, 0; len(pending) > 0 && (round < 2 || len(pending) < before); round++ {
					conflicts, err := s.write(ctx, collection, pending)
					before, pending = len(pending), conflicts
					if err != nil {
						return err
					}
				}
				if err := exchange(ctx, collection, pending); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// exchange writes whole documents that hold each other's unique values, by deleting them first. If the server refuses the transaction,
// nothing changes, and they keep their errors.
func exchange(ctx context.Context, collection *mongo.Collection, conflicts []*bulk.Change) error {
	if len(conflicts) < 2 {
		return nil
	}
	var deletes, upserts []mongo.WriteModel
	for _, c := range conflicts {
		_, filter, _ := partsOf(c)
		if operationOf(c) != replaceOne || filter.Lookup(document.ID).Type == 0 { // a delete would lose other fields, or _id
			return nil
		}
		deletes = append(deletes, mongo.NewDeleteOneModel().SetFilter(filter))
		upserts = append(upserts, modelOf(c))
	}
	err := collection.Database().Client().UseSession(ctx, func(ctx context.Context) error {
		_, err := mongo.SessionFromContext(ctx).WithTransaction(ctx, func(ctx context.Context) (any, error) {
			return collection.BulkWrite(ctx, slices.Concat(deletes, upserts))
		}, options.Transaction().SetReadPreference(readpref.Primary()))
		return err
	})
	if err == nil {
		for _, c := range conflicts {
			c.Err = nil
		}
	}
	if _, refused := errors.AsType[mongo.ServerError](err); refused && !mongo.IsNetworkError(err) && !HasCode(err, transientCodes...) {
		return nil
	}
	return err
}

// write sets the errors of the changes that the server refuses, and returns the upserts among them that violate a unique index.
func (s sender) write(ctx context.Context, collection *mongo.Collection, changes []*bulk.Change) (conflicts []*bulk.Change, _ error) {
	models := make([]mongo.WriteModel, len(changes))
	for i, c := range changes {
		models[i], c.Err = modelOf(c), nil
	}
	_, err := collection.BulkWrite(ctx, models, options.BulkWrite().SetOrdered(false))
	failed, partial := errors.AsType[mongo.BulkWriteException](err)
	if !partial || failed.WriteConcernError != nil || len(failed.WriteErrors) == 0 || HasCode(err, transientCodes...) {
		return nil, err
	}
	for _, e := range failed.WriteErrors {
		c := changes[e.Index]
		c.Err = retry.Permanent(advice.Server(e.WriteError))
		switch {
		case e.Code != duplicateKey:
		case operationOf(c) != insertOne:
			c.Err = advice.Errorf("%w; if the value is moving between documents in the source, drop this index until the copy has ended",
				c.Err)
			conflicts = append(conflicts, c)
		default:
			_, doc, _ := partsOf(c)
			stored, err := collection.FindOne(ctx, bson.M{document.ID: bson.M{"$eq": doc.Lookup(document.ID)}}).Raw()
			if err != nil && err != mongo.ErrNoDocuments && !HasCode(err, unauthorized) {
				return nil, err
			}
			c.Err = advice.Errorf("%w; upsert-enable overwrites the document with the same key", c.Err)
			if bytes.Equal(stored, doc) {
				c.Err = nil
				c.Differs = &identicalDocuments
			}
		}
	}
	return conflicts, nil
}
