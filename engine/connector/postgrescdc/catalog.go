package postgrescdc

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/postgres"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// entry is what the catalog says about a table now.
type entry struct {
	OID        uint32
	Kind       string // pg_class.relkind
	Last       int    // the highest column number that was ever used
	Attributes []attribute
	Indexes    []index
	Parts      []part   // the table itself and its partitions at all levels, ordered by OID
	Partition  bool     // it is one of another table
	Children   []uint32 // the tables that inherit from it
	Hidden     bool     // row-level security may hide rows from the user

	adaptable       bool // the job follows tables without a key, and names none for this one
	defersUnlogged  bool // the job copies the table at the cutover while it is unlogged
	copiesGenerated bool // see reading

	Publication struct {
		Exists   bool
		Member   string // the catalog row through which it has the table; "" if it lacks it
		ByTable  bool   // that row names the table, which therefore cannot be made unlogged
		Filtered bool   // by a WHERE clause
		Complete bool   // it has INSERT, UPDATE, DELETE and TRUNCATE
		ViaRoot  bool
		Revision string // changes with each ALTER PUBLICATION … SET (…)
		Owner    uint32
	}
}

// attribute is a column that has not been dropped.
type attribute struct {
	Number    int
	Name      string
	Type      uint32
	Modifier  int32
	NotNull   bool
	Collation string
	Comment   string
	Generated bool
	Unlisted  bool // in the column list of the publication
	Computed  bool // it has a default, or is an identity
	// Stamp changes with each ALTER COLUMN … TYPE, which also recreates the default. The default is preferred, because VACUUM FULL
	// updates the column if it was added with one.
	Stamp string

	typ     *dataType
	formula *formula // of a generated column that the job copies; may be nil
}

// sent reports whether the job gets the column from the log.
func (a *attribute) sent() bool { return !a.Generated && !a.Unlisted }

// index is one on columns; the number 0 stands for an expression.
type index struct {
	Name            string
	Primary, Unique bool
	Deferred        bool // it is DEFERRABLE
	Identity        bool // it is named by REPLICA IDENTITY USING INDEX
	Columns         []int
	Options         []int // pg_index.indoption
}

// part is a table or one of its partitions.
type part struct {
	storage
	Changed uint32            // the last transaction that altered or truncated it
	Logged  bool              // it is neither unlogged nor foreign
	Born    bool              // as a partition, so it never had rows outside the table
	Full    bool              // it can be published with REPLICA IDENTITY FULL, which it has
	Indexed bool              // its replica identity is an index
	Missing map[string]string // by column: the value of the rows that are older than the column
}

