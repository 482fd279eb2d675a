package jdbc

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/record"
)

// alterations returns the statements that apply a change to the target, whose columns are those of table. There are none if it has the
// change already: each writer applies it, and a restarted job does so again.
func (s *sink) alterations(table *record.Schema, change record.ColumnChange, known collations) ([]string, error) {
	c := s.native(change.Column)
	before, after := cased(change.OldName, s.ide), cased(c.Name, s.ide)
	find := func(name string) int {
		return slices.IndexFunc(table.Columns, func(t record.Column) bool { return s.d.sameName(t.Name, name) })
	}
	was, is := find(before), find(after)
	alter := "ALTER TABLE " + s.d.table(s.target)
	var out []string
	switch change.Kind {
	case record.AddColumn:
		if is >= 0 {
			return nil, nil
		}
		c.Name, c.Collation = after, known.choose(change.Column, false)
		return s.addition(alter, c)
	case record.DropColumn:
		if was < 0 {
			return nil, nil
		}
		return []string{alter + " DROP COLUMN " + s.d.quote(table.Columns[was].Name)}, nil
	case record.RenameColumn:
		if was >= 0 && (is < 0 || is == was && table.Columns[was].Name != after) {
			out = append(out, alter+" RENAME COLUMN "+s.d.quote(table.Columns[was].Name)+" TO "+s.d.quote(after))
			is = was
		}
	}
	if is < 0 {
		return nil, nil
	}
	key := s.isKey(before) || s.isKey(after)
	unique := slices.ContainsFunc(keysOf(table), func(k []string) bool { return slices.Contains(k, table.Columns[is].Name) })
	c.Name, c.Collation = after, known.change(table.Columns[is].Collation, change.Column, key || unique)
	more, err := s.modification(table.Columns[is], c, key)
	return append(out, more...), err
}

// addition adds a column. Its default fills the rows that exist, as it did in the source, where no change of a row tells of that.
func (s *sink) addition(alter string, c record.Column) ([]string, error) {
	typ, err := s.d.declare(c)
	if err != nil {
		return nil, err
	}
	value, filled := defaultValue(c, typ)
	line := alter + " ADD COLUMN " + s.d.quote(c.Name) + " " + typ + collate(typ, c.Collation)
	if filled && c.NotNull {
		line += " NOT NULL"
	}
	if filled {
		line += " DEFAULT " + s.d.constant(value, typ)
	}
	out := []string{line}
	if d, ok := s.d.(keyDeclarer); ok && c.Comment != "" {
		out[0] += d.comment(c.Comment, false)
	} else if d, ok := s.d.(commenter); ok && c.Comment != "" {
		out = append(out, d.comments(s.d.table(s.target), "", [][2]string{{c.Name, c.Comment}})...)
	}
	return out, nil
}

// defaultValue returns what a new column has in old rows. MySQL fills a column that is NOT NULL and has no default with zeros or empty
// texts; other databases have such a column only in an empty table.
func defaultValue(c record.Column, typ string) (value string, ok bool) {
	typ = strings.ToUpper(typ)
	switch kind := c.Type.Kind; {
	case kind == record.Bytes:
		return "", false
	case c.Default == true:
		return "1", true
	case c.Default == false:
		return "0", true
	case c.Default != nil:
		return fmt.Sprint(c.Default), true
	case !c.NotNull:
		return "", false
	case kind.Numeric(), kind == record.Boolean:
		return "0", true
	}
	return "", strings.Contains(typ, "CHAR") || strings.HasSuffix(typ, "TEXT") || typ == "STRING"
}

// declared returns the type of a column, which may differ in a key.
func (s *sink) declared(c record.Column, key bool) (string, error) {
	if d, ok := s.d.(keyDeclarer); ok && key {
		return d.declareKey(c, s.input.Catalog)
	}
	return s.d.declare(c)
}

func (s *sink) isKey(name string) bool {
	return slices.ContainsFunc(s.names(s.keys), func(k string) bool { return s.d.sameName(k, name) })
}

// modification gives a column of the target another type. A column that may have nulls keeps them, since the target may have some.
func (s *sink) modification(is, c record.Column, key bool) ([]string, error) {
	c.NotNull = is.NotNull && (c.NotNull || key)
	typ, err := s.declared(c, key)
	if err != nil {
		return nil, err
	}
	sameCollation := collate(typ, is.Collation) == collate(typ, c.Collation)
	plain := is
	plain.Source = ""
	for _, same := range []record.Column{is, plain} {
		if old, err := s.declared(same, key); err == nil && strings.EqualFold(old, typ) && is.NotNull == c.NotNull && sameCollation {
			return nil, nil
		}
	}
	c.Comment = cmp.Or(c.Comment, is.Comment)
	if c.Default == nil {
		c.Default = is.Default
	}
	if statement := s.d.retype(s.d.table(s.target), is, c, typ); statement != "" {
		return []string{statement}, nil
	}
	return nil, nil
}
