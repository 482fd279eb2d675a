package mongodb

import (
	"context"
	"errors"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"seikan/engine/connector/mongodb/document"
)

// set is a bulk.Set in a collection of its own, with each member as an _id.
type set struct{ *target }

// Create does nothing, because the first insert creates the collection.
func (set) Create(context.Context) error { return nil }

func (s set) Add(ctx context.Context, members []string) error {
	documents := make([]bson.D, len(members))
	for i, member := range members {
		documents[i] = bson.D{{Key: document.ID, Value: member}}
	}
	return s.server.Do(ctx, func(c Client) error {
		_, err := s.in(c).InsertMany(ctx, documents, options.InsertMany().SetOrdered(false))
		failed, partial := errors.AsType[mongo.BulkWriteException](err)
		refused := slices.ContainsFunc(failed.WriteErrors, func(e mongo.BulkWriteError) bool { return e.Code != duplicateKey })
		if partial && failed.WriteConcernError == nil && len(failed.WriteErrors) > 0 && !refused {
			return nil
		}
		return err
	})
}

func (s set) Has(ctx context.Context, members []string) ([]bool, error) {
	var stored []struct {
		ID string `bson:"_id"`
	}
	err := s.server.Do(ctx, func(c Client) error {
		cursor, err := s.in(c).Find(ctx, bson.M{document.ID: bson.M{"$in": members}})
		if err != nil {
			return err
		}
		return cursor.All(ctx, &stored)
	})
	if err != nil && !HasCode(err, unauthorized) {
		return nil, err
	}
	known := make(map[string]bool, len(stored))
	for _, d := range stored {
		known[d.ID] = true
	}
	found := make([]bool, len(members))
	for i, member := range members {
		found[i] = known[member]
	}
	return found, nil
}
