package mysqlcdc

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	jdbcmysql "seikan/engine/connector/jdbc/mysql"

	"seikan/engine/record"
)

// dataType is the type of a column.
type dataType struct {
	name       string   // as in the catalog, such as int
	args       []int64  // length, or precision and scale
	members    []string // of ENUM and SET
	unsigned   bool
	zerofill   bool
	compressed bool
}

// The families of types. Those with sizes begin with the smallest.
var (
	integers  = []string{"tinyint", "smallint", "mediumint", "int", "bigint"}
	floats    = []string{"float", "double"}
	texts     = []string{"tinytext", "text", "mediumtext", "longtext"}
	blobs     = []string{"tinyblob", "blob", "mediumblob", "longblob"}
	fractions = []string{"time", "datetime", "timestamp"}
	spatials  = []string{"geometry", "point", "linestring", "polygon", "multipoint", "multilinestring", "multipolygon", "geometrycollection"}
	allTypes  = slices.Concat(integers, floats, texts, blobs, fractions, spatials,
		[]string{"decimal", "bit", "year", "date", "char", "varchar", "binary", "varbinary", "enum", "set", "json", "vector", "uuid", "inet4", "inet6"})

	integerBits = []int{8, 16, 24, 32, 64}
	blobSizes   = []int64{1<<8 - 1, 1<<16 - 1, 1<<24 - 1, 1<<32 - 1} // also of texts, in bytes
	// displayWidths are those of signed and unsigned integers, which MariaDB and MySQL before 8.0.19 show in the catalog.
	displayWidths = [][2]int64{{4, 3}, {6, 5}, {9, 8}, {11, 10}, {20, 20}}
)

// synonyms are other names of types.
var synonyms = map[string]string{"integer": "int", "int1": "tinyint", "int2": "smallint", "int3": "mediumint", "middleint": "mediumint", "int4": "int", "int8": "bigint",
	"dec": "decimal", "numeric": "decimal", "fixed": "decimal", "real": "double", "float4": "float", "float8": "double", "character": "char", "nchar": "char",
	"nvarchar": "varchar", "varcharacter": "varchar", "geomcollection": "geometrycollection", "bool": "tinyint", "boolean": "tinyint", "serial": "bigint"}

// parseType takes the name and the arguments of a type. It reports whether it knows them.
func parseType(t *tokens, sqlMode uint64) (typ dataType, ok bool) {
	t.accept("NATIONAL")
	written := strings.ToLower(t.next().text)
	typ.name = cmp.Or(synonyms[written], written)
	switch {
	case written == "bool", written == "boolean":
		typ.args = []int64{1}
	case written == "real" && sqlMode&realAsFloat != 0:
		typ.name = "float"
	case written == "double":
		t.accept("PRECISION")
	case typ.name == "char" && t.accept("VARYING", "VARCHAR"):
		typ.name = "varchar"
	case written == "long" && t.accept("VARBINARY"):
		typ.name = "mediumblob"
	case written == "long":
		_ = t.accept("VARCHAR") || t.phrase("CHAR", "VARYING")
		typ.name = "mediumtext"
	}
	ok = slices.Contains(allTypes, typ.name)
	for _, one := range t.list() {
		if typ.enumerated() {
			member, plain := memberOf(one)
			typ.members = append(typ.members, member)
			ok = ok && plain
			continue
		}
		n, err := strconv.ParseInt(one.peek().text, 10, 64)
		typ.args = append(typ.args, n)
		ok = ok && err == nil
	}
	return typ, ok
}

// memberOf returns a member of an ENUM or SET. It reports false for bytes whose meaning depends on the character set.
func memberOf(t tokens) (string, bool) {
	if len(t) == 1 && t[0].kind == text {
		return strings.TrimRight(t[0].text, " "), true
	}
	digits, ok := strings.CutPrefix(t.peek().text, "0x")
	if t.accept("X") {
		digits = t.peek().text
		ok = true
	}
	b, err := hex.DecodeString(digits)
	return string(b), ok && err == nil && !slices.ContainsFunc(b, func(c byte) bool { return c <= ' ' || c >= utf8.RuneSelf })
}

// typeOf returns the type of a column of the catalog.
func typeOf(c record.Column) dataType {
	t := scan(c.Source, syntax{mariadb: true})
	typ, _ := parseType(&t, 0)
	typ.unsigned = t.has("UNSIGNED")
	typ.zerofill = t.has("ZEROFILL")
	typ.compressed = t.has("COMPRESSED")
	return typ
}

