package pgsql

import (
	"encoding/hex"
	"encoding/json"
	"maps"
	"sort"
	"strconv"
	"strings"

	"seikan/db/query"
)

// writer writes a query as SQLite needs it. What it need not change, it copies.
type writer struct {
	text    string
	tokens  []token
	session Session
	out     strings.Builder
	next    int  // the next token to copy
	begins  bool // the space before the next token is written, or is not wanted
	marks   []mark

	names      map[string]bool // in the statement
	everything bool            // it has a *

	top bool // the columns of the result come next
}

// mark says from where in the text a part of the output is.
type mark struct{ out, at int }

func (w *writer) put(parts ...string) {
	for _, s := range parts {
		w.out.WriteString(s)
	}
	if w.out.Len() > maxLength {
		panic(syntaxError{&query.Error{Code: query.BadSQL, Message: tooLong, Offset: -1}})
	}
}

// maxLength is how long a translated statement can be, in bytes: SQLite's limit in the gateway.
const maxLength = 1 << 20

const tooLong = "the statement is longer than 1 MiB"

// copyTo copies the tokens up to, but not including, this one, with the space between them.
func (w *writer) copyTo(token int) {
	for ; w.next < token; w.next++ {
		w.gap()
		w.token(w.tokens[w.next])
	}
}

// gap writes the space before the next token.
func (w *writer) gap() {
	if w.begins || w.next == 0 {
		w.begins = false
		return
	}
	gap := w.text[w.tokens[w.next-1].end:w.tokens[w.next].at]
	if strings.Trim(gap, " \t\r\n") != "" { // a comment
		gap = " "
	}
	w.put(gap)
}

func (w *writer) token(t token) {
	w.marks = append(w.marks, mark{w.out.Len(), t.at})
	switch {
	case t.kind == tokenParam && t.text != "":
		w.put("?", t.text)
	case t.kind == tokenString && !t.plain:
		w.put(literalText(t.text))
	case t.kind == tokenNumber:
		w.put(strings.ReplaceAll(t.text, "_", ""))
	default:
		w.put(w.text[t.at:t.end])
	}
}

// literalText is a string in SQL.
func literalText(s string) string {
	if strings.IndexByte(s, 0) >= 0 {
		return "CAST(x'" + hex.EncodeToString([]byte(s)) + "' AS TEXT)"
	}
	return "'" + strings.ReplaceAll(s, "'", "''") + "'"
}

// position returns where in the text a byte of the output is from.
func position(marks []mark, offset int) int {
	i := sort.Search(len(marks), func(i int) bool { return marks[i].out > offset })
	if i == 0 {
		return -1
	}
	return marks[i-1].at
}

// kid writes what is before a part of a statement, and the part.
func (w *writer) kid(n *node) {
	w.copyTo(n.from)
	w.gap()
	w.node(n)
}

// node writes only the part.
func (w *writer) node(n *node) {
	w.next, w.begins = n.from, true
	if write := writers[n.kind]; write != nil {
		write(w, n)
	} else {
		w.plain(n)
	}
	w.next, w.begins = n.to, false
}

// plain copies a part, and translates its kids.
func (w *writer) plain(n *node) {
	for _, k := range n.kids {
		w.kid(k)
	}
	for _, more := range []*node{n.order, n.over} {
		if more != nil {
			w.kid(more)
		}
	}
	w.copyTo(n.to)
}

var writers [clause + 1]func(*writer, *node)

func init() {
	writers = [clause + 1]func(*writer, *node){
		literal: (*writer).literal, name: (*writer).name, call: (*writer).call, operator: (*writer).operator, cast: (*writer).cast, subscript: (*writer).subscript,
		anyOf: (*writer).anyOf, matching: (*writer).matching, array: (*writer).array, arrayQuery: (*writer).array, interval: (*writer).interval,
		atZone: (*writer).atZone, collated: (*writer).collated, member: (*writer).member, clause: (*writer).clause, between: (*writer).between, in: (*writer).in, queryNode: (*writer).query,
	}
}

// refuse ends the translation with an error at a part.
func (w *writer) refuse(n *node, message string) {
	panic(syntaxError{&query.Error{Code: query.BadSQL, Message: message, Offset: w.tokens[n.from].at}})
}

func (w *writer) name(n *node) {
	c := n.column
	if c == nil && n.text == "" {
		if f, ok := constants[n.op]; ok && w.tokens[n.from].kind == tokenWord {
			w.template(n, f.sql)
			return
		}
	}
	if n.whole != nil {
		w.wholeRow(n.whole)
		return
	}
	if c == nil && n.op == "tableoid" {
		w.put("0")
		return
	}
	if n.full {
		w.column(c)
		return
	}
	if c == nil || c.sql == "" {
		if n.to-n.from == 5 { // schema.table.column
			w.next, w.begins = n.from+2, true
		}
		if last := w.tokens[n.to-1]; sqliteWords[last.text] && last.kind == tokenWord { // not one in PostgreSQL
			w.copyTo(n.to - 1)
			w.put(identifier(last.text))
			return
		}
		w.copyTo(n.to)
		return
	}
	w.column(c)
}

// sqliteWords are keywords of SQLite that are names in PostgreSQL.
var sqliteWords = words("add alter autoincrement begin check commit constraint create delete deferrable drop escape exists foreign index indexed insert isnull notnull nothing primary references set table to transaction trigger unique update values")

func identifier(s string) string { return `"` + strings.ReplaceAll(s, `"`, `""`) + `"` }

// settings are the connection's settings as JSON.
func (s Session) settings() string {
	all := map[string]string{"server_version": Version, "server_version_num": "150000", "search_path": `"$user", public`, "timezone": "UTC", "default_table_access_method": "heap", "jit": "off", "max_index_keys": "32", "max_identifier_length": "63", "lc_collate": "C.UTF-8"}
	maps.Copy(all, s.Settings)
	out, err := json.Marshal(all)
	if err != nil {
		panic("pgsql: " + err.Error()) // strings can always be written
	}
	return string(out)
}

func (w *writer) number(n int64) { w.put(strconv.FormatInt(n, 10)) }

func (w *writer) collated(n *node) {
	if n.text == "default" || n.text == "C" || n.text == "c" || n.text == "ucs_basic" || n.text == "posix" || n.text == "POSIX" {
		w.kid(n.kids[0])
		return
	}
	w.plain(n)
}
