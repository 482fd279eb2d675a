package plan

import (
	"slices"
	"strings"
	"unicode"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/spelling"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/javacompat/regex"
)

// tableChoice says which options of a transform's block apply to each table: an entry of table_transform, those of the
// block itself, or none.
type tableChoice struct {
	options  []*option.Values         // as many as tables
	further  map[int][]*option.Values // the entries that follow those options, by the position of the table
	warnings conf.Diagnostics
	strict   bool // a table that passes unchanged by mistake would leak values, so the warnings are errors
}

// chooseTables returns the options of a transform for each of its input tables. origin is the source that has named
// them, or nil. A name or a pattern that finds no table is tried on their qualified names. A job that continues from a
// checkpoint may have lost a table, so its entries do not count as misspelled.
func chooseTables(o *option.Values, tables []*record.Schema, origin plugin.Source, strict, continues bool) (*tableChoice, error) {
	out := &tableChoice{options: make([]*option.Values, len(tables)), further: map[int][]*option.Values{}, strict: strict}
	o.Ignore(plugin.RuleMatchMode, "table_transform lists no table twice")
	names := make([]string, len(tables))
	qualifier := plugin.ResolveSource(origin).Qualifier
	qualified := make([][]string, len(tables))
	positions := positionsOf(tables)
	for i, t := range tables {
		names[i] = t.Table()
		if qualifier != nil {
			qualified[i] = qualifier.QualifiedNames(names[i])
		}
		for _, name := range qualified[i] {
			if _, taken := positions[name]; !taken {
				positions[name] = i
			}
		}
	}
	matched, err := out.applyPattern(o, names, qualified)
	if err != nil {
		return nil, err
	}
	var unmatched []*option.Values
	for _, entry := range o.Objects(plugin.TableTransform) {
		i, found := positions[entry.String(plugin.TablePath)]
		if !found {
			unmatched = append(unmatched, entry)
			continue
		}
		if out.options[i] != nil && out.options[i] != o {
			out.addRepeated(o, i, entry)
			continue
		}
		out.options[i] = entry
	}
	for _, entry := range unmatched {
		out.addUnmatched(o, entry, names, continues)
	}
	if !slices.Contains(out.options, o) {
		o.ReadAll()
		if matched && len(o.Objects(plugin.TableTransform)) > 0 && !o.Partial() {
			out.warn(o, plugin.TableTransform, advice.Text("each table has options of its own"),
				"the other options of %s apply to no table", o.Owner())
		}
	}
	return out, nil
}

// addUnmatched takes an entry that names no table. That is an error if it misspells a table which therefore has no entry.
func (c *tableChoice) addUnmatched(o, entry *option.Values, names []string, continues bool) {
	const text = "no table %q reaches this transform"
	entry.ReadAll()
	path := entry.String(plugin.TablePath)
	for i, name := range names {
		hasEntry := c.options[i] != nil && c.options[i] != o
		if !hasEntry && !continues && misspells(path, name) {
			p := entry.Problem(plugin.TablePath, "", text, path).Labeled("did you mean %q?", name)
			p.Code = "CFG-013"
			c.warnings.Add(p.Advise("correct the name, or remove the entry if its table is gone"))
			return
		}
	}
	label := advice.New("the tables are %s", strings.Join(names, ", "))
	if near := option.Nearest(path, names); near != "" {
		label = advice.New("did you mean %q?", near)
	}
	c.warn(entry, plugin.TablePath, label, text, path)
}

// regionSuffix matches the end by which the tables of a family often differ, as in sales_uk and sales_us.
var regionSuffix = lazyregexp.New(`_[[:alpha:]]{1,3}$`)

// misspells reports whether a path has a typo in the name of a table, or another database or schema. Shards differ only in digits or
// in a regionSuffix.
func misspells(path, table string) bool {
	familyOf := func(name string) string {
		name = regionSuffix.ReplaceAllString(strings.ToLower(name), "_")
		return strings.Join(strings.FieldsFunc(name, unicode.IsDigit), "")
	}
	lastPart := func(name string) string { return name[strings.LastIndex(name, ".")+1:] }
	areShards := familyOf(path) == familyOf(table) && !strings.EqualFold(path, table)
	return !areShards && spelling.IsTypo(lastPart(path), lastPart(table))
}

// addRepeated takes an entry for a table that already has one.
func (c *tableChoice) addRepeated(o *option.Values, table int, entry *option.Values) {
	o.Ignore(plugin.RuleMatchMode, "")
	switch mode := o.String(plugin.RuleMatchMode); {
	case mode == plugin.AllMatch:
		c.further[table] = append(c.further[table], entry)
	case c.strict:
		c.warn(entry, plugin.TablePath, advice.Text("list all of its columns in one entry"),
			"table %q is listed twice", entry.String(plugin.TablePath))
		entry.ReadAll()
	case mode == plugin.FirstMatch: // Unused reports the options of the entry
	default:
		c.options[table] = entry
	}
}

// applyPattern applies the options of the block to the tables that table_match_regex matches.
func (c *tableChoice) applyPattern(o *option.Values, names []string, qualified [][]string) (matched bool, err error) {
	re, err := regex.Full(o.String(plugin.TableMatchRegex), 0)
	if err != nil {
		return false, o.Problem(plugin.TableMatchRegex, "", "%s", err)
	}
	try := func(i int, name string) {
		ok := !o.Given(plugin.TableMatchRegex)
		if !ok && err == nil {
			ok, err = re.Match(name)
		}
		matched = matched || ok
		if ok && !o.Partial() {
			c.options[i] = o
		}
	}
	for i, name := range names {
		try(i, name)
	}
	if !matched {
		for i, others := range qualified {
			for _, name := range others {
				try(i, name)
			}
		}
	}
	if err != nil {
		return false, o.Problem(plugin.TableMatchRegex, "", "%s", err)
	}
	if !matched {
		c.warn(o, plugin.TableMatchRegex, advice.New("the tables are %s", strings.Join(names, ", ")),
			"the pattern matches no table, so all of them pass unchanged")
	}
	return matched, nil
}

func (c *tableChoice) warn(o *option.Values, key string, label *advice.Message, format string, args ...any) {
	p := o.Problem(key, "", format, args...).Labeled("%s", label)
	p.Code, p.Warning = "CFG-013", !c.strict
	switch {
	case c.strict:
	case key == plugin.TableTransform: // the block's own options are a fallback
		p.Origin = report.Chosen
	default:
		p.Origin = report.Unfollowed
	}
	c.warnings.Add(p)
}

// conversionsByTable returns the conversions of a transform whose tables are not known yet, each with the options that
// chooseTables will give it.
func conversionsByTable(f *plugin.TransformFactory, o *option.Values) plugin.Conversions {
	ofEntries := map[string]plugin.Conversions{}
	for _, entry := range o.Objects(plugin.TableTransform) {
		if path := entry.String(plugin.TablePath); ofEntries[path] == nil || !o.Given(plugin.RuleMatchMode) {
			ofEntries[path] = f.Conversions(entry)
		}
	}
	re, err := regex.Full(o.String(plugin.TableMatchRegex), 0)
	if err != nil { // chooseTables reports it
		return nil
	}
	ofBlock := f.Conversions(o)
	return func(table record.TablePath, column string) (record.Column, bool) {
		if own := ofEntries[table.String()]; own != nil {
			return own(table, column)
		}
		if matches, _ := re.Match(table.String()); !matches && o.Given(plugin.TableMatchRegex) { // see above for the error
			return record.Column{}, false
		}
		return ofBlock(table, column)
	}
}
