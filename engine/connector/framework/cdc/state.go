package cdc

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// positionToken is the token of a position in the log: the log continues at Offset, and the first Skip rows there have been read.
type positionToken struct {
	Offset Offset `json:"at"`
	Skip   int64  `json:"skip,omitempty"`
	// Omitted are the tables of the section that have not been delivered completely up to here. See omitted.go.
	Omitted []string `json:"omitted,omitempty"`
	// Cleared are the tables whose TRUNCATE at exactly this place has been read.
	Cleared []string `json:"cleared,omitempty"`
	// AbsentUntil is where the log has removed all rows that were left out as Event.Gone. Until then, the targets lack these rows.
	AbsentUntil Offset `json:"absent_until,omitempty"`
	// Pages is how far the passes have come, by table.
	Pages map[string]passProgress `json:"pages,omitempty"`
	// Options overrides record.Schema.Options of the section's tables, by table. See tableoptions.go.
	Options map[string]map[string]string `json:"options,omitempty"`
	// Sent counts the rows of the section so far that went to owned targets.
	Sent tallies `json:"sent,omitempty"`
	// Incidents lists the incidents of the section so far.
	Incidents []incident `json:"incidents,omitempty"`
	// Next is set at the end of a split, if something changes there.
	Next *endReason `json:"next,omitempty"`
}

// endReason says why a section ends. The zero value only lets the enumerator handle the incidents.
type endReason struct {
	Table     int                   `json:"table"`            // index of the table whose columns change
	Before    *record.Schema        `json:"before,omitempty"` // nil in format 2
	Schema    *record.Schema        `json:"schema,omitempty"`
	Changes   []record.ColumnChange `json:"changes,omitempty"`
	Statement string                `json:"statement,omitempty"`
	SameRow   bool                  `json:"same_row,omitempty"` // names, types and the key stay
	Passed    bool                  `json:"passed,omitempty"`   // the log has passed the snapshots
	Tables    bool                  `json:"tables,omitempty"`   // the job has other tables than before
	Stopped   bool                  `json:"stopped,omitempty"`
	Fixed     bool                  `json:"fixed,omitempty"` // the targets cannot follow schema changes
	// CaughtUp is the attempt whose cutover may begin here. Any other attempt continues to read.
	CaughtUp int64 `json:"caught_up,omitempty"`
}

// section is a stretch of the log. It is stored as the Data of its split.
type section struct {
	From   positionToken    `json:"from"`
	Tables []*record.Schema `json:"tables"` // with their columns at From
	// Kept has the definitions that the targets have, where they differ from Tables.
	Kept map[string]*record.Schema `json:"kept,omitempty"`
	// Holds has what else is known of the tables whose changes wait for approval.
	Holds holds `json:"holds,omitempty"`
	// Changed is the change of columns with which the section begins. The change may have been applied already.
	Changed *endReason `json:"changed,omitempty"`
	// Until is where the log has passed all snapshots. Before, the tables are not as they were at any one moment.
	Until Offset `json:"until,omitempty"`
	// Pieces are the snapshots of each table. They matter up to Until.
	Pieces    map[string]*pieces `json:"pieces,omitempty"`
	Copied    []string           `json:"copied,omitempty"` // for a CascadingLog with Pieces: all tables that were read
	CopyAgain bool               `json:"again,omitempty"`  // the section ends at Until, because tables are stale
	Stop      Offset             `json:"stop,omitempty"`   // where the job ends

	States  tableStates          `json:"states,omitempty"`
	Handled int64                `json:"handled,omitempty"` // the number of the newest request that States reflects
	Actions []record.TableAction `json:"actions,omitempty"`
	// Owned names the append-only tables whose targets the job swaps by itself, see swap.go.
	Owned []string `json:"owned,omitempty"`
	// Brief indicates that the section has no rows, only Changed and Actions. A restart can then repeat both, and no writer
	// is ahead of another.
	Brief bool `json:"brief,omitempty"`
	// Unread indicates that the tables are read after this section, which is the first one.
	Unread bool `json:"unread,omitempty"`
	// Reloaded names these tables instead if the section is a later one, see reload.go.
	Reloaded []string `json:"reloaded,omitempty"`
	// Number and Preceding are those of sectionStart, if the job starts at its confirmed offset. Preceding counts the rows of a
	// canceled run before From.
	Number    int   `json:"number,omitempty"`
	Preceding int64 `json:"preceding,omitempty"`

	start positionToken // the stored From, which sectionOf replaces by the position of the split
}

