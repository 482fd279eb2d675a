package mysqlcdc

import (
	"bytes"
	"compress/zlib"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"golang.org/x/text/encoding"

	"seikan/engine/connector/cdc"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// rowEvents are the events with rows.
var rowEvents = map[byte]rowEvent{
	writeRowsV1: {cdc.Insert, false, false}, writeRowsV1 + 1: {cdc.Update, false, false}, deleteRowsV1: {cdc.Delete, false, false},
	writeRowsV2: {cdc.Insert, true, false}, writeRowsV2 + 1: {cdc.Update, true, false}, deleteRowsV2: {cdc.Delete, true, false},
	mariaWriteRowsV1: {cdc.Insert, false, true}, mariaWriteRowsV1 + 1: {cdc.Update, false, true}, mariaDeleteRowsV1: {cdc.Delete, false, true},
	mariaWriteRowsV2: {cdc.Insert, true, true}, mariaWriteRowsV2 + 1: {cdc.Update, true, true}, mariaDeleteRowsV2: {cdc.Delete, true, true},
}

type rowEvent struct {
	kind       cdc.EventKind
	extra      bool // the header has more fields
	compressed bool
}

// table is a table of the job.
type table struct {
	number   int
	schema   *record.Schema
	raw      []byte // the newest map of the table
	version  int    // of formats
	formats  []format
	texts    []*encoding.Decoder // nil for UTF-8
	unsigned []bool
	members  [][]string        // of ENUM and SET columns
	charsets map[string]string // of the columns, for logs that do not have them
	wire     []format          // as the log has the columns
	place    []int             // of these columns in the schema
	before   [][]byte
	after    [][]byte
}

// rows has the rows of an event.
type rows struct {
	t    *table
	kind cdc.EventKind
	c    cursor
}

// change begins to read the rows of an event.
func (l *log) change(e *event, how rowEvent) error {
	c := cursor{b: e.body}
	t := l.maps[c.uint(6)]
	if t == nil {
		return nil
	}
	c.take(2)
	if how.extra {
		c.take(int(c.uint(2)) - 2)
	}
	n := c.length()
	if n != len(t.wire) {
		return fmt.Errorf("a change of table %s has %d columns; its description in the log has %d", t.schema.Table(), n, len(t.wire))
	}
	full := all(c.take((n+7)/8), n)
	if how.kind == cdc.Update {
		full = all(c.take((n+7)/8), n) && full
	}
	if c.bad {
		return errShort
	}
	if !full {
		return plugin.Permanent(fmt.Errorf("the log has only some columns of a change in table %s; run SET GLOBAL binlog_row_image = 'FULL' on the server, and submit the job again to copy the table anew", t.schema.Table()))
	}
	if how.compressed {
		var err error
		if c.b, err = inflate(c.b); err != nil {
			return err
		}
	}
	l.rows = &rows{t: t, kind: how.kind, c: c}
	return nil
}

// all reports whether the first n bits are set.
func all(bits []byte, n int) bool {
	for i := range n {
		if i/8 >= len(bits) || bits[i/8]&(1<<(i%8)) == 0 {
			return false
		}
	}
	return true
}

// next fills in the next change. It reports whether there was one.
func (r *rows) next(e *cdc.Event) (bool, error) {
	if len(r.c.b) == 0 {
		return false, nil
	}
	*e = cdc.Event{Kind: r.kind, Table: r.t.number}
	if r.kind != cdc.Insert {
		if err := r.row(r.t.before); err != nil {
			return false, err
		}
		e.Before = r.t.before
	}
	if r.kind != cdc.Delete {
		if err := r.row(r.t.after); err != nil {
			return false, err
		}
		e.After = r.t.after
	}
	return true, nil
}

func (r *rows) row(into [][]byte) error {
	nulls := r.c.take((len(r.t.wire) + 7) / 8)
	if r.c.bad {
		return errShort
	}
	for i, f := range r.t.wire {
		into[r.t.place[i]] = nil
		if nulls[i/8]&(1<<(i%8)) != 0 {
			continue
		}
		v, err := f.value(&r.c)
		if err != nil {
			return plugin.Permanent(fmt.Errorf("table %s, column %s: %w", r.t.schema.Table(), r.t.schema.Columns[r.t.place[i]].Name, err))
		}
		into[r.t.place[i]] = v
	}
	if r.c.bad {
		return errShort
	}
	return nil
}

// inflate unpacks MariaDB's log_bin_compress: a byte with the number of bytes of the length, the length, and zlib.
func inflate(b []byte) ([]byte, error) {
	if len(b) == 0 || len(b) < 1+int(b[0]&7) {
		return nil, errShort
	}
	size := int(b[0] & 7)
	n := bigUint(b[1 : 1+size])
	in, err := zlib.NewReader(bytes.NewReader(b[1+size:]))
	if err != nil || n > maxEvent {
		return nil, errors.Join(errShort, err)
	}
	out := make([]byte, n)
	_, err = io.ReadFull(in, out)
	return out, err
}

// fit takes over the format of the rows. The columns have been compared before.
func (t *table) fit(db *database, m *tableMap) error {
	n := len(t.schema.Columns)
	t.version++
	t.wire, t.place = m.columns, make([]int, n)
	t.formats, t.texts, t.unsigned = make([]format, n), make([]*encoding.Decoder, n), make([]bool, n)
	t.members = make([][]string, n)
	t.before, t.after = make([][]byte, n), make([][]byte, n)
	for i, f := range m.columns {
		at := i
		if m.names != nil {
			at = t.schema.Index(m.names[i])
		}
		c := t.schema.Columns[at]
		t.place[i], t.formats[at] = at, f
		if t.unsigned[at] = f.unsigned; !m.signed {
			t.unsigned[at] = strings.Contains(c.Source, "unsigned")
		}
		if f.kind == typeEnum || f.kind == typeSet {
			if t.members[at] = db.loggedMembers(f); t.members[at] == nil {
				t.members[at] = members(c.Source)
			}
		}
		if c.Type.Kind != record.String || !slices.Contains(textTypes, f.kind) {
			continue
		}
		charset := db.collations[f.collation]
		if f.collation == 0 {
			charset = t.charsets[c.Name]
		}
		switch {
		case charsets[charset] != nil:
			t.texts[at] = charsets[charset].NewDecoder()
		case !unicodes[charset]:
			return plugin.Permanent(fmt.Errorf("column %s of table %s has the character set %s, which is not supported", c.Name, t.schema.Table(), charset))
		}
	}
	return nil
}
