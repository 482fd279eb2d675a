package task

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/record"
)

// simulatedDatabase has tables in memory and a log of their changes. As in real databases, a transaction appears in the log before
// others see it, and keeps its rows locked until then. Without oldValues, the log has only the keys of old rows.
type simulatedDatabase struct {
	oldValues bool        // otherwise, columns are also added while tables are copied, after which some changes come twice
	broken    func() bool // whether the connection to the log breaks
	mutant    mutant

	mu        sync.Mutex
	random    *rand.Rand
	schemas   []*record.Schema
	rows      []map[int64]values // of each table, as others see them
	locked    map[rowKey]bool
	log       []transactionLog
	visible   map[uint64]bool // transactions
	moved     chan struct{}   // closed when log or visible changes
	next      uint64
	snapshots []map[uint64]bool
	reading   []int // number of snapshots that read each table, which no schema change may disturb
	altered   int
	passed    bool     // the log has been read up to the snapshots
	added     []string // tables that the job is about to read, with the columns that its plan has found
}

// mutant is a mistake that the simulation must find.
type mutant string

const (
	marksByPosition mutant = "a snapshot is taken to have what stands in the log before it"
	movedAsOne      mutant = "a moved row is judged by its old key alone"
	noHandover      mutant = "the log begins before the tables are written"
)

type values map[string]int64 // by column; null if absent

type rowKey struct {
	table int
	id    int64
}

type transactionLog struct {
	number  uint64
	changes []rowChange
}

type rowChange struct {
	table         int
	schema        *record.Schema
	before, after values
}

func newDatabase(random *rand.Rand, tables ...string) *simulatedDatabase {
	d := &simulatedDatabase{random: random, locked: map[rowKey]bool{}, visible: map[uint64]bool{}, moved: make(chan struct{}), oldValues: true}
	for _, name := range tables {
		d.create(name)
	}
	return d
}

func (d *simulatedDatabase) create(name string) {
	s := table(name).WithColumns([]record.Column{{Name: "id", Type: record.Of(record.BigInt), NotNull: true}, {Name: "v", Type: record.Of(record.BigInt)}})
	rows := map[int64]values{}
	for range 60 {
		id := d.random.Int64N(100)
		rows[id] = values{"id": id, "v": d.random.Int64N(1000)}
	}
	d.schemas = append(d.schemas, s)
	d.rows = append(d.rows, rows)
	d.reading = append(d.reading, 0)
}

// tell wakes those who wait for a transaction. d.mu is held.
func (d *simulatedDatabase) tell() {
	close(d.moved)
	d.moved = make(chan struct{})
}

// takes lets less than a number of milliseconds pass. The simulation runs in the fake time of synctest, so nobody waits.
func (d *simulatedDatabase) takes(most int) {
	<-time.After(time.Duration(d.number(most)) * time.Millisecond)
}

// change runs one transaction, which may take some time.
func (d *simulatedDatabase) change() {
	d.mu.Lock()
	d.next++
	t := transactionLog{number: d.next}
	own := map[rowKey]values{} // what the transaction has made of its rows; nil if deleted
	for range 1 + d.random.IntN(6) {
		d.mu.Unlock()
		d.takes(4)
		d.mu.Lock()
		d.changeRow(&t, own)
	}
	if d.random.IntN(10) > 0 { // else it is rolled back
		d.log = append(d.log, t)
		d.tell()
		if d.random.IntN(3) == 0 { // others see it later, and perhaps those after it in the log before it
			d.mu.Unlock()
			d.takes(30)
			d.mu.Lock()
		}
		d.visible[t.number] = true
		d.tell()
		for k, row := range own {
			delete(d.rows[k.table], k.id)
			if row != nil {
				d.rows[k.table][k.id] = row
			}
		}
	}
	for k := range own {
		delete(d.locked, k)
	}
	d.mu.Unlock()
}

// changeRow inserts, updates, moves or deletes a row. d.mu is held.
func (d *simulatedDatabase) changeRow(t *transactionLog, own map[rowKey]values) {
	lock := func(k rowKey) (values, bool) {
		if _, mine := own[k]; !mine && d.locked[k] {
			return nil, false
		} else if !mine {
			d.locked[k], own[k] = true, d.rows[k.table][k.id]
		}
		return own[k], true
	}
	n := d.random.IntN(len(d.schemas))
	k := rowKey{n, d.random.Int64N(100)}
	before, ok := lock(k)
	if !ok {
		return
	}
	c := rowChange{table: n, schema: d.schemas[n], before: before}
	switch action := d.random.IntN(6); {
	case before == nil || action > 1:
		c.after = values{"id": k.id}
		for _, column := range c.schema.Columns[1:] {
			c.after[column.Name] = d.random.Int64N(1000)
		}
	case action == 1: // the key changes
		to := rowKey{n, d.random.Int64N(100)}
		if there, ok := lock(to); !ok || there != nil {
			return
		}
		c.after = maps.Clone(before)
		c.after["id"] = to.id
		own[to] = c.after
	}
	own[k] = c.after
	if c.after != nil && c.after["id"] != k.id {
		own[k] = nil
	}
	t.changes = append(t.changes, c)
}

