package schema

import (
	"context"
	"database/sql"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
)

// PlanEvolution is Evolve without the writes. It returns the definition with the added columns, and the statements.
func (s *Table) PlanEvolution(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo) (*dialect.TableInfo, []string, error) {
	return s.planEvolution(ctx, conn, info, true)
}

// Additions returns the statements of Evolve that add columns.
func (s *Table) Additions(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo) ([]string, error) {
	_, statements, err := s.planEvolution(ctx, conn, info, false)
	return statements, err
}

func (s *Table) planEvolution(
	ctx context.Context, conn *sql.Conn, info *dialect.TableInfo, widens bool,
) (_ *dialect.TableInfo, all []string, _ error) {
	known, err := s.collations(ctx, conn)
	if err != nil {
		return nil, nil, err
	}
	columns := slices.Clone(info.Schema.Columns)
	steps := s.steps(info)
	for i, c := range s.Input.Columns {
		isMissing := s.StoredColumn(info, i) == nil
		if !isMissing && !widens {
			continue
		}
		statements, err := s.evolution(ctx, conn, info, steps[i], known)
		if err != nil {
			return nil, nil, advice.Errorf("change column %s: %w", advice.Column(s.Columns[i]), err)
		}
		if isMissing && len(statements) > 0 {
			c.Name = s.Columns[i]
			c.Source = ""
			columns = append(columns, c)
		}
		all = append(all, statements...)
	}
	evolved := *info
	evolved.Schema = info.Schema.WithColumns(columns)
	return &evolved, all, nil
}
