//go:build databases

package wholedatabase

import (
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

func TestARepairDeletesARowWhoseKeyTheSourceCannotHave(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	source := newDatabase(t, "postgres", `CREATE TABLE texts (id int PRIMARY KEY); INSERT INTO texts VALUES (7), (8);
		CREATE TABLE wide (id int PRIMARY KEY); INSERT INTO wide VALUES (7);
		CREATE TABLE floats (id real PRIMARY KEY); INSERT INTO floats VALUES (1.5)`)
	for _, kind := range []string{"postgres", "mariadb", "sqlite"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			target := newDatabase(t, kind, `CREATE TABLE texts (id varchar(9) PRIMARY KEY); INSERT INTO texts VALUES ('7'), ('07'), ('x'), ('9');
				CREATE TABLE wide (id bigint PRIMARY KEY); INSERT INTO wide VALUES (7), (4294967303);
				CREATE TABLE floats (id double precision PRIMARY KEY); INSERT INTO floats VALUES (1.5), (1.50000000001)`)
			direct, _, _ := strings.Cut(target.url, "?")
			for table, want := range map[string]string{"texts": "7, 8", "wide": "7", "floats": "1.5"} {
				job := printedJob(t, "", source.url+"/"+table, direct+"/"+table, "--key", "id")
				seikan(t, t.TempDir(), 0, "verify", job, "--repair", "--yes")
				target.expect("SELECT id FROM "+table+" ORDER BY id", want)
			}
		})
	}
}
