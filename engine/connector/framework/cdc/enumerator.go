package cdc

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// progress is the enumerator's state. First, tables are read: their splits are found and read. Then the log is read in sections. New
// tables are read between two sections.
type progress struct {
	From    positionToken             `json:"from"`              // where the log continues after the tables
	Tables  []*record.Schema          `json:"tables"`            // with their columns there
	Kept    map[string]*record.Schema `json:"kept,omitempty"`    // see section
	Holds   holds                     `json:"holds,omitempty"`   // see section
	Reading []string                  `json:"reading,omitempty"` // tables whose snapshots are read now; none while the log is read
	Plan    *plugin.State             `json:"plan,omitempty"`    // state of the Capture's enumerator for those tables
	Planned bool                      `json:"planned,omitempty"` // all of their splits have been found
	Unread  map[string]bool           `json:"unread,omitempty"`  // IDs of the unfinished splits
	Read    []plugin.Split            `json:"read,omitempty"`    // the finished splits, with their final positions
	Section int                       `json:"section,omitempty"` // number of the newest section of the log
	Skipped int                       `json:"skipped,omitempty"` // numbers left out after a cancel, until the first copy ends; see canceled.go
	Next    *section                  `json:"next,omitempty"`    // the section after that one, until it is issued
	Paused  *plugin.Split             `json:"paused,omitempty"`  // a section after which columns change, see Pause
	Stale   map[string]string         `json:"stale,omitempty"`   // tables whose splits were given up (see reader.giveUp) or outgrown
	Removed []string                  `json:"removed,omitempty"` // tables that the job once had; their targets have missed changes since
	Left    []*record.Schema          `json:"left,omitempty"`    // definitions that those targets may have, see rememberDefinition
	Stopped bool                      `json:"stopped,omitempty"`
	Aligned string                    `json:"aligned,omitempty"` // see aligned.go

	Departed  []departure         `json:"departed,omitempty"`  // tables that may join again under another name, see rename.go
	Narrowed  []string            `json:"narrowed,omitempty"`  // see noteNarrowed
	Unrenamed map[string][]string `json:"unrenamed,omitempty"` // by table, see noteOmittedJoins
	Moved     []string            `json:"moved,omitempty"`     // see noteMoved
	Owned     map[string]string   `json:"owned,omitempty"`     // by table, its record.TableAction.Targets; see swap.go
	Sent      tallies             `json:"sent,omitempty"`      // to the Owned targets, up to the last finished section

	// Tables, Kept and the following fields are copies of the newest section's, for TableReport and for the section after the tables that are read.
	States  tableStates          `json:"states,omitempty"`
	Handled int64                `json:"handled,omitempty"`
	Actions []record.TableAction `json:"actions,omitempty"` // wait for that section
	Pruning []string             `json:"pruning,omitempty"` // tables whose pass the newest section ends
}

type enumerator struct {
	source   *source
	task     plugin.Task
	snapshot plugin.Enumerator // nil if all splits of tables have been found
	outdated bool              // the job needs a new plan
	caughtUp bool              // Next is not issued, because the cutover begins
	log      *slog.Logger
	keeper   *logKeeper

	confirmed bool             // Replica.AwaitPrimary has succeeded
	swappable map[string]bool  // by table, the last result of canSwap
	ownRows   map[string]int64 // by table, see limitSwap
	excluding string           // see noteExclusions
	progress
}

func (s *source) Enumerator(ctx context.Context, task plugin.Task, state *plugin.State) (plugin.Enumerator, error) {
	e := &enumerator{source: s, task: task, log: cmp.Or(task.Log, slog.New(slog.DiscardHandler)), swappable: map[string]bool{}}
	e.ownRows = map[string]int64{}
	e.keeper = &logKeeper{attempt: task.Attempt}
	s.keeper.Store(e.keeper)
	if state == nil {
		e.align(task.Attempt == 1)
		e.noteNarrowed()
		return e, e.start(ctx)
	}
	if err := decode(state.Data, &e.progress, "state", "enumerator"); err != nil {
		return nil, err
	}
	if e.Unread == nil { // an empty map is not saved
		e.Unread = map[string]bool{}
	}
	e.issued().restoreDefaults()
	for _, d := range e.Departed {
		restoreDefaults(d.Table)
	}
	e.noteNarrowed()
	if e.Next != nil {
		e.Next.restoreDefaults()
	}
	e.realign()
	if err := e.findSwappable(ctx); err != nil {
		return nil, err
	}
	return e, e.openSnapshot(ctx)
}

