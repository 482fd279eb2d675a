package infer

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Target is what the user and the destination of the rows demand of their types.
type Target struct {
	// Native is env.types = native: new columns get the types that keep the meaning of their values.
	Native bool
	// Types are chosen by the user. A nested field is named with dots or underscores.
	Types map[string]record.Type
	// Masked, unless nil, reports whether a column or field is masked, given its names with dots and in a flat table. Unless Types
	// has it, it is read as a string. Any other type is a guess that a note or an error would justify with a value, and that could
	// give a value another hash in the next file.
	Masked func(path, flat string) bool
	// AllText indicates that all other values are read as text.
	AllText bool
	// Existing are the columns of the table that gets the rows, or nil.
	Existing []record.Column
	// Omitted names the columns of that table that Existing lacks, because their types demand nothing.
	Omitted []string
	// Evolves indicates that these columns are widened if they cannot hold the values.
	Evolves bool
	// Adjusts indicates that the sink decides on the numbers that these columns cannot hold, and may round or clamp them.
	Adjusts bool
	// Untyped indicates that nothing tells in which types earlier copies have written the columns. Values that releases up to 0.5.0
	// read in another type, such as Jun 12 1998, then keep that type, so that a target never gets two spellings.
	Untyped bool
	// Dated reports whether the target is known to take dates or times for a column, in spite of Untyped. It may be nil.
	Dated func(column string) bool
	// Flat indicates that columns hold single values, so that lists are read as JSON text.
	Flat bool
	// Arrays exempts from Flat the lists whose elements are single values of one type.
	Arrays bool
	// IgnoresCase indicates that two columns cannot have names that differ only in case.
	IgnoresCase bool
	// Verbatim says which values the target writes as text anyway, so that they can keep their spelling.
	Verbatim Verbatim
	// Holds reports whether a new column of a type keeps all values of the type. It may be nil.
	Holds func(record.Type) bool
	// Keys are the columns that identify a row. In them, 1.1 and 1.10 must stay apart.
	Keys []string
	// Decimal reports whether a column whose numbers differ in their trailing zeros is a decimal instead of text. It may be nil.
	Decimal func(column string) bool
	// InFiles returns the type of a column in the files to which the rows are added, or the zero Type. It may be nil.
	InFiles func(column string) record.Type
	// TakesNested reports whether one of the plugin.Recognized.Nested columns is wanted. It may be nil if all are.
	TakesNested func(column string) bool
	// Queried reports whether a query computes with a column or tests it. The type of such a column follows from its values alone.
	// It may be nil.
	Queried func(column string) bool
	// NumberDigits is the greatest precision of a decimal that the target stores as a number, or 0 if it has no such limit.
	NumberDigits int
	// MaySkipFooter indicates that the caller acts on Declaration.SkipsFooter.
	MaySkipFooter bool
	// Strictness is that of the source.
	Strictness textvalue.Strictness
}

// forColumn returns what may decide the type of a column.
func (t Target) forColumn(name string) Target {
	if t.Queried == nil || !t.Queried(name) {
		return t
	}
	t.InFiles = nil
	t.Holds = nil
	t.NumberDigits = 0
	t.Decimal = func(string) bool { return true }
	return t
}

// Verbatim is a set of values.
type Verbatim uint8

// The sets of values.
const (
	VerbatimNone    Verbatim = iota
	VerbatimStrings          // those that the source marks as text
	VerbatimAll
)

// Declaration says how to read a table.
type Declaration struct {
	Columns []record.Column
	Formats []*conf.Node      // the entries of textvalue.ColumnFormatsOption
	Notes   []*advice.Message // in whole sentences
	// MaskedTypes has the types of the values that Target.Masked has made strings, by their names with dots.
	MaskedTypes map[string]record.Type
	// Undecided indicates that more values might give a type to a column that is text.
	Undecided bool
	// Unproven indicates that some values may not fit a type that the target has decided.
	Unproven bool
	// Misfit is the worst among the columns whose types the target has decided.
	Misfit Misfit
	// UnprovenInFiles is Unproven for the types of Target.InFiles.
	UnprovenInFiles bool
	// SkipsFooter indicates that the types do not hold the values of Column.Footer, so that these rows must not be read.
	SkipsFooter bool
	// Respelled indicates that a column accepts any spelling of a number, so that a reader would not notice a code such as 12E3 in it.
	Respelled bool
}

