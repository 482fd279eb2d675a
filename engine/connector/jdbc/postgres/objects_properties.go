package postgres

// listProperties has what tables, partitions and views have besides their definitions. The statements that find a name which
// the target has chosen are blocks.
var listProperties = []string{
	`SELECT 'property', kind, concat_ws(' ', nullif(x.name, ''), r.place), r.n,
  format('ALTER %s %s %s', r.word, CASE r.word WHEN 'TABLE' THEN 'ONLY ' ELSE '' END || r.name, action), r.holder, ` + alters + `
FROM rel r, LATERAL (SELECT 'unlogged storage', '', 'SET UNLOGGED' WHERE r.relpersistence = 'u' AND r.relkind = 'r'
  UNION ALL SELECT 'storage options', '', 'SET (' || nullif(concat_ws(', ', CASE WHEN r.n >= 0
    THEN ` + options("r.reloptions", "") + ` END,
    (SELECT ` + options("t.reloptions", "toast.") + ` FROM pg_class t WHERE t.oid = r.reltoastrelid)), '') || ')'
  UNION ALL SELECT 'row type', '', 'OF ' || format_type(nullif(r.reloftype, 0), NULL)
  UNION ALL SELECT 'replica identity', '', 'REPLICA IDENTITY ' || CASE r.relreplident WHEN 'f' THEN 'FULL' WHEN 'n' THEN 'NOTHING'
    ELSE (SELECT 'USING INDEX ' || quote_ident(c.relname) FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid
      WHERE i.indrelid = r.oid AND i.indisreplident) END WHERE r.relreplident <> 'd' AND r.relkind IN ('r', 'p')) x(kind, name,
        action)
WHERE action IS NOT NULL`,

	`SELECT 'property', 'clustering', r.place, r.n, format('ALTER %s %s CLUSTER ON %I', r.word, r.name, c.relname), r.holder,
  ` + alters + `
FROM rel r JOIN pg_index i ON i.indrelid = r.oid AND i.indisclustered JOIN pg_class c ON c.oid = i.indexrelid`,

	// A partition has only what differs from its parent.
	`SELECT 'property', kind, concat_ws(' ', 'of column', a.attname, r.place), r.n, format('ALTER %s %s ALTER COLUMN %I %s',
  r.word, CASE r.relkind WHEN 'r' THEN 'ONLY ' ELSE '' END || r.name, a.attname, action), r.holder, ` + alters + `
FROM rel r JOIN pg_attribute a ON a.attrelid = r.oid AND a.attnum > 0 AND NOT a.attisdropped JOIN pg_type t ON t.oid = a.atttypid
LEFT JOIN pg_inherits i ON r.depth > 0 AND i.inhrelid = r.oid LEFT JOIN pg_attribute p ON p.attrelid = i.inhparent
  AND p.attname = a.attname,
LATERAL (SELECT CASE WHEN r.place IS NOT NULL AND a.attgenerated = '' THEN ARRAY[
  (SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = a.attrelid AND adnum = a.attnum),
  (SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = p.attrelid AND adnum = p.attnum)] END OFFSET 0) d(defaults),
LATERAL (VALUES ('statistics target', 'SET STATISTICS ' || nullif(a.attstattarget, -1)),
  ('options', CASE WHEN a.attoptions IS NOT NULL THEN 'SET (' || ` + options("a.attoptions", "") + ` || ')' END),
  ('storage', CASE WHEN a.attstorage <> t.typstorage THEN 'SET STORAGE ' ||
    CASE a.attstorage WHEN 'p' THEN 'PLAIN' WHEN 'e' THEN 'EXTERNAL' WHEN 'm' THEN 'MAIN' ELSE 'EXTENDED' END END),
  ('compression', CASE WHEN a.attlen < 0 THEN 'SET COMPRESSION ' ||
    CASE row_to_json(a)->>'attcompression' WHEN 'p' THEN 'pglz' WHEN 'l' THEN 'lz4' END END),
  ('default', CASE WHEN defaults[1] IS DISTINCT FROM defaults[2]
    THEN coalesce('SET DEFAULT ' || defaults[1], 'DROP DEFAULT') END),
  ('NOT NULL', CASE WHEN a.attnotnull AND NOT p.attnotnull THEN 'SET NOT NULL' END),
  ('nullability', CASE WHEN r.place IS NULL AND t.typnotnull AND NOT a.attnotnull THEN 'DROP NOT NULL' END)) x(kind, action)
WHERE action IS NOT NULL`,

	`SELECT 'pg_class' || c.oid, 'name of index', c.relname, r.n,
  format('DO %L', format('BEGIN EXECUTE format(%L, (SELECT indexrelid::regclass
  FROM pg_index WHERE indrelid = %L::regclass AND pg_partition_root(indexrelid) = %L::regclass), %L); END',
    'ALTER INDEX %s RENAME TO %I',
  r.name, pg_partition_root(c.oid), c.relname)), r.holder, ` + alters + `
FROM rel r JOIN pg_index i ON i.indrelid = r.oid JOIN pg_class c ON c.oid = i.indexrelid AND c.relispartition WHERE r.depth > 0`,

	`SELECT 'pg_class' || c.oid, 'index', c.relname, r.n,
  ` + unqualified("replace(pg_get_indexdef(c.oid), ' ON ONLY ', ' ON ')", "ON") + `, r.holder, ` + alters + `
FROM rel r JOIN pg_index i ON i.indrelid = r.oid AND i.indisvalid JOIN pg_class c ON c.oid = i.indexrelid AND NOT c.relispartition
WHERE r.place IS NOT NULL AND NOT EXISTS (SELECT FROM pg_constraint k WHERE k.conrelid = r.oid AND k.conindid = c.oid
  AND k.contype <> 'f')`,

	`SELECT 'pg_constraint' || k.oid, 'constraint', concat_ws(' ', k.conname, r.place), r.n,
  format('ALTER TABLE %s ADD CONSTRAINT %I %s', r.name, k.conname, pg_get_constraintdef(k.oid)), r.holder, ` + alters + `
FROM rel r JOIN pg_constraint k ON k.conrelid = r.oid
WHERE r.depth > 0 AND k.contype IN ('c', 'p', 'u', 'x', 'f') AND k.coninhcount = 0 AND k.conparentid = 0`,

	`SELECT 'identity' || s.oid, 'name of sequence', s.relname, s.n, format('DO %L', format(
  'BEGIN EXECUTE format(%L, pg_get_serial_sequence(%L, %L), %L); END', 'ALTER SEQUENCE %s RENAME TO %I', s.owning, a.attname,
    s.relname)),
  NULL, ` + alters + `
FROM ` + ownSequences + ` JOIN pg_attribute a ON a.attrelid = s.refobjid AND a.attnum = s.refobjsubid
WHERE s.deptype = 'i' AND s.relname::text <> concat_ws('_', s.bare, a.attname, 'seq')`,

	// The order of the parents matters. If a table below a parent is not copied, the parent has got its rows.
	`SELECT 'inheritance' || r.oid || lpad(i.inhseqno::text, 4, '0'), 'inheritance', 'from ' || i.inhparent::regclass, r.n,
  format('ALTER TABLE %s INHERIT %s', r.name, i.inhparent::regclass), NULL, jsonb_build_object('alters', true, 'tables', (
    WITH RECURSIVE below(oid) AS (SELECT i.inhparent UNION SELECT h.inhrelid FROM below b JOIN pg_inherits h
      ON h.inhparent = b.oid)
    SELECT jsonb_agg('pg_class' || oid) FROM below))
FROM rel r JOIN pg_inherits i ON i.inhrelid = r.oid WHERE NOT r.relispartition`,

	`SELECT 'pg_statistic_ext' || x.oid, 'statistics', x.name, r.n,
  replace(pg_get_statisticsobjdef(x.oid), format('STATISTICS %s.%I ', x.stxnamespace::regnamespace, x.stxname), 'STATISTICS '
    || x.name || ' '),
  r.holder, jsonb_build_object('then', 'ALTER STATISTICS ' || x.name || ' SET STATISTICS '
    || nullif(to_jsonb(x)->>'stxstattarget', '-1'))
FROM rel r JOIN ` + ownStatistics + ` ON x.stxrelid = r.oid`,

	`SELECT 'comment', 'comment', 'on ' || lower(word) || ' ' || name, n,
  format('COMMENT ON %s %s IS %L', word, name, d.description),
  coalesce(holder, d.classoid::regclass::text || d.objoid),
    jsonb_build_object('detail', true, 'alters', word IN ('TABLE', 'COLUMN'))
FROM pg_description d JOIN (
  SELECT 'pg_class'::regclass, oid, 0, word, name, n, holder FROM rel
  UNION ALL SELECT 'pg_class'::regclass, r.oid, a.attnum, 'COLUMN', format('%s.%I', r.name, a.attname), r.n, r.holder
    FROM rel r JOIN pg_attribute a ON a.attrelid = r.oid WHERE r.oid IN (SELECT objoid FROM pg_description WHERE objsubid > 0)
  UNION ALL SELECT 'pg_class'::regclass, t.typrelid, a.attnum, 'COLUMN', format('%s.%I', t.name, a.attname), -1, 'pg_type'
    || t.oid
    FROM ` + ownTypes + ` JOIN pg_attribute a ON a.attrelid = t.typrelid
  UNION ALL SELECT 'pg_class'::regclass, i.indexrelid, 0, 'INDEX', i.indexrelid::regclass::text, r.n, r.holder
    FROM rel r JOIN pg_index i ON i.indrelid = r.oid
  UNION ALL SELECT 'pg_class'::regclass, s.oid, 0, 'SEQUENCE', s.name, s.n, NULL FROM ` + ownSequences + `
  UNION ALL SELECT k.tableoid, k.oid, 0, 'CONSTRAINT', format('%I ON %s', k.conname, r.name), r.n, r.holder
    FROM rel r JOIN pg_constraint k ON k.conrelid = r.oid
  UNION ALL SELECT k.tableoid, k.oid, 0, 'CONSTRAINT', format('%I ON DOMAIN %s', k.conname, t.name), -1, 'pg_type' || t.oid
    FROM ` + ownTypes + ` JOIN pg_constraint k ON k.contypid = t.oid
  UNION ALL SELECT t.tableoid, t.oid, 0, 'TRIGGER', format('%I ON %s', t.tgname, r.name), r.n, NULL FROM rel r JOIN pg_trigger t
    ON t.tgrelid = r.oid
  UNION ALL SELECT w.tableoid, w.oid, 0, 'RULE', format('%I ON %s', w.rulename, r.name), r.n, NULL FROM rel r JOIN pg_rewrite w
    ON w.ev_class = r.oid
  UNION ALL SELECT p.tableoid, p.oid, 0, 'POLICY', format('%I ON %s', p.polname, r.name), r.n, NULL FROM rel r JOIN pg_policy p
    ON p.polrelid = r.oid
  UNION ALL SELECT 'pg_statistic_ext'::regclass, x.oid, 0, 'STATISTICS', x.name, r.n, NULL FROM rel r JOIN ` + ownStatistics + `
    ON x.stxrelid = r.oid
  UNION ALL SELECT 'pg_type'::regclass, t.oid, 0, t.word, t.name, -1, NULL FROM ` + ownTypes + `
  UNION ALL SELECT 'pg_proc'::regclass, p.oid, 0, 'ROUTINE', p.signature, -1, NULL FROM ` + routines + `
  UNION ALL SELECT 'pg_namespace'::regclass, n.oid, 0, 'SCHEMA', quote_ident(n.nspname), -1, NULL FROM ` + ownSchemas + `
    WHERE NOT n.visible
  UNION ALL SELECT o.tableoid, o.oid, 0, 'COLLATION', ` + collationName + `, -1, NULL FROM pg_collation o
    WHERE ` + ownObject("pg_collation", "o.oid") + `
  UNION ALL SELECT classoid, objoid, 0, 'LARGE OBJECT', objoid::text, -1, 'large objects' FROM pg_description
    WHERE classoid = 'pg_largeobject'::regclass
) x(class, oid, part, word, name, n, holder) ON (x.class, x.oid, x.part) = (d.classoid, d.objoid, d.objsubid)`,
}

