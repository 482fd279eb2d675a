package sqlshell

import (
	"slices"
	"strings"
)

var keywords = strings.Fields(`SELECT FROM WHERE GROUP ORDER BY HAVING LIMIT OFFSET JOIN LEFT CROSS INNER ON USING AS AND OR NOT IN IS NULL LIKE GLOB BETWEEN
	EXISTS CASE WHEN THEN ELSE END DISTINCT UNION ALL INTERSECT EXCEPT WITH RECURSIVE VALUES ASC DESC NULLS FIRST LAST CAST COLLATE NOCASE FILTER OVER
	PARTITION WINDOW ROWS RANGE EXPLAIN QUERY PLAN`)

var functions = strings.Fields(`abs avg ceil coalesce concat concat_ws count date datetime dense_rank first_value floor format group_concat hex ifnull iif instr
	json_array_length json_each json_extract julianday lag last_value lead length lower ltrim max min nullif ntile rank replace round row_number rtrim
	strftime substr sum time timediff total trim typeof unixepoch upper`)

// complete returns what the word before a position of a line may become. before is the statement up to this line, which has the
// text head before the word and tail after the position.
func (s *Schema) complete(before, line string, pos int) (head string, found []string, tail string) {
	left := string([]rune(line)[:pos])
	tail = line[len(left):]
	if before == "" && isCommand(left) {
		head, found = s.completeCommand(left)
		return head, found, tail
	}
	text := before + left
	all := slices.DeleteFunc(tokens(text), func(t token) bool { return t.kind <= comment })
	typed, earlier := "", all
	if n := len(all); n > 0 && all[n-1].end == len(text) {
		switch last := all[n-1]; last.kind {
		case word:
			typed, earlier = text[last.start:], all[:n-1]
		case quoted:
			return left, nil, tail
		}
	}
	head = strings.TrimSuffix(left, typed)
	names := s.names(before+line, words(text, earlier), typed)
	found = startingWith(names, typed)
	if found == nil { // JOB_N
		for i := range names {
			names[i] = strings.ToLower(names[i])
		}
		found = startingWith(names, strings.ToLower(typed))
	}
	if len(found) == 1 && !strings.HasSuffix(found[0], "(") && !strings.HasPrefix(tail, " ") {
		found[0] += " "
	}
	return head, found, tail
}

// startingWith returns the names with a prefix. They must share it exactly, since the line editor keeps what they have in common.
func startingWith(names []string, prefix string) (out []string) {
	for _, n := range names {
		if strings.HasPrefix(n, prefix) {
			out = append(out, n)
		}
	}
	return out
}

func words(text string, all []token) (out []string) {
	for _, t := range all {
		out = append(out, text[t.start:t.end])
	}
	return out
}

// names returns what may follow earlier words of a statement.
func (s *Schema) names(statement string, earlier []string, typed string) (out []string) {
	last := ""
	if len(earlier) > 0 {
		last = earlier[len(earlier)-1]
	}
	views := make([]string, len(s.Views))
	for i, v := range s.Views {
		views[i] = v.Name
	}
	clause := ""
	for _, w := range earlier {
		if slices.Contains([]string{"SELECT", "FROM", "JOIN", "ON", "USING", "WHERE", "BY", "HAVING", "LIMIT"}, strings.ToUpper(w)) {
			clause = strings.ToUpper(w)
		}
	}
	used := s.used(statement)
	switch {
	case last == "." && len(earlier) > 1: // a column of a view or its alias
		return s.columns(used[strings.ToLower(earlier[len(earlier)-2])])
	case clause == "FROM" && (strings.EqualFold(last, "FROM") || last == ","), strings.EqualFold(last, "JOIN"):
		return views
	}
	for _, name := range used {
		out = append(out, s.columns(name)...)
	}
	if len(used) == 0 && typed != "" { // SELECT comes before FROM
		for _, v := range s.Views {
			out = append(out, s.columns(v.Name)...)
		}
	}
	if typed != "" {
		for name := range used { // or an alias
			out = append(out, name)
		}
		for _, f := range functions {
			out = append(out, f+"(")
		}
		for _, k := range keywords {
			if typed == strings.ToLower(typed) {
				k = strings.ToLower(k)
			}
			out = append(out, k)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

func (s *Schema) columns(view string) (out []string) {
	if v := s.view(view); v != nil {
		for _, c := range v.Columns {
			out = append(out, c.Name)
		}
	}
	return out
}

// used returns the views in a statement, by their names and aliases.
func (s *Schema) used(statement string) map[string]string {
	all := words(statement, slices.DeleteFunc(tokens(statement), func(t token) bool { return t.kind <= comment }))
	out := map[string]string{}
	for i, w := range all {
		v := s.view(w)
		if v == nil || (i > 0 && all[i-1] == ".") {
			continue
		}
		out[v.Name] = v.Name
		rest := all[i+1:]
		if len(rest) > 0 && strings.EqualFold(rest[0], "AS") {
			rest = rest[1:]
		}
		if len(rest) > 0 && isWord([]rune(rest[0])[0]) && !slices.Contains(keywords, strings.ToUpper(rest[0])) {
			out[strings.ToLower(rest[0])] = v.Name
		}
	}
	return out
}
