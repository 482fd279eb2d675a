package postgres

import (
	"strconv"
	"strings"
)

// relations begins a query for the tables of nameArray in $1. rel has them, their partitions and all views, each with the
// position n of its table or -1, its quoted name, and a place that tells its objects from those of the table itself.
var relations = `WITH RECURSIVE job(oid, n, depth) AS (
  SELECT r.oid, r.n, 0 FROM ` + namedTables + ` JOIN pg_class c ON c.oid = r.oid AND c.relkind IN ('r', 'p', 'f')
  UNION ALL SELECT i.inhrelid, j.n, j.depth + 1 FROM job j JOIN pg_inherits i ON i.inhparent = j.oid
    JOIN pg_class c ON c.oid = i.inhrelid AND c.relispartition),
rel AS (SELECT c.*, x.n, x.depth, c.oid::regclass::text AS name, format('%I.%I', n.nspname, c.relname) AS qualified,
    ` + listedName + ` AS listed, CASE WHEN x.n < 0 OR x.depth > 0 THEN 'on ' || c.oid::regclass END AS place,
    CASE c.relkind WHEN 'v' THEN 'VIEW' WHEN 'm' THEN 'MATERIALIZED VIEW' WHEN 'f' THEN 'FOREIGN TABLE' ELSE 'TABLE' END AS word,
    CASE WHEN x.n < 0 THEN 'pg_class' || c.oid WHEN x.depth > 0 THEN 'partitioning' || x.n END AS holder
  FROM (SELECT * FROM job UNION ALL SELECT c.oid, -1, 0 FROM pg_class c
    WHERE c.relkind IN ('v', 'm') AND c.relpersistence <> 't' AND ` + ownObject("pg_class", "c.oid") + `) x
  JOIN pg_class c ON c.oid = x.oid JOIN pg_namespace n ON n.oid = c.relnamespace)
`

// objectQuery returns a query whose rows are those of objectRow. selects are joined by UNION ALL, and each has the columns key,
// kind, name, table, statement, the key of what the object needs, and a JSON object with the other fields. The result is in
// the order of the selects, and then of the keys.
func objectQuery(selects []string) string {
	var parts []string
	for i, s := range selects {
		parts = append(parts, "SELECT "+strconv.Itoa(i)+
			", a::text, b::text, c::text, d::int, e::text, f::text, g::jsonb FROM ("+s+") s(a, b, c, d, e, f, g)")
	}
	return relations + `SELECT (coalesce(more, '{}') || jsonb_build_object('key', key, 'kind', kind, 'name', name, 'table', n,
  'sql', statement, 'holder', holder))::text FROM (` + strings.Join(parts, "\nUNION ALL ") +
		`) x(part, key, kind, name, n, statement, holder, more) ORDER BY part, length(key), key, name`
}

// routines is what follows FROM for the functions, procedures and aggregates. signature is for statements.
var routines = `(SELECT p.*, n.nspname, p.oid::regprocedure::text AS signature, pg_function_is_visible(p.oid) AS visible,
    CASE WHEN pg_function_is_visible(p.oid) THEN '' ELSE ` + pathPart("n.nspname") + ` || '.' END
      || ` + pathPart("p.proname") + ` || '(' || replace(oidvectortypes(p.proargtypes), ', ', ',') || ')' AS listed,
    CASE p.prokind WHEN 'p' THEN 'procedure' WHEN 'a' THEN 'aggregate' ELSE 'function' END AS kind
  FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace
  WHERE n.nspname NOT LIKE 'pg\_temp%' AND ` + ownObject("pg_proc", "p.oid") + `) p`

// ownTypes is what follows FROM for the types that CREATE TYPE or CREATE DOMAIN has defined, other than base types.
var ownTypes = `(SELECT t.*, format_type(t.oid, NULL) AS name, CASE t.typtype WHEN 'd' THEN 'DOMAIN' ELSE 'TYPE' END AS word
  FROM pg_type t
  WHERE t.typtype IN ('e', 'd', 'r', 'c') AND ` + ownObject("pg_type", "t.oid") + `
    AND NOT pg_is_other_temp_schema(t.typnamespace)) t`

var ownSchemas = `(SELECT n.*, n.nspname = ANY (current_schemas(false)) AS visible FROM pg_namespace n
  WHERE (n.nspname = 'public' OR n.nspname NOT LIKE 'pg\_%' AND n.nspname <> 'information_schema' AND ` +
	ownObject("pg_namespace", "n.oid") + `)) n`