var ownStatistics = `(SELECT x.*, concat_ws('.', ` + hiddenSchema("x.stxnamespace") + `, quote_ident(x.stxname)) AS name
  FROM pg_statistic_ext x) x`

// grants returns an expression for the statements that give a new object the privileges in an ACL. kind is the first argument
// of acldefault, and on follows the name of each privilege.
func grants(kind, acl, owner, on string) string {
	return `ARRAY(SELECT format('REVOKE %s%s FROM %s', d.privilege_type, ` + on + `, d.grantee::regrole)
  FROM aclexplode(CASE WHEN ` + acl + ` IS NOT NULL THEN acldefault((` + kind + `)::"char", ` + owner + `) END) d
  WHERE d.grantee = ` + owner + ` AND NOT EXISTS (SELECT FROM aclexplode(` + acl + `) g
    WHERE g.grantee = d.grantee AND g.privilege_type = d.privilege_type) ORDER BY 1) || ` +
		grantsWhere(acl, on, "g.grantee <> "+owner)
}

// grantsWhere returns an expression for the GRANT statements of the entries g of an ACL that meet a condition.
func grantsWhere(acl, on, condition string) string {
	return `ARRAY(SELECT format('GRANT %s%s TO %s%s', g.privilege_type, ` + on + `,
    CASE g.grantee WHEN 0 THEN 'PUBLIC' ELSE g.grantee::regrole::text END, CASE WHEN g.is_grantable THEN ' WITH GRANT OPTION' END)
  FROM aclexplode(` + acl + `) g WHERE ` + condition + ` ORDER BY 1)`
}

