package jobgen

import (
	"cmp"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/convert"
	"seikan/engine/transform/expr/syntax"
	"seikan/engine/transform/mask"
)

// TableChoice says how one table is copied. Columns have the names that they have in the source.
type TableChoice struct {
	Include []string          `json:"include,omitempty"` // the only columns to copy
	Exclude []string          `json:"exclude,omitempty"` // columns to leave out
	Rename  map[string]string `json:"rename,omitempty"`  // new names
	Types   map[string]string `json:"types,omitempty"`   // as for --type
	Masks   map[string]string `json:"masks,omitempty"`   // null, hash or keep_last:N
	Where   string            `json:"where,omitempty"`   // condition for the rows to copy
	Key     []string          `json:"key,omitempty"`     // in place of the primary key
	Cursor  string            `json:"cursor,omitempty"`  // each run copies only the rows in which this column has grown
	// Overlap is how far below the cursor's last value a run starts: seconds for times and dates, otherwise a number.
	Overlap int `json:"overlap,omitempty"`
	// Target is the table's own name in the target, without schema or folder. The pattern of names does not apply to it.
	Target string `json:"target,omitempty"`
}

// Choices are what the user has chosen for the columns of a copy.
type Choices struct {
	ByTable map[string]TableChoice // by the name of the table in the source
	Masks   []ColumnMask           // the values of --mask
	Cursors []string               // the values of --incremental
}

// ColumnMask is a value of --mask.
type ColumnMask struct {
	Name string // COLUMN or TABLE.COLUMN
	Rule string
}

const hashRule = "hash"

// ParseMasks reads the values of --mask, such as email or users.phone=keep_last:4.
func ParseMasks(flags []string) (masks []ColumnMask, _ error) {
	for _, flag := range flags {
		m := ColumnMask{Name: flag, Rule: hashRule}
		if at := strings.LastIndexByte(flag, '='); at >= 0 {
			m = ColumnMask{Name: flag[:at], Rule: flag[at+1:]}
		}
		if _, err := mask.ParseRule(m.Rule); err != nil {
			return nil, usage("--mask %s: %w; expected null, hash or keep_last:N", flag, err)
		}
		masks = append(masks, m)
	}
	return masks, nil
}

func (c Choices) empty() bool { return len(c.ByTable)+len(c.Masks)+len(c.Cursors) == 0 }

// hasMasks reports whether some values must not be shown.
func (c Choices) hasMasks() bool {
	masks := func(t TableChoice) bool { return len(t.Masks) > 0 }
	return len(c.Masks) > 0 || slices.ContainsFunc(slices.Collect(maps.Values(c.ByTable)), masks)
}

// hasCursors reports whether a run reads only the rows that are new.
func (c Choices) hasCursors() bool {
	hasCursor := func(t TableChoice) bool { return t.Cursor != "" }
	return len(c.Cursors) > 0 || slices.ContainsFunc(slices.Collect(maps.Values(c.ByTable)), hasCursor)
}

// chosenTable is a table of the source with all choices that apply to it.
type chosenTable struct {
	*record.Schema
	TableChoice
}

// resolve applies the choices to the tables of the source. A name that matches nothing is an error.
func (c Choices) resolve(tables []*record.Schema) ([]chosenTable, error) {
	out := make([]chosenTable, len(tables))
	unknown := maps.Clone(c.ByTable)
	for i, t := range tables {
		out[i] = chosenTable{t, c.ByTable[t.Path.Quoted()]}
		out[i].Masks = maps.Collect(maps.All(out[i].Masks)) // a copy, and never nil
		delete(unknown, t.Path.Quoted())
	}
	if len(unknown) > 0 {
		return nil, usage("table %s is not among those that are copied", slices.Min(slices.Collect(maps.Keys(unknown))))
	}
	for _, m := range c.Masks {
		if err := eachMatch(out, "--mask", m.Name, func(t *chosenTable, column string) { t.Masks[column] = m.Rule }); err != nil {
			return nil, err
		}
	}
	for _, name := range c.Cursors {
		if err := eachMatch(out, "--incremental", name, func(t *chosenTable, column string) { t.Cursor = column }); err != nil {
			return nil, err
		}
	}
	for _, t := range out {
		if err := t.check(); err != nil {
			return nil, usage("table %s: %w", t.Table(), err)
		}
	}
	return out, nil
}