// ownSequences has the position n of the table that owns each, or -1.
var ownSequences = `(SELECT s.*, s.oid::regclass::text AS name, coalesce(r.n, -1) AS n, o.deptype, r.name AS owning,
    r.relname AS bare, o.refobjsubid, o.refobjid
  FROM pg_class s LEFT JOIN pg_depend o ON o.classid = 'pg_class'::regclass AND o.objid = s.oid AND o.deptype IN ('a', 'i', 'e')
  LEFT JOIN rel r ON r.oid = o.refobjid WHERE s.relkind = 'S' AND s.relpersistence <> 't'
    AND (o.objid IS NULL OR r.oid IS NOT NULL)) s`

const (
	runsAs = `(SELECT jsonb_build_object('Name', rolname, 'Admin', rolsuper) FROM pg_roles WHERE oid = `

	aggregate = `(SELECT format('CREATE AGGREGATE %s%I(%s) (%s)', CASE WHEN NOT p.visible THEN quote_ident(p.nspname) || '.' END,
  p.proname,
  coalesce(nullif(pg_get_function_arguments(p.oid), ''), '*'), concat_ws(', ', 'SFUNC = ' || aggtransfn::text,
    'STYPE = ' || format_type(aggtranstype, NULL), 'SSPACE = ' || nullif(aggtransspace, 0), 'INITCOND = '
      || quote_literal(agginitval),
    'FINALFUNC = ' || nullif(aggfinalfn::text, '-'), CASE WHEN aggfinalextra THEN 'FINALFUNC_EXTRA' END,
    'FINALFUNC_MODIFY = ' || CASE aggfinalmodify WHEN 'r' THEN 'READ_ONLY' WHEN 's' THEN 'SHAREABLE' ELSE 'READ_WRITE' END,
    'COMBINEFUNC = ' || nullif(aggcombinefn::text, '-'), 'SERIALFUNC = ' || nullif(aggserialfn::text, '-'),
    'DESERIALFUNC = ' || nullif(aggdeserialfn::text, '-'), 'MSFUNC = ' || nullif(aggmtransfn::text, '-'),
    'MINVFUNC = ' || nullif(aggminvtransfn::text, '-'), 'MSTYPE = ' || format_type(nullif(aggmtranstype, 0), NULL),
    'MSSPACE = ' || nullif(aggmtransspace, 0), 'MINITCOND = ' || quote_literal(aggminitval),
    'MFINALFUNC = ' || nullif(aggmfinalfn::text, '-'), CASE WHEN aggmfinalextra THEN 'MFINALFUNC_EXTRA' END,
    'MFINALFUNC_MODIFY = ' || CASE aggmfinalmodify WHEN 'r' THEN 'READ_ONLY' WHEN 's' THEN 'SHAREABLE' ELSE 'READ_WRITE' END,
    (SELECT format('SORTOP = OPERATOR(%s.%s)', oprnamespace::regnamespace, oprname) FROM pg_operator WHERE oid = aggsortop),
    'PARALLEL = ' || CASE p.proparallel WHEN 's' THEN 'SAFE' WHEN 'r' THEN 'RESTRICTED' END,
    CASE aggkind WHEN 'h' THEN 'HYPOTHETICAL' END)) FROM pg_aggregate WHERE aggfnoid = p.oid)`

	// The owner of a view matters unless it may do anything with the relations that the view reads.
	ownerMatters = `NOT coalesce(r.reloptions && '{security_invoker=true,security_invoker=on}', false) AND EXISTS (
  SELECT FROM pg_rewrite w JOIN pg_depend d ON d.classid = 'pg_rewrite'::regclass AND d.objid = w.oid
    AND d.refclassid = 'pg_class'::regclass
  JOIN pg_class u ON u.oid = d.refobjid
  WHERE w.ev_class = r.oid AND (NOT pg_has_role(r.relowner, u.relowner, 'USAGE') OR u.relrowsecurity AND u.relforcerowsecurity))`

	firing = `WHEN 'D' THEN 'DISABLE' WHEN 'R' THEN 'ENABLE REPLICA' WHEN 'A' THEN 'ENABLE ALWAYS'`

	// The trigger t is not one that a partition has from its table.
	ownTrigger = `NOT t.tgisinternal AND coalesce(to_jsonb(t)->>'tgparentid', '0') = '0'`

	alters = `'{"alters": true}'`
)

// options returns an expression for an array of storage options as a list in SQL, which is null if there are none.
func options(array, prefix string) string {
	return "(SELECT string_agg(format('" + prefix + "%I = %L', option_name, option_value), ', ') " +
		"FROM pg_options_to_table(" + array + "))"
}

