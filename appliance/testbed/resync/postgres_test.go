//go:build cdc

package resync

import "testing"

// TestAMirrorOfPostgreSQL has values that only PostgreSQL can hold, and statements that its log does not have.
func TestAMirrorOfPostgreSQL(t *testing.T) {
	t.Parallel()
	j := newJob(t, "postgres", "postgres")
	const special = `'infinity', '-infinity', '24:00', '12:00+05:30', 'NaN', 1e-30, '[0:1][2:2]={{1},{2}}', '{"a b",NULL}'`
	j.source.run(`CREATE TABLE odd (id int PRIMARY KEY, a timestamptz, b date, c time, d timetz, e numeric(5,2), f numeric NOT NULL, g int[], h text[]);
INSERT INTO odd VALUES (1, ` + special + `);
CREATE TYPE mood AS ENUM ('sad'); CREATE TABLE prices (id int PRIMARY KEY, cents int, mood mood); INSERT INTO prices VALUES (1, 5, 'sad');
CREATE TABLE events (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE early PARTITION OF events FOR VALUES FROM (0) TO (10); INSERT INTO events VALUES (1);
CREATE TABLE swapped (id int PRIMARY KEY); INSERT INTO swapped VALUES (1)`)
	j.tables = "odd prices events swapped"
	j.env = "mirror = true"
	j.options = "schema-changes.enabled = true"
	j.start()
	const all = "SELECT * FROM odd ORDER BY id; SELECT * FROM prices ORDER BY id; SELECT * FROM events ORDER BY id; SELECT * FROM swapped ORDER BY id"
	j.equal(all)

	j.source.run(`INSERT INTO odd VALUES (2, ` + special + `); ALTER TABLE odd ALTER f DROP NOT NULL, ADD i numeric DEFAULT 0.10, ADD k int[] DEFAULT '{1}'; INSERT INTO odd (id) VALUES (3);
ALTER TABLE prices ALTER cents TYPE int USING cents * 100; ALTER TYPE mood RENAME VALUE 'sad' TO 'blue';
CREATE TABLE late (id int PRIMARY KEY); INSERT INTO late VALUES (11); ALTER TABLE events ATTACH PARTITION late DEFAULT; DROP TABLE early;
CREATE TABLE next (id int PRIMARY KEY, note text); INSERT INTO next VALUES (2, 'new'); BEGIN; DROP TABLE swapped; ALTER TABLE next RENAME TO swapped; COMMIT`)
	j.equal(all)
	j.equal("SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'odd'::regclass AND attnum > 0 ORDER BY attnum")

	j.kill()
	j.source.run("ALTER TABLE prices ADD n serial; TRUNCATE late; INSERT INTO swapped VALUES (3)")
	j.restart()
	j.equal(all)
	j.seikan("verify", j.file())
}
