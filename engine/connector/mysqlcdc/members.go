package mysqlcdc

import (
	"fmt"
	"slices"
	"strings"

	"seikan/engine/record"
)

// The log has the values of ENUM and SET columns as numbers, so each row needs the members that its column had at its time. With
// binlog_row_metadata = FULL, the table map has them. Otherwise they are those in Column.Source, which follows the statements of the log
// and is saved with the position. The catalog has today's members, so it counts only if no later statement changes them (lookahead.go).

// typeName returns enum for enum('a','b').
func typeName(source string) string {
	name, _, _ := strings.Cut(source, "(")
	return name
}

func enumerated(c record.Column) bool {
	name := typeName(c.Source)
	return name == "enum" || name == "set"
}

// members returns the texts of enum('a','b') and set('a','b'). A plain enum or set has unknown members.
func members(source string) (out []string) {
	for _, t := range scan(source) {
		if t.kind == text {
			out = append(out, t.text)
		}
	}
	return out
}

var memberEscapes = strings.NewReplacer("'", "''", `\`, `\\`, "\x00", `\0`, "\n", `\n`, "\r", `\r`)

// enumeration returns the type that a statement defines, as the catalog writes it. Its members are unknown if one is not a plain string.
func enumeration(name string, list []tokens) string {
	literals := make([]string, len(list))
	for i, one := range list {
		if len(one) != 1 || one[0].kind != text {
			return name
		}
		literals[i] = "'" + memberEscapes.Replace(strings.TrimRight(one[0].text, " ")) + "'"
	}
	return name + "(" + strings.Join(literals, ",") + ")"
}

// sameMember compares a member in the catalog, which has a question mark for each character outside of utf8mb3, with one from the log.
func sameMember(catalog, logged string) bool {
	return catalog == logged || catalog == strings.Map(func(r rune) rune {
		if r > 0xffff {
			return '?'
		}
		return r
	}, logged)
}

func sameMembers(catalog, logged record.Column) bool {
	return typeName(catalog.Source) == typeName(logged.Source) && slices.EqualFunc(members(catalog.Source), members(logged.Source), sameMember)
}

// onlyAppends reports whether the members in the catalog begin with all earlier ones, so that each number keeps its meaning.
func onlyAppends(catalog, earlier record.Column) bool {
	now, before := members(catalog.Source), members(earlier.Source)
	return len(before) > 0 && len(now) >= len(before) && slices.EqualFunc(now[:len(before)], before, sameMember)
}

// asLogged returns a column of the catalog, unless that has other members than the log has given it so far.
func asLogged(catalog, logged record.Column) record.Column {
	switch {
	case !enumerated(catalog) && !enumerated(logged):
	case sameMembers(catalog, logged):
		catalog.Source = logged.Source
	default:
		logged.Name = catalog.Name
		return logged
	}
	return catalog
}

// loggedMembers returns the members in a table map, or nil if it has none or their character set is not supported.
func (db *database) loggedMembers(f format) []string {
	name := db.collations[f.collation]
	if unicodes[name] {
		return f.members
	}
	if charsets[name] == nil {
		return nil
	}
	var out []string
	for _, raw := range f.members {
		member, err := charsets[name].NewDecoder().String(raw)
		if err != nil {
			return nil
		}
		out = append(out, member)
	}
	return out
}

func unknownMember(number uint64, known []string) error {
	return fmt.Errorf("the log has member number %d of the ENUM or SET, and the job knows %d members for the time of this change; "+
		"run SET GLOBAL binlog_row_metadata = 'FULL' on the server if it has this setting, and submit the job again to copy the table anew", number, len(known))
}
