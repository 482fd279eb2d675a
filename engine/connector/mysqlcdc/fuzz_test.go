package mysqlcdc

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"runtime/metrics"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/record"
)

const maxSeed = 2000 // bytes; the fuzzer finds less in longer inputs

// tapedLogs visits the events of each request for the log on the tapes, without their checksums.
func tapedLogs(visit func(mariadb bool, events []*event)) {
	for _, part := range tapedParts {
		tapes := shelves[part].tapes
		for _, name := range slices.Sorted(maps.Keys(tapes)) {
			for _, state := range tapes[name] {
				for _, key := range slices.Sorted(maps.Keys(state.Answers)) {
					if strings.HasPrefix(key, logRequest) {
						visit(part == "mariadb", eventsIn(framed(1, state.Answers[key]...)))
					}
				}
			}
		}
	}
}

func eventsIn(stream []byte) (all []*event) {
	in := eventsOf(stream)
	defer in.close()
	for {
		e, err := in.next(0)
		if err != nil {
			return all
		}
		e.body = bytes.Clone(e.body)
		all = append(all, e)
	}
}

// firstTime returns a function that reports whether a key is new.
func firstTime() func(key string) bool {
	seen := map[string]bool{}
	return func(key string) bool {
		before := seen[key]
		seen[key] = true
		return !before
	}
}

// bounded returns a function that fails if more was allocated in between than an input explains. Deflate alone expands 1000 times.
func bounded(t *testing.T, input int) func() {
	allocated := func() uint64 {
		sample := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
		metrics.Read(sample)
		return sample[0].Value.Uint64()
	}
	before := allocated()
	return func() {
		if n := allocated() - before; n > 8<<20+uint64(input)<<14 {
			t.Errorf("an input of %d bytes has allocated %d bytes", input, n)
		}
	}
}

// separator is between the events of an input, so that the fuzzer can change their lengths. Each is its type and its body.
var separator = []byte("\xa5\x5a")

// FuzzLog follows any events. The job must get whole transactions, and rows that have the columns of their tables.
func FuzzLog(f *testing.F) {
	isNew := firstTime()
	tapedLogs(func(mariadb bool, events []*event) {
		var kinds []byte
		var pieces [][]byte
		for _, e := range events {
			if !harmlessEvents[e.kind] {
				kinds = append(kinds, e.kind)
				pieces = append(pieces, append([]byte{e.kind}, e.body...))
			}
		}
		if seed := bytes.Join(pieces, separator); len(seed) < maxSeed && isNew(string(kinds)) {
			f.Add(mariadb, seed)
		}
	})
	tables := twoTables(f)
	f.Fuzz(func(t *testing.T, mariadb bool, input []byte) {
		var packets [][]byte
		for piece := range bytes.SplitSeq(input, separator) {
			if len(piece) > 0 && piece[0] != payloadEvent { // see FuzzPackets
				packets = append(packets, packetOf(piece[0], 0, string(piece[1:])))
			}
		}
		defer bounded(t, len(input))()
		l := offline(t, mariadb).logOf(tables, packets...)
		defer l.Close()
		open := false
		for {
			e, err := l.Next(canceled(), time.Hour)
			if err != nil {
				return
			}
			if e.Kind != cdc.Begin && e.Kind != cdc.Altered && open == (e.Kind == cdc.Idle) {
				t.Fatalf("an event of kind %d; a transaction is open: %v", e.Kind, open)
			}
			open = e.Kind == cdc.Begin || (open && e.Kind != cdc.Commit)
			if e.Kind == cdc.Columns { // the job opens the log again
				return
			}
			for _, row := range [][][]byte{e.Before, e.After} {
				if row != nil {
					addRow(t, l, e.Table, row)
				}
			}
		}
	})
}

// canceled returns a context with which no query leaves the process.
func canceled() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

func addRow(t *testing.T, l *log, table int, row [][]byte) {
	d, err := l.newDecoder(l.tables[table])
	check(t, err)
	defer d.Release()
	_ = d.Add(row) // a value that is refused becomes null
	for _, column := range d.into.Fields() {
		equal(t, "the values that a row adds to a column", column.Len(), 1)
	}
}

// FuzzPackets reads any bytes from the server as events.
func FuzzPackets(f *testing.F) {
	inner := string(packetOf(xidEvent, 0, "12345678")[1:])
	f.Add(framed(1, packetOf(payloadEvent, 99, "\x02\x03\xfc\xff\x00\x01\x01\x1b\x00"+inner), errorPacket(errReading, "too old")))
	f.Add(framed(1, packetOf(formatEvent, 0, strings.Repeat("\x01", 70)), packetOf(xidEvent, 0, "12345678abcd"), eofPacket))
	f.Add(framed(1, packetOf(payloadEvent, 99, "\x02\x01\x00\x01\x01\x24\x00\x28\xb5\x2f\xfd\x00\x00\xd9\x00\x00"+inner)))
	f.Add(framed(1, slices.Replace(packetOf(xidEvent, 0, ""), 13, 14, 0x3f))) // only the header of a huge event
	f.Fuzz(func(t *testing.T, stream []byte) {
		if !bytes.Contains(stream, []byte("\x28\xb5\x2f\xfd")) { // a frame of zstd chooses its window, and expands without a bound
			defer bounded(t, len(stream))()
		}
		in := eventsOf(stream)
		defer in.close()
		for range 100 {
			e, err := in.next(0)
			if err != nil {
				return
			}
			if missing := int(e.size) - headerSize - len(e.body); e.kind != payloadEvent && (missing < 0 || missing > sizeOfChecksum) {
				t.Fatalf("an event of %d bytes has a body of %d", e.size, len(e.body))
			}
		}
	})
}

