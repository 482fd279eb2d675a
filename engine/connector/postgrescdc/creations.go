package postgrescdc

import (
	"context"
	"database/sql"
	"encoding/json"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// A transaction that creates a table has locked a relation that the catalog does not show yet, and the schema for it. The name of
// the table stays hidden until the commit, so it concerns a cutover if any new name in that schema would be copied.

// creationsQuery lists those transactions. The name of a new schema is null. So is that of the schema which the first temporary table
// of a backend creates, and nothing tells the two apart.
const creationsQuery = `WITH locks AS (SELECT * FROM pg_locks WHERE database = (SELECT oid FROM pg_database WHERE datname = current_database())),
  created AS (SELECT DISTINCT virtualtransaction FROM locks
    WHERE locktype = 'relation' AND mode = 'AccessExclusiveLock' AND NOT EXISTS (SELECT FROM pg_class WHERE oid = relation))
SELECT coalesce(json_agg(json_build_object('process', pid, 'schema', nspname)), '[]')::text
FROM created JOIN locks USING (virtualtransaction) LEFT JOIN pg_namespace n ON n.oid = objid
WHERE classid = 'pg_namespace'::regclass AND NOT coalesce(nspname ~ '^pg_', false)`

// creation is a row of creationsQuery.
type creation struct {
	Process int    // 0 for a prepared transaction
	Schema  string // "" for a new one
}

// AwaitCreations implements cdc.CreationLister.
func (db *database) AwaitCreations(ctx context.Context, known []string) error {
	policy := retry.Policy{First: 100 * time.Millisecond, Max: 100 * time.Millisecond, Within: 2 * time.Second}
	mayBeCopied := func(c creation) bool { return db.selection.takesNewTables(db.conn.Target.Database, c.Schema, known) }
	return db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		return policy.While(ctx, func() (isCreating bool, _ error) {
			var text []byte
			if err := db.queryValue(ctx, conn, &text, creationsQuery); err != nil {
				return false, err
			}
			var open []creation
			if err := json.Unmarshal(text, &open); err != nil {
				return false, err
			}
			i := slices.IndexFunc(open, mayBeCopied)
			if i < 0 {
				return false, nil
			}
			return true, advice.AboutSetup(advice.Errorf("an open transaction of process %d is creating a table, which the copy may lack; "+
				"commit it or roll it back", open[i].Process))
		})
	})
}

// selection has the options that choose the tables of a job with table-pattern.
type selection struct {
	pattern, excluded string
	schemas           []string // none for all
}

// takesNewTables reports whether the job may select a table besides the known ones in a schema, or in any if schema is "".
func (s selection) takesNewTables(database, schema string, known []string) bool {
	prefix := database + "."
	if schema != "" {
		prefix += schema + "."
		if s.excludesAll(prefix) || (len(s.schemas) > 0 && !slices.Contains(s.schemas, schema)) {
			return false
		}
	}
	parsed, err := syntax.Parse(s.pattern, syntax.Perl)
	if err != nil {
		return true
	}
	program, err := syntax.Compile(parsed.Simplify())
	if err != nil {
		return true
	}
	isNew := func(name string) bool {
		hasSchema := strings.Contains(name[len(database)+1:], ".")
		return hasSchema && !slices.Contains(known, name)
	}
	search := nameSearch{program: program, prefix: prefix, accepts: isNew}
	return search.finds(uint32(program.Start), "")
}

// unlikeNames share no length and no class of characters, so that only a wildcard matches them all.
var unlikeNames = []string{"a", "ZZ", "000", "____", "表 $", strings.Repeat("-", maxNameBytes)}

// excludesAll reports whether table-exclude-pattern matches any name after a prefix.
func (s selection) excludesAll(prefix string) bool {
	excluded, err := regexp.Compile("^(?:" + s.excluded + ")$")
	return err == nil && !slices.ContainsFunc(unlikeNames, func(name string) bool { return !excluded.MatchString(prefix + name) })
}

// nameSearch looks for a name that a regular expression matches. It assumes one if it has not ended after searchSteps.
type nameSearch struct {
	program *syntax.Prog
	prefix  string                 // of the name
	accepts func(name string) bool // is called only with names that are longer than prefix
	steps   int
}

const searchSteps = 1 << 16

// finds continues the search at an instruction, which the beginning of a name has reached.
func (s *nameSearch) finds(at uint32, name string) bool {
	s.steps++
	if s.steps > searchSteps || len(name) > len(s.prefix)+2*maxNameBytes {
		return true
	}
	in := &s.program.Inst[at]
	switch in.Op {
	case syntax.InstFail:
		return false
	case syntax.InstMatch:
		return len(name) > len(s.prefix) && s.accepts(name)
	case syntax.InstAlt, syntax.InstAltMatch:
		return s.finds(in.Out, name) || s.finds(in.Arg, name)
	case syntax.InstCapture, syntax.InstEmptyWidth, syntax.InstNop:
		return s.finds(in.Out, name)
	}
	if len(name) < len(s.prefix) {
		next, _ := utf8.DecodeRuneInString(s.prefix[len(name):])
		return in.MatchRune(next) && s.finds(in.Out, name+string(next))
	}
	for bounds := range slices.Chunk(in.Rune, 2) { // one character, or ranges
		for r := bounds[0]; r <= bounds[len(bounds)-1]; r++ {
			if s.finds(in.Out, name+string(r)) {
				return true
			}
		}
	}
	return false
}

// maxNameBytes is the longest name of a schema or a table.
const maxNameBytes = 63
