package mongodb

import (
	"context"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"seikan/engine/connector/mongodb/document"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin/bulk"
)

var (
	missedDocuments = report.Difference{Code: report.ChangesMissed,
		Cause:  "a change has reached only one of several documents with its key",
		Remedy: leaveOneDocument}
	uncheckedDocuments = report.Difference{Code: report.ChangesMissed, Origin: report.Predicted, Strict: report.PassesStrict,
		Cause:  "a change reaches only one document, and the server has refused the search for others with its key",
		Remedy: "create a unique index on the key, and grant the user find and listIndexes"}
)

// markMissed sets the Differs of the changes with the flag mayMiss whose key several documents have. It must precede their write.
func markMissed(ctx context.Context, collection *mongo.Collection, changes []*bulk.Change) error {
	var searches []*keySearch // several only if the tables of a collection have different keys
	for _, c := range changes {
		if c.Shard&mayMiss == 0 {
			continue
		}
		fields, values := keyIn(c)
		i := slices.IndexFunc(searches, func(s *keySearch) bool { return slices.Equal(s.fields, fields) })
		if i < 0 {
			i = len(searches)
			searches = append(searches, &keySearch{fields: fields, values: make([]bson.A, len(fields)), changes: map[string]*bulk.Change{}})
		}
		searches[i].add(c, values)
	}
	for _, s := range searches {
		err := s.run(ctx, collection)
		if isRefusal(err) {
			for _, c := range s.changes {
				c.Differs = &uncheckedDocuments
			}
		} else if err != nil {
			return err
		}
	}
	return nil
}

// keyIn returns the fields and the values in the filter of a change.
func keyIn(c *bulk.Change) (fields []string, values []bsoncore.Value) {
	_, filter, _ := partsOf(c)
	elements, _ := bsoncore.Document(filter).Elements() // appendFilter has made it
	for _, e := range elements {
		fields = append(fields, e.Key())
		values = append(values, e.Value().Document().Lookup("$eq"))
	}
	return fields, values
}

// keySearch finds the repeated keys among those of some changes, with one request.
type keySearch struct {
	fields  []string
	values  []bson.A                // by field
	changes map[string]*bulk.Change // by the result of canonicalKey
}

func (s *keySearch) add(c *bulk.Change, key []bsoncore.Value) {
	s.changes[canonicalKey(key)] = c
	for i, v := range key {
		s.values[i] = append(s.values[i], bson.RawValue{Type: bson.Type(v.Type), Value: v.Data})
	}
}

func (s *keySearch) run(ctx context.Context, collection *mongo.Collection) error {
	among := bson.M{}
	var key bson.A
	for i, name := range s.fields {
		among[name] = bson.M{"$in": s.values[i]}
		key = append(key, "$"+name)
	}
	cursor, err := collection.Aggregate(ctx, bson.A{
		bson.M{"$match": among},
		bson.M{"$group": bson.M{document.ID: key, "count": bson.M{"$sum": 1}}},
		bson.M{"$match": bson.M{"count": bson.M{"$gt": 1}}},
	}, options.Aggregate().SetAllowDiskUse(true))
	if err != nil {
		return err
	}
	defer Release(cursor.Close)
	for cursor.Next(ctx) {
		repeated, err := bsoncore.Document(cursor.Current).Lookup(document.ID).Array().Values()
		if err != nil {
			return err
		}
		if c := s.changes[canonicalKey(repeated)]; c != nil {
			c.Differs = &missedDocuments
		}
	}
	return cursor.Err()
}

// canonicalKey is equal for the keys that the server takes for equal without a collation.
func canonicalKey(values []bsoncore.Value) string {
	var key []byte
	for _, v := range values {
		key = bsoncore.AppendValueElement(key, "", document.Canonical(v))
	}
	return string(key)
}
