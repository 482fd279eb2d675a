package redis

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gomodule/redigo/redis"

	"seikan/engine/format/messages"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/scan"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

type source struct {
	scan.Source
	server                 *server
	pattern, kind          string
	shape                  *regexp.Regexp // of the keys, or nil
	count                  int
	table                  *record.Schema // of JSON values, or nil
	keyColumn, valueColumn string         // "" if there is none
	rowPerField            bool
	copies                 bool // the rows go to Redis
	namesOthers            bool // table has the column scan.OtherFields
}

func newSource(ctx context.Context, job plugin.Job, opts *option.Values) (_ plugin.Source, err error) {
	s := &source{pattern: opts.String("keys"), kind: dataType(opts), count: int(opts.Int("batch_size")), rowPerField: opts.String("hash_key_parse_mode") == "kv"}
	s.Source = scan.Source{Readings: []plugin.MessageReading{scan.Text("content")}, SourceTraits: plugin.SourceTraits{Rereads: true}, Read: s.read}
	s.copies = job.TargetSystem == system
	if s.server, err = newServer(job, opts); err != nil {
		return nil, err
	}
	if opts.Given("keys_regex") {
		if s.shape, err = regexp.Compile("^(?:" + opts.String("keys_regex") + ")$"); err != nil {
			return nil, opts.Problem("keys_regex", "", "%v", err)
		}
	}
	table, err := scan.Declared(opts)
	format := opts.String("format")
	if s.kind == "hash" {
		format = "json"
	}
	if format == "json" {
		s.table, s.valueColumn = table, opts.String("single_field_name")
		s.namesOthers = table != nil && table.Index(scan.OtherFields) >= 0
		name := cmp.Or(opts.String("key_field_name"), map[string]string{"hash": "hash_key"}[s.kind], "key")
		if opts.Bool("read_key_enabled") || (s.kind == "hash" && table != nil && table.Index(name) >= 0) {
			s.keyColumn = name
		}
	}
	if table != nil {
		s.Readings[0], err = messages.Find(formats, format).Reading(ctx, job, opts, table, "")
	}
	return s, err
}

// NameOf implements plugin.TableNamer.
func (s *source) NameOf(string) (system, name string) { return s.server.String(), s.pattern }

// seenSet removes the duplicates that a scan returns while Redis resizes a table.
type seenSet map[[16]byte]struct{}

func (s seenSet) repeats(text string) bool {
	digest, before := sha256.Sum256([]byte(text)), len(s)
	s[[16]byte(digest[:])] = struct{}{}
	return len(s) == before
}

func (s *source) read(ctx context.Context, _ plugin.Split, out *scan.Output) error {
	seen, otherTypes := seenSet{}, 0
	err := s.server.eachMaster(ctx, func(c conn) error {
		return c.cursor("SCAN", nil, []any{"MATCH", s.pattern, "COUNT", s.count}, func(keys []string) error {
			keys = slices.DeleteFunc(keys, func(key string) bool { return s.shape != nil && !s.shape.MatchString(key) })
			keys = slices.DeleteFunc(keys, seen.repeats)
			omitted, err := s.omissions(c, keys)
			if err != nil {
				return err
			}
			out.Task.ReportFor(s.Readings[0].Schema().Table(), omitted...)
			skipped, err := s.readKeys(c, keys, out)
			otherTypes += skipped
			return err
		})
	})
	if otherTypes > 0 {
		out.Task.ReportFor(s.Readings[0].Schema().Table(), report.Difference{Code: report.InputSkipped, Count: int64(otherTypes),
			Cause:  "some keys were not read, because they have another type than " + s.kind,
			Remedy: "narrow the pattern in keys, and read the others with a source for their data_type"})
	} else if len(seen) == 0 && err == nil {
		out.Task.Log.Warn("no key matches the pattern", "keys", s.pattern, "server", s.server.String())
	}
	return err
}

// firstCommand reads a whole value, or checks the type of a collection.
var firstCommand = map[string]string{"string": "GET", "hash": "HGETALL", "list": "LLEN", "set": "SCARD", "zset": "ZCARD"}

func (s *source) readKeys(c conn, keys []string, out *scan.Output) (otherTypes int, err error) {
	replies, err := c.pipeline(firstCommand[s.kind], keys)
	var items []scan.Item
	for i := 0; i < len(replies) && err == nil; i++ {
		switch reply := replies[i].(type) { // nil if the key was deleted meanwhile
		case redis.Error:
			if !strings.HasPrefix(string(reply), "WRONGTYPE") {
				return 0, reply
			}
			otherTypes++
		case []byte:
			items = append(items, s.item(keys[i], reply))
		case []any:
			var pairs []string
			pairs, err = redis.Strings(reply, nil)
			items = append(items, s.hashItems(keys[i], pairs)...)
		case int64:
			err = s.elements(c, keys[i], int(reply), func(values []string) error {
				for _, value := range values {
					items = append(items, s.item(keys[i], []byte(value)))
				}
				if full := items; len(full) >= s.count {
					items = nil
					return out.Emit(full, nil)
				}
				return nil
			})
		}
	}
	if err == nil && items != nil {
		err = out.Emit(items, nil)
	}
	return otherTypes, err
}

