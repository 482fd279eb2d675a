package jobgen

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"seikan/engine/connector/framework/file"
	"seikan/engine/format/delimited"
	"seikan/engine/format/excel"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/infer"
	"seikan/engine/record/textvalue"
	"seikan/engine/runtime/hazard"
	"seikan/engine/transform/expr/syntax"
)

// Copy copies one table, the sheets of a workbook or the tables of a folder from one place to another.
type Copy struct {
	Name                string // of the job
	From, To            Endpoint
	plugin.WriteRequest             // its Table is ignored
	Types               ColumnTypes // that the user has chosen
	Choices             Choices
	Query               string        // of a Sql transform, or ""
	Snapshot            bool          // read one snapshot of a database if that takes no lock
	KeepsForm           bool          // within one system, see keepForm
	Env                 []*conf.Field // options that the user has set

	partitions []string // that followFolder has taken from the target
	replaced   string   // path of the file that takes the place of To afterwards, or ""
}

// Job is the job file of a copy.
type Job struct {
	Text  []byte
	Notes []*advice.Message
	// Provisional indicates that the types come from a sample, and that the job fails with a plugin.Mismatch if other rows contradict them.
	Provisional bool
	// Load is nil unless the job adds the rows of files to a table without using a key.
	Load *hazard.Load
	// Chosen is change.Route.Chosen if the job reads only new files. It belongs into the Template of the source's block.
	Chosen string
	// ReplacesFile indicates that the target is a single file which exists.
	ReplacesFile bool

	tables            []table
	skipsHiddenSheets bool // tables are all other sheets of a workbook
}

// table is one table of a copy.
type table struct {
	*Inspection
	name   string
	stored plugin.TargetInfo
	// numbers are the wide decimal columns that the target can store as numbers, see fittingDecimals.
	numbers []record.Column
	// converted are the types that a transform gives to the columns of the source.
	converted ColumnTypes
	chosen    chosenTable // empty unless the copy has Choices
	result    chosenTable // the masks of columns that only a query or flattening makes
	// folder are the columns of the files to which the rows are added, and fitted the last conversions to their types.
	folder      []record.Column
	folderFlags string // that make a folder like it
	fitted      ColumnTypes
	// respelled renames the columns that folder has in another case.
	respelled chosenTable
	// limited are the columns of folder whose values checkLimits tests, by their names in the source.
	limited map[string]record.Column
	// header has the columns of the flat files to which nested fields are added.
	header []string
}

// CheckFlags returns a UsageError if the copy would ignore a part of what the command line asks for.
func (c Copy) CheckFlags() error {
	if c.Format == BinaryFormat {
		return c.checkBinary()
	}
	if query, err := syntax.ParseSelect(c.Query); err == nil && query.Distinct { // the plan reports other errors
		return usage("--query cannot use DISTINCT with this source, because it sees one row at a time; " +
			"copy the rows to a database such as sqlite:rows.db/rows, and query that")
	}
	return nil
}

// Print returns a job file for the user to keep.
func (c Copy) Print(ctx context.Context) (*Job, error) {
	if err := c.checkCursors(); err != nil {
		return nil, err
	}
	if c.To.Stream {
		c.To.Path = "${folder}/"
	}
	return c.draft(ctx, LargeSample, true)
}

// ToCompare returns the job file with which Run would copy all rows now, to compare them with the target. It writes nothing.
func (c Copy) ToCompare(ctx context.Context) (*Job, error) {
	if err := c.checkCursors(); err != nil {
		return nil, err
	}
	if c.To.hasFiles() { // the keys then only pair the compared rows
		c.Keys = nil
	}
	return c.draft(ctx, plugin.WholeData, false)
}

