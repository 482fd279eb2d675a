//go:build databases

package wholedatabase

import (
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

func TestATriggerThatSetsAWrittenColumnFailsAStrictJob(t *testing.T) {
	t.Parallel()
	const inMySQL = `CREATE TRIGGER %[1]s_set BEFORE INSERT ON prices FOR EACH ROW SET @old = NEW.price, NEW.%[1]s = 1`
	for kind, trigger := range map[string]string{
		"postgres": `CREATE FUNCTION %[1]s_set() RETURNS trigger LANGUAGE plpgsql AS
			'BEGIN IF NEW.price = 0 THEN RAISE division_by_zero; END IF; NEW.%[1]s := 1; UPDATE audit SET price = NEW.price; RETURN NEW; END';
			CREATE TRIGGER %[1]s_set BEFORE INSERT ON prices FOR EACH ROW EXECUTE FUNCTION %[1]s_set()`,
		"mysql":   inMySQL,
		"mariadb": inMySQL,
		"sqlite": `CREATE TRIGGER %[1]s_set AFTER INSERT ON prices
			BEGIN UPDATE audit SET price = NEW.price; UPDATE prices SET %[1]s = 1 WHERE price = NEW.price; END`,
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			d := newDatabase(t, kind, "CREATE TABLE prices (price int, stamp int); CREATE TABLE audit (price int); "+fmt.Sprintf(trigger, "stamp"))
			job := ownDatabaseJob(t, d, "SELECT 5 AS price", "data_save_mode = DROP_DATA")
			lacksAll(t, seikan(t, t.TempDir(), 0, "run", job, "--strict"), "stamp_set")
			d.run(fmt.Sprintf(trigger, "price"))
			out := seikan(t, t.TempDir(), 1, "run", job, "--strict")
			contains(t, out, "trigger price_set replaces the values of these columns: price")
			lacksAll(t, out, "stamp_set")
		})
	}
}

func TestATriggerThatMayKeepTheValuesPassesAStrictJob(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	const table = "CREATE TABLE prices (id int PRIMARY KEY, stamp timestamp); "
	source := newDatabase(t, "postgres", table+"INSERT INTO prices VALUES (1, '2020-01-01')")
	target := newDatabase(t, "postgres", table+`
		CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.stamp = now(); RETURN NEW; END';
		CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN IF NEW.stamp IS NULL THEN NEW.stamp = now(); END IF; RETURN NEW; END';
		CREATE TRIGGER touch BEFORE UPDATE ON prices FOR EACH ROW EXECUTE FUNCTION touch()`)
	copied := func(flags ...string) string {
		from, _, _ := strings.Cut(source.url, "?")
		to, _, _ := strings.Cut(target.url, "?")
		return seikan(t, t.TempDir(), 0, append([]string{"copy", from + "/prices", to + "/prices", "--strict", "--yes"}, flags...)...)
	}
	lacksAll(t, copied(), "trigger touch")
	contains(t, copied(), "trigger touch may change the values of these columns: stamp")
	lacksAll(t, copied("--replace"), "trigger touch")
	target.run("CREATE TRIGGER fill BEFORE INSERT ON prices FOR EACH ROW EXECUTE FUNCTION fill()")
	out := copied("--replace")
	contains(t, out, "trigger fill may change")
	contains(t, out, "add --no-triggers")
	lacksAll(t, copied("--no-triggers"), "may change")
	target.expect("SELECT id FROM prices WHERE stamp = '2020-01-01'", "1")
}