// elements reads a collection in pieces, so that a large one does not block the server.
func (s *source) elements(c conn, key string, size int, each func([]string) error) error {
	if s.kind == "list" || (s.kind == "zset" && size <= s.count) {
		for from := 0; from < size; from += s.count {
			values, err := redis.Strings(c.Do(map[string]string{"list": "LRANGE", "zset": "ZRANGE"}[s.kind], key, from, from+s.count-1))
			if err = cmp.Or(err, each(values)); err != nil || size <= s.count {
				return err
			}
		}
		after, err := redis.Int(c.Do(firstCommand[s.kind], key))
		if err == nil && after != size {
			return advice.Errorf("list %q changed while it was read; a batch_size above its length reads it atomically", advice.Value(key))
		}
		return err
	}
	seen := seenSet{}
	return c.cursor(map[string]string{"set": "SSCAN", "zset": "ZSCAN"}[s.kind], []any{key}, []any{"COUNT", s.count}, func(found []string) error {
		var members []string
		for i, member := range found {
			if isScore := s.kind == "zset" && i%2 == 1; !isScore && !seen.repeats(member) {
				members = append(members, member)
			}
		}
		return each(members)
	})
}

func (s *source) hashItems(key string, pairs []string) (items []scan.Item) {
	if len(pairs) == 0 {
		return nil
	}
	object := []byte("{}")
	for pair := range slices.Chunk(pairs, 2) {
		object = s.addField(object, pair[0], pair[1])
	}
	if !s.rowPerField || s.table == nil || scan.CheckFields(object, s.table) == nil {
		return []scan.Item{s.item(key, object)}
	}
	for pair := range slices.Chunk(pairs, 2) {
		items = append(items, s.item(key, []byte(pair[1])))
	}
	return items
}

// addField adds a string to a JSON object. For a nested column, the string is JSON itself.
func (s *source) addField(object []byte, name, value string) []byte {
	object = bytes.TrimSpace(object[:len(object)-1])
	if len(object) > 1 {
		object = append(object, ',')
	}
	object = append(textvalue.AppendJSONString(object, name), ':')
	if s.table != nil && s.table.Index(name) >= 0 && s.table.Columns[s.table.Index(name)].Type.Kind >= record.Array && json.Valid([]byte(value)) {
		return append(append(object, value...), '}')
	}
	return append(textvalue.AppendJSONString(object, value), '}')
}

func (s *source) item(key string, value []byte) scan.Item {
	item := scan.Item{Text: value, Where: "key " + strconv.Quote(key)}
	switch trimmed := bytes.TrimSpace(value); {
	case s.keyColumn+s.valueColumn == "":
	case scan.IsObject(trimmed):
		item.Text = trimmed
	case s.valueColumn != "":
		item.Text = s.addField([]byte("{}"), s.valueColumn, string(value))
	default:
		item.Err = advice.Errorf("the value is not a JSON object; %s", advice.Set("single_field_name", ""))
		return item
	}
	if s.table != nil && (len(s.table.Columns) > 1 || s.keyColumn == "") {
		item.Err = scan.CheckFields(item.Text, s.table)
	}
	if item.Err == nil && s.namesOthers && scan.IsObject(item.Text) {
		item.Text, item.Err = s.withOtherFields(bytes.TrimSpace(item.Text))
	}
	if s.keyColumn != "" {
		item.Text = s.addField(item.Text, s.keyColumn, key)
	}
	return item
}

// inspect finds the type of the keys and the fields of their values.
func inspect(ctx context.Context, job plugin.Job, block *conf.Node, size int64) (*plugin.Inspection, error) {
	spec := plugin.FindSpec("source", "Redis")
	found := &plugin.Inspection{Block: block}
	if block.Get("data_type") == nil {
		opts, problems := spec.ForConnection().Parse(block)
		if err := problems.Err(); err != nil {
			return nil, err
		}
		kind, err := firstType(ctx, job, opts, block.Get("keys").Value.Text)
		if err != nil {
			return nil, err
		}
		block.Put("data_type", kind)
	}
	if block.Get("schema") != nil {
		return found, nil
	}
	for _, f := range conf.ObjectOf("read_key_enabled", true, "key_field_name", "_key", "single_field_name", "_value").Fields {
		if block.Get(f.Key) == nil {
			block.Put(f.Key, f.Value)
		}
	}
	opts, problems := spec.Parse(block)
	if err := problems.Err(); err != nil {
		return nil, err
	}
	if kind := dataType(opts); (kind == "string" || kind == "hash") && opts.Bool("read_key_enabled") {
		found.Key = opts.String("key_field_name")
	} else if kind == "zset" {
		found.Notes = []*advice.Message{advice.New("The scores of sorted sets are not read.")}
	}
	s, err := newSource(ctx, job, opts)
	if err == nil {
		_, err = scan.InspectJSON(ctx, job.Log, s, opts, size, found)
	}
	return found, err
}

func firstType(ctx context.Context, job plugin.Job, opts *option.Values, pattern string) (kind string, err error) {
	s, err := newServer(job, opts)
	if err != nil {
		return "", err
	}
	err = s.eachMaster(ctx, func(c conn) error {
		return c.cursor("SCAN", nil, []any{"MATCH", pattern, "COUNT", 1000}, func(keys []string) (err error) {
			if len(keys) == 0 {
				return nil
			}
			kind, err = redis.String(c.Do("TYPE", keys[0]))
			return cmp.Or(err, errEnough)
		})
	})
	if kind == "" {
		return "", cmp.Or(err, fmt.Errorf("no key of %s matches %s", s, pattern))
	}
	return kind, nil
}
