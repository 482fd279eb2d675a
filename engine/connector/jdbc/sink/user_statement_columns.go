package sink

import (
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// tokens returns those of the statement, and the name that stands for each parameter in them.
func (o *userStatement) tokens(d dialect.Dialect) (_ sqltext.Tokens, parameters []string) {
	padded := make([]string, len(o.columns))
	for i := range o.columns {
		parameters = append(parameters, fmt.Sprint("seikan_parameter_", i))
		padded[i] = " " + parameters[i] + " "
	}
	return sqltext.Scan(o.with(padded), d.Traits().Flavor), parameters
}

// writtenTable returns the table that the statement writes, or the zero path.
func (o *userStatement) writtenTable(d dialect.Dialect) record.TablePath {
	tokens, _ := o.tokens(d)
	name := sqltext.WrittenTable(tokens)
	if name == nil {
		return record.TablePath{}
	}
	return pathInSQL(d, name)
}

// storedColumns returns the column of the written table that gets each input column as it is, or "". What the user computes from
// a parameter is not meant to equal it.
func (o *userStatement) storedColumns(d dialect.Dialect, table *dialect.TableInfo, inputs int) []string {
	names := make([]string, inputs)
	tokens, parameters := o.tokens(d)
	for _, stored := range sqltext.StoredValues(tokens) {
		value := stored.Value
		keepsDigits := len(value) == 3 && value[1].Is("::") && value[2].Is("numeric", "decimal", "timestamp", "timestamptz", "time")
		parameter := slices.Index(parameters, value.At(0).Text)
		if parameter < 0 || (len(value) > 1 && !keepsDigits) {
			continue
		}
		at := stored.Position
		if stored.Column != "" {
			at = slices.IndexFunc(table.Schema.Columns, func(c record.Column) bool { return strings.EqualFold(c.Name, stored.Column) })
		}
		if at >= 0 && at < len(table.Schema.Columns) {
			names[o.columns[parameter]] = table.Schema.Columns[at].Name
		}
	}
	return names
}
