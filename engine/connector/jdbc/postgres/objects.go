package postgres

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// objectRow is a row of objectQuery. Keys identify objects in one database; most consist of a catalog and an OID.
type objectRow struct {
	Key, Kind, Name string
	Table           int
	SQL, Then       string // its statements
	Holder          string // the key of an object that it needs
	Word            string // by which the text of other objects names it
	Entry, Local    string
	Query           string
	Drop, Suspend   string
	Qualifier       string   // precedes the name of a routine in SQL, although the search path has it
	Guards, Guarded string   // the key of the relation whose rows it hides, or opens
	Tables          []string // the keys of further tables that it uses
	Roles           []string
	RunsAs          *dialect.Role
	Access          *dialect.Access

	Early, Visible, Alters, Detail, Never, WithTable bool

	partitioning *dialect.Partitioning
	omit         string
	needs        []*objectRow
	uses         []dialect.Use
	words        []string // of its text
}

// objectCatalog is what a database says about its objects.
type objectCatalog struct {
	out    dialect.Objects
	rows   []*objectRow
	byKey  map[string]*objectRow
	tables map[string]dialect.Use   // by key
	named  map[string][]dialect.Use // by their names without a schema
	linked []dialect.Use            // the columns that may refer to large objects
}

// beginCatalog starts a transaction in which both sides spell constants alike. The planner would compile the queries, and
// join the rows of relations, whose number it cannot estimate, in nested loops.
var beginCatalog = []string{
	"BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY",
	`SELECT set_config('jit', 'off', true), set_config('TimeZone', 'UTC', true), set_config('DateStyle', 'ISO', true),
  set_config('IntervalStyle', 'postgres', true), set_config('extra_float_digits', '3', true),
    set_config('enable_nestloop', 'off', true)`,
}

// Objects implements dialect.Native. As in Define, what is in the search path has no schema.
func (d server) Objects(ctx context.Context, conn *sql.Conn, tables []record.TablePath) (*dialect.Objects, error) {
	c := &objectCatalog{byKey: map[string]*objectRow{}, tables: map[string]dialect.Use{}, named: map[string][]dialect.Use{}}
	err := dialect.ExecAll(ctx, conn, d, beginCatalog...)
	if err == nil {
		err = c.read(ctx, conn, d, d.nameArray(tables))
	}
	if err := errors.Join(err, dialect.ExecAll(context.WithoutCancel(ctx), conn, d, "ROLLBACK")); err != nil {
		return nil, err
	}
	c.link()
	spelling := c.spelling()
	for _, row := range c.rows {
		c.out.All = append(c.out.All, row.object(spelling))
	}
	return &c.out, nil
}

func (c *objectCatalog) read(ctx context.Context, conn *sql.Conn, d server, names string) error {
	withTables := []any{names}
	for _, part := range []struct {
		query string
		args  []any
		add   func(row []string) error
	}{
		{describeSession, nil, c.addSession},
		{objectQuery(listDefinitions), withTables, c.addRow},
		{listPartitions, withTables, c.addPartition},
		{objectQuery(listProperties), withTables, c.addRow},
		{objectQuery(listAccess), withTables, c.addRow},
		{listTables, withTables, c.addTable},
		{listDependencies, nil, c.addDependency},
	} {
		var invalid error
		add := func(row []string) { invalid = errors.Join(invalid, part.add(row)) }
		err := dialect.Texts(ctx, conn, d, part.query, part.args, add)
		if err := errors.Join(err, invalid); err != nil {
			return err
		}
	}
	return nil
}

func (c *objectCatalog) addSession(row []string) error {
	c.out.Database = row[0]
	c.out.Schema = row[1]
	c.out.User = dialect.Role{Name: row[2], Admin: row[3] == "true"}
	c.out.MaxPartitions = number(row[5])
	return json.Unmarshal([]byte(row[4]), &c.out.Roles)
}

