package jobgen

import (
	"cmp"
	"errors"
	"maps"
	"reflect"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/confedit"
)

// Rewrite returns a job file with the choices of g. It changes only the options whose choices differ from those of Reopen, and
// keeps all other bytes. Name and Scheduled do not matter. It fails with EditorOnly unless the result reads back as g.
//
// Rewrite connects nowhere, so only the plan of the result shows whether its tables and columns exist.
func (g Guided) Rewrite(text string, places Places) (string, error) {
	f, err := open(text, places)
	if err != nil {
		return "", err
	}
	g = f.aligned(g)
	if err := f.checkLocks(g); err != nil {
		return "", err
	}
	to, err := places(g.Target)
	if err != nil {
		return "", err
	}
	if to.Scheme != f.to.Scheme {
		return "", editorOnly("only the editor can change the target to another kind of system")
	}
	next, err := f.generate(g, f.from, to)
	if err == nil {
		err = f.checkChange(g, to, next)
	}
	if err != nil {
		return "", forWizard(err)
	}
	if next.equal(f.generated) {
		return text, nil
	}
	f.merge(f.env, f.generated.env, next.env)
	f.merge(f.source, f.generated.source, next.source)
	f.merge(f.sink, f.generated.sink, next.sink)
	f.mergeSteps(next)
	if text, err = f.doc.Text(); err != nil {
		return "", EditorOnly{err}
	}
	return text, f.verify(text, places, next)
}

// verify fails unless the choices of a job file stand for the wanted options. It does not compare the choices themselves,
// because two may mean the same, such as a table's own name and the table of a job that has only one.
func (f *openFile) verify(text string, places Places, wanted blocks) error {
	result, err := open(text, places)
	if err != nil {
		return err
	}
	if !wanted.equal(result.generated) {
		return editorOnly("the change conflicts with a part of the job file that only the editor can change")
	}
	// The pattern of a custom transform may match a new table. A new name would then hide a column from a mask.
	for _, part := range result.custom {
		for _, table := range part.Tables {
			differences := result.choices.Columns[table].differences(f.choices.Columns[table])
			if label := changedLock(differences, part.Locks); label != "" {
				return lockedForTable(table, label)
			}
		}
	}
	return nil
}

func lockedForTable(table, label string) error {
	return editorOnly("for table %s, only the editor can change %s", table, label)
}

func (b blocks) equal(other blocks) bool {
	same := confedit.Equal
	return same(b.env, other.env) && same(b.source, other.source) && same(b.sink, other.sink) &&
		maps.EqualFunc(b.steps, other.steps, same)
}

// aligned returns requested choices in the form of the file's: tables keep their order, and defaults are spelled alike.
func (f *openFile) aligned(g Guided) Guided {
	g.Name = f.choices.Name
	g.Existing = cmp.Or(g.Existing, keepRows)
	if !isOwnPattern(g.TableNames) {
		g.TableNames = ""
	}
	requested := map[string]bool{}
	for _, table := range g.Tables {
		requested[table] = true
	}
	g.Columns = maps.Clone(g.Columns)
	var tables []string
	for _, table := range f.choices.Tables {
		if !requested[table] {
			delete(g.Columns, table)
		}
	}
	for _, table := range slices.Concat(f.choices.Tables, g.Tables) {
		if requested[table] {
			tables = append(tables, table)
			delete(requested, table)
		}
	}
	g.Tables = tables
	if f.from.readUpload != nil && len(g.Columns) == 1 {
		g.Columns = map[string]TableChoice{f.onlyTable(): Copy{Choices: Choices{ByTable: g.Columns}}.onlyChoice()}
	}
	return g
}

// difference is a field of Guided or TableChoice, by its JSON name and its label, and whether two values differ there.
type difference struct {
	field, label string
	differs      bool
}

func (g Guided) differences(other Guided) []difference {
	return []difference{
		{"source", "the source", g.Source != other.Source},
		{"follow", "whether the job runs continuously", g.Follow != other.Follow},
		{"tables", "the tables", !slices.Equal(g.Tables, other.Tables)},
		{"within", "the schema or folder", g.Within != other.Within},
		{"table_names", "the target table names", g.TableNames != other.TableNames},
		{"format", "the format", g.Format != other.Format},
		{"existing", "what happens to existing rows", g.Existing != other.Existing},
		{"encoding", "the encoding", g.Encoding != other.Encoding},
		{"delimiter", "the separator", g.Delimiter != other.Delimiter},
		{"max_rejected", "the limit of rejected rows", g.MaxRejected != other.MaxRejected},
		{"retries", "the number of retries", !reflect.DeepEqual(g.Retries, other.Retries)},
		{"rate_limit", "the rate limit", g.RateLimit != other.RateLimit},
		{"schema_changes", "what happens to schema changes", g.SchemaChanges != other.SchemaChanges},
	}
}

