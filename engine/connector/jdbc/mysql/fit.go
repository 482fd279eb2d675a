package mysql

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
)

// The limits of InnoDB with its defaults, pages of 16 KiB and the row format DYNAMIC.
const (
	maxRowBytes    = 65535 // without the contents of TEXT and BLOB columns
	maxRecordBytes = 8126  // of the part of a row that stays in its page
	maxKeyBytes    = 3072
	maxKeyParts    = 16

	recordOverhead = 5 + 6 + 6 + 7 // header, row ID, transaction ID and undo pointer
	maxInlineBytes = 255           // longer columns can move out of the page
	offPageBytes   = 41            // and then count this much
	lobBytes       = 12            // of a TEXT or BLOB in a row
)

// storage is the space that a column needs.
type storage struct {
	bytes  int  // at most; 0 for a large object
	unit   int  // bytes of a character; 0 if the column is not a string
	binary bool // it is a string of bytes
}

var (
	fixedBytes = map[string]int{"tinyint": 1, "smallint": 2, "mediumint": 3, "int": 4, "bigint": 8, "float": 4, "double": 8, "year": 1, "date": 3,
		"time": 3, "datetime": 5, "timestamp": 4, "enum": 2, "set": 8, "bit": 8, "uuid": 16, "inet4": 4, "inet6": 16}
	// characterBytes has the multibyte character sets; "" is the default of a created table.
	characterBytes = map[string]int{"": 4, "utf8mb4": 4, "utf16": 4, "utf16le": 4, "utf32": 4, "gb18030": 4, "utf8": 3, "utf8mb3": 3, "ujis": 3, "eucjpms": 3,
		"ucs2": 2, "gbk": 2, "gb2312": 2, "big5": 2, "sjis": 2, "cp932": 2, "euckr": 2}
)

func storageOf(c dialect.LayoutColumn) storage {
	typ := parseType(strings.ToLower(c.Type))
	kind, _, _ := strings.Cut(typ.kind, "(")
	charset, _, _ := strings.Cut(c.Collation, "_")
	unit := cmp.Or(characterBytes[charset], 1)
	switch {
	case kind == "char", kind == "varchar":
		return storage{bytes: max(typ.precision, 1) * unit, unit: unit}
	case kind == "binary", kind == "varbinary":
		return storage{bytes: max(typ.precision, 1), unit: 1, binary: true}
	case strings.HasSuffix(kind, "text"):
		return storage{unit: unit}
	case strings.HasSuffix(kind, "blob"):
		return storage{unit: 1, binary: true}
	case kind == "decimal":
		return storage{bytes: decimalBytes(typ.precision-typ.scale) + decimalBytes(typ.scale)}
	case mysqlTypes[kind].Temporal():
		return storage{bytes: fixedBytes[kind] + (typ.scale+1)/2}
	}
	return storage{bytes: fixedBytes[kind]}
}

// decimalBytes is the size of the digits on one side of the point.
func decimalBytes(digits int) int { return digits/9*4 + (digits%9+1)/2 }

// inRow returns what the column counts towards maxRowBytes.
func (s storage) inRow() int {
	switch {
	case s.bytes == 0:
		return lobBytes
	case s.unit == 0:
		return s.bytes
	case s.bytes <= maxInlineBytes:
		return s.bytes + 1
	}
	return s.bytes + 2
}

// inRecord returns what the column counts towards maxRecordBytes.
func (s storage) inRecord() int {
	if s.bytes == 0 || s.bytes > maxInlineBytes {
		return offPageBytes
	}
	return s.inRow()
}

// Fit implements dialect.TableFitter.
func (server) Fit(t *dialect.Layout) []string { return fitLayout(t) }

// Fit implements dialect.TableFitter. A table that fits MySQL fits TiDB.
func (tidbDialect) Fit(t *dialect.Layout) []string { return fitLayout(t) }

// Fit implements dialect.TableFitter. A table that fits MySQL fits OceanBase.
func (oceanbaseDialect) Fit(t *dialect.Layout) []string { return fitLayout(t) }

