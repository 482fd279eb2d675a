package source

import (
	"context"
	"database/sql"
	"slices"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

var _ cdc.Cascader = (*Capture)(nil)

// Cascading returns the tables of MySQL whose rows a foreign key deletes or updates. The binary log may not have those
// changes.
func (c *Capture) Cascading(ctx context.Context) (tables []string, err error) {
	d, ok := c.dialect.(dialect.Definer)
	if !ok || !c.config.Target.Product.MySQLProtocol() {
		return nil, nil
	}
	paths := make([]record.TablePath, len(c.tables))
	for i, t := range c.tables {
		paths[i] = t.path
	}
	err = (&Connection{c.config}).Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		defined, err := d.Define(ctx, conn, paths, false)
		if err != nil {
			return err
		}
		for i, t := range defined.Tables {
			if slices.ContainsFunc(t.ForeignKeys, dialect.ForeignKey.Acts) {
				tables = append(tables, c.tables[i].schema.Table())
			}
		}
		return nil
	})
	return tables, err
}