// alter adds or drops a column, if nobody uses the table.
func (d *simulatedDatabase) alter() {
	d.mu.Lock()
	defer d.mu.Unlock()
	n := d.random.IntN(len(d.schemas))
	for k := range d.locked {
		if k.table == n {
			return
		}
	}
	if d.reading[n] > 0 || (d.oldValues && (!d.passed || slices.Contains(d.added, d.schemas[n].Table()))) {
		return
	}
	columns := slices.Clone(d.schemas[n].Columns)
	if d.passed && (len(columns) > 3 || (len(columns) == 3 && d.random.IntN(2) == 0)) {
		for id, row := range d.rows[n] {
			row = maps.Clone(row)
			delete(row, columns[2].Name)
			d.rows[n][id] = row
		}
		columns = slices.Delete(columns, 2, 3)
	} else {
		d.altered++
		columns = append(columns, record.Column{Name: fmt.Sprint("c", d.altered), Type: record.Of(record.BigInt)})
	}
	d.schemas[n] = d.schemas[n].WithColumns(columns)
}

// snapshot returns the number of a new snapshot, and the rows of a table that it sees.
func (d *simulatedDatabase) snapshot(n int) (string, []values) {
	d.mu.Lock()
	defer d.mu.Unlock()
	seen := maps.Clone(d.visible)
	if d.mutant == marksByPosition {
		for _, t := range d.log {
			seen[t.number] = true
		}
	}
	d.snapshots = append(d.snapshots, seen)
	d.reading[n]++
	var rows []values
	for _, id := range slices.Sorted(maps.Keys(d.rows[n])) {
		rows = append(rows, d.rows[n][id])
	}
	return strconv.Itoa(len(d.snapshots) - 1), rows
}

func (d *simulatedDatabase) release(n int) {
	d.mu.Lock()
	d.reading[n]--
	d.mu.Unlock()
}

// What follows implements cdc.Database. An offset is the number of transactions before it.

func number(o cdc.Offset) int {
	n, err := strconv.Atoi(string(o))
	if err != nil {
		panic(err)
	}
	return n
}

