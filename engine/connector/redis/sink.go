package redis

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/gomodule/redigo/redis"

	"seikan/engine/format/messages"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/record"
)

var keyColumn = lazyregexp.New(`\$?\{([^{}]+)\}`)

// layout says which commands write a row.
type layout struct {
	kind              string
	key, field, value bulk.Template // without field, each column is a field of a hash; without value, the value is the whole row
	keyFormat         bulk.KeyFormat
	exclusive         bool   // see bulk.Exclusive
	replaces          bool   // a hash loses the fields that are no columns
	expire            []byte // seconds, or nil
	rows              func(*record.Batch) ([]plugin.Message, map[int]error, error)
}

type sink struct {
	bulk.Keyed
	server *server
	layout layout
	table  *record.Schema
	keys   *keyspace // may be nil
	// storesObjects indicates that each row is a JSON object in a string of its own.
	storesObjects bool
}

func newSink(ctx context.Context, job plugin.Job, table *record.Schema, opts *option.Values) (plugin.Sink, error) {
	s, err := newServer(job, opts)
	if err != nil {
		return nil, err
	}
	column := func(key string) bulk.Template { // as in SeaTunnel, a text that names no column stands for itself
		switch name := opts.String(key); {
		case table.Index(name) >= 0:
			return bulk.Template{"", name}
		case name != "" && key != "key":
			opts.Warn(opts.Problem(key, "", "%q is not a column, so all rows get this text", name))
			fallthrough
		case name != "":
			return bulk.Template{name}
		}
		return nil
	}
	l := layout{kind: dataType(opts), key: column("key")}
	if opts.Bool("support_custom_key") || strings.Contains(opts.String("key"), "${") {
		given := bulk.ParseTemplate(opts.String("key"), keyColumn.Compiled())
		l.key = expandLists(given, table)
		l.keyFormat.EscapesColons = len(l.key) > len(given) // a list gives no choice of the separator
	}
	l.exclusive = bulk.Exclusive(job, opts)
	l.replaces = l.exclusive || opts.String(plugin.WriteModeOption.Key) == plugin.WriteReplace
	if l.kind != "hash" {
		l.value = column("value_field")
	} else if l.field = column("hash_key_field"); l.field != nil {
		l.value = column("hash_value_field")
	}
	if seconds := opts.Int("expire"); seconds > 0 {
		l.expire = fmt.Append(nil, seconds)
	}
	if l.key == nil {
		l.key = bulk.Template{""}
	}
	keys, err := l.identity(table)
	if err != nil {
		return nil, opts.Problem("key", "", "%v", err)
	}
	if keys == nil {
		opts.Warn(opts.Problem("key", varyKey, "all rows overwrite the same key, so only the last one is kept"))
	}
	l.rows, err = messages.Encoder(ctx, job, opts, table, messages.Find(formats, opts.String("format")))
	out := &sink{server: s, layout: l, table: table, keys: keyspaceOf(s, l, table)}
	out.storesObjects = out.keys != nil && l.kind == "string" && l.value == nil && opts.String("format") == "json"
	out.Sink = bulk.Sink{Server: s.String(), Name: opts.String("key"), KeyColumns: keys, MaxRows: int(opts.Int("batch_size")),
		Encode: l.encode, Open: s.open}
	if err := cmp.Or(err, out.Init(job, opts, out.facts())); err != nil {
		return nil, err
	}
	namesColumns := l.kind == "hash" || (l.value == nil && opts.String("format") == "json")
	if out.keys != nil && namesColumns && l.expire == nil {
		return readableSink{out}, nil
	}
	return out, nil
}

// expandLists replaces each list of columns, such as ${primary_key} gives, by these columns with colons between them.
func expandLists(key bulk.Template, table *record.Schema) (out bulk.Template) {
	for i, part := range key {
		if isLiteral := i%2 == 0; isLiteral || table.Index(part) >= 0 {
			out = append(out, part)
		} else {
			out = append(out, bulk.JoinColumns(strings.Split(part, ","), ":")[1:]...)
		}
	}
	return out
}

// identity returns the columns that a delete needs.
func (l layout) identity(table *record.Schema) ([]int, error) {
	member := l.field
	if l.kind != "string" && l.kind != "hash" {
		member = l.value
		if member == nil {
			member = bulk.JoinColumns(table.Names(), "")
		}
	}
	keys, err := l.key.Columns(table)
	more, _ := member.Columns(table) // they were taken from the table
	return append(keys, more...), err
}

// command appends a command in RESP to a change.
func command(c *bulk.Change, name string, args ...[]byte) {
	header := func(kind byte, n int) {
		c.Data = append(strconv.AppendInt(append(c.Data, kind), int64(n), 10), "\r\n"...)
	}
	header('*', len(args)+1)
	header('$', len(name))
	c.Data = append(append(c.Data, name...), "\r\n"...)
	for _, arg := range args {
		header('$', len(arg))
		c.Data = append(append(c.Data, arg...), "\r\n"...)
	}
	c.Replies++
}