// FuzzGTIDs checks that the GTIDs of any event survive a checkpoint and a request for the log.
func FuzzGTIDs(f *testing.F) {
	isNew := firstTime()
	tapedLogs(func(_ bool, events []*event) {
		for _, e := range events {
			if slices.Contains([]byte{previousGTIDsEvent, mariaGTIDListEvent, taggedGTIDEvent}, e.kind) && isNew(string(e.body)) {
				f.Add(e.kind, e.body)
			}
		}
	})
	f.Add(byte(mariaGTIDListEvent), []byte{0, 0, 16, 0}) // a million GTIDs that are not there
	f.Fuzz(func(t *testing.T, kind byte, body []byte) {
		defer bounded(t, len(body))()
		var set gtidSet
		if kind != taggedGTIDEvent {
			set = previousGTIDs(&event{kind: kind, body: body})
		} else if text, err := taggedGTID(body); err == nil {
			set = parseGTIDs(text, false)
		}
		if set == nil || set.IsEmpty() {
			return
		}
		_, isMaria := set.(mariaSet)
		copies := []gtidSet{set.Clone(), parseGTIDs(set.String(), isMaria)}
		if !isMaria {
			copies = append(copies, decodeMySQLSet(set.Encode()))
		}
		for i, other := range copies {
			if other == nil || !other.Equal(set) {
				t.Errorf("copy %d of the set %q is %q", i, set, other)
			}
		}
	})
}

// FuzzDDL applies any statement to any table. The result must be a valid table, and its changes must lead a target to the same columns.
func FuzzDDL(f *testing.F) {
	const usual = "CREATE TABLE t (id int PRIMARY KEY, a int UNIQUE, b text, d decimal(5,2), e enum('a','b'), n int, v varchar(5), KEY k (n, v(2)))"
	isNew := firstTime()
	db := offline(f, false)
	tapedLogs(func(mariadb bool, events []*event) {
		for _, e := range events {
			if e.kind != queryEvent {
				continue
			}
			switch q, err := db.queryOf(canceled(), e, false); {
			case err != nil, len(q.text) > maxSeed, !isNew(q.text):
			case strings.HasPrefix(q.text, "CREATE TABLE"):
				f.Add(mariadb, q.sqlMode, q.text, "ALTER TABLE t CHANGE id n bigint, CONVERT TO CHARSET latin1")
			default:
				f.Add(mariadb, q.sqlMode, usual, q.text)
			}
		}
	})
	f.Fuzz(func(t *testing.T, mariadb bool, sqlMode uint64, create, alter string) {
		defer bounded(t, len(create)+len(alter))()
		db := offline(t, mariadb)
		before := emptyTable("t")
		for _, text := range []string{create, alter} {
			st := db.parse(loggedQuery{text: strings.ToValidUTF8(text, "?"), database: "shop", sqlMode: sqlMode})
			st.nameAfter(before.Path, before.Path)
			db.redefines(st, before.Path, "e")
			d, a := definitionOf(before), db.alterationOf(st)
			a.applyToForeignKeys("t", nil)
			if a.apply(d) != nil {
				return
			}
			after := d.schema(before)
			checkDefinition(t, d, after)
			changes, _ := d.changes(before, after)
			same(t, "the columns of a target", namesAfter(t, before.Names(), changes), slices.Sorted(slices.Values(after.Names()))...)
			before = after
		}
	})
}

func checkDefinition(t *testing.T, d *definition, s *record.Schema) {
	for i, c := range d.columns {
		equal(t, "the first column with the name "+c.Name, d.find(c.Name), i)
	}
	for _, x := range d.indexes {
		for _, name := range x.names() {
			equal(t, "the table has the indexed column "+name, s.Index(name) >= 0, true)
		}
	}
	_, err := json.Marshal(s)
	check(t, err)
	again := definitionOf(s)
	if changes, effect := again.changes(s, again.schema(s)); changes != nil || effect != 0 {
		t.Errorf("without a statement, the table has the changes %v and the effect %d", changes, effect)
	}
}

// namesAfter applies changes one by one, and returns the sorted names.
func namesAfter(t *testing.T, names []string, changes []record.ColumnChange) []string {
	for _, c := range changes {
		if c.Kind != record.AddColumn {
			equal(t, "the target has the changed column "+c.OldName, slices.Contains(names, c.OldName), true)
			names = slices.DeleteFunc(names, func(name string) bool { return name == c.OldName })
		}
		if c.Kind != record.DropColumn {
			equal(t, "the target already has the new column "+c.Column.Name, slices.Contains(names, c.Column.Name), false)
			names = append(names, c.Column.Name)
		}
	}
	return slices.Sorted(slices.Values(names))
}
