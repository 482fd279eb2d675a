//go:build cdc

package mysqlcdc

import (
	"fmt"
	"strings"
	"time"

	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/framework/cdc"
	"seikan/engine/record"
)

// recording notes where statements end in the log, so that a test can read it much later.
type recording struct {
	s      *server
	db     *database
	tables []*record.Schema // as of from
	from   cdc.Offset
	ends   []cdc.Offset
}

func (s *server) record(tables ...string) *recording {
	r := &recording{s: s, db: s.database()}
	for _, name := range tables {
		r.tables = append(r.tables, r.describe(name))
	}
	r.from = r.end()
	return r
}

func (r *recording) describe(table string) *record.Schema {
	r.s.t.Helper()
	schema, err := r.db.describe(r.s.t.Context(), record.TablePath{Database: r.s.name, Table: table})
	if err != nil {
		r.s.t.Fatal(err)
	}
	return schema
}

func (r *recording) end() cdc.Offset {
	file, pos := r.s.position()
	return offset{file: file, pos: uint64(pos), server: r.db.server()}.text()
}

// step runs statements.
func (r *recording) step(statements string) {
	r.s.t.Helper()
	r.s.exec(statements)
	r.ends = append(r.ends, r.end())
}

// read returns the events of each step as text, and the definitions after it. Like a job, it opens the log again after each Columns event.
func (r *recording) read() (events []string, tables [][]*record.Schema, err error) {
	ctx := r.s.t.Context()
	at := r.from
	now := append([]*record.Schema{}, r.tables...)
	var l cdc.Log
	defer func() {
		if l != nil {
			_ = l.Close()
		}
	}()
	var step []string
	// Each step has its own time, because some of them search the whole log, which the other tests of the server fill.
	deadline := time.Now().Add(wait.Timeout)
	reach := func(place cdc.Offset) {
		for len(events) < len(r.ends) && r.db.Reached(place, r.ends[len(events)]) {
			events = append(events, strings.Join(step, ", "))
			tables = append(tables, append([]*record.Schema{}, now...))
			step = nil
			deadline = time.Now().Add(wait.Timeout)
		}
	}
	for len(events) < len(r.ends) {
		if time.Now().After(deadline) {
			return events, tables, fmt.Errorf("%s the log reaches %s; it is at %s", wait.TimedOut, r.ends[len(events)], at)
		}
		if l == nil {
			if l, err = r.db.Open(ctx, at, now); err != nil {
				return events, tables, err
			}
		}
		e, err := l.Next(ctx, 10*time.Millisecond)
		switch {
		case err != nil:
			return events, tables, err
		case e == nil:
			continue
		case e.Kind == cdc.Begin:
			reach(e.Transaction.At)
		case e.Kind != cdc.Commit && e.Kind != cdc.Idle:
			if text := eventText(e, now); len(step) == 0 || step[len(step)-1] != text {
				step = append(step, text)
			}
		}
		if e.Kind == cdc.Columns {
			now[e.Table] = e.Schema
			_, l = l.Close(), nil
		}
		if e.Offset != "" {
			at = e.Offset
			reach(at)
		}
	}
	return events, tables, nil
}

// eventText returns an event as in "t columns +a ~b a>c -d rewrites".
func eventText(e *cdc.Event, tables []*record.Schema) string {
	out := tables[e.Table].Path.Table + " " + map[cdc.EventKind]string{cdc.Insert: "insert", cdc.Update: "update", cdc.Delete: "delete",
		cdc.Columns: "columns", cdc.Cleared: "cleared", cdc.Altered: "altered", cdc.Broken: "broken"}[e.Kind]
	for _, c := range e.Changes {
		out += " " + map[record.ChangeKind]string{record.AddColumn: "+", record.DropColumn: "-" + c.OldName, record.ModifyColumn: "~", record.RenameColumn: c.OldName + ">"}[c.Kind] + c.Column.Name
	}
	for i, name := range []string{"rewrites", "adds", "removes", "drops"} {
		if e.Effect&(1<<i) != 0 {
			out += " " + name
		}
	}
	return out
}