// AddFormats writes the formats into the block of a source. Those that the block has take precedence.
func (d Declaration) AddFormats(block *conf.Node) {
	list := &conf.Node{Kind: conf.List, Items: slices.Clone(d.Formats)}
	if given := block.Get(textvalue.ColumnFormatsOption.Key); given != nil {
		list.Items = append(list.Items, given.Value.Items...)
	}
	if len(list.Items) > 0 {
		block.Put(textvalue.ColumnFormatsOption.Key, list)
	}
}

// Misfit says why the values of a column do not fit its stored type. It is 0 if no reason is known.
type Misfit uint8

// The misfits, the mildest first.
const (
	TooNarrow  Misfit = iota + 1 // a wider type of the same kind holds them
	OnlyAsText                   // they are numbers that only a text keeps, such as 007
	Unparsable                   // some are of another kind, such as a word among numbers
)

// declarer builds a Declaration.
type declarer struct {
	Target
	Declaration
	hint       Hint
	semicolons bool                      // separate the fields, so that decimal commas need no note
	existing   map[string]*record.Column // by name, and by name in lower case
	flatNames  map[*value]string         // nil unless the target is Flat
	used       map[string]bool           // keys of Types
	shared     []sharedNote
	err        error
}

// Declare chooses the types and formats of the columns.
func (t *Table) Declare(target Target) (Declaration, error) {
	d := &declarer{Target: target, semicolons: t.Hint == DecimalComma, existing: map[string]*record.Column{},
		used: map[string]bool{}}
	for i, c := range target.Existing {
		d.existing[strings.ToLower(c.Name)] = cmp.Or(d.existing[strings.ToLower(c.Name)], &target.Existing[i])
		d.existing[c.Name] = &target.Existing[i]
	}
	if target.Flat {
		d.flatNames = t.flatNames(target)
	}
	d.hint = t.commonHint()
	d.settleFooter(t)
	for _, m := range t.root.members {
		d.Target = target.forColumn(m.name)
		var inFiles record.Type
		if d.InFiles != nil {
			inFiles = d.InFiles(m.name)
		}
		c := record.Column{Name: m.name, Type: d.declare(m, m.name, m.name, inFiles)}
		if old := d.stored(m, m.name); old != nil && old.Length != nil && c.Type.Kind == record.String && m.isScalar() && int64(m.longest) <= *old.Length {
			c.Length = old.Length
		}
		if d.hasJSON(m, c.Type) {
			d.Formats = append(d.Formats, conf.ObjectOf("column", m.name, textvalue.ColumnJSONKey, true))
		}
		d.Columns = append(d.Columns, c)
	}
	for _, name := range slices.Sorted(maps.Keys(target.Types)) {
		if !d.used[name] {
			return Declaration{}, NoColumn(name, t.Names())
		}
	}
	for _, note := range d.shared {
		d.Notes = append(d.Notes, note.message())
	}
	return d.Declaration, d.err
}

// commonHint adds to the table's Hint what some columns show about the numbers of the others.
func (t *Table) commonHint() Hint {
	some := func(has func(*value) bool) bool { return slices.ContainsFunc(t.root.members, has) }
	if t.Hint != DecimalPoint && some(func(m *value) bool { return m.Type(t.Hint).Decimal == "," }) {
		return DecimalComma
	}
	hasOtherCommas := func(m *value) bool { return m.isNumeric() && m.notation() == 1 && m.excluded&commaGroups != 0 }
	if t.Hint == DecimalPoint && some((*value).showsGroups) && !some(hasOtherCommas) {
		return groupsByCommas
	}
	return t.Hint
}

// hasJSON reports whether a column is read as the JSON texts of nested values. Strings are read without their quotes, so a
// column that also has strings is plain text.
func (d *declarer) hasJSON(v *value, t record.Type) bool {
	_, chosen := d.Types[v.name]
	_, masked := d.MaskedTypes[v.name]
	return d.Native && t.Kind == record.String && !chosen && !masked && !v.isScalar() && !v.forms[textvalue.Text]
}

// NoColumn returns the error for a type that the user has given to a column that is not among names.
func NoColumn(name string, names []string) error {
	chosen := advice.New("--type names column").For(advice.Console, "a type is set for column")
	return advice.Errorf("%s %q, which the data does not have; it has %s", chosen, advice.Column(name), List(names))
}

// List joins the first few of some names.
func List(names []string) string {
	const most = 12
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}

func (v *value) isScalar() bool { return !v.objects && v.element == nil && v.opaque == "" }

