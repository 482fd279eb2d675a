package query

import (
	"regexp"
	"slices"
	"strings"

	"seikan/db/views"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/spelling"
)

// explain adds to SQLite's message what to do, and where the error is if SQLite doesn't say so.
func (e *Error) explain(sql string, dialect Dialect) {
	if e.name != "" {
		e.locate(sql, e.name)
	}
	what, name, named := strings.Cut(e.Message, ": ")
	hint := ""
	switch {
	case named && what == "no such column":
		if text, _, quoted := strings.Cut(name, " - should this be a string literal"); quoted {
			e.Message = "no such column: " + text
			hint = "Text is written in single quotes: '" + strings.Trim(text, `"`) + "'."
			break
		}
		hint = columnHint(name[strings.LastIndexByte(name, '.')+1:], sql)
	case named && what == "no such table":
		e.locate(sql, name)
		hint = "There are " + viewNames() + "."
		if near := nearest(name, names(views.Describe())); near != "" {
			hint = "Did you mean " + near + "?"
		}
	case named && what == "no such function":
		hint = functions[strings.ToLower(name)]
	case named && what == "ambiguous column name":
		hint = "Several views have it. Write the view before it, such as jobs." + name[strings.LastIndexByte(name, '.')+1:] + "."
	case named && what == "unrecognized token":
		hint = tokenHint(name, sql, e.Offset)
	case strings.HasPrefix(what, `near "`):
		hint = e.syntaxHint(sql)
	case strings.HasPrefix(what, "misuse of aggregate"):
		hint = "Conditions on aggregates belong in HAVING, after GROUP BY."
	case what == "incomplete input":
		e.Offset = len(strings.TrimRight(sql, " \t\r\n;"))
		hint = "The query ends too early. Perhaps a parenthesis is not closed."
	case strings.HasPrefix(what, "cannot modify"):
		e.Code, e.Message = ReadOnly, errReadOnly.Message
	}
	if other := postgresHints[hint]; other != "" && dialect == Postgres {
		hint = other
	}
	if hint != "" {
		e.Message = strings.TrimSuffix(e.Message, ".") + ". " + hint
	}
}

// locate finds a name in the SQL.
func (e *Error) locate(sql, name string) {
	if found := regexp.MustCompile(`(?i)\b` + regexp.QuoteMeta(name) + `\b`).FindStringIndex(sql); e.Offset < 0 && found != nil {
		e.Offset = found[0]
	}
}

var word = lazyregexp.New(`[A-Za-z_][A-Za-z_0-9]*`)

// columnHint names columns of the query's views.
func columnHint(name, sql string) string {
	if strings.EqualFold(name, "interval") {
		return intervals
	}
	words := word.FindAllString(strings.ToLower(sql), -1)
	var columns, from []string
	for _, v := range views.Describe() {
		if slices.Contains(words, v.Name) {
			from = append(from, v.Name)
			for _, c := range v.Columns {
				if !slices.Contains(columns, c.Name) {
					columns = append(columns, c.Name)
				}
			}
		}
	}
	if near := nearest(name, columns); near != "" {
		return "Did you mean " + near + "?"
	}
	if len(from) != 1 {
		return "The view schema_docs lists all columns."
	}
	return "The columns of " + from[0] + " are " + strings.Join(columns, ", ") + "."
}

// nearest returns what a word may stand for: similar names, or up to three that contain it, as duration_ms contains duration.
func nearest(word string, candidates []string) string {
	if near := spelling.Nearest(word, candidates); near != "" {
		return near
	}
	var longer []string
	for _, c := range candidates {
		if len(word) >= 3 && strings.Contains(c, strings.ToLower(word)) {
			longer = append(longer, c)
		}
	}
	if len(longer) > 3 {
		return ""
	}
	return strings.Join(longer, " or ")
}

func names(all []views.Description) (out []string) {
	for _, v := range all {
		out = append(out, v.Name)
	}
	return out
}

