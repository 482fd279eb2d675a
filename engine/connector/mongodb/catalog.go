package mongodb

import (
	"cmp"
	"context"
	"encoding/hex"
	"regexp"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Collection is an entry of a database's catalog.
type Collection struct {
	Path record.TablePath
	// Derived indicates a view or a time series, which has neither an index on _id nor a change stream.
	Derived      bool
	uuid, viewOn string   // "" if the user may only list names
	options      bson.Raw // likewise
}

// Selection chooses collections. The zero value has all but the server's own.
type Selection struct {
	Database                    string         // the only one, or ""
	Databases, Include, Exclude *regexp.Regexp // may be nil
}

// Pattern compiles the regular expressions of an option, one of which must match a whole name. It returns nil if there are none.
func Pattern(opts *option.Values, key string, expressions ...string) (*regexp.Regexp, error) {
	text := strings.Join(expressions, "|")
	if text == "" {
		return nil, nil
	}
	pattern, err := regexp.Compile("^(?:" + text + ")$")
	if err != nil {
		return nil, opts.Problem(key, "", "%q is not a valid regular expression", text)
	}
	return pattern, nil
}

// Has reports whether a collection is chosen. The patterns match its name, which includes the database unless there is only one.
func (s Selection) Has(path record.TablePath) bool {
	name := s.nameOf(path)
	return s.hasDatabase(path.Database) && !strings.HasPrefix(path.Table, "system.") && (s.Include == nil || s.Include.MatchString(name)) && (s.Exclude == nil || !s.Exclude.MatchString(name))
}

func (s Selection) nameOf(path record.TablePath) string {
	return strings.TrimPrefix(path.String(), s.Database+".")
}

func (s Selection) hasDatabase(name string) bool {
	if s.Database != "" {
		return name == s.Database
	}
	return name != "admin" && name != "config" && name != "local" && (s.Databases == nil || s.Databases.MatchString(name))
}

// List returns the chosen collections, sorted by name.
func (s Selection) List(ctx context.Context, c Client) (all []Collection, err error) {
	databases := []string{s.Database}
	if s.Database == "" {
		if databases, err = c.ListDatabaseNames(ctx, bson.M{}); err != nil {
			return nil, err
		}
	}
	for _, name := range slices.DeleteFunc(databases, func(name string) bool { return !s.hasDatabase(name) }) {
		found, err := listCollections(ctx, c.Database(name), bson.M{})
		if err != nil {
			return nil, err
		}
		all = append(all, slices.DeleteFunc(found, func(one Collection) bool { return !s.Has(one.Path) })...)
	}
	slices.SortFunc(all, func(a, b Collection) int { return strings.Compare(a.Path.String(), b.Path.String()) })
	return all, nil
}

func listCollections(ctx context.Context, db *mongo.Database, filter bson.M) (all []Collection, _ error) {
	specs, err := db.ListCollectionSpecifications(ctx, filter)
	if HasCode(err, unauthorized) {
		specs, err = db.ListCollectionSpecifications(ctx, filter, options.ListCollections().SetNameOnly(true).SetAuthorizedCollections(true))
	}
	for _, spec := range specs {
		one := Collection{Path: record.TablePath{Database: db.Name(), Table: spec.Name}, Derived: spec.Type != "collection", options: spec.Options}
		one.viewOn, _ = spec.Options.Lookup("viewOn").StringValueOK()
		if spec.UUID != nil {
			one.uuid = hex.EncodeToString(spec.UUID.Data)
		}
		all = append(all, one)
	}
	return all, err
}

// Lookup returns a collection, or nil if it does not exist.
func Lookup(ctx context.Context, c Client, path record.TablePath) (*Collection, error) {
	found, err := listCollections(ctx, c.Database(path.Database), bson.M{"name": path.Table})
	if len(found) == 0 {
		return nil, err
	}
	return &found[0], err
}

// pathOf returns the collection that the options of a source or sink name.
func (s *Server) pathOf(opts *option.Values) (record.TablePath, error) {
	path := record.TablePath{Database: cmp.Or(opts.String("database"), s.Database), Table: opts.String("collection")}
	if path.Database == "" {
		path.Database, path.Table, _ = strings.Cut(path.Table, ".")
	}
	if path.Database == "" || path.Table == "" || strings.ContainsAny(path.String(), "$\x00") {
		return path, opts.Problem("collection", "", "expected the name of a collection, without $, and its database in the option database or in the URI")
	}
	return path, nil
}

// dataset identifies a collection by its UUID, which is the same under every address of the server. A view is within its collection.
func (s *Server) dataset(ctx context.Context, path record.TablePath) plugin.Dataset {
	d := plugin.Dataset{Name: "collection " + path.String(), Within: []string{"mongodb:" + s.Hosts + "/" + path.String()}}
	_ = s.Do(ctx, func(c Client) error { // the job reports an unreachable server
		found, err := Lookup(ctx, c, path)
		if found != nil && found.viewOn != "" {
			d.Within = append(s.dataset(ctx, record.TablePath{Database: path.Database, Table: found.viewOn}).Within, d.Within...)
		} else if found != nil && found.uuid != "" {
			d.Within = append(d.Within, "mongodb:"+found.uuid)
		}
		return err
	})
	return d
}
