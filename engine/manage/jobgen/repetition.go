package jobgen

import (
	"context"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/savemode"
)

// CheckRepetition fails if an edit of an incremental copy leaves a table without a key that cannot be copied a second time.
// It connects to the source only if tables were added, or have another cursor or key.
//
// New job appends if such a table has a cursor. An edit does not switch to that, because the target may have the rows already.
func CheckRepetition(ctx context.Context, before, after string, places Places) error {
	f, err := open(after, places)
	if err != nil || f.single || f.choices.Follow || f.from.URL == "" || !f.to.StoresTables() || f.choices.Existing != keepRows {
		return err
	}
	old, err := open(before, places)
	if err != nil {
		return err
	}
	if !old.choices.hasCursors() && !f.choices.hasCursors() {
		return nil
	}
	requiresKey := strings.EqualFold(textOf(f.sink, saveModeKey), savemode.UpsertData)
	var needKey []string
	for _, table := range f.choices.Tables {
		was := old.choices.Columns[table]
		now := f.choices.Columns[table]
		isChanged := old.spelling[table] == "" || now.Cursor != was.Cursor || !slices.Equal(now.Key, was.Key)
		if hasCursor := now.Cursor != ""; isChanged && hasCursor == requiresKey {
			needKey = append(needKey, table)
		}
	}
	if needKey == nil {
		return nil
	}
	source, err := Database{From: f.from, Names: needKey}.openTables(ctx, unlogged)
	if err != nil {
		return err
	}
	for _, schema := range source.Tables() {
		name := schema.Path.Quoted()
		switch t := (chosenTable{schema, f.choices.Columns[name]}); {
		case t.key() != nil:
		case requiresKey:
			return advice.Errorf("table %s has no key, so a run with a cursor column would fail once the target has rows; "+
				"choose a key, or copy the table with a new job", name)
		default:
			return advice.Errorf("table %s has neither a key nor a cursor column, so each run would add its rows again; "+
				"choose one of them", name)
		}
	}
	return nil
}

func (g Guided) hasCursors() bool { return Choices{ByTable: g.Columns}.hasCursors() }