// unqualified returns an expression for a definition in which the relation r has the name that it has in the search path.
func unqualified(definition, before string) string {
	return "replace(" + definition + ", ' " + before + " ' || r.qualified || ' ', ' " + before + " ' || r.name || ' ')"
}

// listDefinitions has the objects that belong to no table, and those that act on rows.
var listDefinitions = []string{
	`SELECT 'pg_namespace' || n.oid, 'schema', n.nspname, -1, CASE WHEN NOT n.visible
  THEN format('CREATE SCHEMA %I', n.nspname) END, NULL,
  jsonb_build_object('early', true, 'visible', n.visible) FROM ` + ownSchemas,

	`SELECT 'pg_type' || t.oid, 'type', t.name, -1, ` + createType + `, NULL,
  jsonb_build_object('word', t.typname, 'drop', format('DROP %s %s', t.word, t.name)) FROM ` + ownTypes,

	`SELECT 'pg_proc' || p.oid, p.kind, p.listed, -1, CASE p.prokind WHEN 'a' THEN ` + aggregate + `
  ELSE pg_get_functiondef(p.oid) END, NULL,
  jsonb_build_object('word', p.proname, 'entry', 'function ' || p.listed, 'drop', 'DROP ROUTINE ' || p.signature,
    'qualifier', CASE WHEN p.visible THEN quote_ident(p.nspname) || '.' END,
    'then', CASE WHEN NOT has_function_privilege('public', p.oid, 'EXECUTE')
      THEN format('REVOKE ALL ON ROUTINE %s FROM PUBLIC', p.signature) END,
    'runsAs', CASE WHEN p.prosecdef THEN ` + runsAs + `p.proowner) END,
    'early', p.oid IN (SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_proc'::regclass AND deptype = 'n'
      AND classid IN ('pg_attrdef'::regclass, 'pg_constraint'::regclass, 'pg_class'::regclass, 'pg_type'::regclass)))
        FROM ` + routines,

	`SELECT 'pg_class' || r.oid, lower(r.word), r.listed, -1, format('CREATE %s %s%s AS %s%s', r.word, r.name,
    ' WITH (' || ` + options("r.reloptions", "") + ` || ')', v.query, CASE r.relkind WHEN 'm' THEN ' WITH NO DATA' END), NULL,
  jsonb_build_object('word', r.relname, 'query', CASE r.relkind WHEN 'v' THEN v.query END,
    'drop', format('DROP %s %s', r.word, r.name),
    'runsAs', CASE WHEN ` + ownerMatters + ` THEN ` + runsAs + `r.relowner) END)
FROM rel r, LATERAL (SELECT rtrim(pg_get_viewdef(r.oid), ';') OFFSET 0) v(query) WHERE r.n < 0`,

	`SELECT 'contents' || r.oid, 'contents', 'of materialized view ' || r.listed, -1, 'REFRESH MATERIALIZED VIEW ' || r.name,
  r.holder,
  '{"detail": true}' FROM rel r WHERE r.relkind = 'm' AND r.relispopulated`,

	`SELECT 'pg_trigger' || t.oid, 'trigger', concat_ws(' ', t.tgname, r.place), r.n,
  ` + unqualified("pg_get_triggerdef(t.oid)", "ON") + `, r.holder,
  jsonb_build_object('local', t.tgname, 'drop', format('DROP TRIGGER %I ON %s', t.tgname, r.name),
    'then', 'ALTER TABLE ' || r.name || ' ' || CASE t.tgenabled ` + firing + ` END || ' TRIGGER ' || quote_ident(t.tgname))
FROM rel r JOIN pg_trigger t ON t.tgrelid = r.oid WHERE ` + ownTrigger,

	`SELECT 'firing' || t.oid, 'state of trigger', concat_ws(' ', t.tgname, r.place), r.n,
  format('ALTER TABLE %s %s TRIGGER %I', r.name, CASE t.tgenabled ` + firing + ` ELSE 'ENABLE' END, t.tgname), r.holder, ` + alters + `
FROM rel r JOIN pg_trigger t ON t.tgrelid = r.oid JOIN pg_trigger p ON p.oid = (to_jsonb(t)->>'tgparentid')::oid
WHERE r.depth > 0 AND NOT p.tgisinternal AND t.tgenabled <> p.tgenabled`,

	// An upsert is refused even if the rule is disabled. A rule runs as the owner of its table.
	`SELECT 'pg_rewrite' || w.oid, 'rule', concat_ws(' ', w.rulename, r.place), r.n,
  replace(rtrim(pg_get_ruledef(w.oid), ';'), ' TO ' || r.qualified, ' TO ' || r.name), r.holder,
  jsonb_build_object('then', 'ALTER TABLE ' || r.name || ' ' || CASE w.ev_enabled ` + firing + ` END || ' RULE '
    || quote_ident(w.rulename),
    'suspend', CASE WHEN r.n >= 0 AND r.depth = 0 THEN format('DROP RULE %I ON %s', w.rulename, r.name) END,
    'access', jsonb_build_object('SetOwner', format('ALTER TABLE %s OWNER TO %s', r.name, r.relowner::regrole)),
    'runsAs', CASE WHEN ` + ownerMatters + ` THEN ` + runsAs + `r.relowner) END)
FROM rel r JOIN pg_rewrite w ON w.ev_class = r.oid AND w.rulename <> '_RETURN'`,

	// Rows that are older than the check cannot be written again.
	`SELECT 'pg_constraint' || k.oid, 'check', k.conname, r.n,
  format('ALTER TABLE %s ADD CONSTRAINT %I %s', r.name, k.conname, pg_get_constraintdef(k.oid)), NULL,
  jsonb_build_object('withTable', true, 'suspend', format('ALTER TABLE %s DROP CONSTRAINT %I', r.name, k.conname))
FROM rel r JOIN pg_constraint k ON k.conrelid = r.oid
WHERE k.contype = 'c' AND NOT k.convalidated AND k.coninhcount = 0 AND r.depth = 0 AND r.relkind = 'r' AND NOT r.relhassubclass`,

	`SELECT 'security' || r.oid, 'row-level security', r.place, r.n, format('ALTER TABLE %s ENABLE ROW LEVEL SECURITY', r.name),
  r.holder,
  jsonb_build_object('guards', 'pg_class' || r.oid) FROM rel r WHERE r.relrowsecurity`,

	`SELECT 'forced' || r.oid, 'forced row-level security', r.place, r.n,
  format('ALTER TABLE %s FORCE ROW LEVEL SECURITY', r.name), r.holder,
  jsonb_build_object('suspend', CASE r.depth WHEN 0 THEN format('ALTER TABLE %s NO FORCE ROW LEVEL SECURITY', r.name) END)
FROM rel r WHERE r.relforcerowsecurity`,

	listPolicies + " AND NOT p.polpermissive",
	listPolicies + " AND p.polpermissive",

	`SELECT 'large objects', 'large objects', NULL, -1, NULL, NULL, NULL WHERE EXISTS (SELECT FROM pg_largeobject_metadata)`,

	`SELECT 'other' || x.oid, (o).type, (o).identity, -1, NULL, NULL, '{"never": true}' FROM (` + neverCopied + `) x(catalog, oid),
  LATERAL (SELECT pg_identify_object(x.catalog, x.oid, 0) OFFSET 0) i(o)`,

	`SELECT 'other', kind, name, n, NULL, NULL, '{"never": true}' FROM (
  SELECT 'subscription', subname::text, -1 FROM pg_subscription s JOIN pg_database b ON b.oid = s.subdbid
    AND b.datname = current_database()
  UNION ALL SELECT DISTINCT 'setting', split_part(unnest(setconfig), '=', 1) || ' of the database', -1
    FROM pg_db_role_setting s JOIN pg_database b ON b.oid = s.setdatabase AND b.datname = current_database()
  UNION ALL SELECT DISTINCT 'security labels', 'of ' || provider, -1 FROM pg_seclabel
  UNION ALL SELECT 'tablespace', concat_ws(' ', s.spcname, r.place), r.n::int FROM rel r JOIN pg_tablespace s
    ON s.oid = r.reltablespace
  UNION ALL SELECT 'access method', concat_ws(' ', m.amname, r.place), r.n::int FROM rel r JOIN pg_am m ON m.oid = r.relam
    AND m.amname <> 'heap'
) x(kind, name, n)`,
}

