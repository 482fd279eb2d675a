package mongodb

import (
	"context"
	"sync/atomic"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// target is the collection of a sink, as a savemode.Target.
type target struct {
	server  *Server
	path    record.TablePath
	index   []string // fields by which upserts search, unless _id is one
	upserts bool
	keyless bool // the job asks for upserts, but the rows have no key
	// native indicates that Create gives the collection native types. It is nil outside a sink.
	native *atomic.Bool
}

func (t *target) in(c Client) *mongo.Collection {
	return c.Database(t.path.Database).Collection(t.path.Table, options.Collection().SetReadPreference(readpref.Primary()))
}

func (t *target) Dataset(ctx context.Context) plugin.Dataset { return t.server.dataset(ctx, t.path) }

func (t *target) Describe(ctx context.Context) (exists, hasRows bool, err error) {
	err = t.server.Do(ctx, func(c Client) error {
		found, err := Lookup(ctx, c, t.path)
		exists = found != nil
		if !exists {
			return err
		}
		err = t.in(c).FindOne(ctx, bson.M{}, options.FindOne().SetProjection(byID)).Err()
		hasRows = err != mongo.ErrNoDocuments
		if !hasRows || HasCode(err, unauthorized) { // a user may only write
			return nil
		}
		return err
	})
	return exists, hasRows, err
}

// checkOptions reports the options with which a collection keeps fewer documents than it gets.
func (t *target) checkOptions(ctx context.Context, task plugin.Task, table string) error {
	return t.server.Do(ctx, func(c Client) error {
		found, err := Lookup(ctx, c, t.path)
		if HasCode(err, unauthorized) {
			return nil
		}
		if found == nil {
			return err
		}
		if capped, _ := found.options.Lookup("capped").BooleanOK(); capped {
			task.Report(report.Difference{Code: report.TargetDiscards, Origin: report.Predicted, Table: table, Example: t.path.String(),
				Cause:  "the collection is capped, so it drops its oldest documents when it is full",
				Remedy: "write to a collection that is not capped"})
		}
		if t.upserts && found.options.Lookup("collation").Type != 0 {
			task.Report(report.Difference{Code: report.KeysMayMerge, Origin: report.Predicted, Table: table, Example: t.path.String(),
				Cause:  "the collection has a collation, so keys that it takes for equal, such as a and A, become one document",
				Remedy: "write to a collection without a collation"})
		}
		return nil
	})
}

// checkUpserts reports what may let upserts add a row twice. pruned says that the first copy deletes duplicates.
func (t *target) checkUpserts(ctx context.Context, task plugin.Task, table string, pruned bool) error {
	if t.keyless {
		_, hasRows, err := t.Describe(ctx)
		if err == nil && hasRows {
			return retry.Permanent(advice.Errorf("collection %s has documents, and the rows have no key for upserts; %s, or %s",
				advice.Plain(t.path), advice.Do(advice.ChooseKey, "set primary-key"), advice.Do(advice.Replace, "replace the documents")))
		}
		return err
	}
	if may, err := t.mayRepeatKeys(ctx); err != nil || !may {
		return err
	}
	const text = "found no unique index on primary-key, so upserts may be slow, and may duplicate documents after a failure"
	report.LogPrediction(task.Log, text+"; create one", "collection", t.path.String())
	if !pruned {
		t.reportDuplicates(ctx, task, table)
	}
	return nil
}

// Create adds a unique index on the key. Without one, a request of a killed job that is still running and its repetition both insert.
func (t *target) Create(ctx context.Context) error {
	var keys bson.D
	for _, name := range t.index {
		keys = append(keys, bson.E{Key: name, Value: 1})
	}
	var indexes []mongo.IndexModel
	if keys != nil {
		indexes = append(indexes, mongo.IndexModel{Keys: keys, Options: options.Index().SetUnique(true)})
	}
	if t.native.Load() { // first, so that the collection never exists without its mark
		if err := t.mark(ctx, indexes...); err != nil {
			return err
		}
	}
	return t.server.Do(ctx, func(c Client) error {
		if indexes != nil {
			if _, err := t.in(c).Indexes().CreateMany(ctx, indexes); !HasCode(err, unauthorized) {
				return err
			}
		}
		if err := c.Database(t.path.Database).CreateCollection(ctx, t.path.Table); !HasCode(err, namespaceExists) {
			return err
		}
		return nil
	})
}

// Truncate keeps the indexes, the validator and the shard key.
func (t *target) Truncate(ctx context.Context) error {
	return t.server.Do(ctx, func(c Client) error {
		_, err := t.in(c).DeleteMany(ctx, bson.M{})
		return err
	})
}

func (t *target) Drop(ctx context.Context) error {
	return t.server.Do(ctx, func(c Client) error { return t.in(c).Drop(ctx) })
}