// publicByDefault is grants for routines and types, which PUBLIC may use unless that is revoked.
func publicByDefault(kind, acl, owner, on string) string {
	return `ARRAY(SELECT 'REVOKE ALL' || ` + on + ` || ' FROM PUBLIC' WHERE ` + acl + ` IS NOT NULL
  AND NOT EXISTS (SELECT FROM aclexplode(` + acl + `) WHERE grantee = 0)) || ` +
		`ARRAY(SELECT s FROM unnest(` + grants(kind, acl, owner, on) + `) s WHERE s NOT LIKE '% TO PUBLIC')`
}

// access returns the columns of objectQuery from the statement on, for an owner, the SQL for its object, and its grants.
func access(owner, object, grants string) string {
	return "NULL, NULL, jsonb_build_object('access', jsonb_build_object('Owner', pg_get_userbyid(" + owner + "), " +
		"'SetOwner', 'ALTER ' || " + object + " || ' OWNER TO ' || " + owner + "::regrole, 'Grants', nullif(" + grants + ", '{}')))"
}

// eachLargeObject returns an expression for a block that runs a statement, in which # is an ID, for the large objects in ids.
func eachLargeObject(statement string) string {
	return "format('DO %L', format('DECLARE id oid; BEGIN FOREACH id IN ARRAY %L::oid[] LOOP " +
		"EXECUTE replace(%L, ''#'', id::text); END LOOP; END', ids, " + statement + "))"
}

