package mongodb

import (
	"context"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"seikan/engine/plugin"
)

// CountTarget implements plugin.CountedSink.
func (s *sink) CountTarget(ctx context.Context, task plugin.Task, limit int64) (n int64, err error) {
	filled, err := s.filled(ctx, task)
	if err != nil {
		return 0, err
	}
	counting := options.Count()
	if limit > 0 {
		counting.SetLimit(limit)
	}
	err = s.target.server.Do(ctx, func(c Client) (err error) {
		n, err = filled.in(c).CountDocuments(ctx, bson.M{}, counting)
		return err
	})
	if HasCode(err, unauthorized) {
		return 0, plugin.Uncountable("the user may not read the collection")
	}
	return n, err
}