// isRow reports whether all values are objects with fields.
func (v *value) isRow() bool {
	return v.opaque == "" && v.forms == [3]bool{} && v.element == nil && len(v.members) > 0
}

// isList reports whether all values are lists.
func (v *value) isList() bool { return v.element != nil && v.forms == [3]bool{} && !v.objects }

// stored returns the existing column that gets a value with a usual name, or nil.
func (d *declarer) stored(v *value, name string) *record.Column {
	if d.Flat {
		name = d.flatNames[v]
	}
	return cmp.Or(d.existing[name], d.existing[strings.ToLower(name)])
}

// declare returns the type of a column or nested field. flat is its name in a flat table, and inFiles its type in the
// files of the target, or the zero Type.
func (d *declarer) declare(v *value, path, flat string, inFiles record.Type) record.Type {
	flat = cmp.Or(d.flatNames[v], flat)
	guess, old := v.Type(d.hint), d.stored(v, flat)
	for _, name := range []string{path, flat} {
		if t, chosen := d.Types[name]; chosen {
			d.used[name] = true
			d.Unproven = d.Unproven || t.Kind != record.String
			return d.declareChosen(v, path, t)
		}
	}
	masked := d.Masked != nil && d.Masked(path, flat)
	isDated := guess.Kind.Temporal() && d.Dated != nil && d.Dated(path)
	if guess.former != nil && ((d.Untyped && !isDated) || masked || old != nil || d.isKey(flat)) {
		guess = *guess.former
	}
	switch {
	case masked:
		d.noteMasked(path, v, guess)
		return d.read(path, guess, stringType, textvalue.Lenient)
	case !d.AllText && filesDecide(v, guess, inFiles):
		return d.continueFiles(v, path, guess, inFiles)
	case !v.isScalar():
		return d.declareNested(v, path, flat, old, inFiles)
	case d.AllText:
		return d.read(path, guess, stringType, textvalue.Exact)
	case old != nil && (old.Type.Kind < record.Bytes || old.Type.Kind.Temporal()) && old.Type.Kind != record.Null:
		return d.declareStored(v, path, old.Type)
	case d.Verbatim == VerbatimAll && (guess.Kind == record.String || guess.Pattern+guess.Decimal+guess.Marker == "") && !v.given.converts():
		guess = Type{Type: stringType, Irregular: !v.forms[textvalue.Untyped]}
	case d.Verbatim == VerbatimStrings && v.forms == [3]bool{textvalue.Text: true} && !v.given.converts():
		guess = Type{Type: stringType}
	case d.isMeasurement(v, flat, guess):
		d.Respelled = true
		return d.read(path, guess, record.Of(record.Double), textvalue.Exact)
	case guess.decimal != nil && d.Decimal != nil && d.Decimal(flat) && !d.isKey(flat):
		if hasOwnNote := guess.Decimal == "." && guess.Group != ""; !hasOwnNote { // see read
			d.share(path, func(columns *advice.Message) *advice.Message {
				return advice.New("Numbers differ in their trailing zeros in %s, and are read as decimals. To keep the text, %s.",
					columns, keepText).Harmless()
			})
		}
		d.Respelled = true
		return d.read(path, guess, d.fitted(v, flat, *guess.decimal), textvalue.Exact)
	case d.Holds != nil && !d.Holds(guess.Type):
		guess.Likely = guess.Kind
		guess.Doubt = advice.New("the target would change values of type %s", advice.Plain(guess.Text()))
		guess.Type = stringType
	case guess.Kind == record.TimestampTZ && v.times.offsets:
		d.share(path, func(columns *advice.Message) *advice.Message {
			return advice.New("Times with an offset are converted to UTC in %s. To keep the offsets, %s.", columns, keepText).Harmless()
		})
	case v.values == 0, guess.Remedy != nil:
		d.Undecided = true
	}
	d.noteDoubt(path, guess)
	guess.Type = d.fitted(v, flat, guess.Type)
	if guess.Irregular {
		d.Respelled = d.Respelled || (v.bare != "" && guess.Kind != record.String)
		return d.read(path, guess, guess.Type, textvalue.Exact)
	}
	return d.read(path, guess, guess.Type, textvalue.Literal)
}

func (d *declarer) isKey(name string) bool {
	return slices.ContainsFunc(d.Keys, func(key string) bool { return strings.EqualFold(key, name) })
}