const listPolicies = `SELECT 'pg_policy' || p.oid, 'policy', concat_ws(' ', p.polname, r.place), r.n,
  format('CREATE POLICY %I ON %s AS %s FOR %s TO %s%s%s', p.polname, r.name, CASE WHEN p.polpermissive THEN 'PERMISSIVE'
    ELSE 'RESTRICTIVE' END,
    CASE p.polcmd WHEN 'r' THEN 'SELECT' WHEN 'a' THEN 'INSERT' WHEN 'w' THEN 'UPDATE' WHEN 'd' THEN 'DELETE' ELSE 'ALL' END,
    (SELECT string_agg(CASE id WHEN 0 THEN 'PUBLIC' ELSE id::regrole::text END, ', ' ORDER BY at)
      FROM unnest(p.polroles) WITH ORDINALITY u(id, at)),
    ' USING (' || pg_get_expr(p.polqual, p.polrelid) || ')', ' WITH CHECK (' || pg_get_expr(p.polwithcheck, p.polrelid) || ')'),
      r.holder,
  jsonb_build_object('roles', (SELECT jsonb_agg(rolname) FROM pg_roles WHERE oid = ANY (p.polroles)),
    'drop', format('DROP POLICY %I ON %s', p.polname, r.name),
    CASE WHEN p.polpermissive THEN 'guarded' ELSE 'guards' END, 'pg_class' || r.oid)
FROM rel r JOIN pg_policy p ON p.polrelid = r.oid WHERE true`

