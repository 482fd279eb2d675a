package pgsql

import (
	_ "embed" // the lists below
	"fmt"
	"strconv"
	"strings"
	"sync"

	"seikan/db/views"
)

// tableList has the tables of PostgreSQL's catalog, one a line: OID, name, and the columns with their types.
//
//go:embed catalog/tables.txt
var tableList string

// typeList has the types, one a line: OID, name, size, kind, category, type of the elements, of an array of it, collation and long name.
//
//go:embed catalog/types.txt
var typeList string

// OIDs of the catalog.
const (
	firstOID    = 16384 // of views
	publicOID   = 2200
	ownerOID    = 10
	databaseOID = 5
	classOID    = 1259 // of pg_class
)

// catalogInfo is what the catalog says.
type catalogInfo struct {
	columns  map[string][]column // by schema and name of the table
	oids     map[string]int64    // of tables, by schema and name
	typeOIDs map[Type]int64
}

var catalog = sync.OnceValue(func() catalogInfo {
	k := catalogInfo{columns: map[string][]column{}, oids: map[string]int64{}, typeOIDs: map[Type]int64{}}
	for line := range strings.Lines(tableList) {
		f := strings.Fields(line)
		cols := make([]column, len(f)-2)
		for i, c := range f[2:] {
			name, typ, _ := strings.Cut(c, ":")
			cols[i] = column{name: name, typ: fromCatalog(typ)}
		}
		k.columns[f[1]], k.oids[f[1]] = cols, number(f[0])
	}
	for line := range strings.Lines(typeList) {
		f := strings.Fields(line)
		k.typeOIDs[fromCatalog(f[1])] = number(f[0])
	}
	for i, v := range views.Describe() {
		k.columns["public."+v.Name] = viewColumns(v)
		k.oids["public."+v.Name] = int64(firstOID + i)
	}
	return k
})

// fromCatalog turns the catalog's name of a type, such as _text, into text[].
func fromCatalog(name string) Type {
	if element, ok := strings.CutPrefix(name, "_"); ok {
		return Type(element + "[]")
	}
	return Type(name)
}

func number(s string) int64 {
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil {
		panic("pgsql: " + err.Error()) // the lists are part of the program
	}
	return n
}

// catalogSQL creates the tables from which the catalog is answered. See contents.
var catalogSQL = sync.OnceValue(func() string {
	var b, classes, attributes, docs strings.Builder
	for _, v := range views.Describe() {
		oid := catalog().oids["public."+v.Name]
		fmt.Fprintf(&classes, ",(%d,%s,%d)", oid, literalText(v.Name), len(v.Columns))
		fmt.Fprintf(&docs, ",(%d,0,%s)", oid, literalText(v.Doc))
		for i, c := range catalog().columns["public."+v.Name] {
			fmt.Fprintf(&attributes, ",(%d,%d,%s,%d)", oid, i+1, literalText(c.name), catalog().typeOIDs[c.typ])
			if doc := v.Columns[i]; doc.Doc != "" {
				fmt.Fprintf(&docs, ",(%d,%d,%s)", oid, i+1, literalText(describe(doc)))
			}
		}
	}
	b.WriteString("PRAGMA query_only = 0;\nATTACH 'file:pg_catalog?mode=memory' AS pg_catalog;\nBEGIN;\n")
	for _, t := range []struct{ definition, rows string }{
		{"classes(oid INTEGER PRIMARY KEY, relname, relnatts)", classes.String()},
		{"attributes(attrelid, attnum, attname, atttypid, PRIMARY KEY(attrelid, attnum)) WITHOUT ROWID", attributes.String()},
		{"descriptions(objoid, objsubid, description, PRIMARY KEY(objoid, objsubid)) WITHOUT ROWID", docs.String()},
		{"types(oid INTEGER PRIMARY KEY, typname, typlen, typtype, typcategory, typelem, typarray, typcollation, formatted)", typeRows()},
	} {
		name, _, _ := strings.Cut(t.definition, "(")
		fmt.Fprintf(&b, "CREATE TABLE pg_catalog.%s;\nINSERT INTO pg_catalog.%s VALUES %s;\n", t.definition, name, t.rows[1:])
	}
	b.WriteString("COMMIT;\nPRAGMA query_only = 1")
	return b.String()
})

func describe(c views.ColumnDoc) string {
	if c.Unit != "" && c.Unit != "UTC" {
		return c.Doc + " (" + c.Unit + ")"
	}
	return c.Doc
}

func typeRows() string {
	var b strings.Builder
	for line := range strings.Lines(typeList) {
		f := strings.SplitN(strings.TrimSpace(line), " ", 9)
		for _, i := range []int{1, 3, 4, 8} {
			f[i] = literalText(f[i])
		}
		b.WriteString(",(" + strings.Join(f, ",") + ")")
	}
	return b.String()
}