// draft looks at about size bytes of the source, and at the target.
func (c Copy) draft(ctx context.Context, size int64, printed bool) (*Job, error) {
	if _, err := c.To.sinkBlock(c.WriteRequest); err != nil { // before any data is read
		return nil, err
	}
	if c.Format == BinaryFormat {
		return c.draftBinary(ctx, printed)
	}
	formNotes, err := c.keepForm(ctx, printed)
	if err != nil {
		return nil, err
	}
	if err := c.followFolder(ctx); err != nil {
		return nil, err
	}
	if err := c.keepLocalTimes(ctx, printed); err != nil {
		return nil, err
	}
	if err := c.chooseForms(ctx); err != nil && !printed { // a printed job may run elsewhere
		return nil, err
	}
	j := &Job{Chosen: c.chosenDigest()}
	j.Notes = formNotes
	places, err := c.sheets(ctx, j)
	if err != nil {
		return nil, err
	}
	for i := 0; i < len(places); i++ {
		t, err := c.look(ctx, places[i], size, printed)
		hasOnePath := printed && c.From.IsTemporary() // the variable file
		if len(places) == 1 && !hasOnePath {
			members, err := c.folderTables(ctx, j, t, err)
			if err != nil {
				return nil, err
			}
			if members != nil {
				places = append(places, members...)
				continue
			}
		}
		if errors.Is(err, errNoColumns) && len(places) > 1 {
			continue
		}
		if err != nil {
			return nil, err
		}
		if !c.Choices.empty() {
			if err := c.choose(&t); err != nil {
				return nil, err
			}
		}
		if err := c.respellPartitions(&t); err != nil {
			return nil, err
		}
		conversions, err := c.fitToFolder(ctx, &t)
		if err != nil {
			return nil, err
		}
		j.tables = append(j.tables, t)
		j.Notes = slices.Concat(j.Notes, t.Notes, conversions)
		if t.Sampled && !printed {
			j.Provisional = true
		}
	}
	if len(j.tables) == 0 {
		return nil, errNoColumns
	}
	if j.skipsHiddenSheets && !c.From.sets(plugin.ReportOmitted.Key) {
		file.AddOmission(j.tables[0].Block, plugin.OmittedHiddenSheets)
	}
	if len(j.tables) == 1 {
		j.tables[0].numbers = j.tables[0].chosen.unchanged(c.fittingDecimals(ctx, j.tables[0], size))
	}
	if !printed {
		c.Env = c.parallelEnv(ctx, j.tables[0])
	}
	return j, c.write(j, printed)
}

// sheets returns the places to read. If the target is a database, the sheets of a workbook go to the tables of their names.
func (c Copy) sheets(ctx context.Context, j *Job) (places []Endpoint, _ error) {
	if !c.From.hasFiles() || !c.To.Scheme.Flat || c.From.sets(excel.SheetName.Key) {
		return []Endpoint{c.From}, nil
	}
	s, err := survey(ctx, c.From, FirstSample/16)
	if errors.As(err, new(*delimited.TieError)) { // no workbook, and its target may settle the tie
		return []Endpoint{c.From}, nil
	}
	if err != nil {
		return nil, err
	}
	j.skipsHiddenSheets = c.To.Table == "" && len(s.Sheets) > 1 && len(s.Hidden) > 0
	for _, sheet := range s.Sheets {
		wanted := c.To.Table == "" || strings.EqualFold(sheet, c.To.Name())
		if len(s.Sheets) == 1 || !wanted {
			s.Hidden = append(s.Hidden, sheet)
			continue
		}
		p := c.From
		p.Table = strings.ReplaceAll(sheet, ".", "_")
		p.Settings = append(slices.Clip(p.Settings), conf.Entry(excel.SheetName.Key, sheet))
		places = append(places, p)
	}
	switch {
	case len(places) == 0:
		return []Endpoint{c.From}, nil
	case len(places) > 1 && (c.Query != "" || len(c.Types) > 0):
		return nil, withFlags(usage("--query and --type are for one table"),
			"to choose a sheet, %s", setText(excel.SheetName.Key, s.Sheet))
	case len(places) > 1 && !c.Choices.empty():
		return nil, withFlags(usage("masks and other choices of columns are for one table"),
			"to choose a sheet, %s", setText(excel.SheetName.Key, s.Sheet))
	case len(s.Hidden) > 0:
		j.Notes = append(j.Notes, advice.New("These sheets are skipped: %s. To copy one, %s.",
			infer.List(s.Hidden), setText(excel.SheetName.Key, s.Hidden[0])))
	}
	return places, nil
}