// eachMatch calls apply for the columns that the value of a flag names, and fails if there are none.
func eachMatch(tables []chosenTable, flag, name string, apply func(t *chosenTable, column string)) error {
	matches, found := convert.Matcher(name), false
	for i, t := range tables {
		for _, c := range t.Columns {
			if matches(t.Path, c.Name) {
				apply(&tables[i], c.Name)
				found = true
			}
		}
	}
	if found {
		return nil
	}
	var known []string
	for _, t := range tables {
		for _, c := range t.Columns {
			known = append(known, c.Name, t.Path.Table+"."+c.Name)
		}
	}
	hint := didYouMean(name, known)
	if parts := strings.Split(name, "."); len(parts) > 1 && !strings.Contains(name, "*") {
		table := parts[len(parts)-2]
		if !slices.ContainsFunc(tables, func(t chosenTable) bool { return strings.EqualFold(t.Path.Table, table) }) {
			hint = ", because the copy has no table " + table + "; if the table was renamed, give its new name"
		}
	}
	return usage("%s %s: no column has this name%s", flag, name, hint)
}

func didYouMean(name string, known []string) string {
	if near := option.Nearest(name, known); near != "" {
		return "; did you mean " + near + "?"
	}
	return ""
}

// key returns the columns that identify a row, or nil.
func (t chosenTable) key() []string {
	switch indexes := t.NotNullKeys(); {
	case len(t.Key) > 0:
		return t.Key
	case t.PrimaryKey != nil:
		return t.PrimaryKey.Columns
	case len(indexes) > 0:
		return indexes[0]
	}
	return nil
}

// arrives reports whether a column is copied.
func (t chosenTable) arrives(column string) bool {
	return !slices.Contains(t.Exclude, column) && (len(t.Include) == 0 || slices.Contains(t.Include, column))
}

// newName returns the name of a column in the target.
func (t chosenTable) newName(column string) string { return cmp.Or(t.Rename[column], column) }

// hides reports whether a mask gives different values of a column the same one.
func (t chosenTable) hides(column string) bool {
	rule, masked := t.Masks[column]
	return masked && !strings.EqualFold(rule, hashRule)
}

// check fails if the choices name what the table lacks, or contradict each other.
func (t chosenTable) check() error {
	named := slices.Concat(t.Include, t.Exclude, t.Key)
	for _, byColumn := range []map[string]string{t.Rename, t.Types, t.Masks} {
		named = append(named, slices.Sorted(maps.Keys(byColumn))...)
	}
	if t.Cursor != "" {
		named = append(named, t.Cursor)
	}
	for _, name := range named {
		if t.Index(name) < 0 {
			return advice.Errorf("there is no column %s%s", name, didYouMean(name, t.Names()))
		}
	}
	if len(t.Include) > 0 && len(t.Exclude) > 0 {
		return errors.New("list either the included or the excluded columns")
	}
	if t.Overlap < 0 {
		return errors.New("the overlap cannot be negative")
	}
	if _, masked := t.Masks[t.Cursor]; masked {
		return advice.Errorf("column %s cannot be both masked and the cursor, because the job stores its greatest value", t.Cursor)
	}
	identifying := t.Key
	if len(identifying) == 0 && t.PrimaryKey != nil {
		identifying = t.PrimaryKey.Columns
	}
	for _, name := range identifying {
		if !t.arrives(name) {
			return advice.Errorf("column %s is part of the key, so it cannot be left out; choose another key", name)
		}
		if t.hides(name) {
			return advice.Errorf("column %s is part of the key, so its only mask is hash", name)
		}
	}
	return t.checkValues()
}

// checkValues fails if a new name, a type, a mask or the condition is invalid.
func (t chosenTable) checkValues() error {
	for _, c := range t.Columns {
		to, renamed := t.Rename[c.Name]
		if taken := t.Index(to) >= 0 && t.arrives(to) && to != c.Name; renamed && (taken || to == "") {
			return advice.Errorf("column %s cannot be renamed to %q; choose a name that no other column has", c.Name, to)
		}
		if text, typed := t.Types[c.Name]; typed {
			if _, err := convert.ParseTarget(text); err != nil {
				return advice.Errorf("type of column %s: %w", c.Name, err)
			}
		}
		if text, masked := t.Masks[c.Name]; masked {
			if _, err := mask.ParseRule(text); err != nil {
				return advice.Errorf("mask of column %s: %w", c.Name, err)
			}
		}
	}
	if t.Where == "" {
		return nil
	}
	if _, err := syntax.ParseSelect(t.query()); err != nil {
		return advice.Errorf("row filter: %w", err)
	}
	return nil
}

