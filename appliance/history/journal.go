package history

import (
	"sync"
	"time"

	"seikan/db/views"
)

// Journal has what this node has recorded in the last minutes, for the other nodes to copy.
type Journal struct {
	Life string // new with each start of the process

	mu      sync.Mutex
	first   int64 // number of entries[0]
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
)

// JournalRequest asks for the entries after one that the asking node has; 0 for all.
type JournalRequest struct {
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
	old := 0
	for old < len(j.entries) && now.Sub(j.entries[old].at) > journalKept {
		old++
	}
	if old > 0 {
		j.entries = append([]journalEntry(nil), j.entries[old:]...)
		j.first = j.first + int64(old)
	}
}

// Since answers another node.
func (j *Journal) Since(q JournalRequest) JournalPage {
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
		rows += len(b.Tasks) + 1
		for _, m := range b.Measures {
			rows += len(m.Jobs)
		}
	}
	return out
}
