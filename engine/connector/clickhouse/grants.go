package clickhouse

import (
	"context"
	"strings"

	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
)

var _ warehouse.Granter = (*server)(nil)

// MissingGrants implements warehouse.Granter. Servers before 24.12 cannot tell.
func (s *server) MissingGrants(ctx context.Context, sink *warehouse.Sink, plan savemode.Plan) ([]string, error) {
	var missing []string
	for _, alternatives := range s.privilegesFor(sink, plan) {
		granted, err := s.hasAny(ctx, sink.Path, alternatives)
		if err != nil {
			return nil, err
		}
		if !granted {
			missing = append(missing, alternatives[0])
		}
	}
	if missing == nil {
		return nil, nil
	}
	user, err := s.Query(ctx, "SELECT currentUser()")
	if err != nil || len(user) == 0 {
		return nil, err
	}
	return []string{"GRANT " + strings.Join(missing, ", ") + " ON " + s.table(sink.Path) + " TO " + s.Quote(user[0][0])}, nil
}

// privilegesFor returns, for each step of a load, the privileges of which the user needs one.
func (s *server) privilegesFor(sink *warehouse.Sink, plan savemode.Plan) [][]string {
	insert := []string{"INSERT"}
	if sink.Stored != nil {
		if first := sink.Stored.Find(sink.Input.Columns[0].Name); first != nil { // the grant may name columns
			insert = append(insert, "INSERT("+s.Quote(first.Name)+")")
		}
	}
	steps := [][]string{insert}
	if plan.Creates() {
		steps = append(steps, []string{"CREATE TABLE"})
	}
	if plan.Schema == savemode.RecreateTarget {
		steps = append(steps, []string{"DROP TABLE"})
	}
	if plan.Data == savemode.DeleteRows && sink.Stored != nil && storageOf(sink.Stored).path == sink.Path {
		steps = append(steps, []string{"TRUNCATE", "DROP TABLE"}) // a switch drops the old table
	}
	return steps
}

// hasAny reports whether the user may have one of some privileges for a table.
func (s *server) hasAny(ctx context.Context, path record.TablePath, privileges []string) (bool, error) {
	for _, privilege := range privileges {
		granted, err := s.number(ctx, "CHECK GRANT "+privilege+" ON "+s.table(path))
		if err != nil && codeOf(err) != codeSyntax {
			return false, err
		}
		if err != nil || granted != 0 {
			return true, nil
		}
	}
	return false, nil
}
