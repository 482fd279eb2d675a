package mysql

import (
	"fmt"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// starrocksDialect is for StarRocks, which began as a copy of Doris.
type starrocksDialect struct{ dorisDialect }

// DeclareKey implements dialect.KeyDeclarer. All columns of a primary key have 128 bytes together.
func (d starrocksDialect) DeclareKey(c record.Column, from string) (string, error) {
	switch c.Type.Kind {
	case record.Float, record.Double, record.Decimal, record.Bytes:
		return "", fmt.Errorf("column %s: StarRocks has no keys of type %s; name other columns in primary_keys", c.Name, c.Type)
	case record.String:
		return d.dorisDialect.DeclareKey(c, from)
	}
	return d.Declare(c, false)
}

// Shape implements dialect.TableShaper. The server chooses the number of buckets.
func (d starrocksDialect) Shape(t dialect.NewTable) []string {
	return []string{d.Keyed(t, "PRIMARY KEY")}
}
