package query

import (
	"encoding/json"
	"errors"
	"io"
	"strings"
	"sync"
)

// worker runs queries, one after the other.
type worker struct {
	out io.Writer
	db  map[Dialect]*database
	// limitMemory limits the memory of this process; nil: it is not a worker's own.
	limitMemory func(bytes int64) error

	mu      sync.Mutex
	running uint64          // the request that runs; 0: none
	stop    chan<- struct{} // ends it
	closed  bool
}

// serve runs the queries that in asks for, until it ends, and answers on out.
func serve(in io.Reader, out io.Writer, limitMemory func(int64) error) error {
	w := &worker{out: out, db: map[Dialect]*database{}, limitMemory: limitMemory}
	requests := make(chan request)
	go w.read(in, requests)
	var err error
	for r := range requests {
		if err == nil {
			err = w.answer(r)
		}
	}
	for _, d := range w.db {
		err = errors.Join(err, d.close())
	}
	return err
}

// read reads requests while a query runs, so that it can be canceled.
func (w *worker) read(in io.Reader, to chan<- request) {
	defer close(to)
	for {
		kind, payload, err := readFrame(in)
		if err != nil {
			w.cancel(0)
			return
		}
		var r request
		if err := json.Unmarshal(payload, &r); err != nil {
			w.cancel(0)
			return
		}
		if kind == frameCancel {
			w.cancel(r.ID)
			continue
		}
		to <- r
	}
}

// cancel ends a request if it still runs; 0 ends any.
func (w *worker) cancel(id uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.closed = w.closed || id == 0
	if w.stop != nil && (id == 0 || id == w.running) {
		close(w.stop)
		w.stop = nil
	}
}

func (w *worker) answer(r request) error {
	stop := make(chan struct{})
	w.mu.Lock()
	w.running, w.stop = r.ID, stop
	if w.closed {
		close(stop)
		w.stop = nil
	}
	w.mu.Unlock()
	defer func() {
		w.mu.Lock()
		w.running, w.stop = 0, nil
		w.mu.Unlock()
	}()

	a := &answer{out: w.out, frame: newFrame(frameRows), limits: r.Limits}
	err := w.run(r, a, stop)
	if err == nil {
		err = a.flush()
	}
	if a.lost != nil {
		return a.lost
	}
	last := end{Truncated: a.truncated}
	if err != nil && !errors.As(err, &last.Err) {
		last.Broken = err.Error()
	}
	return writeJSON(w.out, frameEnd, last)
}

func (w *worker) run(r request, a *answer, stop <-chan struct{}) error {
	d := w.db[r.Dialect]
	if d != nil && d.stale(r.File) {
		delete(w.db, r.Dialect)
		if err := d.close(); err != nil {
			return err
		}
		d = nil
	}
	if d == nil {
		var err error
		if d, err = openDatabase(r.File, r.Dialect); err != nil {
			return err
		}
		w.db[r.Dialect] = d
	}
	if w.limitMemory != nil {
		if err := w.limitMemory(r.Limits.Memory); err != nil {
			return err
		}
	}
	return d.answer(r, a, stop)
}

// answer runs the request in a transaction, so that its rows are as old as AsOf says.
func (d *database) answer(r request, a *answer, stop <-chan struct{}) (err error) {
	if _, err := d.own("BEGIN"); err != nil {
		return err
	}
	defer func() {
		if _, e := d.own("COMMIT"); err == nil {
			err = e
		}
	}()
	if a.head.AsOf, err = d.own("SELECT snapshot_ms FROM schema_info"); err != nil {
		if known := (*Error)(nil); errors.As(err, &known) && known.Code == BadSQL { // the file is being created
			return errNotReady
		}
		return err
	}
	watch := watchQuery(d, r.Limits.Time, stop)
	err = d.query(r, a, watch)
	if why := watch.end(); why != nil && err != nil {
		return why
	}
	return err
}

func (d *database) query(r request, a *answer, watch *watch) error {
	d.guard.begin()
	d.guard.withoutRows = r.WithoutRows
	args, err := readValues(r.Args, len(r.Names))
	if err != nil {
		return err
	}
	text := r.SQL
	if rewrite := dialects[r.Dialect].Rewrite; rewrite != nil {
		text = rewrite(text, args)
	}
	s, err := d.prepare(text)
	if known, ok := errors.AsType[*Error](err); ok && known.Offset >= 0 && !strings.HasPrefix(r.SQL, text[:min(known.Offset, len(text))]) {
		known.Offset = max(0, known.Offset+len(r.SQL)-len(text)) // it follows what was rewritten
	}
	if err != nil {
		return err
	}
	defer s.close()
	if !s.readsOnly() {
		return errReadOnly
	}
	names := s.names() // the checks would appear in them
	if checked := d.prepareChecked(text); checked != nil {
		defer checked.close()
		s = checked
	}
	if err := s.bind(args, r.Names); err != nil {
		return err
	}
	a.begin(names, d.guard.kinds)
	for {
		more, err := s.step()
		if err == nil && watch.stopped() {
			err = errInterrupted
		}
		if err != nil || !more {
			return err
		}
		if done, err := a.add(s); done || err != nil {
			return err
		}
	}
}

func readValues(from []byte, n int) (out []any, err error) {
	rest := values(from)
	for range n {
		v, err := rest.next()
		if err != nil {
			return nil, err
		}
		out = append(out, v)
	}
	return out, nil
}
