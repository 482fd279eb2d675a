package changelog

import (
	"bytes"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/header"
	"seikan/engine/record/textvalue"
)

// values writes rows as the format json reads them. Dates may be numbers of days, for example, and decimals Base64.
type values struct {
	names   *header.Names
	columns []record.Column
	members []string        // each name in quotes with a colon, which is what usually precedes a value
	keys    map[string]bool // names of the columns in the primary key
	text    rowForm         // values are JSON, as people would write them
	unknown rowForm         // values are those of Kafka Connect, without their schema
}

// rowForm says how the values of each column are written.
type rowForm struct {
	columns []form
	differs []bool // the values of a column may not be as the format json reads them
	any     bool   // one of differs
}

func newValues(schema *record.Schema) *values {
	v := &values{names: header.NewNames(schema.Names()), columns: schema.Columns, keys: map[string]bool{}}
	for _, c := range schema.Columns {
		v.members = append(v.members, quoted(c.Name)+":")
	}
	if schema.PrimaryKey != nil {
		for _, name := range schema.PrimaryKey.Columns {
			v.keys[name] = true
		}
	}
	v.text = v.rowForm(func(record.Column) form { return form{kind: plain} })
	v.unknown = v.rowForm(func(record.Column) form { return form{} })
	return v
}

// rowForm returns the rowForm for the given forms of columns.
func (v *values) rowForm(of func(record.Column) form) rowForm {
	out := rowForm{columns: make([]form, len(v.columns)), differs: make([]bool, len(v.columns))}
	for i, c := range v.columns {
		out.columns[i] = of(c)
		out.differs[i] = out.columns[i].differs(c.Type)
		out.any = out.any || out.differs[i]
	}
	return out
}

// described returns the rowForm for rows with a schema.
func (v *values) described(row *connectType) rowForm {
	return v.rowForm(func(c record.Column) form {
		i := slices.IndexFunc(row.Fields, func(f connectType) bool { return f.Field == c.Name })
		if i < 0 {
			i = slices.IndexFunc(row.Fields, func(f connectType) bool { return header.Same(f.Field, c.Name) })
		}
		if i < 0 {
			return form{kind: text}
		}
		return row.Fields[i].form()
	})
}

// has reports whether there is a column with the name.
func (v *values) has(name string) bool {
	return slices.ContainsFunc(v.columns, func(c record.Column) bool { return header.Same(name, c.Name) })
}

// variableScale starts a decimal with its own scale: {"scale":2,"value":"AQ=="}.
var variableScale = []byte(`{"scale":`)

// append appends a row, which is a JSON object.
func (v *values) append(dst, row []byte, form *rowForm) ([]byte, error) {
	if len(row) == 0 || row[0] != '{' {
		return dst, advice.Errorf("%.40q is not a row: expected a JSON object", advice.Value(row))
	}
	if !form.any && !bytes.Contains(row, variableScale) && !bytes.Contains(row, zeroDate) {
		return append(dst, row...), nil
	}
	copied := 0 // bytes of row that are in dst
	i := textvalue.SkipSpace(row, 1)
	for next := 0; i < len(row) && row[i] != '}'; {
		column, at, err := v.column(row, i, next)
		if err != nil {
			return dst, err
		}
		end, err := textvalue.ScanJSON(row, at)
		if err != nil {
			return dst, err
		}
		if column >= 0 {
			next = column + 1
			if form.differs[column] || row[at] == '{' || (row[at] == '"' && bytes.HasPrefix(row[at+1:], zeroDate)) {
				dst = append(dst, row[copied:at]...)
				if dst, err = form.columns[column].append(dst, row[at:end], v.columns[column].Type); err != nil {
					return dst, advice.Errorf("column %q: %w", advice.Column(v.columns[column].Name), err)
				}
				copied = end
			}
		}
		i = textvalue.SkipSpace(row, end)
		if i < len(row) && row[i] == ',' {
			i = textvalue.SkipSpace(row, i+1)
		}
	}
	return append(dst, row[copied:]...), nil
}

// column returns the column of the member at row[i], or -1, and where its value starts. next is the most likely column.
func (v *values) column(row []byte, i, next int) (column, at int, err error) {
	if next < len(v.members) {
		if m := v.members[next]; len(row)-i > len(m) && string(row[i:i+len(m)]) == m {
			return next, textvalue.SkipSpace(row, i+len(m)), nil
		}
	}
	column = -1
	if at, err = textvalue.ScanKey(row, i); err != nil {
		return column, at, err
	}
	end, err := textvalue.ScanString(row, i)
	if err != nil {
		return column, end, err
	}
	name := row[i+1 : end-1]
	if bytes.IndexByte(name, '\\') >= 0 {
		if name, err = textvalue.UnescapeJSON(nil, name); err != nil {
			return column, at, err
		}
	}
	return v.names.Column(name), at, nil
}
