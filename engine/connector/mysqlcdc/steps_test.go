package mysqlcdc

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/retry"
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
			at = e.Transaction.At // whether an Idle event has said so depends on timing
			reach(at)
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
		cdc.Columns: "columns", cdc.Cleared: "cleared", cdc.Altered: "altered", cdc.Broken: "broken", cdc.Cascaded: "cascaded"}[e.Kind]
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

// catchUp visits the events up to the end of the log, and moves the recording there.
func (r *recording) catchUp(visit func(l *log, e *cdc.Event)) error {
	end := r.end()
	l, err := r.db.Open(r.s.t.Context(), r.from, r.tables)
	if err != nil {
		return err
	}
	defer l.Close()
	for {
		e, err := l.Next(r.s.t.Context(), time.Millisecond) // it fails when the heartbeats stop
		if err != nil {
			return err
		}
		if e == nil {
			continue
		}
		visit(l.(*log), e)
		if e.Kind == cdc.Columns {
			r.tables[e.Table] = e.Schema
		} else if r.db.Reached(e.Offset, end) {
			r.from = e.Offset
			return nil
		}
	}
}

// yields runs statements, and compares their events. Braces are the limits of a transaction, and parentheses have a row.
func (r *recording) yields(statements, want string) {
	t := r.s.t
	t.Helper()
	r.s.exec(statements)
	var got []string
	open := false
	check(t, r.catchUp(func(l *log, e *cdc.Event) {
		switch e.Kind {
		case cdc.Begin, cdc.Commit:
			open = e.Kind == cdc.Begin
			got = append(got, map[bool]string{true: "{", false: "}"}[open])
		case cdc.Idle:
			equal(t, "a position is inside a transaction", open, false)
		default:
			got = append(got, eventText(e, r.tables)+rowsText(t, l, e))
		}
	}))
	equal(t, "the events of "+statements, strings.Join(got, " "), want)
}

func rowsText(t testing.TB, l *log, e *cdc.Event) (text string) {
	d, err := l.Decoder(e.Table)
	check(t, err)
	defer d.Release()
	for _, row := range [][][]byte{e.Before, e.After} {
		var values []string
		for i, raw := range row {
			values = append(values, fmt.Sprintf("%.30s", d.Text(i, raw)))
		}
		if row != nil {
			text += "(" + strings.Join(values, ",") + ")"
		}
	}
	if e.Unchecked {
		text += " unchecked"
	}
	return text
}

// loses runs statements that must break a table once, for a reason.
func (r *recording) loses(statements, reason string) {
	r.s.t.Helper()
	r.s.exec(statements)
	var causes []error
	check(r.s.t, r.catchUp(func(_ *log, e *cdc.Event) {
		if e.Kind == cdc.Broken || e.Before != nil || e.After != nil {
			causes = append(causes, e.Err)
		}
	}))
	if len(causes) != 1 || !strings.Contains(fmt.Sprint(causes[0]), reason) {
		r.s.t.Errorf("%s: the events have the errors %v, want one with %q", statements, causes, reason)
	}
}

// stops runs statements after which the log cannot be followed, and moves the recording behind them.
func (r *recording) stops(statements, reason string) {
	r.s.t.Helper()
	r.s.exec(statements)
	wantPermanent(r.s.t, r.catchUp(func(*log, *cdc.Event) {}), reason)
	r.from = r.end()
}

func wantPermanent(t testing.TB, err error, reason string) {
	t.Helper()
	if !retry.IsPermanent(err) || !strings.Contains(err.Error(), reason) {
		t.Errorf("got the error %v, want a permanent one with %q", err, reason)
	}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal[T comparable](t testing.TB, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s:\n got %+v\nwant %+v", what, got, want)
	}
}