// look decides how to read one table.
func (c Copy) look(ctx context.Context, from Endpoint, size int64, printed bool) (t table, err error) {
	t.name = from.Name()
	var notes []*advice.Message
	if t.stored, err = c.To.inspect(ctx, cmp.Or(c.To.Table, t.name)); err != nil {
		if !printed { // a printed job may run elsewhere
			return t, err
		}
		notes = []*advice.Message{advice.New("The types do not depend on the target, which cannot be read: %v", err)}
	}
	described := t.stored
	if c.To.hasFiles() {
		if described, notes, err = c.storedFiles(ctx); err != nil {
			return t, err
		}
	}
	if c.addsFiles() {
		t.folder = described.Columns
		k, _ := kindOf(c.To.Path, c.Format) // draft has checked it
		t.folderFlags = "--format " + k.format
		if len(c.partitions) > 0 {
			t.folderFlags += " --set partition_by=" + strings.Join(c.partitions, ",")
		}
	}
	target := c.inferTarget(t.stored, described, printed)
	target.InFiles = c.typesInFiles(t)
	if c.Choices.hasMasks() {
		from.masked = c.maskedFields()
	}
	for {
		t.Inspection, err = Inspect(ctx, from, size, target)
		if delimiter, settled := c.storedDelimiter(ctx, t, err); settled {
			from.Settings = append(slices.Clip(from.Settings), conf.Entry(delimiter.Key, delimiter.Value))
			continue
		}
		if err != nil {
			return t, err
		}
		if t.Source == nil {
			return t, t.SeveralTables()
		}
		needsAllRows := t.Partial || (t.Sampled && t.declared.Respelled)
		rival, kept := c.keptRows(ctx, t)
		switch {
		case kept:
			from = from.withRival(rival, t.Header)
		case !from.sets(delimited.UseHeader.Key) && c.confirmsHeader(ctx, t):
			from.Settings = append(slices.Clip(from.Settings), conf.Entry(delimited.UseHeader.Key, true))
		case needsAllRows && !printed && size != plugin.WholeData:
			size = plugin.WholeData
		case t.Sampled && t.declared.Undecided && size < LargeSample:
			size = LargeSample
		default:
			if err := t.readAsJSON(ctx, c.Types.leftToConvert(t.Inspection)); err != nil {
				return t, err
			}
			t.converted = c.Types.leftToConvert(t.Inspection)
			if target.Native {
				if err := c.keepParquetForms(ctx, &t, printed); err != nil {
					return t, err
				}
				t.converted = append(t.converted, t.hiddenContents()...)
			}
			c.reportKeptHeader(from, t)
			t.header = c.folderHeader(ctx, t)
			doubts, err := c.checkEncoding(ctx, t)
			t.Notes = slices.Concat(t.Notes, notes, doubts, c.formatNotes(t.Inspection))
			return t, err
		}
	}
}