// start decides where the log begins.
func (e *enumerator) start(ctx context.Context) (err error) {
	if e.source.handed != nil && e.task.First == 0 {
		return e.startAtHandover(ctx)
	}
	if e.Tables, err = e.withNotedOrigins(ctx, e.source.capture.Tables()); err != nil {
		return err
	}
	preview := e.task.First != 0
	if !preview { // a preview reads only the tables
		if e.From.Offset, err = e.source.db.Prepare(ctx, e.Tables); err != nil {
			return advice.Errorf("prepare the database's log: %w", err)
		}
	}
	first := &section{From: e.From, Tables: e.Tables, Unread: true}
	if err := e.reconcile(ctx, first, e.Tables, e.source.start == nil); err != nil {
		return err
	}
	if e.task.DeletedCheckpoint > 0 {
		e.startAfterCancel(first)
	}
	if e.source.start != nil {
		if e.From.Offset, err = e.source.start(ctx, e.From.Offset); err != nil {
			return err
		}
		if e.source.skip != nil {
			if e.From.Skip, err = e.source.skip(ctx, e.From.Offset); err != nil {
				return err
			}
		}
		preceding, err := e.continueSection(ctx)
		if err != nil {
			return err
		}
		e.Kept = first.Kept
		e.States = first.States
		if err := e.prepareFollowing(ctx); err != nil {
			return err
		}
		e.Next.Preceding = preceding
		return nil
	}
	pass := e.Section + 1
	for _, t := range e.Tables { // the target of a mirror may have other rows
		name := t.Table()
		clears := e.clearsAtStart(t)
		switch {
		case preview:
		case e.deferOrReload(first, t) && clears:
			first.Actions = append(first.Actions, record.TableAction{Kind: record.Clear, Table: name})
		case clears:
			first.States.set(name, tableState{Pass: pass, Prune: true})
			first.Actions = append(first.Actions, record.TableAction{Kind: record.BeginPass, Table: name, Pass: pass})
		}
	}
	if len(first.Actions) > 0 || len(first.Kept) > 0 {
		e.Next = first
		return nil
	}
	return e.readBefore(ctx, first, first.takeUnread())
}

// clearsAtStart reports whether the first copy of a table deletes all other rows of its target.
func (e *enumerator) clearsAtStart(t *record.Schema) bool {
	return e.source.start == nil && e.task.Completes && e.source.rules(e.task, t.Table(), false).clears()
}

// read begins to read tables.
func (e *enumerator) read(ctx context.Context, tables []*record.Schema) error {
	e.keeper.drop() // a log that nobody reads would delay a shutdown of its server for hours
	e.Reading = nil
	e.Plan = nil
	e.Planned = false
	e.Unread = map[string]bool{}
	e.Read = nil
	for _, t := range tables {
		e.Reading = append(e.Reading, t.Table())
		e.ownIfEmpty(ctx, t.Table())
	}
	if len(tables) == 0 && e.source.followsKeyless { // all are deferred
		return e.prepareFollowing(ctx)
	}
	return e.openSnapshot(ctx)
}

// readBefore reads tables before the next section of the log.
func (e *enumerator) readBefore(ctx context.Context, next *section, tables []*record.Schema) error {
	e.From = next.From
	e.Tables = next.Tables
	e.Kept = next.Kept
	e.Holds = next.Holds
	e.States = next.States
	e.Handled = next.Handled
	e.Actions = next.Actions
	return e.read(ctx, tables)
}

// openSnapshot opens the enumerator of the tables that are read now.
func (e *enumerator) openSnapshot(ctx context.Context) (err error) {
	for _, table := range e.Reading {
		if e.source.planned[table] == nil {
			e.From.omit(table)
		}
	}
	if len(e.Reading) == 0 || e.Planned {
		return nil
	}
	e.snapshot, err = e.source.capture.Only(ctx, e.Reading, e.task, e.Plan)
	return err
}

func (e *enumerator) Discover(ctx context.Context) (plugin.Discovery, error) {
	if e.snapshot != nil {
		return e.discoverTableSplits(ctx)
	}
	if e.Paused != nil {
		if err := e.advance(ctx, *e.Paused); err != nil {
			return plugin.Discovery{}, err
		}
	}
	if e.caughtUp {
		return plugin.Discovery{CaughtUp: true}, nil
	}
	if e.Next != nil {
		if err := e.noteSection(ctx); err != nil {
			return plugin.Discovery{}, err
		}
		if err := e.noteExclusions(ctx); err != nil {
			return plugin.Discovery{}, err
		}
		split, err := e.issueSection()
		return plugin.Discovery{Splits: []plugin.Split{split}, Replan: e.outdated}, err
	}
	return plugin.Discovery{Done: e.Stopped, Again: time.Minute}, nil // SplitsRead is called before
}

// discoverTableSplits returns the next splits of the tables that are being read.
func (e *enumerator) discoverTableSplits(ctx context.Context) (plugin.Discovery, error) {
	found, err := e.snapshot.Discover(ctx)
	if err != nil { // a table may have been altered or replaced, which the next plan will see
		return found, retry.Transient(err)
	}
	tables := byName(e.Tables)
	for i := range found.Splits {
		split := &found.Splits[i]
		if n := e.copyNumber(tables[split.Table]); n > 0 { // a table that comes back may get the same splits again
			split.ID += fmt.Sprintf("@%d", n)
		}
		if err := e.wrapSplit(split, e.snapshotColumns(tables[split.Table])); err != nil {
			return found, err
		}
		e.Unread[split.ID] = true
	}
	if !found.Done {
		return found, nil
	}
	found.Done = false // the log follows
	e.Planned = true
	e.Plan = nil
	err = e.snapshot.Close()
	e.snapshot = nil
	if err != nil || len(e.Unread) > 0 {
		return found, err
	}
	return found, e.prepareFollowing(ctx)
}

