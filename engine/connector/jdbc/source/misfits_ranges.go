package source

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
)

// examiningSessions is the most sessions that examine one table.
const examiningSessions = 4

// findMisfits examines the tables. No row moves until that ends, so a single large table is examined by several sessions.
func (s *Source) findMisfits(ctx context.Context, conn *sql.Conn, d dialect.MisfitFinder, tables []dialect.ExaminedTable) ([]dialect.Misfit, error) {
	if len(s.tables) != 1 || len(tables) != 1 {
		return d.Misfits(ctx, conn, tables)
	}
	conditions, err := s.examinedRanges(ctx, conn, s.tables[0])
	if err != nil {
		return nil, err
	}
	if len(conditions) < 2 {
		return d.Misfits(ctx, conn, tables)
	}
	found := make([][]dialect.Misfit, len(conditions))
	examine := func(conn *sql.Conn, i int) (err error) {
		part := tables[0]
		part.Within = conditions[i]
		found[i], err = d.Misfits(ctx, conn, []dialect.ExaminedTable{part})
		return err
	}
	var others errgroup.Group
	examined := make([]bool, len(conditions))
	for i := 1; i < len(conditions); i++ {
		others.Go(func() error {
			db, other, err := connection.Open(ctx, s.dialect, s.config)
			if err != nil { // the server may limit connections, so conn takes the range
				return nil
			}
			examined[i] = true
			return errors.Join(examine(other, i), connection.Release(other, false), db.Close())
		})
	}
	if err := errors.Join(examine(conn, 0), others.Wait()); err != nil {
		return nil, err
	}
	for i := 1; i < len(conditions); i++ {
		if examined[i] {
			continue
		}
		if err := examine(conn, i); err != nil {
			return nil, err
		}
	}
	return mergeMisfits(tables[0], slices.Concat(found...)), nil
}

// examinedRanges returns conditions that divide a large table by its primary key, or fewer than two if that would gain nothing.
func (s *Source) examinedRanges(ctx context.Context, conn *sql.Conn, t *table) (conditions []string, _ error) {
	sessions := min(cmp.Or(s.config.Readers, examiningSessions), examiningSessions)
	key := t.info.Schema.PrimaryKey
	splitsByKey := key != nil && t.column != nil && t.column.name == key.Columns[0] && t.column.typ.Kind.Integer()
	if s.dialect.Abilities().Server == nil || sessions < 2 || !splitsByKey {
		return nil, nil
	}
	rows, _, err := s.dialect.Estimate(ctx, conn, t.path)
	if err != nil || rows <= leastRange {
		return nil, err
	}
	p := planner{dialect: s.dialect, conn: conn, table: t, column: "tmp." + s.dialect.Quote(t.column.name)}
	low, high, err := p.extent(ctx)
	_, lowIsInteger := low.(int64)
	_, highIsInteger := high.(int64)
	if err != nil || !lowIsInteger || !highIsInteger {
		return nil, err
	}
	all, err := p.even(low, high, sessions)
	for _, b := range all {
		var terms []string
		if b.From != nil {
			terms = append(terms, fmt.Sprintf("%s >= %d", p.column, b.From.v))
		}
		if b.To != nil {
			terms = append(terms, fmt.Sprintf("%s < %d", p.column, b.To.v))
		}
		conditions = append(conditions, strings.Join(terms, " AND "))
	}
	return conditions, err
}

// mergeMisfits returns one misfit for each column that has any in the ranges of a table. It is latent only if all are.
func mergeMisfits(t dialect.ExaminedTable, found []dialect.Misfit) (merged []dialect.Misfit) {
	for _, c := range t.Schema.Columns {
		first := slices.IndexFunc(found, func(m dialect.Misfit) bool { return m.Column == c.Name })
		if first < 0 {
			continue
		}
		misfit := found[first]
		misfit.Latent = !slices.ContainsFunc(found, func(m dialect.Misfit) bool { return m.Column == c.Name && !m.Latent })
		merged = append(merged, misfit)
	}
	return merged
}