// failed reports whether a table has failed, so that its rows are not delivered.
func (s *section) failed(table string) bool { return s.States[table].Failure != "" }

func decode(text []byte, into any, what, split string) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber() // a float64 would round the default of a column
	if err := d.Decode(into); err != nil {
		return retry.Permanent(fmt.Errorf("%s of split %s: %w", what, split, err))
	}
	return nil
}

func sectionOf(split plugin.Split) (*section, error) {
	var s section
	if err := decode(split.Data, &s, "data", split.ID); err != nil {
		return nil, err
	}
	s.restoreDefaults()
	s.start = s.From
	if len(split.At.Token) > 0 {
		s.From = positionToken{}
		return &s, decode(split.At.Token, &s.From, "position", split.ID)
	}
	return &s, nil
}

func (s *section) restoreDefaults() {
	for _, t := range s.Tables {
		restoreDefaults(t)
	}
	for _, t := range s.Kept {
		restoreDefaults(t)
	}
	s.Holds.restoreDefaults()
	for _, state := range s.States {
		if state.Target != nil {
			restoreDefaults(state.Target)
		}
	}
	if c := s.Changed; c != nil {
		if c.Before != nil {
			restoreDefaults(c.Before)
		}
		for i := range c.Changes {
			restoreDefault(&c.Changes[i].Column)
		}
	}
}

// restoreDefaults restores the types of default values, which JSON loses, and prepares t to be shared.
func restoreDefaults(t *record.Schema) {
	for i := range t.Columns {
		restoreDefault(&t.Columns[i])
	}
	t.Freeze()
}

func restoreDefault(c *record.Column) {
	number, ok := c.Default.(json.Number)
	if !ok {
		return
	}
	if n, err := number.Int64(); err == nil {
		c.Default = n
	} else if f, err := number.Float64(); err == nil {
		c.Default = f
	}
}

func byName(tables []*record.Schema) map[string]*record.Schema {
	out := make(map[string]*record.Schema, len(tables))
	for _, t := range tables {
		out[t.Table()] = t
	}
	return out
}

func indexes(tables []*record.Schema) map[string]int {
	out := make(map[string]int, len(tables))
	for i, t := range tables {
		out[t.Table()] = i
	}
	return out
}

func indexOf(tables []*record.Schema, name string) int {
	for i, t := range tables {
		if t.Table() == name {
			return i
		}
	}
	return -1
}

// savedProgress returns the state in the checkpoint from which a job continues. It is empty if there is none.
func savedProgress(ctx context.Context, job plugin.Job) (saved progress, _ error) {
	if job.Saved == nil {
		return saved, nil
	}
	state, err := job.Saved(ctx, job.Pipeline)
	if err != nil || state == nil {
		return saved, err
	}
	err = decode(state.Data, &saved, "state", "enumerator")
	return saved, err
}

// SavedTables returns the tables in the checkpoint from which a job continues, including failed ones, for a database without a catalog of columns.
func SavedTables(ctx context.Context, job plugin.Job) ([]*record.Schema, error) {
	saved, err := savedProgress(ctx, job)
	newest := cmp.Or(saved.Next, &section{Tables: saved.Tables, States: saved.States})
	newest.restoreDefaults()
	tables := newest.Tables
	for _, name := range newest.States.names() {
		if t := newest.States[name].Target; t != nil && indexOf(tables, name) < 0 {
			tables = append(tables, t)
		}
	}
	return tables, err
}
