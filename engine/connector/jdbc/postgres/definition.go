package postgres

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// Define implements dialect.Native. The server leaves out the schema of what is in the search path, so that goes to the target's.
func (d server) Define(ctx context.Context, conn *sql.Conn, tables []record.TablePath, whole bool) (*dialect.Definitions, error) {
	out := &dialect.Definitions{Tables: make([]dialect.TableDefinition, len(tables))}
	for _, part := range []struct {
		query string
		add   func(t *dialect.TableDefinition, row []string)
	}{{listClauses, addClauses}, {listConstraints, addConstraint}, {listIndexes, addIndex}, {listLeftOut, addLeftOut}} {
		err := dialect.Texts(ctx, conn, d, part.query, []any{d.nameArray(tables)}, func(row []string) { part.add(&out.Tables[number(row[0])], row[1:]) })
		if err != nil {
			return nil, err
		}
	}
	keys, err := d.foreignKeys(ctx, conn, tables, "cj.n IS NOT NULL")
	if err != nil {
		return nil, err
	}
	for _, k := range keys {
		out.Tables[k.From].ForeignKeys = append(out.Tables[k.From].ForeignKeys, k)
	}
	if err := d.objects(ctx, conn, tables, whole, out); err != nil {
		return nil, err
	}
	return out, d.sequences(ctx, conn, tables, whole, out)
}

const listClauses = `SELECT r.n, a.attname, pg_get_expr(d.adbin, d.adrelid), row_to_json(a)->>'attgenerated', a.attidentity::text, pg_get_expr(t.typdefaultbin, 0),
  (SELECT json_agg(enumlabel ORDER BY enumsortorder)::text FROM pg_enum WHERE enumtypid = CASE t.typtype WHEN 'd' THEN t.typbasetype ELSE t.oid END),
  (SELECT json_agg(pg_get_expr(conbin, 0) ORDER BY oid)::text FROM pg_constraint WHERE contypid = t.oid AND contype = 'c' AND convalidated),
  format_type(a.atttypid, a.atttypmod) || coalesce(' COLLATE ' ||
    (SELECT ` + collationName + ` FROM pg_collation o WHERE o.oid = a.attcollation AND o.oid <> t.typcollation), ''),
  CASE WHEN row_to_json(a)->>'attgenerated' <> '' THEN (SELECT b.attname FROM pg_attribute b WHERE b.attrelid = a.attrelid AND b.attnum > a.attnum
    AND NOT b.attisdropped AND row_to_json(b)->>'attgenerated' = '' ORDER BY b.attnum LIMIT 1) END
FROM ` + namedTables + ` JOIN pg_attribute a ON a.attrelid = r.oid AND a.attnum > 0 AND NOT a.attisdropped JOIN pg_type t ON t.oid = a.atttypid
LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
WHERE a.atthasdef OR a.attidentity <> '' OR t.typtype IN ('e', 'd') ORDER BY r.n, a.attnum`

func addClauses(t *dialect.TableDefinition, row []string) {
	column := row[0]
	expression := row[1]
	generated := row[2]
	identity := row[3]
	ofDomain := row[4]
	c := dialect.ColumnClause{Column: column, Kind: dialect.Default, Expression: cmp.Or(expression, ofDomain)}
	switch {
	case generated != "":
		c.Kind = dialect.Generated
		c.Type, c.Next = row[7], row[8]
		c.Native = "GENERATED ALWAYS AS (" + expression + ") " + map[string]string{"s": "STORED", "v": "VIRTUAL"}[generated]
	case identity != "":
		c.Kind = dialect.AutoIncrement
		c.Native = "GENERATED " + map[string]string{"a": "ALWAYS", "d": "BY DEFAULT"}[identity] + " AS IDENTITY"
	case serial.MatchString(expression):
		c.Kind, c.Native = dialect.AutoIncrement, "DEFAULT "+expression
	case expression != "":
		c.Native = "DEFAULT (" + expression + ")"
	}
	if c.Native != "" || c.Expression != "" {
		t.Clauses = append(t.Clauses, c)
	}
	var labels, conditions []string
	if json.Unmarshal([]byte(row[5]), &labels) == nil {
		t.Clauses = append(t.Clauses, dialect.ColumnClause{Column: column, Kind: dialect.Enumeration, Values: labels})
	}
	_ = json.Unmarshal([]byte(row[6]), &conditions) // it is empty for null
	for _, condition := range conditions {
		t.Checks = append(t.Checks, dialect.Check{Condition: condition, Column: column})
	}
}

const listConstraints = `SELECT r.n, k.conname, k.contype::text, pg_get_constraintdef(k.oid), CASE WHEN k.convalidated THEN pg_get_expr(k.conbin, k.conrelid) END
FROM ` + namedTables + ` JOIN pg_constraint k ON k.conrelid = r.oid AND k.contype IN ('c', 'p', 'u', 'x') ORDER BY r.n, k.oid`

func addConstraint(t *dialect.TableDefinition, row []string) {
	name := row[0]
	kind := row[1]
	definition := row[2]
	if kind == "c" {
		t.Checks = append(t.Checks, dialect.Check{Name: name, Condition: row[3], Native: definition})
	} else {
		t.Indexes = append(t.Indexes, dialect.Index{Name: name, Primary: kind == "p", Constraint: "CONSTRAINT " + dialect.ANSI{}.Quote(name) + " " + definition})
	}
}

const listIndexes = `SELECT r.n, c.relname, pg_get_indexdef(i.indexrelid) FROM ` + namedTables + ` JOIN pg_index i ON i.indrelid = r.oid AND i.indisvalid JOIN pg_class c ON c.oid = i.indexrelid
WHERE NOT EXISTS (SELECT 1 FROM pg_constraint k WHERE k.conrelid = r.oid AND k.conindid = i.indexrelid AND k.contype IN ('p', 'u', 'x')) ORDER BY r.n, c.oid`

func addIndex(t *dialect.TableDefinition, row []string) {
	ts := sqltext.Scan(row[1], sqltext.PostgreSQL)
	t.Indexes = append(t.Indexes, dialect.Index{Name: row[0], Create: dialect.Object{SQL: ts[:ts.Find("ON")].In(row[1]) + " ON ", Tail: " " + ts[ts.Find("USING"):].In(row[1])}})
}

const partitioningEntry = "partitioning, with the indexes of single partitions"

const listLeftOut = `SELECT r.n, x.about FROM ` + namedTables + ` JOIN (
  SELECT tgrelid, 'trigger ' || tgname FROM pg_trigger WHERE NOT tgisinternal
  UNION ALL SELECT ev_class, 'rule ' || rulename FROM pg_rewrite WHERE rulename <> '_RETURN'
  UNION ALL SELECT polrelid, 'policy ' || polname FROM pg_policy
  UNION ALL SELECT oid, 'row-level security' FROM pg_class WHERE relrowsecurity
  UNION ALL SELECT oid, CASE relkind WHEN 'p' THEN '` + partitioningEntry + `' ELSE 'foreign server' END FROM pg_class WHERE relkind IN ('p', 'f')
  UNION ALL SELECT oid, 'replica identity' FROM pg_class WHERE relreplident <> 'd'
  UNION ALL SELECT inhrelid, 'inheritance from ' || inhparent::regclass FROM pg_inherits) x(oid, about) ON x.oid = r.oid ORDER BY 1, 2`

func addLeftOut(t *dialect.TableDefinition, row []string) { t.LeftOut = append(t.LeftOut, row[0]) }
