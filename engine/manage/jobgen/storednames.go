package jobgen

import (
	"slices"
	"strings"

	"seikan/engine/connector/framework/file"
	"seikan/engine/format/delimited"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/header"
	"seikan/engine/record/infer"
)

var sayNoHeader = advice.Set(delimited.UseHeader.Key, "false").For(advice.Console, "choose Data under First row")

// nameFields gives the fields of a file without a header the names of an existing table's columns, if the user has said that there is
// no header. It fails if the table would otherwise be asked for names that are made up. A table that has such names keeps getting them.
func (s *Inspection) nameFields(target infer.Target) error {
	if !target.Flat || len(target.Existing) == 0 || !slices.Contains([]string{"csv", "text", "excel"}, s.Format) {
		return nil
	}
	fields := s.Values.Names()
	stored := slices.Concat((&record.Schema{Columns: target.Existing}).Names(), target.Omitted)
	stored = slices.DeleteFunc(stored, func(name string) bool { return strings.EqualFold(name, textOf(s.Block, file.NameColumn.Key)) })
	columns := advice.Plain(infer.List(stored))
	sharesName := slices.ContainsFunc(fields, func(name string) bool { return containsName(stored, name) })
	fitsByPosition := len(fields) == len(stored) && len(target.Omitted) == 0
	guessed := !s.place.sets(delimited.UseHeader.Key)
	fitsRival := slices.ContainsFunc(s.Rivals, func(r plugin.Rival) bool { return sharedNames(r.Columns, stored) > sharedNames(fields, stored) })
	switch {
	case fitsRival && sharedNames(fields, stored) < len(fields): // see keptRows
		return nil
	case len(fields) == 0, s.Header == 0 && sharesName, s.Header > 0 && target.Evolves:
		return nil
	case s.Header > 0 && !sharesName && fitsByPosition && guessed && s.place.masked == nil:
		return advice.Errorf("the table has no column %s; it has %s. If the file has no header, %s to fill them by position; "+
			"otherwise, rename its columns with --query", advice.Value(infer.List(fields)), columns, sayNoHeader)
	case s.Header > 0:
		return checkUnnamed(fields, stored)
	case !fitsByPosition:
		return advice.Errorf("the file has no header, so its %d fields cannot be matched with the table's columns %s; name the fields, as in --query %s",
			len(fields), columns, advice.Plain(namingQuery(fields, stored)))
	case guessed:
		return advice.Errorf("the file seems to have no header; to fill the table's columns %s by position, %s", columns, sayNoHeader)
	}
	s.Values.Rename(stored)
	return nil
}

// checkUnnamed fails if a field without a name in the header has no column in a table.
func checkUnnamed(fields, stored []string) error {
	for i, name := range fields {
		if name == header.Unnamed(i) && !containsName(stored, name) {
			return advice.Errorf("field %d has no name in the header, so it matches none of the table's columns %s; "+
				"name it in the file, or select the fields with --query, where it is called %s", i+1, advice.Plain(infer.List(stored)), advice.Plain(name))
		}
	}
	return nil
}

// namingQuery returns the argument of --query that gives the first fields the names of the first columns.
func namingQuery(fields, columns []string) string {
	var pairs []string
	for i := range min(len(fields), len(columns)) {
		pairs = append(pairs, quoted(fields[i])+" as "+quoted(columns[i]))
	}
	return infer.ShellWord("select " + strings.Join(pairs, ", ") + " from t")
}

// storedSpellings returns for each table of a copy from files the names that the target has in another case, where that is unambiguous.
func (c Copy) storedSpellings(tables []table) []chosenTable {
	out := make([]chosenTable, len(tables))
	if !c.From.hasFiles() || c.To.URL == "" || c.To.sets("field_ide") {
		return out
	}
	for i, t := range tables {
		out[i].Schema = &record.Schema{Path: record.TablePath{Table: t.name}}
		if t.stored.IgnoresCase {
			continue
		}
		out[i].Rename = otherSpellings(c.arrivingNames(t), t.storedColumns())
	}
	return out
}

// arrivingNames returns the names of the columns that a table gives to a SQL target.
func (c Copy) arrivingNames(t table) (names []string) {
	columns := t.chosen.arriving(t.Source.Tables()[0].Columns)
	if c.Query != "" {
		return c.queriedNames(columns)
	}
	for _, column := range infer.Flatten(columns, infer.Target{Existing: t.stored.Columns}) {
		names = append(names, column.Name)
	}
	return names
}

// otherSpellings maps names to the stored ones that differ only in case, unless either side has several spellings.
func otherSpellings(names, stored []string) map[string]string {
	byFold := func(names []string) map[string][]string {
		out := map[string][]string{}
		for _, name := range names {
			out[strings.ToLower(name)] = append(out[strings.ToLower(name)], name)
		}
		return out
	}
	out := map[string]string{}
	theirs := byFold(stored)
	for fold, ours := range byFold(names) {
		if len(ours) == 1 && len(theirs[fold]) == 1 && ours[0] != theirs[fold][0] {
			out[ours[0]] = theirs[fold][0]
		}
	}
	return out
}

// renameSteps returns the transforms that carry out storedSpellings.
func renameSteps(tables []chosenTable) []*conf.Node {
	if len(tables) == 1 {
		return tables[0].steps()
	}
	return stepsByTable(tables, func(path record.TablePath) record.TablePath { return path })
}

// knowsTypes reports whether each copy learns from the target in which types earlier ones have written the columns of the source.
func (c Copy) knowsTypes(stored plugin.TargetInfo) bool {
	return c.Query == "" && !c.selectsColumns() && c.storesTypes(stored)
}

// selectsColumns reports whether the user has included, excluded or renamed columns.
func (c Copy) selectsColumns() bool {
	choice := c.onlyChoice()
	return len(choice.Include)+len(choice.Exclude)+len(choice.Rename) > 0
}

// storesTypes reports whether a copy can read the types of the target's columns.
func (c Copy) storesTypes(stored plugin.TargetInfo) bool {
	if c.To.hasFiles() {
		k, _ := kindOf(c.To.Path, c.Format)
		return slices.Contains([]string{"parquet", "orc", "avro"}, k.format)
	}
	return c.To.URL != "" && (stored.New || stored.Columns != nil)
}
