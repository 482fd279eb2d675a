package jdbc

import (
	"cmp"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/option"
)

// narrowIntegers applies int_type_narrowing = false as the property that means the same, so that no pool is shared with other settings.
func (c *connection) narrowIntegers(opts *option.Values) {
	switch {
	case c.Target == nil || !c.Target.Product.MySQLProtocol():
		opts.Ignore("int_type_narrowing", "it is for MySQL")
	case !opts.Bool("int_type_narrowing"):
		if c.Properties == nil {
			c.Properties = map[string]string{}
		}
		c.Properties["tinyInt1isBit"], c.Target.TinyIsBit = "false", false
	}
}

// allowNulls removes NOT NULL from the columns in which the dialect may read a value as null, so that a created table accepts it.
func (s *source) allowNulls() {
	d, ok := s.d.(dialect.NullReader)
	if !ok {
		return
	}
	for _, t := range s.tables {
		if !slices.ContainsFunc(t.schema.Columns, d.ReadsNull) {
			continue
		}
		columns := slices.Clone(t.schema.Columns)
		for i, c := range columns {
			columns[i].NotNull = c.NotNull && !d.ReadsNull(c)
		}
		t.logical, t.schema = cmp.Or(t.logical, t.schema), t.schema.WithColumns(columns)
	}
}