// inferTarget describes the target for the inference of types. described is stored, or else what its files have.
func (c Copy) inferTarget(stored, described plugin.TargetInfo, printed bool) infer.Target {
	target := infer.Target{Evolves: c.Evolve || c.To.sets("evolve_schema"), Holds: stored.Holds}
	target.Adjusts = c.To.sets(plugin.RoundingOption.Key) || c.To.sets(plugin.OutOfRangeOption.Key)
	if c.From.declaresTypes() {
		target.Types = c.Types.ByName()
	}
	if choice := c.onlyChoice(); c.Query == "" && len(choice.Include)+len(choice.Exclude)+len(choice.Rename) > 0 {
		target.Flat = c.flat()
	} else if c.Query == "" { // otherwise, the columns of the target are not those of the source
		target.Existing = stored.Columns
		target.Omitted = stored.Omitted
		target.Flat = c.flat()
		target.Arrays = stored.Arrays && stored.New && isNative(c.Env)
		target.Verbatim = c.verbatim()
	}
	if k, _ := kindOf(c.To.Path, c.Format); k.format == "orc" { // which stores a time of day as a timestamp, and is read in microseconds
		target.Holds = func(t record.Type) bool { return t.Kind != record.Time && !t.Nanos() }
	}
	if k, _ := kindOf(c.To.Path, c.Format); k.format == "avro" { // whose time of day ends at microseconds
		target.Holds = func(t record.Type) bool { return t.Kind != record.Time || !t.Nanos() }
	}
	target.Untyped = !c.knowsTypes(stored)
	target.Dated = c.datedByQuery(stored, described)
	target.Queried = c.queryComputes
	target.Keys = c.keys()
	target.IgnoresCase = stored.IgnoresCase
	target.Native = isNative(c.Env)
	target.NumberDigits = stored.NumberDigits
	target.Decimal = c.decimalColumns(described)
	if !target.Evolves {
		target.TakesNested = func(column string) bool { return c.takesNested(column, described) }
	}
	if !printed {
		target.Strictness = textvalue.Literal
	}
	return target
}

// takesNested implements infer.Target.TakesNested. Rows that are added to others get such a column only if the others are
// known to have it, or if the user names it.
func (c Copy) takesNested(column string, info plugin.TargetInfo) bool {
	typed := slices.ContainsFunc(c.Types, func(t ColumnType) bool {
		return t.Name == column || c.From.columnName(t.Name, nil) == column
	})
	queried := c.Query != "" && (!c.queryKeeps(column) || strings.Contains(strings.ToLower(c.Query), strings.ToLower(column)))
	newFiles := c.To.hasFiles() && (c.To.Stream || c.To.IsFile() || c.Replace)
	if typed || queried || newFiles {
		return true
	}
	if len(info.Columns) == 0 {
		return info.New || !c.To.hasFiles()
	}
	return slices.ContainsFunc(info.Columns, func(old record.Column) bool { return strings.EqualFold(old.Name, column) })
}

// formatNotes names the columns whose type the format of the target lacks.
func (c Copy) formatNotes(s *Inspection) (notes []*advice.Message) {
	if !c.To.hasFiles() {
		return nil
	}
	for _, column := range s.Source.Tables()[0].Columns {
		if column.Content == record.ObjectID {
			notes = append(notes, advice.New("Column %s has ObjectIds, which files store as text. A copy back to MongoDB gives strings.",
				advice.Column(column.Name)))
		}
	}
	return notes
}

// flat reports whether the columns of the target hold single values.
func (c Copy) flat() bool {
	k, _ := kindOf(c.To.Path, c.Format)
	hasFlatFiles := c.To.hasFiles() && k.flat
	return hasFlatFiles || c.To.Scheme.Flat || c.Format == "csv" || c.Format == "text"
}

// verbatim returns which values the target writes as text, unless the user has asked for a format.
func (c Copy) verbatim() infer.Verbatim {
	setsValueFormat := slices.ContainsFunc(textvalue.FormatOptions(), func(o option.Option) bool { return c.To.sets(o.Key) })
	setsFileFormat := c.To.sets("file_name") || c.To.sets("file_format_type") || c.To.sets("csv_string_quote_mode")
	if !c.To.hasFiles() || columnInName.MatchString(c.To.Path) || setsValueFormat || setsFileFormat {
		return infer.VerbatimNone
	}
	k, _ := kindOf(c.To.Path, c.Format)
	switch {
	case k.format == "json":
		return infer.VerbatimStrings
	case k.flat && k.format != "excel":
		return infer.VerbatimAll
	}
	return infer.VerbatimNone
}
