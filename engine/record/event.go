package record

// Barrier separates the rows before a checkpoint from those after it. Everyone it passes saves their state.
type Barrier struct {
	Checkpoint int64       `json:"Checkpoint"`
	Kind       BarrierKind `json:"Kind"`
	// Hold makes readers wait after the barrier until the next one arrives, which may be this one without Hold. The attempt may end
	// while they wait.
	Hold bool `json:"Hold,omitempty"`
	// Provisional indicates that the checkpoint only saves the progress of a batch job, and must publish nothing.
	Provisional bool `json:"Provisional,omitempty"`
}

// BarrierKind is the kind of checkpoint a barrier takes, in SeaTunnel's words.
type BarrierKind string

// The kinds of checkpoints. Periodic ones are of the kind Checkpoint.
const (
	Checkpoint     BarrierKind = "checkpoint"
	Savepoint      BarrierKind = "savepoint"       // readers stop after it
	CompletedPoint BarrierKind = "completed-point" // the end of a bounded job
	SchemaBefore   BarrierKind = "schema-change-before-point"
	SchemaAfter    BarrierKind = "schema-change-after-point"
)

// Final reports whether no rows follow the barrier.
func (k BarrierKind) Final() bool { return k == Savepoint || k == CompletedPoint }

// SchemaChange indicates that rows of a table have another schema from here on.
type SchemaChange struct {
	Before, After *Schema
	Changes       []ColumnChange
	Statement     string // the source's own DDL, when there was one
	// Disposable indicates that all rows are copied again and the target mirrors the source, so values that cannot be converted may be dropped.
	Disposable bool
	// Relaxes indicates that the Changes only let columns allow null. The columns of the target keep their types.
	Relaxes bool
}

// ChangeKind is what happened to a column.
type ChangeKind string

// The changes that a SchemaChange can make to a column.
const (
	AddColumn    ChangeKind = "ADD_COLUMN"
	DropColumn   ChangeKind = "DROP_COLUMN"
	ModifyColumn ChangeKind = "MODIFY_COLUMN" // same name, other type or attributes
	RenameColumn ChangeKind = "CHANGE_COLUMN" // other name, perhaps other type too
	ChangeKey    ChangeKind = "CHANGE_KEY"    // the primary key has other columns
	DropUnique   ChangeKind = "DROP_UNIQUE"   // some columns are no longer unique together
)

// ColumnChange is one step of a SchemaChange.
type ColumnChange struct {
	Kind    ChangeKind
	OldName string // Drop, Modify, Rename
	Column  Column // Add, Modify, Rename
	After   string // Add: name of the column it follows, "" for the end
	// Columns are the unique key of a DropUnique or the old key of a ChangeKey, with the names before the SchemaChange.
	Columns []string `json:",omitempty"`
}

// TableAction asks the target of a table to delete rows whose keys the source does not know, or to prepare for a copy.
type TableAction struct {
	Kind  ActionKind `json:"kind"`
	Table string     `json:"table"`
	Pass  int        `json:"pass,omitempty"` // identifies a resync of the table, see Batch.Pass
	// Former is, for Join, the name that the table had before in the same schema or database. It may be empty.
	Former string `json:"former,omitempty"`
	// Targets identifies targets that are plugin.Clearers. With BeginPass and EndPass, it makes the pass a swap: its rows go to a
	// staging table, which replaces the target at the end.
	Targets string `json:"targets,omitempty"`
	// MaxRows is, for the EndPass of a swap that nobody has asked for, the number of the job's own rows in a target. A target that
	// has more by the time of the switch keeps its rows. Without it, the swap may delete any row.
	MaxRows *int64 `json:"max_rows,omitempty"`
}

// ActionKind is what a TableAction does.
type ActionKind string

// The kinds of actions.
const (
	Clear       ActionKind = "clear"   // delete all rows
	BeginPass   ActionKind = "begin"   // record the keys of the batches of the pass from here on
	EndPass     ActionKind = "end"     // delete the rows whose keys were not recorded, and forget the pass
	AbandonPass ActionKind = "abandon" // forget the pass
	Join        ActionKind = "join"    // a copy follows: take over the target of Former if possible, or create a missing one
)

// Event is what travels in the queue between stages: exactly one member is set.
type Event struct {
	Batch   *Batch
	Barrier *Barrier
	Change  *SchemaChange
	Action  *TableAction
}

// Bytes is the event's share of a queue's byte budget.
func (e Event) Bytes() int64 {
	if e.Batch == nil {
		return 0
	}
	const batchOverhead = 256
	return e.Batch.Bytes + batchOverhead
}