func (l layout) encode(b *record.Batch) (bulk.Encoder, error) {
	keyOf, err1 := l.key.BindKey(b, l.keyFormat)
	fieldOf, err2 := l.field.Bind(b)
	valueOf, err := l.value.Bind(b)
	columnsAreFields := l.kind == "hash" && l.field == nil
	texts := bulk.Texts(b, "")
	if l.value == nil && !columnsAreFields {
		rows, rejected, failed := l.rows(b)
		valueOf = func(row int) ([]byte, error) { return rows[row].Value, rejected[row] }
		err = failed
	}
	return func(dst []byte, row int, remove bool) (bulk.Change, error) {
		key, differs, err1 := keyOf(row)
		field, err2 := fieldOf(row)
		value, err := valueOf(row)
		c := bulk.Change{Data: dst, Shard: slot(key), Key: string(key), Differs: differs}
		if remove && (l.kind == "string" || l.kind == "hash") {
			err = nil
		}
		switch {
		case remove && (columnsAreFields || l.kind == "string"):
			command(&c, "DEL", key)
		case l.kind == "string":
			command(&c, "SET", key, value)
		case columnsAreFields && l.replaces:
			replaceFields(&c, key, b, row, texts(row))
		case columnsAreFields:
			c.Absent = b.Note(row).Absent
			setFields(&c, key, b, row, texts(row))
		default:
			l.changeMember(&c, key, field, value, remove)
		}
		if l.expire != nil && !remove {
			command(&c, "EXPIRE", key, l.expire)
		}
		return c, cmp.Or(err1, err2, err)
	}, cmp.Or(err1, err2, err)
}

// setFields writes the columns of a row to a hash. A null is a missing field, unless it is in c.Absent.
func setFields(c *bulk.Change, key []byte, b *record.Batch, row int, texts []string) {
	set, unset := [][]byte{key}, [][]byte{key}
	for i, column := range b.Schema.Columns {
		switch {
		case b.Data.Column(i).IsValid(row):
			set = append(set, []byte(column.Name), []byte(texts[i]))
		case !c.Absent.Lacks(column.Name):
			unset = append(unset, []byte(column.Name))
		}
	}
	if len(set) > 1 {
		command(c, "HSET", set...)
	}
	if len(unset) > 1 {
		command(c, "HDEL", unset...)
	}
}

// replaceFields is setFields that also removes other fields. Readers never see the key missing.
func replaceFields(c *bulk.Change, key []byte, b *record.Batch, row int, texts []string) {
	command(c, "MULTI")
	command(c, "DEL", key)
	setFields(c, key, b, row, texts)
	command(c, "EXEC")
}

func (l layout) changeMember(c *bulk.Change, key, field, value []byte, remove bool) {
	one, member := []byte("1"), value
	switch {
	case l.kind == "hash" && remove:
		command(c, "HDEL", key, field)
	case l.kind == "hash":
		command(c, "HSET", key, field, value)
	case l.kind == "list" && remove:
		command(c, "LREM", key, one, value)
	case l.kind == "list":
		command(c, "LPUSH", key, value)
	case remove:
		command(c, map[string]string{"set": "SREM", "zset": "ZREM"}[l.kind], key, value)
	case l.kind == "set":
		command(c, "SADD", key, value)
	default:
		command(c, "ZADD", key, one, value)
	}
	c.Key = ""
	if l.kind == "hash" {
		member = field
	}
	if l.kind != "list" {
		c.Key = strconv.Itoa(len(key)) + " " + string(key) + string(member)
	}
}

// sender pipelines commands to the masters. When slots move, it is replaced by a new one.
type sender struct {
	bySlot  []*master
	masters map[string]*master
}

type master struct {
	conn
	addr     string
	commands []byte
	replies  *bufio.Reader // each is one line; the library would reset a deadline for each
}

func (s *server) open(ctx context.Context, task plugin.Task) (bulk.Sender, error) {
	addrs, err := s.masters(ctx)
	if err != nil {
		return nil, err
	}
	out := &sender{masters: map[string]*master{}}
	for _, addr := range addrs {
		if out.masters[addr] == nil {
			c, err := s.dial(ctx, addr)
			if err != nil {
				return nil, errors.Join(err, out.Close())
			}
			out.masters[addr] = &master{conn: c, addr: addr, replies: bufio.NewReaderSize(c.socket, 64<<10)}
			if err := c.fence(task, &s.warnings); err != nil {
				return nil, errors.Join(classify(addr, err), out.Close())
			}
		}
		out.bySlot = append(out.bySlot, out.masters[addr])
	}
	return out, nil
}

func (s *sender) Send(_ context.Context, changes []bulk.Change) error {
	for i := range changes {
		m := s.bySlot[changes[i].Shard]
		m.commands = append(m.commands, changes[i].Data...)
	}
	for _, m := range s.masters {
		_ = m.socket.SetDeadline(time.Now().Add(endpoint.RequestTimeout)) // if it fails, so does Write
		if _, err := m.socket.Write(m.commands); err != nil {
			return err
		}
		m.commands = m.commands[:0]
	}
	for i := range changes {
		c, m := &changes[i], s.bySlot[changes[i].Shard]
		for left := c.Replies; left > 0; left-- {
			line, err := m.replies.ReadSlice('\n')
			if err != nil {
				return classify(m.addr, err)
			}
			if line[0] == '*' { // the results of a transaction follow
				results, _ := strconv.Atoi(string(bytes.TrimSpace(line[1:])))
				left += max(results, 0)
				continue
			}
			explained := c.Err != nil && bytes.HasPrefix(line, []byte("-EXECABORT"))
			if line[0] == '+' || line[0] == ':' || explained {
				continue
			}
			reply := redis.Error(bytes.TrimSpace(line[1:]))
			c.Err = classify(m.addr, reply)
			if !transient.MatchString(string(reply)) && !strings.HasPrefix(string(reply), "WRONGTYPE") {
				return c.Err
			}
		}
	}
	return nil
}

func (s *sender) Close() (err error) {
	for _, m := range s.masters {
		err = errors.Join(err, m.socket.Close())
	}
	return err
}

var varyKey = advice.Define("name a column, or %s", advice.Set("support_custom_key", "true").Worded("set support_custom_key"))
