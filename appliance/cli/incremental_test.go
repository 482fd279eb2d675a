package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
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

func TestATableWithoutAKeyHidesNoTiesOfAnother(t *testing.T) {
	b := newBench(t)
	b.wantSQLite(`CREATE TABLE a (id int PRIMARY KEY, n int); CREATE TABLE b (id int, n int);
		INSERT INTO a VALUES (1, 1); INSERT INTO b VALUES (1, 1); SELECT 1`, "1")
	file := filepath.Join(b.dir, "ties.conf")
	text := fmt.Sprintf(`env { job.name = ties }
		source { Jdbc { url = %[1]q, table_list = [{table_path = a, incremental_column = n}, {table_path = b, incremental_column = n}] } }
		sink { Jdbc { url = %[1]q, generate_sink_sql = true, database = main, table = "out_${table_name}" } }`, "jdbc:sqlite:"+b.dir+"/shop.db")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	b.run("run", file).check(t, 0, nil, nil)
	b.wantSQLite("INSERT INTO a VALUES (2, 1); SELECT 1", "1")
	b.run("run", file).check(t, 0, nil, nil)
	b.wantSQLite("SELECT group_concat(id) FROM out_a", "1,2")
	b.wantSQLite("SELECT group_concat(id) FROM out_b", "1")
}