// neverCopied is a query for the catalogs and OIDs of the objects that are only listed. A copy that follows changes has its
// own publication.
var neverCopied = func() string {
	selects := []string{
		`SELECT tableoid, oid FROM pg_publication WHERE pubname NOT LIKE 'seikan\_%'`,
		"SELECT tableoid, oid FROM pg_type x WHERE typtype = 'b' AND " + ownObject("pg_type", "x.oid"),
	}
	for catalog := range strings.FieldsSeq(`pg_am pg_cast pg_conversion pg_event_trigger pg_foreign_data_wrapper pg_foreign_server
		pg_language pg_opclass pg_operator pg_opfamily pg_transform pg_ts_config pg_ts_dict pg_ts_parser pg_ts_template`) {
		selects = append(selects, "SELECT tableoid, oid FROM "+catalog+" x WHERE "+ownObject(catalog, "x.oid"))
	}
	return strings.Join(selects, " UNION ALL ")
}()

// listPartitions has the position of the table and the fields of a dialect.Partition. A table has no Name.
var listPartitions = relations + `SELECT r.n, CASE WHEN r.depth > 0 THEN r.name END, CASE WHEN r.depth > 1
  THEN i.inhparent::regclass::text END,
  pg_get_expr(r.relpartbound, r.oid), 'PARTITION BY ' || pg_get_partkeydef(r.oid), (r.relkind = 'f')::text
FROM rel r LEFT JOIN pg_inherits i ON i.inhrelid = r.oid WHERE r.depth > 0 OR r.relkind = 'p' ORDER BY r.n, r.depth, r.oid`

// listDependencies has the keys of an object and of what it depends on, and a column of that. The query of a view is its rule.
const listDependencies = `SELECT DISTINCT CASE w.rulename WHEN '_RETURN' THEN 'pg_class' || w.ev_class
  ELSE d.classid::regclass::text || d.objid END,
  d.refclassid::regclass::text || d.refobjid, a.attname
FROM pg_depend d LEFT JOIN pg_rewrite w ON d.classid = 'pg_rewrite'::regclass AND w.oid = d.objid
LEFT JOIN pg_attribute a ON d.refclassid = 'pg_class'::regclass AND a.attrelid = d.refobjid AND a.attnum = d.refobjsubid
WHERE d.deptype = 'n' AND d.refobjid >= 16384
  AND d.classid IN ('pg_rewrite'::regclass, 'pg_policy'::regclass, 'pg_trigger'::regclass, 'pg_proc'::regclass) ORDER BY 1, 2, 3`

// listTables has the key, the bare name, the listed name and the position of each table, whether it belongs to an extension, and
// its columns that may refer to large objects.
var listTables = relations + `SELECT 'pg_class' || c.oid, c.relname, ` + listedName + `, coalesce(j.n, -1),
  (c.oid IN (SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e'))::text, o.names::text
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace LEFT JOIN job j ON j.oid = c.oid
LEFT JOIN (SELECT a.attrelid, json_agg(a.attname) FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
  WHERE a.attrelid >= 16384 AND a.attnum > 0 AND 'oid'::regtype IN (t.oid, t.typbasetype) GROUP BY 1) o(oid, names)
    ON o.oid = c.oid
WHERE c.oid >= 16384 AND c.relpersistence <> 't' AND c.relkind IN ('r', 'p', 'f', 'v', 'm')`

// A new partition takes about five locks: with its type, its TOAST table and their indexes.
const describeSession = `SELECT current_database(), current_schema(), current_user,
  (SELECT rolsuper::text FROM pg_roles WHERE rolname = current_user), (SELECT json_agg(rolname)::text FROM pg_roles),
  current_setting('max_locks_per_transaction')::int * current_setting('max_connections')::int / 5`