func viewNames() string { return strings.Join(names(views.Describe()), ", ") }

func tokenHint(token, sql string, at int) string {
	switch {
	case strings.HasPrefix(token, `":`) && at >= 0 && strings.HasPrefix(sql[at:], "::"):
		return "Write CAST(x AS text) for x::text."
	case strings.ContainsAny(token[:min(2, len(token))], "'`["), strings.HasPrefix(token, `""`):
		return "The quote is not closed."
	}
	return ""
}

const (
	intervals = "Times are calculated like this: datetime('now', '-1 hour')."
	useLimit  = "Write LIMIT 10 at the end of the query."
	describe  = "SELECT * FROM schema_docs lists all views and columns."
	months    = "Use strftime, such as strftime('%Y-%m', submitted_at)."
	ages      = "Subtract the columns in milliseconds, such as finished_ms - started_ms."
)

// keywords are words of other databases, with what to write here.
var keywords = map[string]string{
	"SHOW": describe, "DESCRIBE": describe, "DESC": describe, "ILIKE": "Use LIKE, which ignores case.", "TOP": useLimit, "FETCH": useLimit,
	"EXTRACT": months, "INTERVAL": intervals, "QUALIFY": "Put the query into FROM (…), and its condition after it.",
}

// functions are those of other databases, with what to use here.
var functions = map[string]string{
	"now": "Use datetime('now').", "getdate": "Use datetime('now').", "current_timestamp": "Write CURRENT_TIMESTAMP without parentheses.", "sysdate": "Use datetime('now').",
	"date_format": months, "to_char": months, "year": months, "month": months, "day": months, "hour": months, "date_part": months,
	"datediff": ages, "timestampdiff": ages, "age": ages, "date_add": intervals, "date_sub": intervals, "dateadd": intervals,
	"truncate": "Use trunc(x) or round(x, 1).", "string_agg": "Use group_concat(x, ', ').", "array_agg": "Use json_group_array(x).", "greatest": "Use max(a, b).",
	"least": "Use min(a, b).", "left": "Use substr(x, 1, n).", "right": "Use substr(x, -n).", "isnull": "Use ifnull(x, y).", "nvl": "Use ifnull(x, y).",
	"percentile_cont": "Use percentile(x, 95).", "to_timestamp": "Use datetime(x, 'unixepoch').", "from_unixtime": "Use datetime(x, 'unixepoch').",
	"unix_timestamp": "Use unixepoch(x).", "regexp": "Use LIKE or GLOB.", "regexp_like": "Use LIKE or GLOB.",
}

// postgresHints replace the hints that teach SQLite's functions.
var postgresHints = map[string]string{
	intervals:                   "Times are calculated like this: now() - interval '1 hour'.",
	months:                      "Use extract or to_char, such as to_char(submitted_at, 'YYYY-MM').",
	ages:                        "Subtract the times, such as finished_at - started_at.",
	functions["getdate"]:        "Use now().",
	functions["nvl"]:            "Use coalesce(x, y).",
	functions["from_unixtime"]:  "Use to_timestamp(x).",
	functions["unix_timestamp"]: "Use extract(epoch FROM x).",
	functions["regexp"]:         "Use the operator ~.",
}

// syntaxHint looks at the word where SQLite has stopped, and the one before it.
func (e *Error) syntaxHint(sql string) string {
	if e.Offset < 0 || e.Offset > len(sql) {
		return ""
	}
	here := strings.ToUpper(word.FindString(sql[e.Offset:]))
	before := strings.TrimRight(sql[:e.Offset], " \t\r\n")
	if here == "FROM" && strings.HasSuffix(before, ",") {
		return "Remove the comma before FROM."
	}
	if hint := keywords[here]; hint != "" {
		return hint
	}
	words := word.FindAllString(before, -1)
	for _, w := range words[max(0, len(words)-2):] { // as in EXTRACT(year FROM x)
		if hint := keywords[strings.ToUpper(w)]; hint != "" {
			return hint
		}
	}
	return ""
}
