package schema

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// The files testdata/scripts/*.txt have scripts that begin with "== SOURCE to TARGET: rule". Each further line is a command of
// script.run, or continues one if it is indented. The lines that begin with "|" are what the command must do to the target, and
// report. SQLite runs for real, and the servers' answers are recorded. After changing a script or a query, run this and read the diff:
//
//	go test -tags databases ./engine/connector/jdbc/schema -run TestScripts -update

func TestScripts(t *testing.T) {
	files, err := filepath.Glob("testdata/scripts/*.txt")
	if len(files) == 0 {
		t.Fatalf("found no scripts: %v", err)
	}
	interrupted := map[string]bool{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		recordedFile := strings.TrimSuffix(file, "txt") + "json.zst"
		recorded := readRecordings(t, recordedFile)
		scripts := strings.Split(strings.TrimSpace(string(text)), "\n\n")
		for i, text := range scripts {
			title, body, _ := strings.Cut(text, "\n")
			t.Run(strings.TrimPrefix(title, "== "), func(t *testing.T) {
				s, words := &script{t: t, interrupted: interrupted}, strings.Fields(title)
				s.source = recorded.open(t, words[1], "source")
				s.target = recorded.open(t, strings.TrimSuffix(words[3], ":"), "target")
				scripts[i] = title + "\n" + s.check(parseCommands(body))
			})
		}
		if *update {
			must(t, os.WriteFile(file, []byte(strings.Join(scripts, "\n\n")+"\n"), 0o644))
			recorded.write(t, recordedFile)
		}
	}
}

type command struct {
	text string
	want []string
}

func parseCommands(text string) (out []command) {
	for line := range strings.SplitSeq(text, "\n") {
		switch last := len(out) - 1; line[0] {
		case '|':
			out[last].want = append(out[last].want, line)
		case ' ':
			out[last].text += "\n" + line
		default:
			out = append(out, command{text: line})
		}
	}
	return out
}

// script stands for the job that uses the package.
type script struct {
	t              *testing.T
	source, target *database
	options        []string
	names          []string   // of the copied tables; nil for all
	edits          [][]string // see edit
	tables         []*Table   // as the job has last read them

	interrupted map[string]bool // the places at which any script has had a failure
}

// check runs commands, and returns their texts with their results.
func (s *script) check(commands []command) string {
	var lines []string
	for _, c := range commands {
		before := *s
		clear(s.source.answers)
		clear(s.target.answers)
		s.target.places = nil
		got, err := s.results(c.text)
		if !*update && !slices.Equal(got, c.want) {
			s.t.Fatalf("%q gives\n%s\nwant\n%s", c.text, strings.Join(got, "\n"), strings.Join(c.want, "\n"))
		}
		for _, at := range s.target.places {
			if err == nil && at != "" && !s.interrupted[at] {
				trial := before
				trial.interrupt(c.text, at)
			}
		}
		lines = append(append(lines, c.text), got...)
	}
	return strings.Join(lines, "\n")
}

// interrupt repeats a command with a failure at a place. That must not pass for a refusal or for an empty answer.
func (s *script) interrupt(command, at string) {
	s.interrupted[at] = true
	for _, db := range []*database{s.source, s.target} {
		answers := maps.Clone(db.answers)
		db.repeats = true
		defer func() { db.answers, db.repeats = answers, false }()
	}
	s.target.failsAt = at
	got, err := s.results(command)
	mayFindItDone := strings.HasPrefix(command, "alter") && strings.Contains(at, " alter") // see TestAnotherWriterMayBeFaster
	if !errors.Is(err, errInterrupted) && !mayFindItDone {
		s.t.Errorf("%q ignores a failure at%s, and gives\n%s", command, at, strings.Join(got, "\n"))
	}
}

func (s *script) results(command string) ([]string, error) {
	s.target.log = nil
	verb, rest, _ := strings.Cut(command, " ")
	err := s.run(verb, rest)
	if err != nil {
		s.printf("error%s: %v", marks(map[string]bool{"permanent": retry.IsPermanent(err)}), err)
	}
	return s.target.log, err
}

func (s *script) run(verb, rest string) error {
	args := strings.Fields(rest)
	switch verb {
	case "source":
		s.source.setUp(s.t, rest)
	case "target":
		s.target.setUp(s.t, rest)
	case "both":
		s.source.setUp(s.t, rest)
		s.target.setUp(s.t, rest)
	case "set": // see the calls of has
		s.options = args
	case "tables":
		s.names = args
	case "rename", "key", "derive", "filter":
		s.edits = append(s.edits, append([]string{verb}, args...))
	case "read":
		s.read()
	case "rows":
		return dialect.Texts(s.t.Context(), s.target.conn, s.target.d, rest, nil, func(row []string) { s.printf("%q", row) })
	default:
		return s.step(verb, args)
	}
	return nil
}

