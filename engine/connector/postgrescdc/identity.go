package postgrescdc

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
)

// identityProblem is why the server rejects UPDATE and DELETE on a table or a partition once it is published.
type identityProblem struct {
	reason, help string
	statement    string // the part of help that is complete SQL, or ""
}

// identity is what decides whether the server accepts UPDATE and DELETE on a published table.
type identity struct {
	table     string // with quotes
	full      bool   // REPLICA IDENTITY FULL
	index     bool   // the server has an index that it uses as the replica identity
	generated string // a generated column that the publication leaves out, or ""; always "" before PostgreSQL 18
	inIndex   string // such a column in that index, or ""
}

// hazard returns nil if the table can be published.
func (id identity) hazard() *identityProblem {
	const otherKey = "give it a primary key that is not DEFERRABLE and has no generated column, and ALTER TABLE %s REPLICA IDENTITY DEFAULT"
	const unpublished = "the replica identity of %s contains the generated column %s, which is not published"
	switch {
	case id.full && id.generated != "":
		return &identityProblem{fmt.Sprintf(unpublished, id.table, id.generated), fmt.Sprintf(otherKey, id.table), ""}
	case id.inIndex != "":
		return &identityProblem{fmt.Sprintf(unpublished, id.table, id.inIndex), fmt.Sprintf(otherKey, id.table), ""}
	case id.full || id.index:
		return nil
	}
	setFull := "ALTER TABLE " + id.table + " REPLICA IDENTITY FULL"
	out := &identityProblem{id.table + " has no replica identity (a DEFERRABLE key or an invalid index does not count)", setFull, setFull}
	if id.generated != "" {
		out.statement = ""
		out.help = fmt.Sprintf(otherKey, id.table)
	}
	return out
}

// hazardOf returns the first hazard of publishing a table, with the help for all of them, or nil.
func hazardOf(ids []identity) *identityProblem {
	const mostShown = 10
	var first *identityProblem
	var help []string
	onlySQL := true
	for _, id := range ids {
		if h := id.hazard(); h != nil {
			help = append(help, h.help)
			onlySQL = onlySQL && h.statement != ""
			if first == nil {
				first = h
			}
		}
	}
	if first == nil {
		return nil
	}
	first.help = strings.Join(help[:min(len(help), mostShown)], "; ")
	if onlySQL {
		first.statement = first.help
	}
	if len(help) > mostShown {
		first.help += fmt.Sprintf("; likewise for %d more partitions", len(help)-mostShown)
	}
	return first
}

// identities returns for each table the replica identities that the server checks when its rows change: its own, or those of its leaf partitions.
func (db *database) identities(ctx context.Context, conn *sql.Conn, tables []*entry) ([][]identity, error) {
	var places, oids []string
	for i, e := range tables {
		for _, p := range e.Parts {
			places = append(places, fmt.Sprint(i))
			oids = append(oids, fmt.Sprint(p.OID))
		}
	}
	// Only PostgreSQL 18 and newer have pg_publication.pubgencols.
	const ask = `SELECT w.place, n.nspname, c.relname, c.relreplident = 'f', i.indexrelid IS NOT NULL, coalesce(g.anywhere, ''), coalesce(g.in_index, '')
FROM unnest($1::int[], $2::oid[]) w(place, oid) JOIN pg_class c USING (oid) JOIN pg_namespace n ON n.oid = c.relnamespace
LEFT JOIN pg_index i ON i.indrelid = c.oid AND i.indexrelid = pg_get_replica_identity_index(c.oid),
LATERAL (SELECT min(a.attname::text) AS anywhere, min(a.attname::text) FILTER (WHERE a.attnum = ANY (i.indkey[0:i.indnkeyatts - 1])) AS in_index
  FROM pg_attribute a WHERE a.attrelid = c.oid AND NOT a.attisdropped AND a.attgenerated <> '' AND current_setting('server_version_num')::int >= 180000
    AND NOT EXISTS (SELECT FROM pg_publication p WHERE p.pubname = $3 AND to_jsonb(p) ->> 'pubgencols' = a.attgenerated::text)) g
WHERE c.relkind = 'r' AND c.relpersistence = 'p'
ORDER BY 1, 2, 3`
	rows, err := conn.QueryContext(ctx, ask, textArray(places), textArray(oids), db.publication.name)
	if err != nil {
		return nil, db.conn.Failed(err, ask)
	}
	defer func() { _ = rows.Close() }() // Err has its error
	out := make([][]identity, len(tables))
	for rows.Next() {
		var id identity
		var place int
		var schema, table string
		if err := rows.Scan(&place, &schema, &table, &id.full, &id.index, &id.generated, &id.inIndex); err != nil {
			return nil, db.conn.Failed(err, ask)
		}
		id.table = quoted(schema, table)
		out[place] = append(out[place], id)
	}
	return out, db.conn.Failed(rows.Err(), ask)
}