func (c *objectCatalog) addRow(texts []string) error {
	row := &objectRow{}
	if err := json.Unmarshal([]byte(texts[0]), row); err != nil {
		return fmt.Errorf("reading an object of the catalog: %w", err)
	}
	if known := c.byKey[row.Key]; known != nil && row.Access != nil && known.Access == nil {
		known.Access = row.Access
		return nil
	}
	c.add(row)
	return nil
}

func (c *objectCatalog) add(row *objectRow) {
	c.rows = append(c.rows, row)
	c.byKey[row.Key] = row
}

func (c *objectCatalog) addPartition(row []string) error {
	key := "partitioning" + row[0]
	if row[1] == "" {
		c.add(&objectRow{Key: key, Kind: "partitioning", Table: number(row[0]), Alters: true, Entry: partitioningEntry,
			partitioning: &dialect.Partitioning{Key: row[4]}})
		return nil
	}
	table := c.byKey[key]
	partition := dialect.Partition{Name: row[1], Parent: row[2], Bound: row[3], Key: row[4]}
	table.partitioning.Partitions = append(table.partitioning.Partitions, partition)
	if row[5] == "true" {
		table.omit = dialect.NamesOtherServer
	}
	return nil
}

func (c *objectCatalog) addTable(row []string) error {
	if row[4] == "true" {
		c.out.Installed = append(c.out.Installed, row[2])
		return nil
	}
	if known := c.byKey[row[0]]; known != nil && known.SQL != "" { // a view
		return nil
	}
	use := dialect.Use{Table: number(row[3]), Name: row[2]}
	c.tables[row[0]] = use
	c.named[row[1]] = append(c.named[row[1]], use)
	if row[5] == "" || use.Table == dialect.Outside {
		return nil
	}
	err := json.Unmarshal([]byte(row[5]), &use.Columns)
	c.linked = append(c.linked, use)
	return err
}

func (c *objectCatalog) addDependency(texts []string) error {
	row := c.byKey[texts[0]]
	if row == nil {
		return nil
	}
	if use, isTable := c.tables[texts[1]]; isTable {
		use.Columns = []string{texts[2]}
		row.uses = append(row.uses, use)
	} else {
		row.need(c.byKey[texts[1]])
	}
	return nil
}

// need notes that the object does not work without another one, which may be nil.
func (r *objectRow) need(other *objectRow) {
	if other != nil && other != r && !slices.Contains(r.needs, other) {
		r.needs = append(r.needs, other)
	}
}

func (r *objectRow) isRoutine() bool { return strings.HasPrefix(r.Key, "pg_proc") }

var (
	bareWord   = lazyregexp.New(`[\pL_][\pL\pN_$]*`)
	bodyQuote  = lazyregexp.New(`\$(function|procedure)x*\$`) // would become a part of the word that it touches
	quotedWord = lazyregexp.New(`"(?:[^"\n]|"")+"`)
)

// wordsOf returns all that may be a name in some SQL, including its strings, which may be dynamic SQL.
func wordsOf(text string) []string {
	words := bareWord.FindAllString(bodyQuote.ReplaceAllString(strings.ToLower(text), " "), -1)
	for _, quoted := range quotedWord.FindAllString(text, -1) {
		words = append(words, strings.ReplaceAll(quoted[1:len(quoted)-1], `""`, `"`))
	}
	slices.Sort(words)
	return slices.Compact(words)
}

