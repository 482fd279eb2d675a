package mysql

import (
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// mysqlQuery is what the server makes of a query: its tables, and the stored column behind each column of the result.
type mysqlQuery struct {
	tables  []record.TablePath
	columns []mysqlOrigin
}

// mysqlOrigin is a stored column, or empty.
type mysqlOrigin struct {
	table  record.TablePath
	column string
}

// rewritten asks for the query as the optimizer has rewritten it, with the full names of tables and columns.
func (d family) rewritten(ctx context.Context, conn *sql.Conn, query string) (mysqlQuery, error) {
	statement := "EXPLAIN /*M! EXTENDED */ " + query
	if err := dialect.Scan(ctx, conn, d, statement, func([]any) {}); err != nil {
		return mysqlQuery{}, err
	}
	var text string
	err := dialect.Scan(ctx, conn, d, "SHOW WARNINGS", func(row []any) {
		if code, _ := row[1].(int64); code == 1003 {
			text, _ = row[2].(string)
		}
	})
	return readMySQLQuery(text), err
}

// mysqlToken is a name with its parts, or a word or a sign.
type mysqlToken struct {
	name []string
	text string
}

func readMySQLQuery(text string) mysqlQuery {
	tokens := mysqlTokens(text)
	tables := map[string]record.TablePath{} // by database and alias
	var out mysqlQuery
	for i, t := range tokens {
		if len(t.name) != 2 {
			continue
		}
		before := i - 1
		for before > 0 && tokens[before].text == "(" {
			before--
		}
		if before < 0 || !slices.Contains([]string{"from", "join", "straight_join"}, tokens[before].text) {
			continue
		}
		path := record.TablePath{Database: t.name[0], Table: t.name[1]}
		alias := t.name[1]
		if i+1 < len(tokens) && len(tokens[i+1].name) == 1 {
			alias = tokens[i+1].name[0]
		}
		tables[t.name[0]+"\x00"+alias] = path
		if !slices.Contains(out.tables, path) {
			out.tables = append(out.tables, path)
		}
	}
	start := slices.IndexFunc(tokens, func(t mysqlToken) bool { return t.text == "select" })
	if start < 0 {
		return out
	}
	depth, from := 0, start+1
	for i := start + 1; i < len(tokens); i++ {
		switch t := tokens[i]; {
		case t.text == "(":
			depth++
		case t.text == ")":
			depth--
		case depth == 0 && (t.text == "," || t.text == "from"):
			var origin mysqlOrigin
			if item := tokens[from:i]; len(item) == 3 && len(item[0].name) == 3 && item[1].text == "as" {
				if path, ok := tables[item[0].name[0]+"\x00"+item[0].name[1]]; ok {
					origin = mysqlOrigin{path, item[0].name[2]}
				}
			}
			out.columns = append(out.columns, origin)
			from = i + 1
			if t.text == "from" {
				return out
			}
		}
	}
	return out
}

func mysqlTokens(text string) []mysqlToken {
	var out []mysqlToken
	joined := false // the next name continues the last one
	for len(text) > 0 {
		end := 1
		switch c := text[0]; {
		case strings.HasPrefix(text, "/*"):
			end = strings.Index(text, "*/") + 2
			if end < 2 {
				return out
			}
		case c == '`':
			name, size := mysqlName(text)
			if joined && len(out) > 0 {
				last := &out[len(out)-1]
				last.name = append(last.name, name)
			} else {
				out = append(out, mysqlToken{name: []string{name}})
			}
			joined, end = false, size
		case c == '.' && len(out) > 0 && out[len(out)-1].name != nil:
			joined = true
		case c == '\'' || c == '"':
			for end < len(text) && text[end] != c {
				if text[end] == '\\' {
					end++
				}
				end++
			}
			end = min(end+1, len(text))
			out = append(out, mysqlToken{text: "''"})
		case beginsWord(c):
			for end < len(text) && (beginsWord(text[end]) || ('0' <= text[end] && text[end] <= '9')) {
				end++
			}
			out = append(out, mysqlToken{text: strings.ToLower(text[:end])})
		case c > ' ':
			out = append(out, mysqlToken{text: text[:1]})
		}
		text = text[end:]
	}
	return out
}

// mysqlName reads a quoted name, and returns its length with the quotes.
func mysqlName(text string) (string, int) {
	for i := 1; i < len(text); i++ {
		if text[i] != '`' {
			continue
		}
		if i+1 < len(text) && text[i+1] == '`' {
			i++
			continue
		}
		return strings.ReplaceAll(text[1:i], "``", "`"), i + 1
	}
	return text[1:], len(text)
}

func beginsWord(c byte) bool {
	isLetter := ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z')
	return isLetter || c == '_'
}
