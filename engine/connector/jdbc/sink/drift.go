package sink

import (
	"context"
	"strings"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// An upsert does not show whether it has found its row. So before a transaction, the writer asks for some of the rows that its
// updates and deletes expect. If one is missing, the engine compares the table: see plugin.Task.Suspect.

const (
	probedKeys = 100 // of a table in one transaction
	// The questions may take probeShare of the writer's time, after a burst of probeBurst.
	probeShare = 100
	probeBurst = 250 * time.Millisecond
)

// probeBudget limits the time that a writer spends on the questions. The zero value is full.
type probeBudget struct{ fullAt time.Time }

func (b probeBudget) allows(now time.Time) bool { return b.fullAt.Sub(now) < probeShare*probeBurst }

func (b *probeBudget) spend(began, ended time.Time) {
	if b.fullAt.Before(began) {
		b.fullAt = began
	}
	b.fullAt = b.fullAt.Add(probeShare * ended.Sub(began))
}

// probeRows looks for the rows that the waiting changes expect. It must not run in a transaction, which an invalid key would abort.
func (w *writer) probeRows(ctx context.Context) {
	if w.task.Suspect == nil {
		return
	}
	for i := range w.waiting {
		t := w.waiting[(i+w.probes)%len(w.waiting)] // each table gets its turn
		began := time.Now()
		if !w.probeBudget.allows(began) {
			break
		}
		lacksRow, err := t.lacksExpectedRow(ctx)
		if err != nil { // the transaction meets the same error, and handles it
			w.task.Log.Debug("cannot look for the rows that changes expect", "table", t.s.Input.Table(), "error", err)
			break
		}
		if lacksRow {
			w.task.Suspect(t.s.Input.Table())
		}
		w.probeBudget.spend(began, time.Now())
	}
	w.probes++
}

// lacksExpectedRow reports whether the table lacks one of the first rows that the pending changes update or delete.
func (w *tableWriter) lacksExpectedRow(ctx context.Context) (bool, error) {
	if len(w.s.Keys) == 0 || w.s.own != nil || w.s.matchesRows() || w.stages() || w.held {
		return false, nil
	}
	args, keys, err := w.expectedKeys()
	if err != nil || keys == 0 {
		return false, err
	}
	conditions := make([]string, keys)
	for k := range conditions {
		terms := dialect.QuoteAll(w.d, w.s.Names(w.s.Keys))
		for i, name := range terms {
			terms[i] = name + " = " + w.d.Parameter(k*len(terms)+i+1)
		}
		conditions[k] = "(" + strings.Join(terms, " AND ") + ")"
	}
	var found int
	err = w.conn.QueryRowContext(ctx, "SELECT COUNT(*) FROM "+w.s.Rows()+" WHERE "+strings.Join(conditions, " OR "), args...).Scan(&found)
	return found < keys, err
}

// expectedKeys returns the values of some keys whose first pending change needs a row, and their number.
func (w *tableWriter) expectedKeys() (args []any, keys int, _ error) {
	seen := map[string]bool{}
	for _, b := range w.pending {
		cells, err := w.cells(b, w.s.Keys)
		if err != nil || !b.Consistent {
			return args, keys, err
		}
		keyOf := dialect.Keyer(b, w.s.Keys)
		for row := range b.Rows() {
			if keys == probedKeys || len(seen) == 10*probedKeys {
				return args, keys, nil
			}
			key, isWhole := keyOf(nil, row)
			isFirst := isWhole && !seen[string(key)]
			seen[string(key)] = true
			if note := b.Note(row); !isFirst || b.Kind(row) == record.Insert || note.MayBeAbsent || (note.Moved && b.Kind(row) == record.UpdateAfter) {
				continue
			}
			if values, valid := w.keyArguments(cells, b, row); valid {
				args = append(args, values...)
				keys++
			}
		}
	}
	return args, keys, nil
}
