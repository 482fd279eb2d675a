package source

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
)

// CanBeCursor reports whether incremental_column accepts a column of a type.
func CanBeCursor(t record.Type) bool {
	return splittable(t) || t.Kind == record.Timestamp || t.Kind == record.TimestampTZ
}

// incrementalOn makes the table one of which each run reads only the rows above what earlier runs delivered.
func (t *table) incrementalOn(block *option.Values, name string) error {
	for _, other := range []string{"partition_column", "partition_lower_bound", "partition_upper_bound"} {
		if block.Given(other) {
			return block.Problem(other, "remove it", "incremental_column already determines which rows are read")
		}
	}
	i := t.schema.Index(name)
	if i < 0 {
		return block.Problem("incremental_column", "", "%s has no column %q", t.schema.Table(), name).
			Labeled("one of %s", strings.Join(t.schema.Names(), ", "))
	}
	c := t.schema.Columns[i]
	if !CanBeCursor(c.Type) {
		return block.Problem("incremental_column", "a time, a date or a number that only increases", "column %q is a %s", name, c.Type)
	}
	t.overlap = block.Int("incremental_overlap")
	t.overlapGiven = block.Given("incremental_overlap")
	if t.overlap > 0 && c.Type.Kind == record.String {
		return block.Problem("incremental_overlap", "remove it, or name a column with times or numbers", "column %q is a string", name)
	}
	t.column = &orderColumn{name: name, typ: c.Type, index: i}
	t.nullable = !c.NotNull
	t.onlyNew = true
	return nil
}

// mayRepeat reports whether a row that is added later may have the same value in the incremental column as an earlier one.
func (t *table) mayRepeat() bool {
	name := t.column.name
	if t.unique && len(t.key) == 1 && t.key[0].name == name {
		return false
	}
	return !slices.ContainsFunc(dialect.KeysOf(t.schema), func(key []string) bool { return len(key) == 1 && key[0] == name })
}

// hasStableKey reports whether the key identifies a row from one run to the next.
func (t *table) hasStableKey() bool { return t.unique && !t.hidden() }

// findNew determines what the run reads of each incremental table. resumed says that it has begun before.
func (e *enumerator) findNew(ctx context.Context, resumed bool) error {
	if e.task.History == nil || !e.source.Traits().OnlyNew { // without earlier runs, such as in a check
		return nil
	}
	known, err := e.task.History.Known(ctx)
	if err != nil {
		return err
	}
	log := cmp.Or(e.task.Log, slog.New(slog.DiscardHandler))
	e.windows = map[*table]*window{}
	for _, t := range e.source.tables {
		if t.onlyNew {
			e.windows[t] = e.newWindow(t, known)
		}
	}
	var claims map[string]string
	if resumed {
		claims, err = e.task.History.Claimed(ctx)
	} else {
		claims, err = e.claim(ctx, known, log)
	}
	if err != nil {
		return err
	}
	if resumed {
		e.followClaim(claims, log)
	}
	for t, w := range e.windows {
		if err := w.open(known, claims); err != nil {
			return err
		}
		if !resumed {
			facts := []any{"table", t.schema.Table(), "column", t.column.name}
			if low := w.low.text(); low != "" {
				facts = append(facts, "above", conceal.Value(low))
			}
			report.LogStep(log, "only new rows are read", append(facts, "up_to", conceal.Value(cmp.Or(w.next.Top, w.next.Value).text()))...)
		}
	}
	return nil
}

// newWindow returns the window of a table, with the key of its cursor in this database.
func (e *enumerator) newWindow(t *table, known func(string) (string, bool)) *window {
	s, name := e.source, t.schema.Table()
	w := &window{
		table:     t,
		name:      e.task.History.Scope(name) + name + "|" + t.column.name,
		address:   e.task.History.Place(name, s.config.Place(s.dialect)),
		upserts:   e.task.Overwrites || e.task.Targets().Upserts(name),
		remembers: s.settles && t.overlap == 0,
	}
	w.key = w.valueKey()
	if first, ok := known(w.databaseKey()); ok && first != w.address {
		w.key += otherDatabase + w.address
	}
	// A target that upserts gets a row again whenever it has changed.
	byKey := !w.upserts && t.hasStableKey()
	w.columns = []record.Column{t.schema.Columns[t.column.index]}
	isVolatile := func(string) bool { return false }
	if w.isKeyless() {
		isVolatile = volatileColumns(append([]string{t.from}, e.views[name]...), s.dialect.Traits().Flavor)
	}
	for _, c := range t.without(e.task.Pushdown[name].Omitted).schema.Columns {
		isKey := slices.ContainsFunc(t.key, func(k orderColumn) bool { return k.name == c.Name })
		if c.Name != t.column.name && (isKey || !byKey) && !isVolatile(c.Name) {
			w.columns = append(w.columns, c)
		}
	}
	return w
}