// link adds the dependencies that the server does not track, above all those in the bodies of routines.
func (c *objectCatalog) link() {
	byWord := map[string][]*objectRow{}
	guards := map[string][]*objectRow{}
	for _, r := range c.rows {
		byWord[r.Word] = append(byWord[r.Word], r)
		guards[r.Guards] = append(guards[r.Guards], r)
		r.words = wordsOf(r.SQL)
	}
	delete(guards, "")
	for _, r := range c.rows {
		r.need(c.byKey[r.Holder])
		// Without all that hides rows, neither a permissive policy nor a grant may open a table.
		for _, guard := range slices.Concat(guards[r.Guarded], guards[r.Key]) {
			r.need(guard)
		}
		for _, key := range r.Tables {
			use := c.tables[key]
			use.Columns = []string{} // the server checks that they match
			r.uses = append(r.uses, use)
		}
		if r.isRoutine() || r.Kind == "type" {
			c.linkWords(r, byWord)
		}
		if r.Kind == string(dialect.LargeObjects) {
			r.uses = c.linked
		}
		if r.Table != dialect.Outside {
			r.uses = append(r.uses, dialect.Use{Table: r.Table, Columns: r.ownColumns()})
		}
	}
	for _, r := range c.rows {
		if r.Early {
			r.hasten()
		}
	}
}

func (c *objectCatalog) linkWords(r *objectRow, byWord map[string][]*objectRow) {
	for _, word := range r.words {
		for _, other := range byWord[word] {
			if word != r.Word && (!other.isRoutine() || calls(r.SQL, word)) {
				r.need(other)
			}
		}
		for _, use := range c.named[word] {
			if r.isRoutine() {
				use.Columns = r.words
				r.uses = append(r.uses, use)
			}
		}
	}
}

func calls(text, name string) bool {
	return regexp.MustCompile(`(?i)` + regexp.QuoteMeta(name) + `"?\s*\(|FUNC = \S*` + regexp.QuoteMeta(name)).MatchString(text)
}

// ownColumns returns what may be the columns of its own table that an object uses. A trigger uses those of its function.
func (r *objectRow) ownColumns() []string {
	columns := append([]string{}, r.words...)
	if r.partitioning != nil {
		columns = wordsOf(r.partitioning.Key)
		for _, p := range r.partitioning.Partitions {
			columns = append(columns, wordsOf(p.Key)...)
		}
	}
	for _, other := range r.needs {
		if r.Kind == string(dialect.Trigger) && other.isRoutine() {
			columns = append(columns, other.words...)
		}
	}
	return columns
}

// hasten creates the routines and types that an object needs before the tables.
func (r *objectRow) hasten() {
	for _, other := range r.needs {
		if !other.Early && (other.isRoutine() || other.Kind == "type") {
			other.Early = true
			other.hasten()
		}
	}
}

// spelling finds the places of a database in the text of its objects.
type spelling struct {
	database *regexp.Regexp
	schemas  map[string]*regexp.Regexp // those in the search path
}

var namesServer = lazyregexp.New(`(?i)\bdblink\w*"?\s*\(|\bpostgres(ql)?://|\b(dbname|hostaddr)=`)

func (c *objectCatalog) spelling() spelling {
	s := spelling{schemas: map[string]*regexp.Regexp{}}
	schemas := []string{"pg_catalog"}
	for _, r := range c.rows {
		if r.Kind != "schema" {
			continue
		}
		name := regexp.QuoteMeta(r.Name)
		schemas = append(schemas, name)
		if r.Visible {
			s.schemas[r.Name] = regexp.MustCompile(`(?i)(^|[^\w.])` + name + `"?\.|search_path\b.*\b` + name + `\b`)
		}
	}
	name := regexp.QuoteMeta(c.out.Database)
	s.database = regexp.MustCompile(`(?i)(^|[^\w.])` + name + `"?\."?(` + strings.Join(schemas, "|") + `)"?\.|` +
		`\bDATABASE\s+"?` + name + `\b|(current_database\(\)|current_catalog|datname)[^;\n]*'` + name + `'`)
	return s
}

// respelled matches what the server spells differently once it has parsed its own text, or in another release.
var respelled = lazyregexp.New(`::[a-z0-9_. ]+(\[\])?|("[^"]+"|\w+)\.| AS ("[^"]+"|[a-z_]\w*)`)

// fingerprint returns what does not change when a server parses a definition and prints it again.
func fingerprint(definition string) string {
	return strings.Join(sqltext.Outline(respelled.ReplaceAllString(definition, " "), sqltext.PostgreSQL), " ")
}

