package sqltext

import "strconv"

// Index is an index on columns, or on their prefixes.
type Index struct {
	Unique   bool
	FullText bool
	Parts    []IndexPart
}

// IndexPart is a column of an Index.
type IndexPart struct {
	Column    string
	Prefix    int    // the number of characters or bytes that are indexed; 0 for all
	Collation string // "" for that of the column
	Desc      bool
}

// ParseIndex reads an index as MySQL prints it in CREATE TABLE, or a CREATE INDEX statement of SQLite. It returns false for an
// index that has an expression or a condition, and for a spatial or vector index.
func ParseIndex(definition string, f Flavor) (Index, bool) {
	ts := Scan(definition, f)
	if ts.At(0).Is("CREATE") {
		ts = ts[1:]
	}
	index := Index{Unique: ts.At(0).Is("UNIQUE", "PRIMARY"), FullText: ts.At(0).Is("FULLTEXT")}
	list, rest := ts.Group()
	known := f != PostgreSQL && ts.At(0).Is("UNIQUE", "PRIMARY", "FULLTEXT", "KEY", "INDEX")
	if !known || len(list) == 0 || rest.Find("WHERE") < len(rest) {
		return Index{}, false
	}
	return index.withParts(list, f)
}

func (index Index) withParts(list Tokens, f Flavor) (Index, bool) {
	for _, item := range list.Split() {
		part, ok := parseIndexPart(item, f)
		if !ok {
			return Index{}, false
		}
		index.Parts = append(index.Parts, part)
	}
	return index, true
}

// ParsePartialIndex reads a CREATE INDEX statement of SQLite or PostgreSQL that has only columns and a condition.
func ParsePartialIndex(statement string, f Flavor) (index Index, condition string, ok bool) {
	ts := Scan(statement, f)
	list, rest := ts.Group()
	using := ts.Find("USING")
	isTree := using == len(ts) || ts.At(using+1).Is("btree")
	if !isTree || len(rest) < 2 || !rest[0].Is("WHERE") {
		return Index{}, "", false
	}
	index, ok = Index{Unique: ts.At(1).Is("UNIQUE")}.withParts(list, f)
	return index, rest[1:].In(statement), ok
}

func parseIndexPart(ts Tokens, f Flavor) (IndexPart, bool) {
	part := IndexPart{Column: ts.At(0).Name()}
	at := 1
	if n, err := strconv.Atoi(ts.At(2).Text); err == nil && f == MySQL && ts.At(1).Is("(") && ts.At(3).Is(")") {
		part.Prefix = n
		at += 3
	}
	if ts.At(at).Is("COLLATE") {
		part.Collation = ts.At(at + 1).Name()
		at += 2
	}
	if ts.At(at).Is("ASC", "DESC") {
		part.Desc = ts[at].Is("DESC")
		at++
	}
	return part, at == len(ts)
}