func (t chosenTable) query() string { return "SELECT * FROM dual WHERE " + t.Where }

// choiceSteps are the transforms that carry out choices, in their order. Each returns its options for a table, or nil. Filters
// test the values before they are masked, and all but the last step know the columns by their names in the source.
var choiceSteps = []struct {
	plugin  string
	options func(chosenTable) *conf.Node
	read    func(*TableChoice, *conf.Node) bool // the reverse of options; false if no choice stands for the options
}{
	{"Convert", chosenTable.convertOptions, (*TableChoice).readConvert},
	{"Sql", chosenTable.sqlOptions, (*TableChoice).readSQL},
	{"Mask", chosenTable.maskOptions, (*TableChoice).readMask},
	{"Filter", chosenTable.filterOptions, (*TableChoice).readFilter},
	{"FieldRename", chosenTable.renameOptions, (*TableChoice).readRename},
}

func (t chosenTable) convertOptions() *conf.Node {
	return t.listed("columns", t.Types, func(column, typ string) *conf.Node { return conf.ObjectOf("column", column, "type", typ) })
}

func (t chosenTable) sqlOptions() *conf.Node {
	if t.Where == "" {
		return nil
	}
	return conf.ObjectOf("query", t.query(), "engine", "ANSI")
}

func (t chosenTable) maskOptions() *conf.Node {
	if len(t.Masks) == 0 {
		return nil
	}
	columns := conf.ObjectOf()
	for _, name := range slices.Sorted(maps.Keys(t.Masks)) {
		columns.Fields = append(columns.Fields, conf.Entry(name, t.Masks[name]))
	}
	return conf.ObjectOf("columns", columns)
}

func (t chosenTable) filterOptions() *conf.Node {
	switch {
	case len(t.Include) > 0:
		return conf.ObjectOf("include_fields", t.Include)
	case len(t.Exclude) > 0:
		return conf.ObjectOf("exclude_fields", t.Exclude)
	}
	return nil
}

var literalReplacement = strings.NewReplacer(`\`, `\\`, `$`, `\$`)

// renameOptions use FieldRename, which keeps the keys, and passes columns that the source adds.
func (t chosenTable) renameOptions() *conf.Node {
	arriving := maps.Clone(t.Rename)
	maps.DeleteFunc(arriving, func(column, _ string) bool { return !t.arrives(column) })
	return t.listed("replacements_with_regex", arriving, func(from, to string) *conf.Node {
		return conf.ObjectOf("replace_from", "^"+regexp.QuoteMeta(from)+"$", "replace_to", literalReplacement.Replace(to))
	})
}

// listed returns an option with an item for each column that has a value, or nil if none has.
func (t chosenTable) listed(key string, byColumn map[string]string, item func(column, value string) *conf.Node) *conf.Node {
	if len(byColumn) == 0 {
		return nil
	}
	list := &conf.Node{Kind: conf.List}
	for _, name := range slices.Sorted(maps.Keys(byColumn)) {
		list.Items = append(list.Items, item(name, byColumn[name]))
	}
	return conf.ObjectOf(key, list)
}

// steps returns the transforms of a job that has only this table.
func (t chosenTable) steps() (steps []*conf.Node) {
	for _, step := range choiceSteps {
		if block := step.options(t); block != nil {
			block.Fields = slices.Insert(block.Fields, 0, conf.Entry("plugin_name", step.plugin))
			steps = append(steps, block)
		}
	}
	return steps
}

// stepsByTable returns the transforms of a job with several tables, so that a change to one table leaves the others unchanged.
// path returns the name that a table has in the job.
func stepsByTable(tables []chosenTable, path func(record.TablePath) record.TablePath) (steps []*conf.Node) {
	for _, step := range choiceSteps {
		entries := &conf.Node{Kind: conf.List}
		for _, t := range tables {
			if entry := step.options(t); entry != nil {
				entry.Fields = slices.Insert(entry.Fields, 0, conf.Entry(plugin.TablePath, path(t.Path).String()))
				entries.Items = append(entries.Items, entry)
			}
		}
		if entries.Items != nil {
			steps = append(steps, conf.ObjectOf("plugin_name", step.plugin, plugin.TableTransform, entries))
		}
	}
	return steps
}
