//go:build databases

package wholedatabase

import (
	"fmt"
	"strings"
	"testing"
)

func TestATriggerThatSetsAWrittenColumnFailsAStrictJob(t *testing.T) {
	t.Parallel()
	const inMySQL = `CREATE TRIGGER %[1]s_set BEFORE INSERT ON prices FOR EACH ROW SET @old = NEW.price, NEW.%[1]s = 1`
	for kind, trigger := range map[string]string{
		"postgres": `CREATE FUNCTION %[1]s_set() RETURNS trigger LANGUAGE plpgsql AS
			'BEGIN IF NEW.price = 5 THEN NEW.%[1]s := 1; END IF; UPDATE audit SET price = NEW.price; RETURN NEW; END';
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
			lacksAll(t, strings.ToLower(seikan(t, t.TempDir(), 0, "run", job, "--strict")), "has triggers")
			d.run(fmt.Sprintf(trigger, "price"))
			out := seikan(t, t.TempDir(), 1, "run", job, "--strict")
			contains(t, out, "trigger price_set")
			lacksAll(t, out, "stamp_set")
		})
	}
}
