package postgres

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/jackc/pgx/v5/pgproto3"

	"seikan/db/query"
	"seikan/db/query/pgsql"
)

// parse translates a text. Errors have their position in it. params are the types that the client has declared.
func (c *session) parse(text string, params []uint32) ([]pgsql.Statement, error) {
	if !utf8.ValidString(text) {
		return nil, &failure{code: "22021", message: "The query is not valid UTF-8."}
	}
	about := c.about
	about.Settings = c.settings.values
	about.Zone = c.settings.zone
	for _, oid := range params {
		about.Params = append(about.Params, names[oid])
	}
	statements, err := pgsql.Parse(text, about)
	if err != nil {
		if c.srv.cfg.Queries != nil {
			c.srv.cfg.Queries.Reject(query.Query{SQL: text, Dialect: query.Postgres, By: c.asker()}, err)
		}
		return nil, c.at(err, text, func(offset int) int { return offset })
	}
	return statements, nil
}

// simple answers a text with any number of statements. The first error ends it.
func (c *session) simple(text string) error {
	c.drop("") // like the unnamed statement of PostgreSQL
	statements, err := c.parse(text, nil)
	if err != nil {
		return err
	}
	if len(statements) == 0 {
		c.out.Send(&pgproto3.EmptyQueryResponse{})
	}
	zone := c.settings.zone
	for i := range statements {
		end := len(text)
		if i+1 < len(statements) {
			end = statements[i+1].Start
		}
		if err := c.answer(&prepared{Statement: statements[i], text: text[:end], zone: zone}); err != nil {
			return err
		}
	}
	return nil
}

// answer answers a statement of the simple protocol.
func (c *session) answer(p *prepared) error {
	r, err := c.open(p, nil)
	if err != nil {
		return err
	}
	defer r.close()
	if p.Kind == pgsql.Copy {
		return c.copyOut(r)
	}
	if r.fields != nil {
		c.out.Send(describe(r.fields, nil))
	}
	_, err = c.send(r, nil, 0)
	return err
}

// followZone translates a query again if the session's time zone has changed.
func (c *session) followZone(p *prepared) error {
	if p.SQL == "" || p.zone == c.settings.zone {
		return nil
	}
	statements, err := c.parse(strings.Repeat(" ", p.Start)+p.text[p.Start:], p.params) // the spaces keep the positions of errors
	if err != nil {
		return err
	}
	p.Statement = statements[0]
	p.zone = c.settings.zone
	return nil
}

// open begins to answer a statement. The result must be closed.
func (c *session) open(p *prepared, args []any) (*result, error) {
	if len(args) < len(p.Params) {
		return nil, &failure{code: "42P02", message: "There is no parameter $1.", hint: "Only prepared statements have parameters."}
	}
	if c.status == failed && p.Kind == pgsql.Other && p.Tag == "ROLLBACK" { // to a savepoint
		c.status = begun
	}
	if c.status == failed && p.Kind != pgsql.Rollback && p.Kind != pgsql.Commit {
		return nil, &failure{code: "25P02", message: "An earlier statement of this transaction has failed. End it with ROLLBACK."}
	}
	if err := c.followZone(p); err != nil {
		return nil, err
	}
	r := &result{session: c, tag: p.Tag, of: p}
	switch p.Kind {
	case pgsql.Select, pgsql.Copy:
		return c.query(p, args)
	case pgsql.Show:
		return r, c.show(r, p.Name)
	case pgsql.Declare:
		return r, c.declare(p, args)
	case pgsql.Fetch:
		return r, c.fetch(r, p)
	case pgsql.CloseCursor:
		if p.Name == "" {
			c.closePortals()
		} else if c.portals[p.Name] == nil {
			return nil, unknownPortal(p.Name)
		}
		c.closePortal(p.Name)
	case pgsql.Set:
		if err := c.settings.set(p.Name, p.Value); err != nil {
			return nil, err
		}
		c.settings.tell(c.out, p.Name)
	case pgsql.Reset:
		c.settings.reset(p.Name)
		c.settings.report(c.out)
	case pgsql.Begin:
		c.status = begun
	case pgsql.Commit, pgsql.Rollback:
		if c.status == failed {
			r.tag = "ROLLBACK"
		}
		c.status = idle
		c.closePortals()
	case pgsql.Discard:
		c.settings.reset("")
		c.settings.report(c.out)
		c.closePortals()
		clear(c.statements)
	case pgsql.Deallocate:
		if p.Name == "" {
			clear(c.statements)
		} else if !c.drop(p.Name) {
			return nil, unknownStatement(p.Name)
		}
	case pgsql.Other:
	}
	return r, nil
}

// show answers SHOW.
func (c *session) show(r *result, name string) error {
	name = strings.ToLower(strings.TrimSpace(name))
	if name == "all" {
		r.fields = []field{{"name", kinds["text"]}, {"setting", kinds["text"]}, {"description", kinds["text"]}}
		for _, known := range slices.Sorted(maps.Keys(c.settings.values)) {
			r.ahead = append(r.ahead, []any{known, c.settings.values[known], ""})
		}
		return nil
	}
	value, ok := c.settings.values[name]
	if !ok {
		return &failure{code: "42704", message: fmt.Sprintf("There is no setting %q.", name)}
	}
	r.fields = []field{{name: spelled(name), kind: kinds["text"]}}
	r.ahead = [][]any{{value}}
	return nil
}

// query runs a query.
func (c *session) query(p *prepared, args []any) (*result, error) {
	if c.srv.cfg.Queries == nil {
		return nil, &failure{code: "57P03", message: "This node cannot open its history. Its log has the reason."}
	}
	who, err := c.srv.cfg.Accounts.CheckToken(c.ctx, c.token)
	if err == nil {
		err = mayQuery(who)
	}
	if err != nil {
		return nil, err
	}
	c.seesRows = c.srv.cfg.SeesAllRows != nil && c.srv.cfg.SeesAllRows(c.ctx, who.Caller())
	for _, other := range c.portals { // each running query has its share of the user's
		if other.result != nil {
			other.result.keep()
		}
	}
	r := newResult(c, p)
	defer c.running(r.cancel)()
	r.rows, err = c.srv.cfg.Queries.Query(r.ctx, query.Query{SQL: p.SQL, Args: args, Text: p.written(), Dialect: query.Postgres, Limits: query.Limits{Time: c.settings.limit}, By: c.asker()})
	if err == nil {
		err = r.describe(p)
	}
	if err != nil {
		err = r.explain(err)
		r.close()
		return nil, err
	}
	return r, nil
}

// explain returns an error of a query with its position in the client's text.
func (r *result) explain(err error) error {
	if r.ctx.Err() != nil { // the gateway's time limit has its own context
		return &failure{code: "57014", message: "The query was canceled."}
	}
	return r.session.at(err, r.of.text, r.of.Position)
}
