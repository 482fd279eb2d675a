package redis

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gomodule/redigo/redis"

	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/record"
)

// keyspace is the part of a database in which each key holds one row of a table.
type keyspace struct {
	*server
	kind    string
	pattern string         // for SCAN; it may match more keys than shape
	shape   *regexp.Regexp // matches the keys that rows can have
}

var globEscaper = strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`)

// keyspaceOf returns nil unless each row has a key of its own, and a fixed prefix tells these keys from others.
func keyspaceOf(s *server, l layout, table *record.Schema) *keyspace {
	keyPerRow := l.kind == "string" || l.kind == "hash" && l.field == nil
	if !keyPerRow || len(l.key) < 2 || l.key[0] == "" {
		return nil
	}
	var pattern, shape string
	for i, part := range l.key {
		switch isLiteral := i%2 == 0; {
		case isLiteral:
			pattern += globEscaper.Replace(part)
			shape += regexp.QuoteMeta(strings.ToValidUTF8(part, "\uFFFD"))
		case table.Columns[table.Index(part)].Type.Kind.Integer():
			pattern += "*"
			shape += `(0|-?[1-9]\d*)`
		default:
			pattern += "*"
			shape += ".*"
		}
	}
	return &keyspace{server: s, kind: l.kind, pattern: pattern, shape: regexp.MustCompile("(?s)^" + shape + "$")}
}

func (s *sink) facts() bulk.Facts {
	l := s.layout
	f := bulk.Facts{
		NoStore:   "rows can be told from others only if each is a string or a hash whose key has a fixed prefix",
		Place:     l.key[0],
		IsPrefix:  len(l.key) > 1,
		Upserts:   l.kind == "string" || l.kind == "hash",
		Whole:     l.kind == "string" || l.field != nil || l.exclusive,
		HasFields: l.value == nil,
	}
	if s.keys != nil {
		f.Store = s.keys
	}
	return f
}

// scan passes the keys to each, some perhaps twice. It leaves out keys of another shape or type.
func (k *keyspace) scan(c conn, each func(keys []string) error) error {
	return c.cursor("SCAN", nil, []any{"MATCH", k.pattern, "COUNT", 1000}, func(found []string) error {
		found = slices.DeleteFunc(found, func(key string) bool { return !k.shape.MatchString(key) })
		if len(found) == 0 {
			return nil
		}
		kinds, err := redis.Strings(c.pipeline("TYPE", found))
		if err != nil {
			return err
		}
		var keys []string
		for i, key := range found {
			if kinds[i] == k.kind {
				keys = append(keys, key)
			}
		}
		return each(keys)
	})
}

// Scan implements bulk.Store.
func (k *keyspace) Scan(ctx context.Context, each func([]bulk.Change) error) error {
	return k.eachMaster(ctx, func(c conn) error {
		return k.scan(c, func(keys []string) error {
			deletes := make([]bulk.Change, len(keys))
			for i, key := range keys {
				deletes[i] = bulk.Change{Key: key, Shard: slot([]byte(key))}
				command(&deletes[i], "DEL", []byte(key))
			}
			return each(deletes)
		})
	})
}

// Set implements bulk.Store.
func (k *keyspace) Set(name string) bulk.Set { return set{k.server, name} }

// maxScanned is the number of keys in a database up to which a count scans them.
const maxScanned = 1_000_000

// Count implements bulk.Store.
func (k *keyspace) Count(ctx context.Context, limit int64) (int64, error) {
	seen := seenSet{}
	total := 0
	err := k.eachMaster(ctx, func(c conn) error {
		size, err := redis.Int(c.Do("DBSIZE"))
		if err != nil {
			return err
		}
		total += size
		if total > maxScanned {
			return plugin.Uncountable(fmt.Sprintf("a count would scan more than %d keys", maxScanned))
		}
		return k.scan(c, func(keys []string) error {
			for _, key := range keys {
				seen.repeats(key)
			}
			if limit > 0 && int64(len(seen)) >= limit {
				return errEnough
			}
			return nil
		})
	})
	if errors.Is(err, errEnough) {
		return limit, nil
	}
	return int64(len(seen)), err
}

// at calls do with a connection to the master of a key.
func (s *server) at(ctx context.Context, key string, do func(conn) error) error {
	masters, err := s.masters(ctx)
	if err != nil {
		return err
	}
	addr := masters[slot([]byte(key))]
	c, err := s.dial(ctx, addr)
	if err != nil {
		return err
	}
	defer c.Close()
	return classify(addr, do(c))
}

// sizeCommand returns the number of members of a key.
var sizeCommand = map[string]string{"hash": "HLEN", "list": "LLEN", "set": "SCARD", "zset": "ZCARD"}

// CountTarget implements plugin.CountedSink.
func (s *sink) CountTarget(ctx context.Context, _ plugin.Task, limit int64) (n int64, err error) {
	l := s.layout
	memberPerRow := l.kind != "string" && (l.kind != "hash" || l.field != nil)
	switch {
	case l.expire != nil:
		return 0, plugin.Uncountable("the keys expire")
	case s.keys != nil:
		n, err = s.keys.Count(ctx, limit)
	case len(l.key) == 1 && memberPerRow:
		err = s.server.at(ctx, l.key[0], func(c conn) (err error) {
			n, err = redis.Int64(c.Do(sizeCommand[l.kind], l.key[0]))
			return err
		})
	default:
		return 0, plugin.Uncountable("the rows have neither one key with a fixed prefix each, nor one key together")
	}
	if reply, refused := errors.AsType[redis.Error](err); refused && !transient.MatchString(string(reply)) {
		return 0, plugin.Uncountable("the server refuses to count the keys: " + string(reply))
	}
	if limit > 0 {
		n = min(n, limit)
	}
	return n, err
}