// Prepare waits until everything before the returned offset can be seen in snapshots, as the creation of a replication slot does.
func (d *simulatedDatabase) Prepare(ctx context.Context, _ []*record.Schema) (cdc.Offset, error) {
	d.mu.Lock()
	d.passed = false
	d.mu.Unlock()
	end, err := d.End(ctx)
	for err == nil {
		d.mu.Lock()
		hidden := slices.ContainsFunc(d.log[:number(end)], func(t transactionLog) bool { return !d.visible[t.number] })
		moved := d.moved
		d.mu.Unlock()
		if !hidden {
			break
		}
		select {
		case <-moved:
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	return end, err
}

func (d *simulatedDatabase) End(context.Context) (cdc.Offset, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return cdc.Offset(strconv.Itoa(len(d.log))), nil
}

func (d *simulatedDatabase) Reached(at, end cdc.Offset) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.passed = d.passed || number(at) >= number(end)
	return number(at) >= number(end)
}

func (d *simulatedDatabase) Exact() bool { return true }

func (d *simulatedDatabase) Contains(snapshot string) (func(*cdc.Transaction) bool, error) {
	n, err := strconv.Atoi(snapshot)
	if err != nil {
		return nil, err
	}
	return func(t *cdc.Transaction) bool {
		d.mu.Lock()
		defer d.mu.Unlock()
		return d.snapshots[n][t.Number]
	}, nil
}

// simulatedLog is a connection to the log.
type simulatedLog struct {
	d      *simulatedDatabase
	at     int
	told   int // the offset of the newest Commit or Idle
	tables []*record.Schema
	events []*cdc.Event
	moved  map[string]string // see simulatedDecoder
}

func (d *simulatedDatabase) Open(_ context.Context, from cdc.Offset, tables []*record.Schema) (cdc.Log, error) {
	keepalive := []*cdc.Event{{Kind: cdc.Idle, Offset: from}} // it may precede a transaction of which the job has read a part
	return &simulatedLog{d: d, at: number(from), told: number(from), tables: slices.Clone(tables), moved: map[string]string{}, events: keepalive}, nil
}

func (l *simulatedLog) Confirm(cdc.Offset) {}
func (l *simulatedLog) Close() error       { return nil }

func (l *simulatedLog) Next(ctx context.Context, wait time.Duration) (*cdc.Event, error) {
	if l.d.broken != nil && l.d.broken() {
		return nil, errors.New("the connection is broken")
	}
	over := time.After(wait)
	for {
		if len(l.events) > 0 {
			e := l.events[0]
			l.events = l.events[1:]
			clear(l.moved)
			if l.d.mutant == movedAsOne && e.Before != nil && e.After != nil {
				l.moved[string(e.After[0])] = string(e.Before[0])
			}
			return e, nil
		}
		l.d.mu.Lock()
		moved := l.d.moved
		l.d.mu.Unlock()
		if l.read() {
			continue
		}
		select {
		case <-moved:
		case <-over:
			if l.told == l.at {
				return nil, nil
			}
			l.told = l.at // as a keepalive message does
			return &cdc.Event{Kind: cdc.Idle, Offset: cdc.Offset(strconv.Itoa(l.at))}, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// read appends the events of the next transaction, which may have none for the job. It returns false at the end of the log.
func (l *simulatedLog) read() bool {
	l.d.mu.Lock()
	defer l.d.mu.Unlock()
	if l.at >= len(l.d.log) {
		return false
	}
	t := l.d.log[l.at]
	begin := cdc.Offset(strconv.Itoa(l.at))
	l.at++
	end := cdc.Offset(strconv.Itoa(l.at))
	for _, c := range t.changes {
		n := slices.IndexFunc(l.tables, func(s *record.Schema) bool { return s.Table() == c.schema.Table() })
		if n < 0 {
			continue
		}
		if len(l.events) == 0 {
			l.events = append(l.events, &cdc.Event{Kind: cdc.Begin, Transaction: cdc.Transaction{Number: t.number, At: begin, Time: time.Now()}})
		}
		if !l.tables[n].SameRow(c.schema) {
			l.tables[n] = c.schema
			l.events = append(l.events, &cdc.Event{Kind: cdc.Columns, Table: n, Schema: c.schema})
		}
		l.events = append(l.events, l.event(n, c))
	}
	if len(l.events) > 0 {
		l.events = append(l.events, &cdc.Event{Kind: cdc.Commit, Offset: end})
		l.told = l.at
	} else if l.at%3 == 0 {
		l.events = append(l.events, &cdc.Event{Kind: cdc.Idle, Offset: end})
		l.told = l.at
	}
	return true
}

func (l *simulatedLog) event(n int, c rowChange) *cdc.Event {
	text := func(row values, all bool) [][]byte {
		out := make([][]byte, len(c.schema.Columns))
		for i, column := range c.schema.Columns {
			if v, ok := row[column.Name]; ok && (all || i == 0) {
				out[i] = strconv.AppendInt(nil, v, 10)
			}
		}
		return out
	}
	e := &cdc.Event{Table: n}
	switch full := l.d.oldValues; {
	case c.before == nil:
		e.Kind, e.After = cdc.Insert, text(c.after, true)
	case c.after == nil:
		e.Kind, e.Before = cdc.Delete, text(c.before, full)
	default:
		e.Kind, e.After = cdc.Update, text(c.after, true)
		if full || c.before["id"] != c.after["id"] {
			e.Before = text(c.before, full)
		}
	}
	return e
}

// simulatedDecoder builds columns of numbers.
type simulatedDecoder struct {
	*array.RecordBuilder
	moved map[string]string // old keys by new ones, see movedAsOne
}

func (l *simulatedLog) Decoder(n int) (cdc.Decoder, error) {
	return simulatedDecoder{array.NewRecordBuilder(memory.DefaultAllocator, l.tables[n].Arrow()), l.moved}, nil
}

func (d simulatedDecoder) Add(row [][]byte) error {
	if len(row) != len(d.Fields()) {
		panic(fmt.Sprintf("a row of %d columns, not %d", len(row), len(d.Fields())))
	}
	for i, v := range row {
		b := d.Field(i).(*array.Int64Builder)
		if v == nil {
			b.AppendNull()
			continue
		}
		n, err := strconv.ParseInt(string(v), 10, 64)
		if err != nil {
			return err
		}
		b.Append(n)
	}
	return nil
}

func (d simulatedDecoder) Key(_ int, v []byte) any {
	if old := d.moved[string(v)]; old != "" {
		v = []byte(old)
	}
	n, err := strconv.ParseInt(string(v), 10, 64)
	if err != nil {
		panic(err)
	}
	return n
}

func (d simulatedDecoder) Build() arrow.RecordBatch    { return d.NewRecordBatch() }
func (d simulatedDecoder) Text(_ int, v []byte) string { return string(v) }