func (t TableChoice) differences(other TableChoice) []difference {
	return []difference{
		{"include", "the columns", !slices.Equal(t.Include, other.Include)},
		{"exclude", "the columns", !slices.Equal(t.Exclude, other.Exclude)},
		{"rename", "the column names", !maps.Equal(t.Rename, other.Rename)},
		{"types", "the target types", !maps.Equal(t.Types, other.Types)},
		{"masks", "the masks", !maps.Equal(t.Masks, other.Masks)},
		{"where", "the row filter", t.Where != other.Where},
		{"key", "the key", !slices.Equal(t.Key, other.Key)},
		{"cursor", "the cursor column", t.Cursor != other.Cursor},
		{"overlap", "the overlap", t.Overlap != other.Overlap},
		{"target", "the target name", t.Target != other.Target},
	}
}

// changedLock returns the label of the first locked field that differs, or "".
func changedLock(differences []difference, locked []string) string {
	for _, d := range differences {
		if d.differs && slices.Contains(locked, d.field) {
			return d.label
		}
	}
	return ""
}

// tablesOf returns the tables that may have an entry in Columns.
func (f *openFile) tablesOf(g Guided) []string {
	if f.single {
		return []string{f.onlyTable()}
	}
	return g.Tables
}

// checkLocks fails if g changes a choice that only the editor can change.
func (f *openFile) checkLocks(g Guided) error {
	if label := changedLock(g.differences(f.choices), f.locked); label != "" {
		return editorOnly("in this job, only the editor can change %s", label)
	}
	if g.FileLayout != f.choices.FileLayout {
		return editorOnly("in this job, only the editor can change %s", "the format")
	}
	for _, table := range f.choices.Tables {
		if f.pinned[table] && !slices.Contains(g.Tables, table) {
			return editorOnly("only the editor can remove table %s, because a custom part of the job file names it", table)
		}
	}
	locks := map[string][]string{}
	for _, part := range f.custom {
		for _, table := range part.Tables {
			locks[table] = append(locks[table], part.Locks...)
		}
	}
	for _, table := range f.tablesOf(g) {
		differences := g.Columns[table].differences(f.choices.Columns[table])
		if label := changedLock(differences, slices.Concat(f.locked, locks[table])); label != "" {
			return lockedForTable(table, label)
		}
	}
	return nil
}

// checkChange fails if the new choices have a mistake that the old ones did not have.
func (f *openFile) checkChange(g Guided, to Endpoint, next blocks) error {
	unknown := maps.Clone(g.Columns)
	for _, table := range f.tablesOf(g) {
		delete(unknown, table)
		choice := g.Columns[table]
		if !slices.ContainsFunc(choice.differences(f.choices.Columns[table]), func(d difference) bool { return d.differs }) {
			continue
		}
		if err := choice.checkAlone(); err != nil {
			return advice.Errorf("table %s: %w", table, err)
		}
	}
	if len(unknown) > 0 {
		return advice.Errorf("table %s is not among those that are copied", slices.Min(slices.Collect(maps.Keys(unknown))))
	}
	mistakes := f.mistakes(g, to, next)
	if errors.Join(mistakes...) == nil {
		return nil
	}
	for i, old := range f.mistakes(f.choices, f.to, f.generated) {
		if mistakes[i] != nil && (old == nil || old.Error() != mistakes[i].Error()) {
			return mistakes[i]
		}
	}
	return nil
}

// mistakes returns the result of each check that applies to the choices of a whole job.
func (f *openFile) mistakes(g Guided, to Endpoint, b blocks) []error {
	if f.single {
		return []error{g.check(f.from, to)}
	}
	d := f.copyOf(g, f.from, to)
	var sameDatabase, repeatedRows error
	if g.Source == g.Target && to.IsDatabase() && d.naming.schema == "" {
		sameDatabase = errSameDatabase
	}
	if to.hasFiles() && g.hasCursors() {
		if i := slices.IndexFunc(g.Tables, func(table string) bool { return g.Columns[table].Cursor == "" }); i >= 0 {
			repeatedRows = advice.Errorf("table %s has no cursor column, so each run would add its rows to the files again", g.Tables[i])
		}
	}
	saveMode := textOf(b.sink, saveModeKey)
	if g.Existing == f.choices.Existing { // the file keeps its own way to say so
		saveMode = textOf(f.sink, saveModeKey)
	}
	return []error{g.check(f.from, to), d.checkTargets(b.sink), sameDatabase, repeatedRows, g.checkNewTables(d, b.sink, saveMode)}
}
