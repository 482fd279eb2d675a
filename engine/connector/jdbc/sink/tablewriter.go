package sink

import (
	"cmp"
	"database/sql/driver"
	"errors"
	"slices"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/fold"
)

// tableWriter writes the rows of one table, inside the transactions of its writer.
type tableWriter struct {
	*session
	s          *sink   // of the table that gets the rows, which may be the staging table
	stager     *stager // nil if no old rows are replaced
	pass       int     // of the last rows
	swapped    *sink   // of the table itself while s is that of a swap, see swap.go; else nil
	described  bool    // s is adapted to the table's definition
	narrow     []*narrowColumn
	inspect    dialect.Inspect // see inspectPending
	keysDated  bool            // checkMisreadKeys has passed
	statements map[string]*prepared
	bulk       dialect.BulkTable // see bulkTable
	bulkOf     *sink             // for which bulk was made
	keys       keyRecorder

	shifts   []shift        // that the writer corrects, see instants.go
	shiftsOf *record.Schema // the input for which they were found

	alterations   []alteration // see alterations.go
	alterationsOf *sink        // for which they were found
	inserted      *sink        // see findInserted

	routingRead    time.Time // see refreshRouting
	doubtedColumns []string  // that doubtSpellings has examined for the report

	tableRelations
	held   bool         // s is the table of held rows, see heldrows.go
	holder *tableWriter // writes the held rows of change data capture, see heldrows_changes.go; or nil

	mayDeferKey        bool  // see deferred_key.go
	keysGuessed        bool  // see guessKnownKeys
	loggedDisplacement bool  // see displace
	uncommitted        int64 // rows in the finished steps of session.long

	// These last until the commit.
	pending    []*record.Batch // the buffered rows; while a step is written, only those of the step
	rows       int             // number of buffered rows
	changes    bool            // their order matters, see isChanges
	strategies strategyUses    // see strategy.go
	compared   bool            // see relax
	forUser    []string        // what relax may not run itself
	fold       folding

	// These last for one attempt.
	rejected    []plugin.DirtyRow
	collisions  []collision     // see uniqueconflict.go
	run         []int           // consecutive rows for the same kind of statement
	inserts     []dialect.Piece // rows to insert, of several batches
	result      driver.Result   // of the last prepared statement; nil if it has failed
	isUnchecked bool            // see unchecked
	lacksRow    bool            // a change has not found its row
}

// stages reports whether the job replaces the table's old rows, so that new ones may go to a staging table.
func (w *tableWriter) stages() bool { return w.stager != nil }

// target returns the sink of the table itself, even while rows are staged.
func (w *tableWriter) target() *sink {
	if w.stages() {
		return w.stager.table
	}
	return cmp.Or(w.swapped, w.s)
}

// update replaces the sinks of the table and of its staging table by what f makes of them.
func (w *tableWriter) update(f func(s *sink) (*sink, error)) error {
	after, err := f(w.target())
	if err != nil {
		return err
	}
	if g := w.stager; g != nil {
		staged := w.s == g.staging
		g.table = after
		g.staging = after.staging(w.task.JobID)
		if staged {
			after = g.staging
		}
	}
	if w.swapped != nil {
		w.swapped = after
		after = after.swapTable(w.task.JobID, w.pass)
	}
	return w.writeTo(after)
}

// adapt applies the definition of the table. info is nil if the table does not exist, or if the sink recreates it.
func (w *tableWriter) adapt(info *dialect.TableInfo) error {
	if err := w.target().checkZone(w.conn, info); err != nil {
		return err
	}
	wasUnknown := w.s.Info == nil
	err := w.setInfo(info)
	if wasUnknown { // add could not check these rows
		for _, b := range w.pending {
			w.s.reportEscapes(b, w.task.Report)
		}
	}
	w.described = true
	w.routingRead = time.Now()
	w.alterationsOf = nil
	w.narrow = w.s.narrowColumns(info)
	if w.holder != nil {
		err = errors.Join(err, w.holder.closeStatements())
		w.holder = w.newHolder()
	}
	return err
}

// setInfo gives the sink the definition, and leaves out the columns that the table does not let a job set.
func (w *tableWriter) setInfo(info *dialect.TableInfo) error {
	if info == nil {
		return nil
	}
	return w.update(func(s *sink) (*sink, error) { return s.withInfo(info), nil })
}

func (s *sink) withInfo(info *dialect.TableInfo) *sink {
	out := *s
	out.Info = info
	out.Computed = nil
	for i, name := range s.Columns {
		if slices.ContainsFunc(info.Generated, func(g string) bool { return s.Dialect.SameName(g, name) }) {
			out.Computed = append(out.Computed, i)
		}
	}
	return &out
}

// writeTo changes the table. Prepared statements name the old one.
func (w *tableWriter) writeTo(s *sink) error {
	if w.s == s {
		return nil
	}
	w.s = s
	return w.closeStatements()
}

// closeStatements frees what the table holds on the connection, and its buffers. They are made again when rows come.
func (w *tableWriter) closeStatements() (err error) {
	for _, p := range w.statements {
		err = errors.Join(err, p.stmt.Close())
	}
	if w.holder != nil {
		err = errors.Join(err, w.holder.closeStatements())
	}
	w.statements = nil
	w.bulk = nil
	w.bulkOf = nil
	w.run = nil
	w.inserts = nil
	w.fold.folder = fold.Batches{}
	return errors.Join(err, w.forgetKeys())
}

// committed ends the table's part of a transaction.
func (w *tableWriter) committed() {
	w.reportCommitted()
	if w.long != nil {
		w.uncommitted += int64(w.rows)
	}
	w.resetStrategies()
	w.compared = false
	w.rejected = nil
	clear(w.fold.apart)
	if w.holder != nil {
		w.holder.committed()
	}
	if g := w.stager; g != nil && w.s == g.staging {
		g.created = true
		g.rows = true
	}
	w.release()
}

// release drops the buffered rows.
func (w *tableWriter) release() {
	for _, b := range w.pending {
		b.Release()
	}
	w.pending = nil
	w.rows = 0
	w.changes = false
}
