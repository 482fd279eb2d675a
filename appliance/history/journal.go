package history

import (
	"sync"
	"time"

	"seikan/db/views"
)

// Journal has what this node has recorded in the last minutes, for the nodes that keep the history.
type Journal struct {
	Life string // new with each start of the process

	mu      sync.Mutex
	first   int64 // number of entries[0]
	rows    int   // in all entries
	entries []journalEntry
}

type journalEntry struct {
	at    time.Time
	batch views.Batch
}

const (
	// journalKept is for how long a node can be away and still find everything here.
	journalKept = 15 * time.Minute
	// journalRows is about how many rows an answer has.
	journalRows = 5000
	// undeliveredRows is the size up to which the journal keeps older entries for a holder that lacks them.
	undeliveredRows = 50_000
)

// Cursor is a position in a Journal or a Feed. The zero Cursor is the beginning.
type Cursor struct {
	Life  string `json:"life"`
	After int64  `json:"after"`
}

// JournalPage is a part of a node's journal.
type JournalPage struct {
	Life    string        `json:"life"`
	Last    int64         `json:"last"` // number of the last entry
	Batches []views.Batch `json:"batches,omitempty"`
	More    bool          `json:"more,omitempty"`
}

func (j *Journal) add(b views.Batch, now time.Time) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.first == 0 {
		j.first = 1
	}
	j.entries = append(j.entries, journalEntry{now, b})
	j.rows += sampledRows(b)
}

// trim drops old entries. Those after delivered, which a holder lacks, stay as long as the journal is small.
func (j *Journal) trim(delivered int64, now time.Time) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for len(j.entries) > 0 && now.Sub(j.entries[0].at) > journalKept {
		if j.first > delivered && j.rows <= undeliveredRows {
			return
		}
		j.rows -= sampledRows(j.entries[0].batch)
		j.entries[0] = journalEntry{}
		j.entries = j.entries[1:]
		j.first++
	}
}

func sampledRows(b views.Batch) int {
	rows := 1 + len(b.Tasks) + len(b.Checkpoints)
	for _, m := range b.Measures {
		rows += 1 + len(m.Jobs)
	}
	return rows
}

// Since returns the entries after a cursor.
func (j *Journal) Since(q Cursor) JournalPage {
	j.mu.Lock()
	defer j.mu.Unlock()
	after := q.After
	if q.Life != j.Life || after < j.first-1 {
		after = j.first - 1
	}
	out := JournalPage{Life: j.Life, Last: after}
	rows := 0
	for i := after - j.first + 1; i >= 0 && i < int64(len(j.entries)); i++ {
		if rows > journalRows {
			out.More = true
			break
		}
		b := j.entries[i].batch
		out.Batches, out.Last = append(out.Batches, b), j.first+i
		rows += sampledRows(b)
	}
	return out
}
