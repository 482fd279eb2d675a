package cli_test

import (
	"testing"
)

func TestAnIncrementalJobFollowsItsMaskAndItsTarget(t *testing.T) {
	b := newBench(t)
	file := b.schemaJob("", "incremental_column = id", `Mask { columns { mail = "${how}" } }`, "")
	const rows = "SELECT group_concat(id || coalesce(mail, '-')) FROM out"
	b.wantSQLite("INSERT INTO users(id, mail) VALUES (2, 'b'); SELECT 1", "1")
	b.run("run", file, "-i", "how=keep_last:1").check(t, 0, nil, nil)
	b.run("run", file, "-i", "how=null", "--strict").check(t, 0, nil, nil)
	b.wantSQLite(rows, "1-,2-")
	b.wantSQLite("DROP TABLE out; SELECT 1", "1")
	b.run("run", file, "-i", "how=null", "--strict").check(t, 0, nil, nil)
	b.wantSQLite(rows, "1-,2-")

	b.wantSQLite("DELETE FROM users WHERE id = 1; SELECT 1", "1")
	b.run("run", file, "-i", "how=keep_last:1", "--strict").check(t, 1, nil, []string{"rows_extra"})
	b.wantSQLite("DELETE FROM out; SELECT 1", "1")
	b.run("run", file, "-i", "how=keep_last:1", "--strict").check(t, 0, nil, nil)
	b.wantSQLite("SELECT group_concat(id) FROM out", "2")
}

func TestTheSameIncrementalCopyContinuesAfterAFailure(t *testing.T) {
	for name, key := range map[string]string{"keyed": "PRIMARY KEY", "append-only": ""} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t)
			b.wantSQLite("CREATE TABLE a (id int "+key+", n int); INSERT INTO a VALUES (1, 1); SELECT 1", "1")
			args := []string{"copy", "sqlite:" + b.dir + "/shop.db/a", "sqlite:" + b.dir + "/shop.db/b", "--incremental", "n"}
			b.run(args...).check(t, 0, nil, nil)
			b.wantSQLite(`CREATE TRIGGER stop BEFORE INSERT ON b WHEN new.id = 2 BEGIN SELECT RAISE(ABORT, 'stop'); END;
				INSERT INTO a VALUES (2, 2); SELECT 1`, "1")
			b.run(args...).check(t, 1, nil, []string{"run the same command again"})
			b.wantSQLite("DROP TRIGGER stop; SELECT 1", "1")
			b.run(args...).check(t, 0, nil, nil)
			b.wantSQLite("SELECT group_concat(id) FROM b", "1,2")
		})
	}
}