// fitLayout makes a column shorter than in the source only if it is in the key.
func fitLayout(t *dialect.Layout) (warnings []string) {
	for _, i := range t.Key {
		if c := &t.Columns[i]; c.Type == "JSON" && !c.Fixed { // which no index takes
			c.Type = "LONGTEXT"
		}
	}
	for i, width := range keyWidths(t, t.Key) {
		c := &t.Columns[t.Key[i]]
		if s := storageOf(*c); width > 0 && !c.Fixed {
			c.Type = fmt.Sprintf("VARCHAR(%d)", width)
			if s.binary {
				c.Type = fmt.Sprintf("VARBINARY(%d)", width)
			}
		}
	}
	whole := slices.Clone(t.Key) // columns that cannot become large objects
	var indexes []dialect.LayoutIndex
	for _, index := range t.Indexes {
		columns := columnsOf(index)
		if len(columns) > maxKeyParts || slices.ContainsFunc(columns, func(c int) bool { return storageOf(t.Columns[c]) == storage{} && !t.Columns[c].Fixed }) {
			warnings = append(warnings, fmt.Sprintf("index %s is not created: MySQL cannot index JSON, or more than %d columns", index.Name, maxKeyParts))
			continue
		}
		if index.Unique && slices.Max(keyWidths(t, columns)) > 0 { // a unique prefix would reject values that differ after it
			index.Unique = false
			index.TooLongForUnique = true
		}
		if index.Unique {
			whole = append(whole, columns...)
		}
		indexes = append(indexes, index)
	}
	t.Indexes = indexes
	shrinkRow(t, whole, maxRecordBytes-recordOverhead-1, storage.inRecord)
	shrinkRow(t, whole, maxRowBytes, storage.inRow)
	for _, index := range t.Indexes {
		for i, width := range keyWidths(t, columnsOf(index)) {
			index.Parts[i].Prefix = min(width, maxMySQLKey)
		}
	}
	return warnings
}

func columnsOf(index dialect.LayoutIndex) []int {
	out := make([]int, len(index.Parts))
	for i, p := range index.Parts {
		out[i] = p.Column
	}
	return out
}

// keyWidths returns how many characters of each column fit into a key, or 0 for all. The longest columns share what the others leave.
func keyWidths(t *dialect.Layout, columns []int) []int {
	sizes, free := make([]storage, len(columns)), maxKeyBytes
	var variable []int
	for i, c := range columns {
		sizes[i] = storageOf(t.Columns[c])
		if sizes[i].unit == 0 {
			free -= sizes[i].bytes
		} else {
			variable = append(variable, i)
		}
	}
	wanted := func(i int) int { return cmp.Or(sizes[i].bytes, maxKeyBytes+1) }
	slices.SortStableFunc(variable, func(a, b int) int { return wanted(a) - wanted(b) })
	widths := make([]int, len(columns))
	for n, i := range variable {
		if share := free / (len(variable) - n); wanted(i) > share {
			widths[i] = share / sizes[i].unit
			free -= widths[i] * sizes[i].unit
		} else {
			free -= wanted(i)
		}
	}
	return widths
}

// shrinkRow turns the largest strings into large objects until the columns and their null flags have at most limit bytes.
func shrinkRow(t *dialect.Layout, whole []int, limit int, size func(storage) int) {
	sizes := make([]storage, len(t.Columns))
	total := (len(t.Columns) + 7) / 8
	var movable []int
	for i, c := range t.Columns {
		sizes[i] = storageOf(c)
		total += size(sizes[i])
		if sizes[i].unit > 0 && size(sizes[i]) > size(storage{}) && !c.Fixed && !slices.Contains(whole, i) {
			movable = append(movable, i)
		}
	}
	slices.SortStableFunc(movable, func(a, b int) int { return sizes[b].bytes - sizes[a].bytes })
	for _, i := range movable {
		if total <= limit {
			return
		}
		total -= size(sizes[i]) - size(storage{})
		typ := "TEXT"
		if sizes[i].binary {
			typ = "BLOB"
		}
		if sizes[i].bytes > 65535 {
			typ = "MEDIUM" + typ
		}
		t.Columns[i].Type = typ
	}
}
