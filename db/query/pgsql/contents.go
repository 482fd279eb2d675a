package pgsql

import "strings"

// content says what a table of the catalog contains. Tables without one are empty.
type content struct {
	from string // tables of catalogSQL; "": one row
	// set has the columns that are not in from and not empty: name=SQL, separated by semicolons. Each element is a row.
	set []string
}

const viewColumnsFrom = "pg_catalog.attributes a JOIN pg_catalog.classes c ON c.oid = a.attrelid JOIN pg_catalog.types t ON t.oid = a.atttypid"

// contents are the tables that are not empty.
var contents = map[string]content{
	"pg_catalog.pg_class": {"pg_catalog.classes", []string{"oid=oid;relname=relname;relnatts=relnatts;relnamespace=2200;relowner=10;reltuples=-1;relpersistence='p';relkind='v';relhasrules=1;relispopulated=1;relreplident='n'"}},
	"pg_catalog.pg_attribute": {"pg_catalog.attributes a JOIN pg_catalog.types t ON t.oid = a.atttypid", []string{
		"attrelid=attrelid;attnum=attnum;attname=attname;atttypid=atttypid;attlen=typlen;attcollation=typcollation;attstattarget=-1;attcacheoff=-1;atttypmod=-1;attalign='i';attstorage='p';attcompression='';attidentity='';attgenerated='';attislocal=1"}},
	"pg_catalog.pg_type": {"pg_catalog.types", []string{
		"oid=oid;typname=typname;typlen=typlen;typtype=typtype;typcategory=typcategory;typelem=typelem;typarray=typarray;typcollation=typcollation;typnamespace=11;typowner=10;typisdefined=1;typdelim=',';typalign='i';typstorage='p';typtypmod=-1;typbyval=typlen BETWEEN 1 AND 8;typinput=CASE typcategory WHEN 'A' THEN 'array_in' ELSE typname || 'in' END;typoutput=CASE typcategory WHEN 'A' THEN 'array_out' ELSE typname || 'out' END"}},
	"pg_catalog.pg_description": {"pg_catalog.descriptions", []string{"objoid=objoid;objsubid=objsubid;description=description;classoid=1259"}},
	"pg_catalog.pg_views":       {"pg_catalog.classes", []string{"schemaname='public';viewname=relname;viewowner='seikan'"}},
	"pg_catalog.pg_namespace": {"", []string{
		"oid=11;nspname='pg_catalog';nspowner=10", "oid=2200;nspname='public';nspowner=10", "oid=13000;nspname='information_schema';nspowner=10"}},
	"pg_catalog.pg_database": {"", []string{
		"oid=5;datname={database};datdba=10;encoding=6;datlocprovider='c';datallowconn=1;datconnlimit=-1;dattablespace=1663;datcollate='C.UTF-8';datctype='C.UTF-8'"}},
	"pg_catalog.pg_tablespace":  {"", []string{"oid=1663;spcname='pg_default';spcowner=10"}},
	"pg_catalog.pg_am":          {"", []string{"oid=2;amname='heap';amtype='t'", "oid=403;amname='btree';amtype='i'"}},
	"pg_catalog.pg_collation":   {"", []string{"oid=100;collname='default';collnamespace=11;collowner=10;collprovider='d';collisdeterministic=1;collencoding=-1"}},
	"pg_catalog.pg_language":    {"", []string{"oid=14;lanname='sql';lanowner=10;lanpltrusted=1"}},
	"pg_catalog.pg_roles":       {"", []string{"oid=10;rolname='seikan';rolconnlimit=-1", "oid=16000;rolname={user};rolinherit=1;rolcanlogin=1;rolconnlimit=-1"}},
	"pg_catalog.pg_user":        {"", []string{"usesysid=16000;usename={user}"}},
	"pg_catalog.pg_stat_gssapi": {"", []string{"pid={pid}"}},
	"pg_catalog.pg_stat_ssl":    {"", []string{"pid={pid}"}},
	"pg_catalog.pg_settings":    {"json_each({settings})", []string{"name=\"key\";setting=value;context='user';vartype='string';source='default';category='Seikan';boot_val=value;reset_val=value"}},

	"information_schema.information_schema_catalog_name": {"", []string{"catalog_name={database}"}},
	"information_schema.schemata": {"", []string{
		"catalog_name={database};schema_name='public';schema_owner='seikan'", "catalog_name={database};schema_name='information_schema';schema_owner='seikan'",
		"catalog_name={database};schema_name='pg_catalog';schema_owner='seikan'"}},
	"information_schema.tables": {"pg_catalog.classes", []string{
		"table_catalog={database};table_schema='public';table_name=relname;table_type='VIEW';is_insertable_into='NO';is_typed='NO'"}},
	"information_schema.views": {"pg_catalog.classes", []string{
		"table_catalog={database};table_schema='public';table_name=relname;check_option='NONE';is_updatable='NO';is_insertable_into='NO';is_trigger_updatable='NO';is_trigger_deletable='NO';is_trigger_insertable_into='NO'"}},
	"information_schema.table_privileges": {"pg_catalog.classes", []string{
		"grantor='seikan';grantee={user};table_catalog={database};table_schema='public';table_name=relname;privilege_type='SELECT';is_grantable='NO';with_hierarchy='NO'"}},
	"information_schema.enabled_roles": {"", []string{"role_name={user}"}},
	"information_schema.columns": {viewColumnsFrom, []string{
		"table_catalog={database};table_schema='public';table_name=relname;column_name=attname;ordinal_position=attnum;is_nullable='YES';data_type=formatted;" +
			"character_octet_length=CASE typname WHEN 'text' THEN 1073741824 END;numeric_precision=CASE typname WHEN 'int8' THEN 64 WHEN 'float8' THEN 53 END;numeric_precision_radix=CASE WHEN typcategory = 'N' THEN 2 END;" +
			"numeric_scale=CASE typname WHEN 'int8' THEN 0 END;datetime_precision=CASE typname WHEN 'timestamptz' THEN 3 WHEN 'date' THEN 0 END;" +
			"udt_catalog={database};udt_schema='pg_catalog';udt_name=typname;dtd_identifier=attnum;is_self_referencing='NO';is_identity='NO';identity_cycle='NO';is_generated='NEVER';is_updatable='NO'"}},
}

