//go:build cdc

package differential

import (
	"math/rand/v2"
	"testing"

	"seikan/appliance/testbed/wait"
)

// PostgreSQL refuses the old values of these types with the code of a syntax error, and cannot read its own empty tsquery.
func TestAMirrorFollowsValuesThatTheServerCannotParse(t *testing.T) {
	t.Parallel()
	from := newServer(t, "postgres", "unparsed_s")
	to := newServer(t, "postgres", "unparsed_t")
	from.run(t, `CREATE TABLE roles (id int PRIMARY KEY, v text); INSERT INTO roles VALUES (1, 'a b');
		CREATE TABLE queries (id int PRIMARY KEY, v text); INSERT INTO queries VALUES (1, 'a b');
		CREATE DOMAIN query AS tsquery; CREATE TABLE lists (id int PRIMARY KEY, v query[])`)
	j := newStream(t, rand.New(rand.NewPCG(0, 0)), from, to, []string{"roles", "queries", "lists"}, true)
	j.catchUp()
	from.run(t, `INSERT INTO lists VALUES (1, '{a,""}')`)
	from.run(t, "ALTER TABLE roles ALTER v TYPE regrole USING 'pg_monitor'; ALTER TABLE queries ALTER v TYPE tsquery USING 'c'")
	wait.Equal(t, "the converted values arrive", func() string {
		got, _ := to.try("SELECT r.v::text || q.v::text || l.v::text FROM roles r, queries q, lists l") // the job may be altering them
		if got != `pg_monitor'c'{'a',""}`+"\n" {
			return "the target has " + got
		}
		return ""
	})
}