// entryQuery reads the tables with the schemas $1 and the names $2 from one snapshot. Except for tables with row-level security, it
// takes no lock on them, so it does not wait for a long ALTER TABLE.
var entryQuery = `SELECT pg_current_snapshot(), (SELECT to_json(t) FROM (SELECT c.oid::int8, c.relkind AS kind, c.relnatts AS last, c.relispartition AS partition,
  array(SELECT inhrelid::int8 FROM pg_inherits WHERE inhparent = c.oid AND c.relkind = 'r' ORDER BY 1) AS children,
  CASE WHEN c.relrowsecurity THEN (` + strings.Replace(postgres.RowsHiddenQuery, "to_regclass($1)", "c.oid", 1) + `) END AS hidden,
  (SELECT json_agg(x ORDER BY number) FROM (SELECT a.attnum AS number, a.attname AS name, a.atttypid::int8 AS type, a.atttypmod AS modifier, a.attnotnull AS "notnull",
      (SELECT ` + postgres.ColumnCollation + ` FROM pg_collation o WHERE o.oid = a.attcollation AND o.oid <> 100) AS collation,
      (SELECT description FROM pg_description WHERE objoid = c.oid AND classoid = 'pg_class'::regclass AND objsubid = a.attnum) AS comment,
      a.attgenerated <> '' AS generated, a.attnum <> ALL (m.list) AS unlisted, a.atthasdef OR a.attidentity <> '' AS computed,
      coalesce((SELECT 'd' || oid FROM pg_attrdef WHERE a.atthasdef AND adrelid = c.oid AND adnum = a.attnum), a.xmin::text) AS stamp
    FROM pg_attribute a WHERE a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped) x) AS attributes,
  (SELECT json_agg(x ORDER BY oid) FROM (SELECT k.oid, k.relname AS name, i.indisprimary AS "primary", i.indisunique AS "unique", NOT i.indimmediate AS deferred,
      i.indisreplident AS identity, i.indkey[0:i.indnkeyatts - 1] AS columns, i.indoption::int2[] AS options
    FROM pg_index i JOIN pg_class k ON k.oid = i.indexrelid WHERE i.indrelid = c.oid AND i.indpred IS NULL AND i.indisvalid AND k.relam = 403) x) AS indexes,
  (WITH RECURSIVE tree(oid, link) AS (SELECT c.oid, '' UNION ALL SELECT i.inhrelid, i.xmin::text FROM tree JOIN pg_inherits i ON i.inhparent = tree.oid WHERE c.relkind = 'p')
    SELECT json_agg((SELECT x FROM (SELECT k.oid::int8, tree.link, k.relfilenode::int8 AS file, k.reltoastrelid::int8 AS toast, k.xmin::text::int8 AS changed,
        k.relkind = 'p' OR k.relkind = 'r' AND k.relpersistence = 'p' AS logged,
        k.relreplident = 'f' AND (current_setting('server_version_num')::int < 180000 OR NOT EXISTS (SELECT FROM pg_attribute
          WHERE attrelid = k.oid AND NOT attisdropped AND attgenerated::text NOT IN ('', coalesce(to_jsonb(p) ->> 'pubgencols', '')))) AS "full",
        EXISTS (SELECT FROM pg_index WHERE indrelid = k.oid AND indisvalid AND indimmediate
          AND CASE k.relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END) AS indexed,
        tree.link <> '' AND EXISTS (SELECT FROM pg_attribute s, pg_attribute u WHERE s.attrelid = k.oid AND s.attnum = -1 AND u.attrelid = k.oid AND u.attnum > 0
          AND u.xmin::text = s.xmin::text AND u.cmin::text = s.cmin::text) AS born, -- ATTACH PARTITION updates all columns but those of the system
        (SELECT json_object_agg(attname, array_to_string(attmissingval, '') ORDER BY attnum) FROM pg_attribute WHERE attrelid = k.oid AND attnum > 0 AND atthasmissing) AS missing
      FROM pg_class k WHERE k.oid = tree.oid) x) ORDER BY tree.oid) FROM tree) AS parts,
  json_build_object('exists', p.oid IS NOT NULL, 'member', m.member, 'bytable', m.rank = 3, 'filtered', m.filtered, 'viaroot', p.pubviaroot,
    'complete', p.pubinsert AND p.pubupdate AND p.pubdelete AND p.pubtruncate, 'revision', p.xmin::text, 'owner', p.pubowner::int8) AS publication
FROM pg_class c LEFT JOIN pg_publication p ON p.pubname = $3 LEFT JOIN LATERAL (
  SELECT 1 AS rank, p.oid::text AS member, false AS filtered, NULL::int2[] AS list WHERE p.puballtables
  UNION ALL MEMBERS ORDER BY 1 LIMIT 1) m ON true
WHERE c.relname = w.name AND c.relnamespace = (SELECT oid FROM pg_namespace WHERE nspname = w.schema)) t)
FROM unnest($1::name[], $2::name[]) WITH ORDINALITY w(schema, name, n) ORDER BY w.n`