// catalogTable writes a table of the catalog as a query for those columns that the statement mentions.
func (w *writer) catalogTable(name string) {
	c, ok := contents[name]
	if !ok {
		c.set = []string{""}
	}
	w.put("(")
	for i, set := range c.set {
		if i > 0 {
			w.put(" UNION ALL ")
		}
		values := map[string]string{}
		for v := range strings.SplitSeq(set, ";") {
			col, value, _ := strings.Cut(v, "=")
			values[col] = value
		}
		w.put("SELECT ")
		first := true
		for _, col := range catalog().columns[name] {
			if !w.mentions(col.name) {
				continue
			}
			if !first {
				w.put(", ")
			}
			first = false
			value, ok := values[col.name]
			if !ok {
				value = "NULL"
				if col.typ == "bool" || col.typ.isInteger() {
					value = "0"
				}
			}
			w.template(&node{}, value)
			w.put(" AS ", identifier(col.name))
		}
		if first {
			w.put("1")
		}
		if c.from != "" {
			w.put(" FROM ")
			w.template(&node{}, c.from)
		}
	}
	if !ok {
		w.put(" WHERE 0")
	}
	w.put(")")
}

// mentions reports whether the statement has this name, or a *.
func (w *writer) mentions(name string) bool {
	if w.names == nil {
		w.names = map[string]bool{}
		for i, t := range w.tokens {
			w.names[t.text] = true
			if t.is("*") && i > 0 && !w.tokens[i-1].is("(") { // not count(*)
				w.everything = true
			}
		}
	}
	return w.everything || w.names[name]
}
