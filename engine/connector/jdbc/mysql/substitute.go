package mysql

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"github.com/go-sql-driver/mysql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// substitute returns a type of every server that holds all values of one that only some have, or "".
func substitute(c record.Column) string {
	switch typ := parseType(c.Source); {
	case typ.kind == "geomcollection":
		return "geometrycollection"
	case typ.kind == "vector" && c.Type.Kind == record.Bytes:
		return "blob"
	case c.Type.Kind != record.String:
	case typ.kind == "uuid":
		return "char(36)"
	case typ.kind == "inet4":
		return "varchar(15)"
	case typ.kind == "inet6":
		return "varchar(45)"
	case typ.kind == "decimal" && typ.scale > maxScale:
		return fmt.Sprintf("varchar(%d)", typ.precision+3) // with sign, leading zero and point
	}
	return ""
}

// Substitute implements dialect.TypeSubstituter. The server checks the types of a statement when it prepares it.
func (d server) Substitute(ctx context.Context, conn *sql.Conn, path record.TablePath, c record.Column) (record.Column, error) {
	other := substitute(c)
	if other == "" {
		return c, nil
	}
	probe := "CREATE TABLE " + d.Table(path) + " (c " + c.Source + ")"
	stmt, err := conn.PrepareContext(ctx, probe)
	if err == nil {
		return c, stmt.Close()
	}
	var e *mysql.MySQLError
	if !errors.As(err, &e) {
		return c, dialect.Failed(d, err, probe)
	}
	if slices.Contains([]uint16{1064, 1425, 4161}, e.Number) { // syntax, scale, unknown type; CREATE TABLE will report any other error
		c.Source = other
	}
	return c, nil
}
