package mongodb

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
)

var _ savemode.StagingTarget = (*target)(nil)

// maxNamespace is the length limit of a collection's name together with its database, in bytes.
const maxNamespace = 255

// switchActions are the privileges on the database with which a staging collection is created, filled and renamed.
var switchActions = []string{"createCollection", "createIndex", "dropCollection", "find", "insert", "listCollections",
	"listIndexes", "remove", "renameCollectionSameDB", "update"}

// switchFacts decide whether a rename can replace a collection without changing anything else.
type switchFacts struct {
	derived, sharded, capped, encrypted bool
	searched                            bool     // it has search indexes
	watched                             bool     // a change stream reads it
	anonymous                           bool     // the server does not tell its UUID
	longName                            bool     // the staging collection would exceed maxNamespace
	missing                             []string // of switchActions
}

// obstacle ignores what recreate gives up in any case.
func (f switchFacts) obstacle(recreate bool) plugin.Obstacle {
	reason := ""
	switch {
	case f.derived:
		reason = "a view or time series cannot be renamed"
	case f.sharded:
		reason = "a rename in a sharded cluster would change the shards of the collection"
	case f.longName:
		reason = "the name of the collection is too long for a staging collection"
	case len(f.missing) > 0:
		return plugin.Obstacle{
			Reason: "the user lacks " + strings.Join(f.missing, ", ") + " on the database",
			Remedy: "grant the role readWrite on the database",
		}
	case f.anonymous:
		reason = "the server does not tell the UUID of the collection"
	case recreate:
	case f.capped:
		reason = "a rename would end the cursors that follow the capped collection"
	case f.encrypted:
		reason = "the collection has encrypted fields"
	case f.searched:
		reason = "a rename would drop the search indexes of the collection"
	case f.watched:
		reason = "a change stream that reads the collection would miss the new documents"
	}
	if reason == "" {
		return plugin.Obstacle{}
	}
	return plugin.Obstacle{Reason: reason, Remedy: plugin.ReplaceByHand}
}

// named returns the target for another collection of the database, or t for "".
func (t *target) named(name string) *target {
	if name == "" {
		return t
	}
	other := *t
	other.path.Table = name
	return &other
}

// filled returns the collection that gets the rows of a run.
func (s *sink) filled(ctx context.Context, task plugin.Task) (*target, error) {
	name, err := s.StagingName(ctx, task)
	return s.target.named(name), err
}

// begin lets encode address the collection that gets the rows of a run, in its encoding.
func (s *sink) begin(ctx context.Context, task plugin.Task) error {
	filled, err := s.filled(ctx, task)
	if err != nil {
		return err
	}
	return retry.Outage(task.Log).Do(ctx, func() error {
		encoding, err := s.encodingOf(ctx, task, filled)
		if err != nil {
			return err
		}
		reach, err := s.reachIn(ctx, filled)
		if err == nil {
			s.destination.Store(&destination{namespace: filled.path.String(), encoding: encoding, reach: reach})
		}
		return err
	})
}

func (t *target) StagingPrefix() string { return t.path.Table + "_seikan_new_" }

func (t *target) TargetName() string { return t.path.String() }

func (t *target) Obstacle(ctx context.Context, recreate bool) (plugin.Obstacle, error) {
	facts := switchFacts{longName: len(t.named(t.StagingPrefix()).path.String())+8 > maxNamespace}
	err := t.server.Do(ctx, func(c Client) error {
		found, err := Lookup(ctx, c, t.path)
		if found == nil {
			return err
		}
		if facts.sharded, err = isRouter(ctx, c); err != nil {
			return err
		}
		facts.derived = found.Derived
		facts.anonymous = found.uuid == ""
		facts.capped, _ = found.options.Lookup("capped").BooleanOK()
		facts.encrypted = found.options.Lookup("encryptedFields").Type != 0
		facts.searched = hasResult(ctx, t.in(c).Aggregate, bson.M{"$listSearchIndexes": bson.M{}})
		keepsImages, _ := found.options.Lookup("changeStreamPreAndPostImages", "enabled").BooleanOK()
		facts.watched = keepsImages || t.isWatched(ctx, c)
		facts.missing, err = t.missingActions(ctx, c)
		return err
	})
	return facts.obstacle(recreate), err
}

// isWatched reports whether the user can see an open change stream on the collection, its database or the server.
func (t *target) isWatched(ctx context.Context, c Client) bool {
	namespaces := bson.A{t.path.String(), t.path.Database + ".$cmd.aggregate", "admin.$cmd.aggregate"}
	tailing := bson.M{"$match": bson.M{"ns": bson.M{"$in": namespaces}, "cursor.tailable": true}}
	for _, allUsers := range []bool{true, false} { // the first needs the privilege inprog
		operations := bson.M{"$currentOp": bson.M{"allUsers": allUsers, "idleCursors": true}}
		if hasResult(ctx, c.Database("admin").Aggregate, operations, tailing) {
			return true
		}
	}
	return false
}

// hasResult reports whether an aggregation returns a document. Not every server and user can run it.
func hasResult(ctx context.Context, aggregate aggregator, stages ...bson.M) bool {
	cursor, err := aggregate(ctx, stages)
	if err != nil {
		return false
	}
	defer Release(cursor.Close)
	return cursor.Next(ctx)
}