// What replaces MEMBERS in entryQuery. PostgreSQL 15 added schemas, row filters and column lists to publications.
const (
	members14 = "SELECT 3, oid::text, false, NULL FROM pg_publication_rel WHERE prrelid = c.oid AND prpubid = p.oid"
	members15 = `SELECT 2, oid::text, false, NULL FROM pg_publication_namespace WHERE pnnspid = c.relnamespace AND pnpubid = p.oid
  UNION ALL SELECT 3, oid::text, prqual IS NOT NULL, prattrs::int2[] FROM pg_publication_rel WHERE prrelid = c.oid AND prpubid = p.oid`
)

// entries reads tables from the catalog; those that do not exist are nil. It also returns the snapshot of the query.
func (s *session) entries(ctx context.Context, tables []*record.Schema) (out []*entry, snapshot string, err error) {
	members := members15
	version := s.conn.ParameterStatus("server_version")
	var major int
	_, _ = fmt.Sscanf(version, "%d", &major)
	if major < 14 {
		return nil, "", retry.Permanent(fmt.Errorf("the server is PostgreSQL %s; change data capture requires 14 or newer", version))
	} else if major == 14 {
		members = members14
	}
	schemas := make([]string, len(tables))
	names := make([]string, len(tables))
	for i, t := range tables {
		schemas[i] = t.Path.Schema
		names[i] = t.Path.Table
	}
	types := map[typeID]*dataType{}
	err = s.query(ctx, strings.Replace(entryQuery, "MEMBERS", members, 1), []string{textArray(schemas), textArray(names), s.db.publication.name}, func(row [][]byte) error {
		var e *entry
		snapshot = string(row[0])
		if row[1] != nil {
			if err := json.Unmarshal(row[1], &e); err != nil {
				return err
			}
			_, isNamed := s.db.namedKeys.Load(tables[len(out)].Table())
			e.adaptable = s.db.followsKeyless && !isNamed
			// Without mirror, the logged partitions of a table are followed.
			e.defersUnlogged = s.db.followsKeyless && s.db.reading.whole && (e.Kind == "r" || s.db.mirror)
			e.copiesGenerated = !s.db.reading.skipsGenerated(tables[len(out)].Path)
			for _, a := range e.Attributes {
				types[typeID{a.Type, a.Modifier}] = nil
			}
		}
		out = append(out, e)
		return nil
	})
	if err == nil {
		err = s.types(ctx, types)
	}
	if err != nil {
		return nil, "", fmt.Errorf("read the catalog: %w", err)
	}
	for _, e := range out {
		for i := 0; e != nil && i < len(e.Attributes); i++ {
			a := &e.Attributes[i]
			a.typ = types[typeID{a.Type, a.Modifier}]
			if a.typ == nil {
				return nil, "", errors.New("a type was dropped while the catalog was read")
			}
		}
		if err := s.addFormulas(ctx, e); err != nil {
			return nil, "", fmt.Errorf("read the catalog: %w", err)
		}
	}
	return out, snapshot, nil
}

// entries is that of its own session.
func (db *database) entries(ctx context.Context, tables []*record.Schema) ([]*entry, error) {
	s, err := db.session(ctx)
	if err != nil {
		return nil, err
	}
	out, _, err := s.entries(ctx, tables)
	return out, errors.Join(err, s.close())
}

// attribute returns the column with a number, or nil. e may be nil.
func (e *entry) attribute(number int) *attribute {
	if e == nil {
		return nil
	}
	i, found := slices.BinarySearchFunc(e.Attributes, number, func(a attribute, n int) int { return a.Number - n })
	if !found {
		return nil
	}
	return &e.Attributes[i]
}

// named returns the column with a name, or nil. e may be nil.
func (e *entry) named(name string) *attribute {
	for i := 0; e != nil && i < len(e.Attributes); i++ {
		if e.Attributes[i].Name == name {
			return &e.Attributes[i]
		}
	}
	return nil
}

// typeID is the declared type of a column.
type typeID struct {
	oid      uint32
	modifier int32
}