func (t dataType) is(names ...string) bool { return slices.Contains(names, t.name) }
func (t dataType) enumerated() bool        { return t.is("enum", "set") }
func (t dataType) characters() bool        { return t.is("char", "varchar") || t.is(texts...) }

// arg returns an argument, or 0.
func (t dataType) arg(i int) int64 {
	if i < len(t.args) {
		return t.args[i]
	}
	return 0
}

// sized returns the smallest of the texts or blobs for a number of bytes.
func sized(family []string, bytes int64) string {
	i, _ := slices.BinarySearch(blobSizes, bytes)
	return family[min(i, len(family)-1)]
}

// normalize returns the type that the server makes of a declared one.
func (db *database) normalize(t dataType, collation string) dataType {
	const maxVarchar = 65535 // a session that is not strict gets a text instead
	width := db.charsets[charsetOf(collation)].width
	if i := slices.Index(texts, t.name); collation == "binary" && i >= 0 {
		t.name = blobs[i]
	} else if collation == "binary" && t.characters() {
		t.name = strings.Replace(t.name, "char", "binary", 1)
	}
	switch size := t.arg(0); {
	case t.is(integers...):
		i := slices.Index(integers, t.name)
		if !db.showsWidths() && !t.zerofill && (t.name != "tinyint" || size != 1 || t.unsigned) {
			t.args = nil
		} else if size == 0 && t.unsigned {
			t.args = displayWidths[i][1:]
		} else if size == 0 {
			t.args = displayWidths[i][:1]
		}
	case t.is("decimal"):
		t.args = []int64{cmp.Or(size, 10), t.arg(1)}
	case t.is("float") && len(t.args) == 1: // bits of precision
		t.args = nil
		if size > 24 {
			t.name = "double"
		}
	case t.is("bit"), t.is("char", "binary") && t.args == nil:
		t.args = []int64{max(size, 1)}
	case t.is(fractions...) && size == 0:
		t.args = nil
	case t.is("year"):
		t.args = nil
		t.unsigned = false
		t.zerofill = false
		if db.showsWidths() {
			t.args = []int64{4}
		}
	case t.is("text") && size > 0, t.is("varchar") && size*width > maxVarchar:
		t.name = sized(texts, size*cmp.Or(width, 1))
		t.args = nil
	case t.is("blob") && size > 0, t.is("varbinary") && size > maxVarchar:
		t.name = sized(blobs, size)
		t.args = nil
	case t.is("text", "blob"):
		t.args = nil
	case t.is("geometrycollection") && !db.showsWidths():
		t.name = "geomcollection"
	}
	return t
}

var memberEscapes = strings.NewReplacer("'", "''", `\`, `\\`, "\x00", `\0`, "\n", `\n`, "\r", `\r`)

// setType gives a column a type, with the texts and lengths that the catalog has for it.
func (db *database) setType(c *record.Column, t dataType, collation string) {
	t = db.normalize(t, collation)
	var args []string
	var length int64
	for _, n := range t.args {
		args = append(args, fmt.Sprint(n))
	}
	for i, member := range t.members {
		args = append(args, "'"+memberEscapes.Replace(member)+"'")
		if n := int64(utf8.RuneCountInString(member)); t.is("enum") {
			length = max(length, n)
		} else {
			length += n
			if i > 0 {
				length++ // the comma
			}
		}
	}
	c.Source = t.name
	if args != nil {
		c.Source += "(" + strings.Join(args, ",") + ")"
	}
	if t.unsigned {
		c.Source += " unsigned"
	}
	if t.zerofill {
		c.Source += " zerofill"
	}
	c.Type, c.Length = jdbcmysql.Type(db.conn.Target, c.Source)
	if t.compressed {
		c.Source += " /*M!100301 COMPRESSED*/"
	}
	c.Collation = ""
	if t.characters() || t.enumerated() {
		c.Collation = collation
	}
	switch {
	case t.is(texts...):
		length = blobSizes[slices.Index(texts, t.name)] / cmp.Or(narrowest[charsetOf(collation)], 1)
	case t.is(blobs...):
		length = blobSizes[slices.Index(blobs, t.name)]
	case t.is("bit"):
		c.Length = nil
	}
	if length > 0 {
		c.Length = &length
	}
}
