package postgres

import (
	"github.com/jackc/pgx/v5/pgtype"

	"seikan/db/query/pgsql"
	"seikan/engine/foundation/lazyregexp"
)

// kind is a type of PostgreSQL. The zero kind is not known yet.
type kind struct {
	name string
	oid  uint32
	size int16 // in bytes, -1: it varies
}

// kinds are the types of results and parameters, by name. Values of those that clients don't know are text to them.
var kinds = map[pgsql.Type]kind{
	"bool": {"bool", pgtype.BoolOID, 1}, "int2": {"int2", pgtype.Int2OID, 2}, "int4": {"int4", pgtype.Int4OID, 4}, "int8": {"int8", pgtype.Int8OID, 8},
	"float4": {"float4", pgtype.Float4OID, 4}, "float8": {"float8", pgtype.Float8OID, 8}, "numeric": {"numeric", pgtype.NumericOID, -1},
	"text": {"text", pgtype.TextOID, -1}, "varchar": {"varchar", pgtype.VarcharOID, -1}, "name": {"name", pgtype.NameOID, 64}, "char": {"char", pgtype.QCharOID, 1},
	"bytea": {"bytea", pgtype.ByteaOID, -1}, "uuid": {"uuid", pgtype.UUIDOID, 16}, "json": {"json", pgtype.JSONOID, -1}, "jsonb": {"jsonb", pgtype.JSONBOID, -1},
	"timestamptz": {"timestamptz", pgtype.TimestamptzOID, 8}, "timestamp": {"timestamp", pgtype.TimestampOID, 8}, "date": {"date", pgtype.DateOID, 4},
	"time": {"time", pgtype.TimeOID, 8}, "interval": {"interval", pgtype.IntervalOID, 16},
	"oid": {"oid", pgtype.OIDOID, 4}, "xid": {"xid", pgtype.XIDOID, 4},
	"regproc": {"regproc", 24, 4}, "regclass": {"regclass", 2205, 4}, "regtype": {"regtype", 2206, 4}, "regnamespace": {"regnamespace", 4089, 4}, "regrole": {"regrole", 4096, 4},
	"text[]": {"text[]", pgtype.TextArrayOID, -1}, "varchar[]": {"varchar[]", pgtype.VarcharArrayOID, -1}, "name[]": {"name[]", pgtype.NameArrayOID, -1},
	"char[]": {"char[]", pgtype.QCharArrayOID, -1}, "bool[]": {"bool[]", pgtype.BoolArrayOID, -1}, "oid[]": {"oid[]", pgtype.OIDArrayOID, -1},
	"int2[]": {"int2[]", pgtype.Int2ArrayOID, -1}, "int4[]": {"int4[]", pgtype.Int4ArrayOID, -1}, "int8[]": {"int8[]", pgtype.Int8ArrayOID, -1},
	"float4[]": {"float4[]", pgtype.Float4ArrayOID, -1}, "float8[]": {"float8[]", pgtype.Float8ArrayOID, -1},
	"timestamptz[]": {"timestamptz[]", pgtype.TimestamptzArrayOID, -1}, "date[]": {"date[]", pgtype.DateArrayOID, -1},
}

// kindOf returns a type by its name: none if that is empty, text if it is unknown.
func kindOf(name pgsql.Type) kind {
	if k, ok := kinds[name]; ok || name == "" {
		return k
	}
	return kinds["text"]
}

// names are the names of kinds, by OID.
var names = func() map[uint32]pgsql.Type {
	out := map[uint32]pgsql.Type{}
	for name, k := range kinds {
		out[k.oid] = name
	}
	return out
}()

// sqliteKinds are those of query.Column.
var sqliteKinds = map[string]pgsql.Type{"text": "text", "integer": "int8", "real": "float8", "blob": "bytea"}

// instant is how times are stored: in UTC.
var instant = lazyregexp.New(`^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3}$`)

// guess returns the type of a column whose first rows are known.
func guess(rows [][]any, column int) kind {
	var seen pgsql.Type
	for _, row := range rows {
		var now pgsql.Type
		switch v := row[column].(type) {
		case nil:
			continue
		case int64:
			now = "int8"
		case float64:
			now = "float8"
		case []byte:
			now = "bytea"
		case string:
			now = "text"
			if instant.MatchString(v) {
				now = "timestamptz"
			}
		}
		switch {
		case seen == "" || seen == now:
			seen = now
		case (seen == "int8" && now == "float8") || (seen == "float8" && now == "int8"):
			seen = "float8"
		default:
			return kinds["text"]
		}
	}
	if seen == "" {
		seen = "text"
	}
	return kinds[seen]
}
