package mysql

import (
	"regexp"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
)

// revealing has the kinds of objects that the server lists only for a user with one of some privileges. The first is advised.
var revealing = []struct {
	objects    string
	privileges []string
}{
	{"triggers", []string{"TRIGGER"}},
	{"routines", []string{"EXECUTE", "ALTER ROUTINE", "CREATE ROUTINE", "SHOW_ROUTINE", "SHOW CREATE ROUTINE", globalSelect}},
	{"events", []string{"EVENT"}},
}

const globalSelect = "SELECT ON *.*"

// hiddenObjects returns an object that stands for those of a database which the lines of SHOW GRANTS do not reveal, or nil.
func hiddenObjects(grants []string, database string) []dialect.DatabaseObject {
	var held []string
	for _, grant := range grants {
		m := mysqlGrant.FindStringSubmatch(grant)
		if m == nil || (m[2] != "" && !grantCovers(m[2], database)) {
			continue
		}
		for privilege := range strings.SplitSeq(m[1], ",") {
			held = append(held, strings.TrimSpace(privilege))
			if m[2] == "" && strings.TrimSpace(privilege) == "SELECT" {
				held = append(held, globalSelect)
			}
		}
	}
	isHeld := func(privilege string) bool { return slices.Contains(held, privilege) }
	var kinds, needed []string
	for _, r := range revealing {
		if !slices.ContainsFunc(r.privileges, isHeld) {
			kinds = append(kinds, r.objects)
			needed = append(needed, r.privileges[0])
		}
	}
	if kinds == nil || held == nil || isHeld("ALL PRIVILEGES") { // held is nil if the lines have another form
		return nil
	}
	grant := "GRANT " + strings.Join(needed, ", ") + " ON " + family{}.Quote(database) + ".*"
	return []dialect.DatabaseObject{{
		Kind:   "hidden",
		Name:   strings.Join(kinds, ", "),
		Table:  dialect.Outside,
		Phase:  dialect.AfterTables,
		Omit:   dialect.Hidden,
		Remedy: "run " + grant + " for the source's user, and repeat the refused cutover, or copy with --all-objects",
	}}
}

var grantWildcards = strings.NewReplacer(`\\_`, "_", `\\%`, "%", "_", ".", "%", ".*")

// grantCovers reports whether the database of a grant, which is a pattern as for LIKE, matches a name.
func grantCovers(pattern, database string) bool {
	matches, err := regexp.MatchString("(?i)^"+grantWildcards.Replace(regexp.QuoteMeta(pattern))+"$", database)
	return err == nil && matches
}
