package mysql

import (
	"context"
	"database/sql"
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
)

// Widen implements dialect.Widener. It repeats the rest of the column's definition, such as AUTO_INCREMENT, which MODIFY would remove.
func (d server) Widen(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo, column, typ string) ([]string, error) {
	table, create := d.Table(info.Schema.Path), ""
	if err := dialect.Texts(ctx, conn, d, "SHOW CREATE TABLE "+table, nil, func(row []string) { create = row[1] }); err != nil {
		return nil, err
	}
	body, _ := sqltext.Scan(create, sqltext.MySQL).Group()
	for _, item := range body.Split() {
		if len(item) < 2 || item[0].Text != d.Quote(column) {
			continue
		}
		i := 2
		for item.At(i).Text == "(" || item.At(i).Is("UNSIGNED", "ZEROFILL") {
			i = item.Next(i)
		}
		rest := create[item[i-1].End:item[len(item)-1].End]
		if value := item.At(item.Find("DEFAULT") + 1).Text; strings.HasSuffix(typ, "TEXT") && strings.HasPrefix(value, "'") { // which must be an expression
			rest = strings.Replace(rest, "DEFAULT "+value, "DEFAULT ("+value+")", 1)
		}
		return []string{"ALTER TABLE " + table + " MODIFY COLUMN " + d.Quote(column) + " " + typ + rest}, nil
	}
	return nil, fmt.Errorf("its definition was not found; change the type to %s yourself", typ)
}
