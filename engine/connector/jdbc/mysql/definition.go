package mysql

import (
	"cmp"
	"context"
	"database/sql"
	"math"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// Define implements dialect.Native. It reads SHOW CREATE TABLE, because information_schema garbles quotes in expressions and, in MariaDB,
// hides foreign keys from a user who may only read.
func (d server) Define(ctx context.Context, conn *sql.Conn, tables []record.TablePath, whole bool) (*dialect.Definitions, error) {
	out := &dialect.Definitions{Tables: make([]dialect.TableDefinition, len(tables))}
	find, err := d.finder(ctx, conn, tables)
	if err != nil {
		return nil, err
	}
	shown, err := d.showCreate(ctx, conn, tables)
	if err != nil {
		return nil, err
	}
	for n, path := range tables {
		parent := func(name []string) (int, record.TablePath) {
			name = append([]string{cmp.Or(path.Database, path.Schema)}, name...)
			p := record.TablePath{Database: name[len(name)-2], Table: name[len(name)-1]}
			return find(p.Database, p.Table), p
		}
		statement, err := shown(n)
		if err == nil {
			// A default names a sequence with its database, which must become that of the target.
			database := d.Quote(cmp.Or(path.Database, path.Schema, d.target.Database))
			statement = strings.ReplaceAll(statement, "nextval("+database+".", "nextval(")
			out.Tables[n] = d.definitionOf(statement, n, parent)
			err = d.restoreDefaults(ctx, conn, path, statement, out.Tables[n].Clauses)
		}
		if err == nil {
			err = d.findMisspelled(ctx, conn, path, statement, &out.Tables[n])
		}
		if isMissingTable(err) { // a migration has renamed or dropped it since it was listed
			out.Tables[n].LeftOut = []string{"its definition, because the table no longer exists"}
		} else if err != nil {
			return nil, err
		}
	}
	var sequences []string
	for _, query := range []string{ // a UNION of them would mix collations
		"SELECT event_object_schema, event_object_table, 'trigger', trigger_name FROM information_schema.triggers WHERE trigger_schema = COALESCE(DATABASE(), trigger_schema)",
		"SELECT '', '', LOWER(table_type), table_name FROM information_schema.tables WHERE table_schema = DATABASE() AND table_type IN ('VIEW', 'SEQUENCE')",
		"SELECT '', '', LOWER(routine_type), routine_name FROM information_schema.routines WHERE routine_schema = DATABASE()",
		"SELECT '', '', 'event', event_name FROM information_schema.events WHERE event_schema = DATABASE()",
	} {
		err := dialect.Texts(ctx, conn, d, query+" ORDER BY 3, 4", nil, func(row []string) {
			if n := find(row[0], row[1]); n != dialect.Outside {
				out.Tables[n].LeftOut = append(out.Tables[n].LeftOut, row[2]+" "+row[3])
			} else if whole && row[1] == "" {
				out.LeftOut = append(out.LeftOut, row[2]+" "+row[3])
			}
			if whole && row[2] == string(sequenceKind) {
				sequences = append(sequences, row[3])
			}
		})
		if err != nil {
			return nil, err
		}
	}
	out.After, err = d.sequenceValues(ctx, conn, sequences)
	return out, err
}

var (
	// versioned matches the clauses that MySQL prints in comments which only older servers skip.
	versioned    = lazyregexp.New(`/\*!\d{5} (NOT ENFORCED|INVISIBLE|SRID \d+) \*/`)
	tableFeature = lazyregexp.New(`\bPARTITION BY|WITH SYSTEM VERSIONING`)
	tableCharset = lazyregexp.New(`DEFAULT CHARSET=(\w+)(?: COLLATE=(\w+))?`)
	// foreignSequence matches the use of a sequence of another database.
	foreignSequence = lazyregexp.New(`nextval\([^)]*\.`)
)

// definitionOf reads the statement that creates table number n.
func (d server) definitionOf(statement string, n int, parent func([]string) (int, record.TablePath)) dialect.TableDefinition {
	statement = versioned.ReplaceAllString(statement, "$1")
	t, ok := sqltext.ParseTable(statement, sqltext.MySQL)
	if !ok {
		return dialect.TableDefinition{LeftOut: []string{"its definition, which is not a CREATE TABLE statement"}}
	}
	out := dialect.DefinitionOf(statement, t, n, parent)
	out.Collation = defaultCollation(t.Options)
	counter := ""
	out.Clauses = slices.DeleteFunc(out.Clauses, func(c dialect.ColumnClause) bool {
		usesSequence := foreignSequence.MatchString(c.Expression)
		if usesSequence {
			out.LeftOut = append(out.LeftOut, "default of column "+c.Column)
		}
		return usesSequence
	})
	for i, c := range out.Clauses {
		if needsParentheses(c, t) {
			out.Clauses[i].Native = "DEFAULT (" + c.Expression + ")"
		}
		if c.Kind != dialect.AutoIncrement {
			continue
		}
		counter = c.Column
		if next := nextKey(t.Options); next > 1 && next <= math.MaxInt64 {
			out.Clauses[i].Last = new(int64(next - 1))
		}
	}
	for _, c := range t.Columns {
		if c.Type.At(0).Is("enum") {
			out.Clauses = append(out.Clauses, dialect.ColumnClause{Column: c.Name, Kind: dialect.Enumeration, Values: enumValues(c.Type)})
		}
	}
	for _, c := range t.Constraints {
		if c.Is("CHECK", "FOREIGN") {
			continue
		}
		columns, _ := c.Tokens.Group()
		index := dialect.Index{Name: c.Tokens.At(c.Tokens.Find("(") - 1).Name(), Primary: c.Is("PRIMARY"), Constraint: c.Tokens.In(statement)}
		if index.Primary {
			index.Name = "PRIMARY"
		}
		if counter != "" && columns.At(0).Name() == counter { // the column must begin a key
			index.Early, counter = true, ""
		}
		out.Indexes = append(out.Indexes, index)
	}
	for _, feature := range tableFeature.FindAllString(t.Options, -1) {
		about := "system versioning"
		if strings.HasPrefix(feature, "P") {
			about = "partitioning"
		}
		out.LeftOut = append(out.LeftOut, about)
	}
	return out
}

// defaultCollation returns the collation in the options of a table, or "". Servers leave out that of the character set, unless
// it is utf8mb4_0900_ai_ci.
func defaultCollation(options string) string {
	match := tableCharset.FindStringSubmatch(options)
	if match == nil {
		return ""
	}
	implied := map[string]string{
		"ascii":   "ascii_general_ci",
		"latin1":  "latin1_swedish_ci",
		"utf8":    "utf8_general_ci",
		"utf8mb3": "utf8mb3_general_ci",
		"utf8mb4": "utf8mb4_general_ci",
	}
	return cmp.Or(match[2], implied[match[1]])
}

// enumValues returns the members of an enum type. It returns nil if one is hexadecimal, so that the enum is listed as left out.
func enumValues(typ sqltext.Tokens) (values []string) {
	members, _ := typ.Group()
	for _, member := range members.Split() {
		value, isString := member.At(0).Value(sqltext.MySQL)
		if !isString {
			return nil
		}
		values = append(values, value)
	}
	return values
}

// needsParentheses reports whether MySQL takes a default of MariaDB only as an expression.
func needsParentheses(c dialect.ColumnClause, t sqltext.Table) bool {
	ts := sqltext.Scan(c.Expression, sqltext.MySQL)
	large := slices.ContainsFunc(t.Columns, func(column sqltext.Column) bool {
		typ := column.Type.At(0).Text
		return column.Name == c.Column && (strings.HasSuffix(typ, "text") || strings.HasSuffix(typ, "blob"))
	})
	return c.Kind == dialect.Default && !ts.At(0).Is("(", "current_timestamp") && (large || ts.At(1).Is("("))
}

// Generator implements dialect.Native.
func (server) Generator(_ record.TablePath, column, _ string, key []string) (dialect.Generator, bool) {
	return dialect.Generator{Clause: "AUTO_INCREMENT"}, len(key) > 0 && key[0] == column
}