// listAccess has owners and grants. Schemas come first, because a new owner needs privileges in them. Releases differ in
// the owner of the schema public, and in what it grants to everybody.
var listAccess = []string{
	`SELECT 'pg_namespace' || n.oid, 'schema', n.nspname, -1,
  ` + access("n.nspowner", "'SCHEMA ' || quote_ident(nullif(n.nspname, 'public'))",
		"ARRAY(SELECT s FROM unnest("+grants("'n'", "n.nspacl", "n.nspowner", "' ON SCHEMA ' || quote_ident(n.nspname)")+
			") s WHERE s NOT LIKE '% SCHEMA public TO PUBLIC')") + ` FROM ` + ownSchemas,

	`SELECT 'pg_class' || r.oid, 'table', CASE WHEN r.depth > 0 THEN r.name END, r.n, ` + access("r.relowner", "'TABLE ' || r.name",
		grants("'r'", "r.relacl", "r.relowner", "' ON ' || r.name")+" || ARRAY(SELECT unnest("+
			grantsWhere("a.attacl", "format(' (%I) ON %s', a.attname, r.name)", "true")+
			") FROM pg_attribute a WHERE a.attrelid = r.oid AND a.attacl IS NOT NULL AND NOT a.attisdropped)") + ` FROM rel r`,

	// The sequence of a column follows the owner of its table.
	`SELECT 'pg_class' || s.oid, 'sequence', s.name, s.n,
  ` + access("s.relowner", "CASE WHEN s.n < 0 THEN 'SEQUENCE ' || s.name END",
		grants("'s'", "s.relacl", "s.relowner", "' ON SEQUENCE ' || s.name")) + ` FROM ` + ownSequences,

	`SELECT 'pg_type' || t.oid, 'type', t.name, -1, ` + access("t.typowner", "t.word || ' ' || t.name",
		publicByDefault("'T'", "t.typacl", "t.typowner", "' ON TYPE ' || t.name")) + ` FROM ` + ownTypes,

	`SELECT 'pg_proc' || p.oid, p.kind, p.listed, -1, ` + access("p.proowner", "'ROUTINE ' || p.signature",
		publicByDefault("'f'", "p.proacl", "p.proowner", "' ON ROUTINE ' || p.signature")) + ` FROM ` + routines,

	`SELECT 'pg_statistic_ext' || x.oid, 'statistics', x.name, r.n,
  ` + access("x.stxowner", "'STATISTICS ' || x.name", "'{}'::text[]") + `
FROM rel r JOIN ` + ownStatistics + ` ON x.stxrelid = r.oid`,

	`SELECT 'pg_collation' || o.oid, 'collation', ` + collationName + `, -1,
  ` + access("o.collowner", "'COLLATION ' || "+collationName, "'{}'::text[]") + `
FROM pg_collation o WHERE ` + ownObject("pg_collation", "o.oid"),

	// Large objects with the same access are one object. Those of the user need no statement.
	`SELECT 'access', 'access', 'to large objects', -1, NULL, 'large objects',
  jsonb_build_object('access', jsonb_build_object('Grants', jsonb_agg(s)))
FROM (SELECT ` + eachLargeObject("statement") + ` FROM (SELECT statement, array_agg(m.oid ORDER BY m.oid) AS ids
  FROM pg_largeobject_metadata m,
  unnest(ARRAY(SELECT 'ALTER LARGE OBJECT # OWNER TO ' || m.lomowner::regrole WHERE pg_get_userbyid(m.lomowner) <> current_user)
    || ` +
		grants("'L'", "m.lomacl", "m.lomowner", "' ON LARGE OBJECT #'") + `) statement GROUP BY 1 ORDER BY 1) x) x(s)
HAVING count(*) > 0`,

	`SELECT 'access', 'default privileges', NULL, -1, NULL, NULL,
  jsonb_build_object('access', jsonb_build_object('Grants', jsonb_agg(
  format('ALTER DEFAULT PRIVILEGES FOR ROLE %s%s %s', a.defaclrole::regrole, ' IN SCHEMA '
    || nullif(a.defaclnamespace, 0)::regnamespace, s))))
FROM pg_default_acl a, LATERAL (SELECT CASE a.defaclobjtype WHEN 'r' THEN ' ON TABLES' WHEN 'S' THEN ' ON SEQUENCES'
    WHEN 'f' THEN ' ON FUNCTIONS' WHEN 'T' THEN ' ON TYPES' WHEN 'n' THEN ' ON SCHEMAS' ELSE ' ON LARGE OBJECTS' END) w(objects),
  unnest(CASE WHEN a.defaclnamespace <> 0 THEN ` + grantsWhere("a.defaclacl", "objects", "g.grantee <> a.defaclrole") + `
    WHEN a.defaclobjtype IN ('f', 'T') THEN ` + publicByDefault("a.defaclobjtype", "a.defaclacl", "a.defaclrole", "objects") + `
    ELSE ` + grants("replace(a.defaclobjtype::text, 'S', 's')", "a.defaclacl", "a.defaclrole", "objects") + ` END) s
HAVING count(*) > 0`,
}
