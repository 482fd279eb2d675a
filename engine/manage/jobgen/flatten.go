package jobgen

import (
	"context"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/infer"
)

// FlatQuery returns the query that makes a column of each nested field, for targets whose columns hold single values. It is "" if the
// columns need no change.
func (s *Inspection) FlatQuery(table string) string {
	return flatQuery(table, infer.Flatten(s.Source.Tables()[0].Columns, infer.Target{}))
}

// flatten is FlatQuery for the target of a table, with a note for each new column that lacks its usual name.
func (t table) flatten() (query string, notes []*advice.Message, _ error) {
	target := infer.Target{Existing: t.stored.Columns, Omitted: slices.Concat(t.stored.Omitted, t.header), IgnoresCase: t.stored.IgnoresCase}
	columns := infer.Flatten(t.chosen.arriving(t.Source.Tables()[0].Columns), target)
	stored := slices.Concat(t.storedColumns(), t.header)
	if err := checkAmbiguous(t.name, columns, stored); err != nil {
		return "", nil, err
	}
	for _, c := range columns {
		if c.Name == c.UsualName() || containsName(stored, c.Name) {
			continue
		}
		notes = append(notes, advice.New("Field %s gets the column %s, because another field is also called %s. To choose the names, use --query.",
			strings.Join(c.Path, "."), c.Name, c.UsualName()))
		if containsName(stored, c.UsualName()) {
			notes = append(notes, advice.New("The target already has the column %s, and does not say which field has filled it. If that was %s, move the old values to %s.",
				c.UsualName(), strings.Join(c.Path, "."), c.Name))
		}
	}
	return flatQuery(t.name, columns), notes, nil
}

// folderHeader returns the columns of a folder of flat files if nested fields are added to it, and if they can be read.
func (c Copy) folderHeader(ctx context.Context, t table) []string {
	nested := slices.ContainsFunc(t.Source.Tables()[0].Columns, func(c record.Column) bool { return c.Type.Kind == record.Row })
	if !nested || !c.flat() || !c.addsFiles() || c.To.IsFile() {
		return nil
	}
	names, _ := c.storedNames(ctx, t)
	return names
}

// storedColumns returns the names of all columns of the target, if that is an existing table.
func (t table) storedColumns() []string {
	return slices.Concat((&record.Schema{Columns: t.stored.Columns}).Names(), t.stored.Omitted)
}

// checkAmbiguous fails if a field may belong in either of two stored columns. Up to release 0.3.0, colliding fields got NAME, NAME_
// and so on, in the order of each file.
func checkAmbiguous(table string, columns []infer.FlatColumn, stored []string) error {
	unclaimed := map[string]bool{}
	for _, name := range stored {
		unclaimed[strings.ToLower(name)] = true
	}
	claimed := map[string]bool{}
	for _, c := range columns {
		claimed[strings.ToLower(c.Name)] = true
		delete(unclaimed, strings.ToLower(c.Name))
	}
	proposal := slices.Clone(columns)
	first := -1
	for i, c := range columns {
		usual := c.UsualName()
		renamed := c.Name != usual
		other := usual + "_"
		for renamed && claimed[strings.ToLower(other)] {
			other += "_"
		}
		inDoubt := len(c.Path) > 1
		if renamed {
			inDoubt = !containsName(stored, c.Name)
		}
		if renamed && inDoubt && unclaimed[strings.ToLower(usual)] { // the first of several nested fields
			proposal[i].Name = usual
			delete(unclaimed, strings.ToLower(usual))
			continue
		}
		if !inDoubt || !unclaimed[strings.ToLower(other)] || !containsName(stored, usual) {
			continue
		}
		proposal[i].Name = other
		claimed[strings.ToLower(other)] = true
		if first < 0 {
			first = i
		}
	}
	if first < 0 {
		return nil
	}
	return advice.Errorf("field %s may belong in column %s or %s of the table: releases up to 0.3.0 chose by the order of the fields in each file\n"+
		"  nothing was written. Check the rows of the table, and say which field goes where, as in --query %s",
		strings.Join(columns[first].Path, "."), columns[first].UsualName(), proposal[first].Name, infer.ShellWord(flatQuery(table, proposal)))
}

func flatQuery(table string, columns []infer.FlatColumn) string {
	fields := make([]string, len(columns))
	changes := false
	for i, c := range columns {
		fields[i] = quoted(c.Path[0])
		for _, name := range c.Path[1:] {
			fields[i] += "." + quoted(name)
		}
		if fields[i] != quoted(c.Name) {
			fields[i] += " as " + quoted(c.Name)
			changes = true
		}
	}
	if !changes {
		return ""
	}
	return "select " + strings.Join(fields, ", ") + " from " + quoted(table)
}

// quoted writes a name for a query, in backquotes unless it is plain.
func quoted(name string) string {
	for i, r := range name {
		plain := r == '_' || isASCIILetter(r) || (i > 0 && isASCIIDigit(r))
		if !plain {
			return "`" + name + "`"
		}
	}
	if keywords[strings.ToLower(name)] || name == "" {
		return "`" + name + "`"
	}
	return name
}

// keywords are names that people give to columns and that mean something else in SQL.
var keywords = func() map[string]bool {
	out := map[string]bool{}
	for word := range strings.FieldsSeq(`all and any array as between by case cast create cross current_date current_time current_timestamp
		date day default delete desc distinct else end exists false for foreign from full group having hour if in index inner insert interval
		into is join key lateral left like limit map minute month natural not null offset on or order outer primary right row rows second
		select set table then time timestamp to true union unique unknown update user using value values view when where with year`) {
		out[word] = true
	}
	return out
}()
