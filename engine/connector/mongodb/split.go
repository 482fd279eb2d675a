package mongodb

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"seikan/engine/connector/mongodb/document"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// bounds is the Data of a split.
type bounds struct {
	// From, which is included, and To are documents whose _id is a value of the split key. They are nil at the ends.
	From bson.Raw `json:"from,omitempty"`
	To   bson.Raw `json:"to,omitempty"`
	UUID string   `json:"uuid,omitempty"` // of the collection
	Plan string   `json:"plan"`           // see planOf
}

const (
	maxSplits       = 1000
	samplesPerSplit = 10
)

var byID = bson.D{{Key: document.ID, Value: 1}}

// Fingerprint is equal for tables that make the same rows of a document.
func Fingerprint(t *record.Schema) string {
	sum := sha256.New()
	for _, c := range t.Columns {
		fmt.Fprintf(sum, "%q %s %s\n", c.Name, c.Type.Text(), c.Source)
	}
	return fmt.Sprintf("%.8x", sum.Sum(nil))
}

// planOf returns what the reader of a split must have in common with the node that has made it.
func (s *Source) planOf(t *table) string {
	return fmt.Sprintf("%s %t %s", Fingerprint(t.schema), t.indexed, s.reading.splitKey)
}

// Only returns an enumerator for those of the named tables that the source has.
func (s *Source) Only(ctx context.Context, tables []string, task plugin.Task, state *plugin.State) (plugin.Enumerator, error) {
	some := s.Source
	some.Splits = func(ctx context.Context) (all []plugin.Split, err error) {
		err = s.server.Do(ctx, func(c Client) error {
			for _, name := range tables {
				if t := s.tables[name]; t != nil {
					splits, err := s.splits(ctx, c, t, task.First > 0)
					all = append(all, splits...)
					if err != nil {
						return fmt.Errorf("divide collection %s: %w", t.Path, err)
					}
				}
			}
			return nil
		})
		return all, err
	}
	return some.Enumerator(ctx, task, state)
}

func (s *Source) splits(ctx context.Context, c Client, t *table, preview bool) (splits []plugin.Split, err error) {
	collection := c.Database(t.Path.Database).Collection(t.Path.Table)
	var size, count int64
	if !t.Derived {
		if size, count, err = measure(ctx, collection); err != nil {
			return nil, err
		}
	}
	n := min(size/s.reading.SplitBytes+1, maxSplits)
	if !t.indexed { // each split may scan the whole collection
		n, count = min(n, int64(s.job.Parallelism)), 0
	}
	var borders []bson.Raw
	if n > 1 && !preview {
		if borders, err = s.borders(ctx, collection, t, int(n)); err != nil {
			return nil, err
		}
	}
	borders = slices.Concat([]bson.Raw{nil}, borders, []bson.Raw{nil})
	for i := range len(borders) - 1 {
		data, err := json.Marshal(bounds{From: borders[i], To: borders[i+1], UUID: t.uuid, Plan: s.planOf(t)})
		if err != nil {
			return nil, err
		}
		splits = append(splits, plugin.Split{ID: fmt.Sprintf("%s#%d", t.schema.Table(), i), Table: t.schema.Table(), Data: data, Rows: count / int64(len(borders)-1)})
	}
	return splits, nil
}

// measure estimates the bytes and the documents of a collection. They are 0 if the user may not ask.
func measure(ctx context.Context, collection *mongo.Collection) (size, count int64, _ error) {
	var shards []struct {
		Stats struct{ Size, Count float64 } `bson:"storageStats"`
	}
	err := aggregate(ctx, collection, &shards, bson.M{"$collStats": bson.M{"storageStats": bson.M{}}})
	if HasCode(err, unauthorized, namespaceNotFound) {
		return 0, 0, nil
	}
	for _, shard := range shards {
		size = size + int64(shard.Stats.Size)
		count = count + int64(shard.Stats.Count)
	}
	return size, count, err
}

// borders returns ascending values of the split key that divide a collection into about n parts.
func (s *Source) borders(ctx context.Context, collection *mongo.Collection, t *table, n int) (borders []bson.Raw, _ error) {
	var keys []bson.Raw
	err := aggregate(ctx, collection, &keys, bson.M{"$sample": bson.M{"size": n * samplesPerSplit}}, bson.M{"$group": bson.M{document.ID: "$" + s.reading.splitKey}},
		bson.M{"$match": bson.M{document.ID: bson.M{"$type": bson.A{"number", "string", "objectId", "date", "binData", "object"}, "$not": bson.M{"$type": "array"}, "$ne": math.NaN()}}},
		bson.M{"$sort": byID})
	if len(keys) > 0 && !t.indexed { // a filter compares only values of one type
		usual := keys[len(keys)/2].Lookup(document.ID).Type
		keys = slices.DeleteFunc(keys, func(key bson.Raw) bool { return key.Lookup(document.ID).Type != usual })
	}
	n = min(n, len(keys))
	for i := 1; i < n; i++ {
		borders = append(borders, keys[i*len(keys)/n])
	}
	return borders, err
}

func aggregate(ctx context.Context, collection *mongo.Collection, results any, stages ...bson.M) error {
	cursor, err := collection.Aggregate(ctx, stages, options.Aggregate().SetAllowDiskUse(true))
	if err != nil {
		return err
	}
	return cursor.All(ctx, results)
}

// query returns the arguments of the command find for a range.
func (s *Source) query(t *table, b bounds) (q bson.D) {
	r := s.reading
	add := func(key string, value bson.Raw) {
		if value != nil {
			q = append(q, bson.E{Key: key, Value: value})
		}
	}
	if t.indexed { // the bounds of an index span all types
		add("min", b.From)
		add("max", b.To)
		return append(q, bson.E{Key: "hint", Value: byID}, bson.E{Key: "sort", Value: byID})
	}
	conditions := bson.A{bson.M{}}
	if r.filter != nil {
		conditions[0] = r.filter
	}
	if b.From != nil {
		conditions = append(conditions, bson.M{r.splitKey: bson.M{"$gte": b.From.Lookup(document.ID)}})
	}
	if b.To != nil { // unlike $lt, this puts arrays, missing keys and other types into exactly one range
		conditions = append(conditions, bson.M{r.splitKey: bson.M{"$not": bson.M{"$gte": b.To.Lookup(document.ID)}}})
	}
	add("projection", r.projection)
	if r.noTimeout && !t.Derived {
		q = append(q, bson.E{Key: "noCursorTimeout", Value: true})
	}
	return append(q, bson.E{Key: "filter", Value: bson.M{"$and": conditions}})
}
