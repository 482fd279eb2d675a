package jdbc

import (
	"cmp"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
)

// narrowIntegers applies int_type_narrowing = false as the property that means the same, so that no pool is shared with other settings.
func (c *connection) narrowIntegers(opts *option.Values) {
	switch {
	case c.Target == nil || !c.Target.Product.MySQLProtocol():
		opts.Ignore("int_type_narrowing", "it applies only to MySQL")
	case !opts.Bool("int_type_narrowing"):
		if c.Properties == nil {
			c.Properties = map[string]string{}
		}
		c.Properties["tinyInt1isBit"] = "false"
		c.Target.TinyIsBit = false
	}
}

// allowNulls applies withNulls to the tables.
func (s *source) allowNulls() {
	for _, t := range s.tables {
		if schema := withNulls(s.d, t.schema); schema != t.schema {
			t.logical, t.schema = cmp.Or(t.logical, t.schema), schema
		}
	}
}

// withNulls removes NOT NULL from the columns in which the dialect may read a value as null, so that a created table accepts it.
func withNulls(d dialect.Dialect, t *record.Schema) *record.Schema {
	r, ok := d.(dialect.NullReader)
	if !ok || !slices.ContainsFunc(t.Columns, r.ReadsNull) {
		return t
	}
	columns := slices.Clone(t.Columns)
	for i, c := range columns {
		columns[i].NotNull = c.NotNull && !r.ReadsNull(c)
	}
	return t.WithColumns(columns)
}