// SplitsRead implements plugin.SplitListener.
func (e *enumerator) SplitsRead(ctx context.Context, splits []plugin.Split) error {
	for _, s := range splits {
		if s.Table == "" {
			if err := e.advance(ctx, s); err != nil {
				return err
			}
			continue
		}
		delete(e.Unread, s.ID)
		if e.source.planned[s.Table] == nil || string(s.At.Token) == omittedSplit {
			e.From.omit(s.Table)
			continue
		}
		e.Read = append(e.Read, s)
		e.noteMisfit(s)
		if string(s.At.Token) == givenUp {
			e.noteStale(s.Table, "due")
		} else if c := e.source.growing(); c != nil && c.Outgrown(s) {
			e.noteStale(s.Table, cmp.Or(e.Stale[s.Table], outgrown))
		}
	}
	if len(e.Reading) > 0 && e.Planned && len(e.Unread) == 0 {
		return e.prepareFollowing(ctx)
	}
	return nil
}

func (e *enumerator) noteStale(table, why string) {
	if e.Stale == nil {
		e.Stale = map[string]string{}
	}
	e.Stale[table] = why
}

// prepareFollowing makes the next section of the log, once the tables have been read.
func (e *enumerator) prepareFollowing(ctx context.Context) (err error) {
	next := &section{From: e.From, Tables: e.Tables, Kept: e.Kept, Holds: e.Holds, States: e.States, Handled: e.Handled, Actions: e.Actions}
	if len(e.Read) > 0 {
		if next.Until, err = e.source.db.End(ctx); err != nil {
			return err
		}
		if next.Pieces, err = e.snapshotPieces(); err != nil {
			return err
		}
	}
	if _, cascades := e.source.db.(CascadingLog); cascades && next.Pieces != nil {
		next.Copied = e.Reading
	}
	if e.source.stop != nil {
		if next.Stop, err = e.source.stop(ctx); err != nil {
			return err
		}
	}
	e.disownChanged(next)
	if err := e.reviewLoads(ctx, next); err != nil {
		return err
	}
	for _, name := range e.Reading {
		if _, stale := e.Stale[name]; !stale && !e.From.omits(name) && next.States[name].Pass != 0 {
			e.finishPass(next, name)
		}
	}
	e.reviewSnapshots(next)
	next.CopyAgain = len(e.Stale) > 0
	e.Next = next
	e.Reading = nil
	e.Read = nil
	e.Skipped = 0
	e.Actions = nil
	return nil
}

// snapshotPieces returns, by table, the snapshots against which the changes in the log are filtered.
func (e *enumerator) snapshotPieces() (map[string]*pieces, error) {
	if !e.source.db.Exact() {
		return nil, nil
	}
	read := map[string][]Piece{}
	for _, split := range e.Read {
		if e.needsAllChanges(split.Table) {
			e.reportUnaligned(split.Table)
			continue
		}
		if _, err := unwrapSplit(&split); err != nil {
			return nil, err
		}
		p, err := e.source.capture.Pieces(split)
		if err != nil {
			return nil, err
		}
		read[split.Table] = append(read[split.Table], p...)
	}
	if len(read) == 0 && !e.task.ExactlyOnce {
		return nil, nil
	}
	out := map[string]*pieces{} // even an empty map ends the section after the snapshots, see follower.endAt
	tables := byName(e.Tables)
	for name, p := range read {
		// With a unique key, a row may displace a newer one, which only the newer row's changes bring back.
		mayDisplace := e.source.mirror && e.source.overwrites(e.task, tables[name]) && tables[name].HasUniqueKey()
		if !mayDisplace {
			out[name] = piecesOf(tables[name], e.source.capture.Order(name), p)
		}
	}
	return out, nil
}

// needsAllChanges reports whether the target of a table may differ from its snapshots, so that no change may be filtered.
func (e *enumerator) needsAllChanges(table string) bool {
	if _, stale := e.Stale[table]; stale { // the target has older rows, whose deletion a snapshot may contain
		return true
	}
	if e.From.omits(table) {
		return true
	}
	// Unless each row is written once, the target may have rows that no snapshot had. With a key, the changes correct them.
	return !e.task.ExactlyOnce && e.Aligned == "" && e.source.planned[table].PrimaryKey != nil
}

func (e *enumerator) Snapshot() (plugin.State, error) {
	if e.snapshot != nil {
		plan, err := e.snapshot.Snapshot()
		if err != nil {
			return plan, err
		}
		e.Plan = &plan
	}
	data, err := json.Marshal(e.progress)
	return plugin.State{Version: 1, Data: data}, err
}

func (e *enumerator) Close() error {
	e.keeper.close()
	if e.snapshot == nil {
		return nil
	}
	return e.snapshot.Close()
}
