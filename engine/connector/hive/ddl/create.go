package ddl

import (
	"cmp"
	"slices"
	"strings"

	"seikan/engine/connector/hive/metastore"
	"seikan/engine/record"
)

// Request describes a table to create.
type Request struct {
	Database, Name string
	Input          *record.Schema
	// Template is a CREATE TABLE statement with placeholders, or "". The table name in it is ignored.
	Template string
	// Format and PartitionBy apply unless the template has such a clause. A partition key that Input lacks is a string.
	Format      string
	PartitionBy []string
}

const (
	otherFields     = "${rowtype_fields}"
	partitionFields = "${rowtype_partition_fields}"
)

// statement builds a table. It replaces placeholders after parsing, so that names and comments never become syntax.
type statement struct {
	*parser
	Request
	table *metastore.Table
}

// Define returns the definition of a new table.
func Define(r Request) (*metastore.Table, error) {
	t := &metastore.Table{Database: r.Database, Name: r.Name, Type: "MANAGED_TABLE", Parameters: map[string]string{},
		Storage: metastore.Storage{SerDeParameters: map[string]string{"serialization.format": "1"}}}
	s := &statement{newParser(cmp.Or(r.Template, "CREATE TABLE t ("+otherFields+") COMMENT '${comment}'")), r, t}
	s.expect("CREATE")
	if s.accept("EXTERNAL") {
		t.Type, t.Parameters["EXTERNAL"] = "EXTERNAL_TABLE", "TRUE"
	}
	s.expect("TABLE")
	s.accept("IF NOT EXISTS")
	s.name()
	if s.accept(".") {
		s.name()
	}
	t.Storage.Columns = s.columns()
	t.PartitionKeys = s.inputColumns(r.PartitionBy)
	for len(s.tokens) > 0 {
		s.clause()
	}
	s.completeColumns()
	c, sd := classes[s.Format], &t.Storage
	sd.InputFormat = cmp.Or(sd.InputFormat, c.input)
	sd.OutputFormat = cmp.Or(sd.OutputFormat, c.output)
	sd.SerDe = cmp.Or(sd.SerDe, c.serde)
	if r.Template == "" && s.Format == Text { // so that the table holds any string
		sd.SerDeParameters["escape.delim"] = `\`
		sd.SerDeParameters["serialization.escape.crlf"] = "true"
	}
	return t, s.err
}

var delimiterClauses = map[string][]string{
	"FIELDS TERMINATED BY": {"field.delim", "serialization.format"}, "ESCAPED BY": {"escape.delim"},
	"COLLECTION ITEMS TERMINATED BY": {"collection.delim", "colelction.delim"}, // as Hive 2 spells it
	"MAP KEYS TERMINATED BY":         {"mapkey.delim"}, "LINES TERMINATED BY": {"line.delim"}, "NULL DEFINED AS": {"serialization.null.format"},
}

func (s *statement) clause() {
	sd := &s.table.Storage
	for phrase, keys := range delimiterClauses {
		if s.accept(phrase) {
			value := s.literal()
			for _, key := range keys {
				sd.SerDeParameters[key] = value
			}
			return
		}
	}
	switch {
	case s.accept(";"):
	case s.accept("COMMENT"):
		if comment := s.text(); comment != "" {
			s.table.Parameters["comment"] = comment
		}
	case s.accept("PARTITIONED BY"):
		s.table.PartitionKeys = s.columns()
	case s.accept("ROW FORMAT DELIMITED"), s.accept("STORED AS TEXTFILE"):
		s.Format = Text
	case s.accept("STORED AS PARQUET"):
		s.Format = Parquet
	case s.accept("STORED AS ORC"):
		s.Format = ORC
	case s.accept("STORED AS INPUTFORMAT"):
		sd.InputFormat = s.literal()
		s.expect("OUTPUTFORMAT")
		sd.OutputFormat = s.literal()
	case s.accept("ROW FORMAT SERDE"):
		sd.SerDe = s.literal()
	case s.accept("WITH SERDEPROPERTIES"):
		s.properties(sd.SerDeParameters)
	case s.accept("TBLPROPERTIES"):
		s.properties(s.table.Parameters)
	case s.accept("LOCATION '${table_location}'"), s.accept(`LOCATION "${table_location}"`): // the metastore chooses it
	case s.accept("LOCATION"):
		sd.Location = s.text()
		if strings.Contains(sd.Location, "${") {
			s.fail("the location %s has a placeholder that cannot be replaced", sd.Location)
		}
	case s.accept("CLUSTERED BY"):
		s.fail("bucketed tables are not supported; remove CLUSTERED BY")
	default:
		s.unexpected("COMMENT, PARTITIONED BY, ROW FORMAT, STORED AS TEXTFILE, PARQUET or ORC, LOCATION or TBLPROPERTIES")
	}
}

func (s *statement) text() string {
	return strings.NewReplacer("${database}", s.Database, "${table}", s.Name, "${table_name}", s.Name, "${comment}", s.Input.Comment).Replace(s.literal())
}

func (s *statement) properties(into map[string]string) {
	s.list("(", ")", func() {
		key := s.literal()
		s.expect("=")
		into[key] = s.text()
	})
}

func (s *statement) columns() (columns []metastore.Column) {
	s.list("(", ")", func() {
		switch name := s.name(); {
		case name == partitionFields:
			columns = append(columns, s.inputColumns(s.PartitionBy)...)
		case s.at(",)"):
			columns = append(columns, s.inputColumns([]string{name})...)
		default:
			c := metastore.Column{Name: strings.ToLower(name), Type: s.dataType(0).Declared}
			if s.accept("COMMENT") {
				c.Comment = s.text()
			}
			columns = append(columns, c)
		}
	})
	return columns
}

func (s *statement) inputColumns(names []string) (columns []metastore.Column) {
	for _, name := range names {
		var input record.Column
		if i := slices.IndexFunc(s.Input.Columns, func(c record.Column) bool { return strings.EqualFold(c.Name, name) }); i >= 0 {
			input = s.Input.Columns[i]
		}
		declared, err := typeName(input.Type)
		if err != nil {
			s.fail("column %s: %w", name, err)
		}
		const longestComment = 256 // in the metastore's database
		comment := strings.ToValidUTF8(input.Comment[:min(len(input.Comment), longestComment)], "")
		columns = append(columns, metastore.Column{Name: strings.ToLower(name), Type: declared, Comment: comment})
	}
	return columns
}

// completeColumns replaces otherFields and checks the names.
func (s *statement) completeColumns() {
	index := func(columns []metastore.Column, name string) int {
		return slices.IndexFunc(columns, func(c metastore.Column) bool { return strings.EqualFold(c.Name, name) })
	}
	sd, keys := &s.table.Storage, s.table.PartitionKeys
	if i := index(sd.Columns, otherFields); i >= 0 {
		others := slices.DeleteFunc(s.Input.Names(), func(name string) bool { return index(sd.Columns, name) >= 0 || index(keys, name) >= 0 })
		sd.Columns = slices.Replace(sd.Columns, i, i+1, s.inputColumns(others)...)
	}
	if len(sd.Columns) == 0 {
		s.fail("a table needs a column that is not a partition key")
	}
	all := slices.Concat(sd.Columns, keys)
	for i, c := range all {
		if c.Name == "" || strings.ContainsAny(c.Name, ",.:;{") {
			s.fail("the column name %q is not valid in Hive; rename it with a transform", c.Name)
		} else if index(all, c.Name) < i {
			s.fail("two columns are called %q, and Hive ignores case; rename one", c.Name)
		}
	}
}