// open applies what earlier runs have delivered and what this one has claimed.
func (w *window) open(known func(string) (string, bool), claims map[string]string) (err error) {
	stored, err := cursorOf(known(w.key))
	if err != nil {
		return err
	}
	noted, _ := known(notedKey(w.key))
	if stored.Rows, err = withNoted(stored.Rows, noted); err != nil {
		return err
	}
	_, nullsDelivered := known(nullsKey(w.key))
	_, w.nulls = claims[nullsKey(w.key)]
	text, claimed := claims[w.key]
	w.claimed = claimed
	if w.next, err = cursorOf(text, claimed); err != nil {
		return err
	}
	if w.next.Step.Rewound {
		w.startAt(cursor{Value: w.next.Step.From}, false)
		return nil
	}
	w.startAt(stored, nullsDelivered)
	return nil
}

// followClaim lets a resumed run continue with the values that it began with, even if the address has changed.
func (e *enumerator) followClaim(claims map[string]string, log *slog.Logger) {
	keys, moved := claimedKeys(claims), false
	for _, w := range e.windows {
		if key, ok := keys[w.valueKey()]; ok && key != w.key {
			w.key, moved = key, true
		}
	}
	if moved {
		log.Warn("the run began with another address of the source, and continues as if this were the same database", "database", e.source.config.Place(e.source.dialect))
	}
}

var unknownDatabase = advice.Define("an earlier version did not record which database its runs read; "+
	"the job continues above their greatest value. If that was another database, %s",
	advice.Do(advice.Forget, "start over with seikan jobs forget NAME"))

// claim reserves the rows that are new, and returns the items that no other run has reserved.
func (e *enumerator) claim(ctx context.Context, known func(string) (string, bool), log *slog.Logger) (map[string]string, error) {
	for _, w := range e.windows {
		if err := w.open(known, nil); err != nil {
			return nil, err
		}
	}
	advances, err := e.findCursors(ctx, log)
	if err != nil {
		return nil, err
	}
	fresh, address := map[string]string{}, e.source.config.Place(e.source.dialect)
	var adopted, unknown []string
	for _, a := range advances {
		w, t := a.window, a.table
		a.reportGaps()
		if err := a.reportNulls(ctx); err != nil {
			return nil, err
		}
		key, value, err := a.newItem(ctx)
		if err != nil {
			return nil, err
		}
		if key != "" {
			fresh[key] = value
		}
		if noted, _ := known(notedKey(w.key)); key == w.key && (noted != "" || w.next.Step.Expected != nil) {
			fresh[notedKey(w.key)] = ""
		}
		_, owned := known(w.databaseKey())
		if !owned && (key != "" || w.low != nil) {
			fresh[w.databaseKey()] = w.address
		}
		switch {
		case !owned && w.low != nil:
			adopted = append(adopted, t.schema.Table())
		case w.key != w.valueKey() && w.first && key != "":
			unknown = append(unknown, t.schema.Table())
		}
	}
	if adopted != nil {
		log.Warn(unknownDatabase, "database", address, "tables", dialect.FirstNames(adopted))
	}
	for _, name := range unknown {
		d := report.Difference{
			Code:  report.ReadIncomplete,
			Table: name,
			Cause: "earlier runs of the job read another database, so all rows of this one are read. " +
				"If only its address has changed, a target without a key gets rows twice",
			Remedy:  "in that case, remove the repeated rows from the target",
			Example: "database " + address,
		}
		if e.task.Overwrites { // the target stays equal
			d.Log(log)
		} else {
			e.task.Report(d)
		}
	}
	if len(fresh) == 0 {
		return nil, nil
	}
	return e.task.History.Claim(ctx, fresh)
}

// newItem returns the item that stands for the new rows of a table. key is "" if there are none, and the cursor stays as it is.
func (a *advance) newItem(ctx context.Context) (key, value string, err error) {
	if a.greatest == nil && a.stored.isEmpty() && !a.next.Step.Rewound {
		if !a.first || !a.table.nullable {
			return "", "", nil
		}
		if found, err := a.exists(ctx, bounds{Null: true}, ""); err != nil || !found {
			return "", "", err
		}
		return nullsKey(a.key), "read", nil
	}
	bare := !a.source.settles
	if value, err = a.next.encode(bare); err != nil {
		return "", "", err
	}
	a.stored.Step = step{}
	stored, err := a.stored.encode(bare)
	rereadsAbove := a.upserts && a.greatest != nil && (a.next.Rows == nil || a.low == nil)
	if err != nil || (value == stored && !rereadsAbove) {
		return "", "", err
	}
	return a.key, value, nil
}