// isMeasurement reports whether doubles hold the numbers of a new column, whose decimal type the target would store as text.
func (d *declarer) isMeasurement(v *value, name string, guess Type) bool {
	isDecimal := guess.Kind == record.Decimal || guess.decimal != nil
	if !isDecimal || d.NumberDigits == 0 || d.Untyped || d.isKey(name) {
		return false
	}
	s := &v.numbers[v.notation()]
	return s.beyondDouble == "" && s.places > amountPlaces && s.digits+s.places > d.NumberDigits
}

// fitted returns t, without the spare digits that would make the target store a decimal as text.
func (d *declarer) fitted(v *value, name string, t record.Type) record.Type {
	if t.Kind != record.Decimal || d.isKey(name) {
		return t
	}
	if needed := v.narrowest(t).Precision; needed <= d.NumberDigits && d.NumberDigits < t.Precision {
		return record.DecimalOf(d.NumberDigits, t.Scale)
	}
	return t
}

func (d *declarer) declareNested(v *value, path, flat string, old *record.Column, inFiles record.Type) record.Type {
	switch {
	case old != nil && old.Type.Kind == record.Array && v.element != nil:
		d.Unproven = true
		return old.Type
	case old != nil:
	case v.isRow():
		return d.declareRow(v, path, flat, inFiles)
	case d.Flat && v.opaque == "" && !(d.Arrays && d.isPlainList(v)):
	case v.isList():
		return record.ArrayOf(d.declare(v.element, path, flat, *cmp.Or(inFiles.Elem, &record.Type{})))
	default:
		d.noteDoubt(path, Type{Doubt: advice.New("%s", advice.Plain(cmp.Or(v.opaque, "its JSON values have no common structure")))})
	}
	return d.read(path, Type{}, stringType, textvalue.Exact)
}

// isPlainList reports whether all values are lists of strings, or of numbers or booleans that have one type.
func (d *declarer) isPlainList(v *value) bool {
	e := v.element
	if v.objects || v.forms != [3]bool{} || e == nil || !e.isScalar() || e.values == 0 {
		return false
	}
	if e.forms[textvalue.Text] {
		return !e.forms[textvalue.Typed]
	}
	return e.Type(d.hint).Kind != record.String
}

// read records the format with which a column is read as type t, at most as strictly as limit, and returns t.
func (d *declarer) read(path string, guess Type, t record.Type, limit textvalue.Strictness) record.Type {
	entry := &conf.Node{Kind: conf.Object, Fields: []*conf.Field{conf.Entry("column", path)}}
	set := func(key, value string) { entry.Fields = append(entry.Fields, conf.Entry(key, value)) }
	switch {
	case t.Kind == record.String:
		guess.Marker, limit = "", max(limit, textvalue.Exact)
	case guess.Remedy != nil:
		if d.InFiles == nil {
			asText := advice.New("%s with --evolve",
				keepText).For(advice.Console, "change the column's type to string, also in the target")
			guess.Remedy = advice.New("%s, or %s", guess.Remedy, asText)
		}
		d.err = cmp.Or(d.err, advice.Errorf("column %s cannot be read as %s, because %s; %s",
			advice.Column(path), advice.Plain(t.Text()), guess.Doubt, guess.Remedy))
	case guess.Pattern != "" && t.Kind == guess.Kind:
		set(patternKey(t.Kind), guess.Pattern)
	case guess.Decimal != "" && t.Kind.Numeric():
		set(textvalue.DecimalSeparatorOption.Key, guess.Decimal)
		set(textvalue.ThousandsSeparatorOption.Key, guess.Group)
		if guess.Decimal != "," || !d.semicolons || t.Kind.Integer() {
			d.share(path, func(columns *advice.Message) *advice.Message {
				return advice.New("Numbers are read like %s in %s. To keep the text, %s.",
					advice.Plain("1"+guess.Group+"234"+guess.Decimal+"5"), columns, keepText)
			})
		}
	}
	if guess.Marker != "" {
		set(textvalue.ColumnNullKey, guess.Marker)
		d.share(path, func(columns *advice.Message) *advice.Message {
			return advice.New("%q is read as null in %s. To keep it, %s.", advice.Value(guess.Marker), columns, keepText)
		})
	}
	if limit < d.Strictness {
		set(textvalue.StrictnessOption.Key, limit.String())
	}
	if len(entry.Fields) > 1 {
		d.Formats = append(d.Formats, entry)
	}
	return t
}
