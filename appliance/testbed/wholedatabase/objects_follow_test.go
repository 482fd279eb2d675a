//go:build cdc

package wholedatabase

import (
	"syscall"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// TestTheCutoverCreatesTheObjectsThatTheSourceHasByThen changes partitions, functions and views while the copy follows.
func TestTheCutoverCreatesTheObjectsThatTheSourceHasByThen(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	source := films(newDatabase(t, "postgres", ""))
	target := newDatabase(t, "postgres", "")
	state := t.TempDir()
	args := []string{"copy", source.url, target.url, "--follow"}
	follow(t, state, args, syscall.SIGINT, func() {
		target.expect("SELECT count(*) FROM pg_views WHERE schemaname = 'public'", "0")
		target.expect("SELECT count(*) FROM pg_trigger WHERE NOT tgisinternal", "0")
		source.run(`CREATE TABLE payment_2025 PARTITION OF payment FOR VALUES
  FROM ('2025-01-01 00:00+00') TO ('2026-01-01 00:00+00');
CREATE INDEX recent ON payment_2025 (amount); INSERT INTO payment (film, paid, amount) VALUES (2, '2025-02-01', 5);
UPDATE payment SET paid = '2025-03-01' WHERE id = 2; UPDATE film SET title = 'Ran' WHERE id = 2`)
		target.arrives("SELECT id FROM payment WHERE paid > '2025-01-02' ORDER BY id", "2, 5")
		target.arrives("SELECT title FROM film WHERE id = 2", "Ran")
	})
	source.run(`CREATE TABLE payment_later PARTITION OF payment DEFAULT;
  INSERT INTO payment (film, paid) VALUES (1, '2030-01-01');
CREATE OR REPLACE FUNCTION first_year() RETURNS year LANGUAGE sql AS 'SELECT 1950::year';
DROP INDEX film_label; DROP FUNCTION label; DROP MATERIALIZED VIEW later; CREATE VIEW recent_films AS SELECT id FROM film;
REFRESH MATERIALIZED VIEW sales`)
	seikan(t, state, 0, append(args, "--cutover", "--strict")...)
	target.expectDefinitionsOf(source)
	target.expect(filmRows, source.run(filmRows))
}