type aggregator func(context.Context, any, ...options.Lister[options.AggregateOptions]) (*mongo.Cursor, error)

// missingActions returns those of switchActions that the user lacks for some collection of the database.
func (t *target) missingActions(ctx context.Context, c Client) ([]string, error) {
	var status struct {
		Info struct {
			Users      []bson.Raw `bson:"authenticatedUsers"`
			Privileges []struct {
				Resource struct {
					DB, Collection *string
					Any            bool `bson:"anyResource"`
				}
				Actions []string
			} `bson:"authenticatedUserPrivileges"`
		} `bson:"authInfo"`
	}
	command := bson.D{{Key: "connectionStatus", Value: 1}, {Key: "showPrivileges", Value: true}}
	if err := c.Database("admin").RunCommand(ctx, command).Decode(&status); err != nil || len(status.Info.Users) == 0 {
		return nil, err
	}
	missing := slices.Clone(switchActions)
	for _, p := range status.Info.Privileges {
		r := p.Resource
		allCollections := r.Collection != nil && *r.Collection == ""
		inDatabase := r.DB != nil && (*r.DB == "" || *r.DB == t.path.Database)
		if r.Any || (allCollections && inDatabase) {
			missing = slices.DeleteFunc(missing, func(action string) bool {
				return slices.Contains(p.Actions, action) || slices.Contains(p.Actions, "anyAction")
			})
		}
	}
	return missing, nil
}

func (t *target) ListStaging(ctx context.Context) (names []string, err error) {
	err = t.server.Do(ctx, func(c Client) error {
		filter := bson.M{"name": bson.Regex{Pattern: "^" + regexp.QuoteMeta(t.StagingPrefix())}}
		names, err = c.Database(t.path.Database).ListCollectionNames(ctx, filter)
		return err
	})
	return names, err
}

func (t *target) CreateStaging(ctx context.Context, name string, recreate bool) (err error) {
	if recreate {
		err = t.named(name).Create(ctx)
	} else {
		err = t.server.Do(ctx, func(c Client) error { return t.copyDefinition(ctx, c, name) })
	}
	if retry.IsPermanent(err) {
		reason := fmt.Sprintf("the server refuses a staging collection (%v)", err)
		return savemode.Refused{Reason: reason, Remedy: plugin.ReplaceByHand}
	}
	return err
}

// copyDefinition creates a collection with the options and indexes of the target.
func (t *target) copyDefinition(ctx context.Context, c Client, name string) error {
	found, err := Lookup(ctx, c, t.path)
	if found == nil {
		return cmp.Or(err, fmt.Errorf("collection %s has vanished", t.path))
	}
	var settings bson.D
	if err := bson.Unmarshal(found.options, &settings); err != nil {
		return err
	}
	db := c.Database(t.path.Database)
	if err := db.RunCommand(ctx, append(bson.D{{Key: "create", Value: name}}, settings...)).Err(); err != nil {
		return err
	}
	cursor, err := t.in(c).Indexes().List(ctx)
	if err != nil {
		return err
	}
	var indexes []bson.D
	if err := cursor.All(ctx, &indexes); err != nil {
		return err
	}
	indexes = slices.DeleteFunc(indexes, func(index bson.D) bool { // these come with the collection
		return valueOf(index, "name") == "_id_" || valueOf(index, "clustered") != nil
	})
	if len(indexes) == 0 {
		return nil
	}
	for i, index := range indexes {
		indexes[i] = slices.DeleteFunc(index, func(e bson.E) bool { return e.Key == "ns" })
		if valueOf(settings, "collation") != nil && valueOf(indexes[i], "collation") == nil { // it would inherit one
			indexes[i] = append(indexes[i], bson.E{Key: "collation", Value: bson.M{"locale": "simple"}})
		}
	}
	return db.RunCommand(ctx, bson.D{{Key: "createIndexes", Value: name}, {Key: "indexes", Value: indexes}}).Err()
}

func valueOf(d bson.D, key string) any {
	if i := slices.IndexFunc(d, func(e bson.E) bool { return e.Key == key }); i >= 0 {
		return d[i].Value
	}
	return nil
}

func (t *target) Identify(ctx context.Context, name string) (id string, err error) {
	err = t.server.Do(ctx, func(c Client) error {
		found, err := Lookup(ctx, c, t.named(name).path)
		if found != nil {
			id = found.uuid
		}
		return err
	})
	return id, err
}

func (t *target) Switch(ctx context.Context, name string) error {
	return t.server.Do(ctx, func(c Client) error {
		rename := bson.D{
			{Key: "renameCollection", Value: t.named(name).path.String()},
			{Key: "to", Value: t.path.String()},
			{Key: "dropTarget", Value: true},
		}
		if concern := c.options.WriteConcern; concern != nil && concern.W != nil { // RunCommand adds none
			rename = append(rename, bson.E{Key: "writeConcern", Value: bson.M{"w": concern.W}})
		}
		return c.Database("admin").RunCommand(ctx, rename).Err()
	})
}

func (t *target) DropStaging(ctx context.Context, name string) error { return t.named(name).Drop(ctx) }
