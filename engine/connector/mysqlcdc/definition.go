package mysqlcdc

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/record"
)

// Rows in the log can only be read with the definition that their table had at the time, and the catalog has today's. So the job applies each
// statement to the definition that it has, and saves that with its position.

// definition is a table as the server defines it.
type definition struct {
	columns []column
	indexes []index // the primary key, too
	comment string
	storage
}

// storage is what a definition says about the whole table.
type storage struct {
	Collation string `json:"collation,omitempty"` // of new columns; "" if not known
	Engine    string `json:"engine,omitempty"`    // in lower case
	Versioned bool   `json:"versioned,omitempty"` // MariaDB keeps the history of its rows
}

// column is a column of a definition.
type column struct {
	record.Column
	generated     bool
	autoIncrement bool

	// What the statements since definitionOf have done:
	was     string // its name before; "" if it is new
	derived bool   // it is new, and has its Default in all existing rows
	changed bool   // existing rows may have other values in it
}

// index is an index of a definition.
type index struct {
	Name    string             `json:"name"`
	Columns []record.KeyColumn `json:"columns,omitempty"`
	Unique  bool               `json:"unique,omitempty"`
	Prefix  bool               `json:"prefix,omitempty"`  // it has only the start of a column
	Special bool               `json:"special,omitempty"` // it is for full text or geometries, or has an expression
	Hash    bool               `json:"hash,omitempty"`    // MariaDB keeps it unique through a hidden column
}

const primary = "PRIMARY"

// facts are the parts of a definition that a record.Schema has no fields for. They are in its Options, and so in checkpoints.
type facts struct {
	storage
	Generated     []string `json:"generated,omitempty"`
	AutoIncrement string   `json:"auto_increment,omitempty"`
	Indexes       []index  `json:"indexes,omitempty"` // those that are not among the Constraints
}

const factsOption = "mysql.definition"

func factsOf(s *record.Schema) (f facts) {
	_ = json.Unmarshal([]byte(s.Options[factsOption]), &f) // a schema may have none
	return f
}

// store puts the facts into a schema that is not shared yet.
func (f facts) store(s *record.Schema) {
	text, _ := json.Marshal(f) // plain data
	options := map[string]string{}
	maps.Copy(options, s.Options)
	options[factsOption] = string(text)
	s.Options = options
}

// namedKey reports whether the job names the key of a table, in place of its primary key.
func namedKey(s *record.Schema) bool { return s.PrimaryKey != nil && s.PrimaryKey.Name == "" }

func definitionOf(s *record.Schema) *definition {
	f := factsOf(s)
	d := &definition{comment: s.Comment, storage: f.storage, indexes: f.Indexes}
	for _, c := range s.Columns {
		d.columns = append(d.columns, column{Column: c, was: c.Name, generated: slices.Contains(f.Generated, c.Name), autoIncrement: f.AutoIncrement == c.Name})
	}
	if s.PrimaryKey != nil && !namedKey(s) && !cdc.HasIndexKey(s) {
		key := index{Name: primary, Unique: true}
		for _, name := range s.PrimaryKey.Columns {
			key.Columns = append(key.Columns, record.KeyColumn{Name: name})
		}
		d.indexes = append(d.indexes, key)
	}
	for _, k := range s.Constraints {
		d.indexes = append(d.indexes, index{Name: k.Name, Columns: slices.Clone(k.Columns), Unique: k.Kind != record.IndexKey, Prefix: k.Kind == record.PrefixKey})
	}
	return d
}

// schema returns the definition as the catalog describes it, for the table that had the schema before.
func (d *definition) schema(before *record.Schema) *record.Schema {
	columns := make([]record.Column, len(d.columns))
	f := facts{storage: d.storage}
	for i, c := range d.columns {
		columns[i] = c.Column
		if c.generated {
			f.Generated = append(f.Generated, c.Name)
		}
		if c.autoIncrement {
			f.AutoIncrement = c.Name
		}
	}
	s := before.WithColumns(columns)
	s.Comment = d.comment
	s.PrimaryKey = nil
	s.Constraints = nil
	indexes := slices.Clone(d.indexes)
	slices.SortFunc(indexes, compareIndexes)
	for _, x := range indexes {
		k := record.ConstraintKey{Name: x.Name, Kind: record.IndexKey, Columns: x.Columns}
		switch {
		case x.unlisted():
			f.Indexes = append(f.Indexes, x)
			continue
		case x.Prefix:
			k.Kind = record.PrefixKey
		case x.Name == primary:
			s.PrimaryKey = &record.PrimaryKey{Name: primary, Columns: x.names()}
			continue
		case x.Unique:
			k.Kind = record.UniqueKey
		}
		s.Constraints = append(s.Constraints, k)
	}
	if namedKey(before) {
		d.keepKey(s, before.PrimaryKey.Columns)
	}
	f.store(s)
	return s
}

// keepKey gives s the key that the job names, unless one of its columns is gone.
func (d *definition) keepKey(s *record.Schema, names []string) {
	key := &record.PrimaryKey{}
	for _, name := range names {
		i := slices.IndexFunc(d.columns, func(c column) bool { return c.was == name })
		if i < 0 {
			i = d.find(name)
		}
		if i < 0 {
			s.PrimaryKey = nil
			return
		}
		key.Columns = append(key.Columns, d.columns[i].Name)
		s.Columns[i].NotNull = true
	}
	s.PrimaryKey = key
}

// find returns the place of a column, or -1. The server ignores the case of their names.
func (d *definition) find(name string) int {
	return slices.IndexFunc(d.columns, func(c column) bool { return strings.EqualFold(c.Name, name) })
}

func (d *definition) findIndex(name string) int {
	return slices.IndexFunc(d.indexes, func(x index) bool { return strings.EqualFold(x.Name, name) })
}

// unlisted reports whether a record.Schema has no place for the index.
func (x index) unlisted() bool { return x.Special || x.Hash || (x.Prefix && !x.Unique) }

func (x index) names() (out []string) {
	for _, c := range x.Columns {
		out = append(out, c.Name)
	}
	return out
}

// compareIndexes is the order of the catalog: the primary key comes first.
func compareIndexes(a, b index) int {
	rank := func(x index) string {
		if x.Name == primary {
			return ""
		}
		return strings.ToLower(x.Name)
	}
	return cmp.Compare(rank(a), rank(b))
}

// sameDefinition compares all that a checkpoint has of two schemas, except for the Content of their columns.
func sameDefinition(a, b *record.Schema) bool {
	stored := func(s record.Schema) string {
		s.Columns = slices.Clone(s.Columns)
		for i := range s.Columns {
			s.Columns[i].Content = ""
		}
		text, _ := json.Marshal(s) // it comes from JSON
		return string(text)
	}
	return stored(*a) == stored(*b)
}
