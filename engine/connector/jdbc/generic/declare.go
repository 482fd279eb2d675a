package generic

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// typeNames are the types of created columns. # stands for a size.
type typeNames struct {
	boolean, smallint, integer, bigint, real, double string
	decimal, numeral                                 string // numeral has no fixed scale, and may be ""
	varchar, clob, varbinary, blob                   string
	date, timestamp                                  string
	time, instant                                    string // "" if there is none with fractional seconds, or with a zone

	maxDigits, maxFraction, maxVarchar int
	unitsPerChar                       int // how much of a varchar's length one character may take
	keyLength                          int // of all text in a key
}

var standardTypes = typeNames{boolean: "SMALLINT", smallint: "SMALLINT", integer: "INTEGER", bigint: "BIGINT", real: "REAL", double: "DOUBLE PRECISION", decimal: "DECIMAL(#)",
	varchar: "VARCHAR(#)", clob: "CLOB", varbinary: "VARBINARY(#)", blob: "BLOB", date: "DATE", timestamp: "TIMESTAMP", maxDigits: 38, maxFraction: 6, maxVarchar: 4000, unitsPerChar: 4, keyLength: 1000}

// typesFrom reads the result of DatabaseMetaData.getTypeInfo, in which the best name for each JDBC type comes first.
func typesFrom(rows [][]string) typeNames {
	const name, code, precision, parameters, maxScale = 0, 1, 2, 5, 14
	t := standardTypes
	find := func(into *string, withSize bool, codes ...int) (size, scale int) {
		for _, wanted := range codes {
			for _, row := range rows {
				if atoi(row[code]) != wanted {
					continue
				}
				*into = row[name]
				isUnscaled := atoi(row[maxScale]) == 0 && wanted != typeTimestamp && wanted != typeInstant
				if withSize && (row[parameters] != "" || isUnscaled) {
					*into = withSizeMark(row[name])
				}
				return atoi(row[precision]), atoi(row[maxScale])
			}
		}
		return 0, 0
	}
	find(&t.boolean, false, typeBoolean, typeBit)
	find(&t.bigint, false, typeBigint)
	find(&t.double, false, typeDouble)
	find(&t.clob, false, typeNClob, typeClob, typeLongVarchar, typeVarchar)
	find(&t.blob, false, typeBlob, typeLongVarbinary, typeVarbinary, typeBinary)
	find(&t.varbinary, true, typeVarbinary)
	find(&t.instant, true, typeInstant)
	length, _ := find(&t.varchar, true, typeNVarchar, typeVarchar)
	digits, _ := find(new(string), false, typeDecimal, typeNumeric)
	_, fraction := find(&t.timestamp, true, typeTimestamp)
	if _, scale := find(&t.time, true, typeTime); scale < 6 {
		t.time = ""
	}
	if length >= 1<<24 { // large objects are slower
		t.clob = sized(t.varchar, length)
	}
	t.maxVarchar = cmp.Or(length, t.maxVarchar)
	t.maxDigits = cmp.Or(digits, t.maxDigits)
	t.maxFraction = cmp.Or(fraction, t.maxFraction)
	return t
}

func withSizeMark(name string) string {
	if strings.Contains(name, "()") {
		return strings.Replace(name, "()", "(#)", 1)
	}
	if first, rest, ok := strings.Cut(name, " WITH"); ok {
		return first + "(#) WITH" + rest
	}
	return name + "(#)"
}

// atoi returns 0 for a field of the metadata that is null.
func atoi(field string) int {
	n, _ := strconv.Atoi(field)
	return n
}

func sized(name string, size any) string { return strings.Replace(name, "#", fmt.Sprint(size), 1) }

func (d *database) typeNames() typeNames { return cmp.Or(d.types, d.syntax().types) }

func (d *database) collated(typ string) string {
	if d.collation == "" {
		return typ
	}
	return typ + " COLLATE " + d.collation
}

// Indexable implements dialect.Bridged. It is false for the types that Fit replaces, unless the database indexes them.
func (d *database) Indexable(typ string) bool {
	t := d.typeNames()
	return d.sortsAll || d.product == postgres || !slices.Contains([]string{t.blob, t.clob, sized(t.varchar, t.maxVarchar)}, typ)
}

// Fit gives the key types that can be indexed. It drops other indexes, whose limits and treatment of null differ between databases.
func (d *database) Fit(l *dialect.Layout) (warnings []string) {
	t := d.typeNames()
	for _, i := range l.Key {
		switch c, length := &l.Columns[i], t.keyLength/len(l.Key); {
		case c.Fixed:
		case c.Type == t.blob:
			c.Type = sized(t.varbinary, length)
		case c.Type == t.clob, c.Type == sized(t.varchar, t.maxVarchar):
			c.Type = d.collated(sized(t.varchar, length))
		case baseName(c.Type) == baseName(t.varchar):
			c.Type = d.collated(c.Type)
		}
	}
	for _, index := range l.Indexes {
		warnings = append(warnings, fmt.Sprintf("index %s is not created: a table in %s gets only its key", index.Name, d.name))
	}
	l.Indexes = nil
	return warnings
}

// synonyms has the names that dialect.PrecisionOf knows for other types.
var synonyms = map[string]string{"number": "decimal", "dec": "decimal", "money": "decimal", "smallmoney": "decimal", "int2": "int", "int4": "int", "int8": "int", "serial": "int", "bigserial": "int", "byte": "int",
	"float4": "real", "binary_float": "real", "float8": "double", "binary_double": "double",
	"varchar2": "varchar", "nvarchar": "varchar", "nvarchar2": "varchar", "datetime2": "timestamp", "datetimeoffset": "timestamp", "smalldatetime": "timestamp", "seconddate": "timestamp"}

func (d *database) Precision(declared string) fit.Precision {
	name := baseName(declared)
	known := cmp.Or(synonyms[name], name)
	switch {
	case name == "date" && d.product == oracle:
		return fit.Precision{Kind: record.Timestamp}
	case name == "float" && d.product != mysql:
		known = "double"
	}
	return dialect.PrecisionOf(known+declared[len(name):], 6)
}

// baseName returns a type in lower case, up to its size.
func baseName(declared string) string {
	name, _, _ := strings.Cut(declared, "(")
	return strings.ToLower(name)
}