// lastKinds act on rows.
var lastKinds = []string{"trigger", "state of trigger", "rule", "row-level security", "forced row-level security", "policy"}

func (r *objectRow) actsOnRows() bool { return slices.Contains(lastKinds, r.Kind) }

func (r *objectRow) phase() dialect.Phase {
	switch {
	case r.Early:
		return dialect.BeforeTables
	case r.Kind == "contents":
		return dialect.Contents
	case r.actsOnRows(), slices.ContainsFunc(r.needs, (*objectRow).actsOnRows):
		return dialect.Last
	}
	return dialect.AfterTables
}

func (r *objectRow) about() string { return strings.TrimSpace(r.Kind + " " + r.Name) }

func statements(texts ...string) []string {
	if texts[0] == "" {
		return nil
	}
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

func (r *objectRow) object(s spelling) dialect.DatabaseObject {
	o := dialect.DatabaseObject{
		Kind:         dialect.ObjectKind(r.Kind),
		Name:         r.Name,
		Local:        r.Local,
		Table:        r.Table,
		Entry:        r.Entry,
		Phase:        r.phase(),
		Statements:   statements(r.SQL, r.Then),
		Omit:         r.omit,
		Fingerprint:  fingerprint(r.SQL + " " + r.Then),
		Alters:       r.Alters,
		Detail:       r.Detail || (strings.HasPrefix(r.Holder, "partitioning") && r.Alters),
		Refreshed:    r.Kind == "contents" || r.Kind == string(dialect.LargeObjects),
		WithTable:    r.WithTable,
		Suspend:      statements(r.Suspend),
		Drop:         statements(r.Drop),
		Partitioning: r.partitioning,
		Query:        r.Query,
		Uses:         r.uses,
		Roles:        r.Roles,
		RunsAs:       r.RunsAs,
		Unfiltered:   r.RunsAs != nil && r.RunsAs.Admin && strings.HasSuffix(r.Kind, "view"),
	}
	for _, other := range r.needs {
		o.Needs = append(o.Needs, other.about())
	}
	text := r.SQL
	if r.isRoutine() {
		text = r.defineRoutine(&o)
	}
	if r.Access != nil {
		o.Access = *r.Access
	}
	if o.RunsAs != nil && o.Access.SetOwner != "" {
		o.AsOwner = append(slices.Clone(o.Statements), o.Access.SetOwner)
	}
	switch {
	case r.Never:
		o.Omit = dialect.NeverCopied
	case r.Kind == "comment":
		o.Fingerprint = ""
	case namesServer.MatchString(text):
		o.Omit = dialect.NamesOtherServer
	case s.database.MatchString(text):
		o.Omit = dialect.NamesSource
	}
	for _, schema := range slices.Sorted(maps.Keys(s.schemas)) {
		if r.isRoutine() && s.schemas[schema].MatchString(text) {
			o.Schemas = append(o.Schemas, schema)
		}
	}
	return o
}

// defineRoutine sets the statements of a routine, and returns its definition. Its body may name what does not exist yet.
func (r *objectRow) defineRoutine(o *dialect.DatabaseObject) string {
	const unchecked = "SET LOCAL check_function_bodies = off"
	definition := strings.TrimPrefix(strings.TrimPrefix(r.SQL, "CREATE OR REPLACE "), "CREATE ")
	word, rest, _ := strings.Cut(definition, " ")
	if r.Kind != "aggregate" {
		definition = word + " " + strings.TrimPrefix(rest, r.Qualifier)
	}
	o.Statements = statements(unchecked, "CREATE "+definition, r.Then)
	o.Replace = statements(unchecked, "CREATE OR REPLACE "+definition, r.Then)
	o.Fingerprint = definition + r.Then
	if parsed := !strings.Contains(definition, "\nAS "); parsed {
		o.Fingerprint = fingerprint(o.Fingerprint)
	}
	return definition
}
