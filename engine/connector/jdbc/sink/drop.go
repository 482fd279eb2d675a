package sink

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Writes implements plugin.DataWriter.
func (s *sink) Writes(context.Context) plugin.Dataset {
	if s.own != nil {
		return plugin.Dataset{}
	}
	return s.c.Dataset(s.Dialect, s.Path)
}

// FindDrop implements plugin.Dropper.
func (s *sink) FindDrop(ctx context.Context, column string) (plugin.Drop, error) {
	if neverWritten := s.newMatch != nil; neverWritten || s.c.FileIsMissing(s.Dialect) {
		return plugin.Drop{}, nil
	}
	var info *dialect.TableInfo
	err := s.connected(ctx, func(conn *sql.Conn) (err error) {
		info, err = s.Dialect.Describe(ctx, conn, s.Path)
		return err
	})
	if err != nil || info == nil {
		return plugin.Drop{}, err
	}
	statements := []string{"DROP TABLE " + s.Dialect.Table(s.Path)}
	if column != "" {
		same := func(c record.Column) bool { return s.Dialect.SameName(c.Name, s.ColumnName(column)) }
		i := slices.IndexFunc(info.Schema.Columns, same)
		if i < 0 {
			return plugin.Drop{}, nil
		}
		name := info.Schema.Columns[i].Name
		statements = s.DropColumn(name)
		if key := info.Schema.PrimaryKey; key != nil && slices.Contains(key.Columns, name) { // the key would go with it
			return plugin.Drop{Statement: strings.Join(statements, "; ")}, retry.Permanent(fmt.Errorf("column %s is part of the primary key", name))
		}
	}
	return plugin.Drop{Statement: strings.Join(statements, "; "), Do: func(ctx context.Context) error {
		return s.connected(ctx, func(conn *sql.Conn) error {
			if column == "" {
				if err := s.checkDiscardable(ctx, conn, func() []*sink { return []*sink{s} }); err != nil {
					return err
				}
			}
			for _, statement := range statements {
				if err := s.execute(ctx, conn, statement); err != nil {
					return err
				}
			}
			return nil
		})
	}}, nil
}
