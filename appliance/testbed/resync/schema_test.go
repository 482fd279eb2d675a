//go:build cdc

package resync

import (
	"strings"
	"testing"
)

func TestSchemaChangesPassThroughTransforms(t *testing.T) {
	bothWays(t, func(j *job) {
		j.source.run("CREATE TABLE users (id int PRIMARY KEY, mail varchar(20), city varchar(9), gone int); INSERT INTO users VALUES (1, 'a', 'Faro', 0)")
		j.tables, j.options, j.sink = "users", "schema-changes.enabled = true, plugin_output = users", "plugin_input = renamed"
		const renamed = `plugin_input = users, plugin_output = loud }, FieldRename { prefix = "u_", plugin_input = loud, plugin_output = renamed }`
		j.transforms = `Sql { query = "select *, upper(mail) as loud from users", ` + renamed
		j.start()
		j.has("SELECT u_loud FROM users", "A")
		j.source.run("ALTER TABLE users ADD level int NOT NULL DEFAULT 3; INSERT INTO users VALUES (2, 'b', 'Oslo', 0, 4)")
		j.has("SELECT u_id, u_level FROM users ORDER BY 1", "1 3, 2 4")
		j.source.run("ALTER TABLE users RENAME COLUMN city TO town; ALTER TABLE users DROP gone; INSERT INTO users VALUES (3, 'c', 'Lyon', 5)")
		j.has("SELECT * FROM users ORDER BY 1", "1 a Faro A 3, 2 b Oslo B 4, 3 c Lyon C 5")

		j.source.run("ALTER TABLE users RENAME COLUMN mail TO address; INSERT INTO users VALUES (4, 'd', 'Rome', 6)")
		j.logs("Transform[0]-Sql cannot follow a schema change")
		<-j.ended
		j.transforms = `Sql { query = "select id, address as mail, town, level, upper(address) as loud from users", ` + renamed
		j.restart()
		j.has("SELECT * FROM users WHERE u_id > 2 ORDER BY 1", "3 c Lyon C 5, 4 d Rome D 6")
	})
}

func TestCheckNamesATransformThatCannotFollow(t *testing.T) {
	t.Parallel()
	j := newJob(t, "mysql", "postgres")
	j.source.run("CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b LIKE a")
	j.tables, j.options, j.transforms = "a b", "schema-changes.enabled = true", "TableMerge { table = merged }"
	if out := j.seikan("check", j.file()); !strings.Contains(out, "schema changes cannot pass Transform[0]-TableMerge") {
		t.Error(out)
	}
}
