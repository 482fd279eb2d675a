// Package pgbinary converts between Arrow columns and the binary format of PostgreSQL, in which the server sends results
// and reads COPY. It has no connection.
package pgbinary

import "seikan/engine/record"

// Object IDs of types, as in pg_type.dat.
const (
	boolOID        = 16
	byteaOID       = 17
	charOID        = 18 // "char", one byte
	nameOID        = 19
	int8OID        = 20
	int2OID        = 21
	int4OID        = 23
	textOID        = 25
	oidOID         = 26
	jsonOID        = 114
	xmlOID         = 142
	float4OID      = 700
	float8OID      = 701
	moneyOID       = 790
	bpcharOID      = 1042
	varcharOID     = 1043
	dateOID        = 1082
	timeOID        = 1083
	timestampOID   = 1114
	timestamptzOID = 1184
	timetzOID      = 1266
	numericOID     = 1700
	uuidOID        = 2950
	jsonbOID       = 3802
)

// elements has the element type of each array type.
var elements = map[uint32]uint32{
	1000: boolOID, 1001: byteaOID, 1002: charOID, 1003: nameOID, 1016: int8OID, 1005: int2OID, 1007: int4OID, 1009: textOID, 1028: oidOID,
	199: jsonOID, 143: xmlOID, 1021: float4OID, 1022: float8OID, 791: moneyOID, 1014: bpcharOID, 1015: varcharOID, 1182: dateOID,
	1183: timeOID, 1115: timestampOID, 1185: timestamptzOID, 1270: timetzOID, 1231: numericOID, 2951: uuidOID, 3807: jsonbOID,
}

// A numeric column without precision gets these.
const (
	widePrecision = 38
	wideScale     = 18
)

// TypeOf returns the type of a column, and whether its values are known in binary format. Others are a STRING, in text format.
func TypeOf(oid uint32, modifier int32) (t record.Type, binary bool) {
	switch oid {
	case boolOID:
		return record.Of(record.Boolean), true
	case int2OID:
		return record.Of(record.SmallInt), true
	case int4OID:
		return record.Of(record.Int), true
	case int8OID, oidOID:
		return record.Of(record.BigInt), true
	case float4OID:
		return record.Of(record.Float), true
	case float8OID:
		return record.Of(record.Double), true
	case moneyOID:
		return record.DecimalOf(30, 2), true
	case numericOID:
		return numericType(modifier), true
	case byteaOID:
		return record.Of(record.Bytes), true
	case dateOID:
		return record.Of(record.Date), true
	case timeOID, timetzOID:
		return record.Of(record.Time), true
	case timestampOID:
		return record.Of(record.Timestamp), true
	case timestamptzOID:
		return record.Of(record.TimestampTZ), true
	case textOID, varcharOID, bpcharOID, nameOID, charOID, xmlOID, jsonOID, jsonbOID, uuidOID:
		return record.Of(record.String), true
	}
	if elem, ok := elements[oid]; ok {
		e, _ := TypeOf(elem, modifier)
		return record.ArrayOf(e), true
	}
	return record.Of(record.String), false
}

func numericType(modifier int32) record.Type {
	if modifier < 4 {
		return record.DecimalOf(widePrecision, wideScale)
	}
	modifier -= 4
	precision, scale := int(modifier>>16), int(modifier&0x7ff)
	if scale >= 1024 { // a negative scale: digits before the point that are always 0
		precision, scale = precision+2048-scale, 0
	}
	precision = max(precision, scale)
	if precision > widePrecision {
		return record.DecimalOf(widePrecision, min(scale, wideScale))
	}
	return record.DecimalOf(precision, scale)
}