// dataType is what the catalog says about a typeID.
type dataType struct {
	Base     uint32 // below all domains
	Modifier int32
	Source   string // the name of Base
	Domain   string // the name of the type itself, if it is a domain
	Required bool   // a domain is NOT NULL
	Text     bool   // the log has its values as their texts
	Texts    bool   // it is an array of enums or texts
	// Members are what the texts of values depend on: the labels of the enums in the type, and the fields of its composite types.
	Members   []string
	Checksums []uint32        // of the members
	labels    map[string]bool // of the enums
}

var typeQuery = `SELECT c.type, c.modifier, (SELECT to_json(t) FROM (SELECT b.oid::int8 AS base, base.modifier, format_type(b.oid, base.modifier) AS source, base.required,
  CASE WHEN b.oid <> c.type THEN format_type(c.type, c.modifier) END AS domain,
  b.typsend::text IN ('-', 'textsend', 'varcharsend', 'bpcharsend', 'namesend', 'enum_send', 'json_send', 'xml_send') AS text,
  b.typsend::text = 'array_send' AND (SELECT typsend::text IN ('textsend', 'varcharsend', 'enum_send') FROM pg_type WHERE oid = b.typelem) AS texts,
  array(SELECT oid || ' ' || enumlabel FROM pg_enum WHERE enumtypid = ANY (inside.types)
    UNION ALL SELECT attrelid || ' ' || string_agg(attnum::text, ' ' ORDER BY attnum) FROM pg_attribute
    WHERE attrelid = ANY (array(SELECT typrelid FROM pg_type WHERE oid = ANY (inside.types))) AND attnum > 0 AND NOT attisdropped GROUP BY attrelid ORDER BY 1) AS members
FROM pg_type b, (WITH RECURSIVE nested(oid) AS (SELECT c.type UNION SELECT x.oid FROM nested JOIN pg_type t USING (oid), LATERAL (SELECT t.typbasetype UNION ALL SELECT t.typelem
    UNION ALL SELECT atttypid FROM pg_attribute WHERE attrelid = t.typrelid AND attnum > 0
    UNION ALL SELECT rngsubtype FROM pg_range WHERE t.oid IN (rngtypid, rngmultitypid)) x(oid) WHERE x.oid <> 0) SELECT array_agg(oid) AS types FROM nested) inside
WHERE b.oid = base.type) t)
FROM unnest($1::oid[], $2::int[]) c(type, modifier)` + postgres.BaseType("c.type", "c.modifier")

// types looks up the keys of a map. Types that no longer exist stay nil.
func (s *session) types(ctx context.Context, into map[typeID]*dataType) error {
	var oids, modifiers []string
	inOrder := func(a, b typeID) int { return cmp.Or(cmp.Compare(a.oid, b.oid), cmp.Compare(a.modifier, b.modifier)) }
	for _, id := range slices.SortedFunc(maps.Keys(into), inOrder) { // so that a recording of the query can be replayed
		oids = append(oids, fmt.Sprint(id.oid))
		modifiers = append(modifiers, fmt.Sprint(id.modifier))
	}
	return s.query(ctx, typeQuery, []string{textArray(oids), textArray(modifiers)}, func(row [][]byte) error {
		var id typeID
		if _, err := fmt.Sscan(string(row[0])+" "+string(row[1]), &id.oid, &id.modifier); err != nil || row[2] == nil {
			return err
		}
		t := &dataType{labels: map[string]bool{}}
		err := json.Unmarshal(row[2], t)
		for _, m := range t.Members {
			_, label, _ := strings.Cut(m, " ")
			t.Checksums = append(t.Checksums, crc32.ChecksumIEEE([]byte(m)))
			t.labels[label] = true
		}
		into[id] = t
		return err
	})
}

var arrayEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`)

// textArray returns the text of an array.
func textArray(values []string) string {
	out := make([]string, len(values))
	for i, v := range values {
		out[i] = `"` + arrayEscapes.Replace(v) + `"`
	}
	return "{" + strings.Join(out, ",") + "}"
}
