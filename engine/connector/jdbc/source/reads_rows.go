package source

import (
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// ReadsRows reports whether the source is known to read a row that a statement deletes from a stored table. It considers the queries
// that name the table in their outermost FROM clause, and the tables and queries that use no other table.
func (s *Source) ReadsRows(ctx context.Context, stored record.TablePath, deletion sqltext.Deletion) (reads bool, err error) {
	err = s.WithConnection(ctx, func(conn *sql.Conn) error {
		for _, t := range s.tables {
			if reads || t.command != "" {
				continue
			}
			probes, err := s.probesOf(ctx, conn, t, stored, deletion)
			if err == nil {
				reads, err = s.anyHasRows(ctx, conn, probes)
			}
			if err != nil && !retry.IsPermanent(err) {
				return err
			}
		}
		return nil
	})
	return reads, err
}

// FromClauses returns what follows FROM in a query for all rows of each table, except for those that a command reads.
func (s *Source) FromClauses() (clauses []string) {
	for _, t := range s.tables {
		if t.command == "" {
			clauses = append(clauses, t.from)
		}
	}
	return clauses
}

func (s *Source) anyHasRows(ctx context.Context, conn *sql.Conn, subqueries []string) (found bool, _ error) {
	for _, subquery := range subqueries {
		err := dialect.Scan(ctx, conn, s.dialect, s.dialect.First("SELECT 1 FROM "+subquery+" probe", 1), func([]any) { found = true })
		if err != nil && !retry.IsPermanent(err) { // the condition may not fit into the query
			return false, err
		}
		if found {
			break
		}
	}
	return found, nil
}

// probesOf returns subqueries that have a row if t reads a deleted one. The result of t may have other values than the stored rows,
// so they have only its tables and its condition.
func (s *Source) probesOf(
	ctx context.Context, conn *sql.Conn, t *table, stored record.TablePath, deletion sqltext.Deletion,
) (probes []string, _ error) {
	text := "(SELECT * FROM " + s.dialect.Table(t.path) + ")"
	if t.hasOwnQuery {
		text = t.from
	}
	query, _ := sqltext.Scan(text, s.dialect.Traits().Flavor).Group()
	with, query := sqltext.WithClause(query)
	from, own := sqltext.Selection(query)
	condition := "1 = 1"
	if own != nil {
		condition = "(" + own.In(text) + ")"
	}
	for _, r := range sqltext.TableReferences(from) {
		if !strings.EqualFold(r.Table(), stored.Table) || r.IsDefinedIn(with) || onlyConsults(query, r) {
			continue
		}
		ids, err := tableIDs(ctx, conn, s.dialect, []record.TablePath{s.pathOf(r.Name), stored})
		if err != nil {
			return nil, err
		}
		if isOther := len(r.Name) > 1 && ids[0] != ids[1]; isOther {
			continue
		}
		deleted := deletion.Select(deletion.Alias+".*, 1 AS seikan_deleted", r.Name.In(text))
		probes = append(probes, "("+with.In(text)+" SELECT 1 AS one FROM "+r.Replace(text, from, deleted)+
			" WHERE "+condition+" AND "+r.Alias.Text+".seikan_deleted = 1)")
	}
	behind, err := s.tablesBehind(ctx, conn, t, true)
	if err == nil && len(behind) == 1 && s.dialect.SameName(behind[0].Table, stored.Table) {
		read := "(" + with.In(text) + " SELECT * FROM " + from.In(text) + " WHERE " + condition + ")"
		probes = append(probes, deletion.Select("1 AS one", read))
	}
	return probes, err
}

// onlyConsults reports whether a query returns nothing from a table, and needs no row of it, as one that looks for changed rows.
func onlyConsults(query sqltext.Tokens, r sqltext.TableReference) bool {
	selectsFromIt := func(item sqltext.Tokens) bool {
		isAlias := func(t sqltext.Token) bool { return strings.EqualFold(t.Name(), r.Alias.Name()) }
		return item.At(0).Is("*") || slices.ContainsFunc(item, isAlias)
	}
	return r.Optional && !slices.ContainsFunc(query[1:query.Find("FROM")].Split(), selectsFromIt)
}

// pathOf returns the table that the parts of a name in a statement mean.
func (s *Source) pathOf(name sqltext.Tokens) record.TablePath {
	plain := func(t sqltext.Token) string {
		if isQuoted := t.Name() != t.Text; isQuoted || s.dialect.Traits().Flavor != sqltext.PostgreSQL {
			return t.Name()
		}
		return strings.ToLower(t.Text)
	}
	return record.TablePath{Schema: plain(name.At(len(name) - 2)), Table: plain(name.At(len(name) - 1))}
}