func (s *script) has(option string) bool { return slices.Contains(s.options, option) }

func (s *script) printf(format string, args ...any) { s.target.note(fmt.Sprintf(format, args...)) }

func (s *script) report(d report.Difference) { s.printf("report %s", describe(d)) }

func describe(d report.Difference) string {
	text := fmt.Sprintf("%s%s: %s", d.Code, spaced(strings.TrimSuffix(d.Table+"."+d.Column, ".")), d.Cause)
	if d.Example != "" {
		text += " {" + d.Example + "}"
	}
	if d.Statement != "" {
		text += " => " + d.Statement
	}
	if d.Remedy == "" {
		text += " WITHOUT A REMEDY"
	}
	return text
}

// marks lists the names of the flags that are set.
func marks(flags map[string]bool) string {
	var set []string
	for name, isSet := range flags {
		if isSet {
			set = append(set, " "+name)
		}
	}
	slices.Sort(set)
	return strings.Join(set, "")
}

// read gives the job the columns and keys that the source has now.
func (s *script) read() {
	ctx, from := s.t.Context(), s.source
	names := s.names
	if names == nil {
		stored, err := dialect.StoredTables(ctx, from.conn, from.d)
		must(s.t, err)
		names = slices.Sorted(slices.Values(stored))
	}
	s.tables = nil
	for _, name := range names {
		path := record.TablePath{Table: name[strings.LastIndex(name, ".")+1:]}
		info, err := from.d.Describe(ctx, from.conn, path)
		must(s.t, err)
		s.tables = append(s.tables, s.tableOf(path, info))
	}
}

var contents = map[string]record.Content{"uuid": record.UUID, "json": record.JSON, "jsonb": record.JSON, "jsonb[]": record.JSON}

func (s *script) tableOf(path record.TablePath, info *dialect.TableInfo) *Table {
	from := s.source.d
	var columns []record.Column
	for _, c := range info.Schema.Columns {
		c.Content = cmp.Or(contents[c.Source], c.Content)
		if from.Traits().System == s.target.d.Traits().System {
			c = from.Abilities().ExactTyper.Verbatim(c)
		}
		isUnlogged := s.has("follow") && from.Abilities().ObjectRelational != nil && slices.Contains(info.Generated, c.Name)
		if !isUnlogged {
			columns = append(columns, c)
		}
	}
	info.Schema.Path = path
	table := &Table{
		Target:         dialect.Target{Dialect: s.target.d, Input: info.Schema.WithColumns(columns), Path: path, Upsert: true},
		NotNull:        info.Schema.PrimaryKey != nil,
		CreatesIndexes: !s.has("no-indexes"),
		NativeTypes:    s.has("native"),
		InUTC:          true,
		Derivation:     &plugin.Derivation{Source: info.Schema, Columns: map[string]plugin.DerivedColumn{}},
	}
	if s.has("UPPERCASE") {
		table.NameCase = "UPPERCASE"
	}
	for _, words := range s.edits {
		if words[1] == path.Table {
			edit(table, words[0], words[2:])
		}
	}
	for _, c := range table.Input.Columns {
		table.Columns = append(table.Columns, table.ColumnName(c.Name))
	}
	for _, name := range schemadiff.Key(table.Input) {
		table.Keys = append(table.Keys, table.Input.Index(name))
	}
	if !table.NotNull {
		table.Input.PrimaryKey = nil
	}
	return table
}

// edit does what options and transforms do to a table.
func edit(table *Table, verb string, args []string) {
	switch verb {
	case "rename": // TABLE NAME
		table.Path.Table = args[0]
	case "key": // TABLE primary|unique COLUMN...
		table.NotNull = args[0] == "primary"
		table.Input.PrimaryKey = &record.PrimaryKey{Columns: args[1:]}
	case "filter": // TABLE
		table.Derivation.Filtered = true
	case "derive": // TABLE COLUMN NAME|- CHANGE
		changes := map[string]plugin.ValueChange{"copied": plugin.Copied, "converted": plugin.Converted, "hashed": plugin.Hashed, "replaced": plugin.Replaced}
		derive(table, args[0], plugin.DerivedColumn{Name: strings.Trim(args[1], "-"), Values: changes[args[2]]})
	}
}

func derive(table *Table, column string, to plugin.DerivedColumn) {
	table.Derivation.Columns[column] = to
	columns := slices.Clone(table.Input.Columns)
	c := &columns[table.Input.Index(column)]
	c.Name = to.Name
	if to.Values == plugin.Converted {
		c.Type = record.Of(record.BigInt)
		c.Origin = record.Origin{}
	}
	if slices.Equal(schemadiff.Key(table.Input), []string{column}) {
		table.Input.PrimaryKey = &record.PrimaryKey{Columns: []string{to.Name}}
	}
	table.Input = table.Input.WithColumns(slices.DeleteFunc(columns, func(c record.Column) bool { return c.Name == "" }))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
