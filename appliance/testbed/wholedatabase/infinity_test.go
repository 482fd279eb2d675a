//go:build databases

package wholedatabase

import (
	"fmt"
	"testing"
)

func TestASqlTransformRejectsOnlyTheInfinityThatItComputesWith(t *testing.T) {
	t.Parallel()
	d := newDatabase(t, "postgres", `CREATE TABLE a (id int, due date, price numeric(5,2)); CREATE TABLE b (LIKE a);
		INSERT INTO a VALUES (1, 'infinity', 'NaN'), (2, '2024-01-01', 1); INSERT INTO b TABLE a`)
	run := func(code int, query string) string {
		return seikan(t, t.TempDir(), code, "run", jobFile(t, fmt.Sprintf(`env { job.retry.times = 0 }
source { Jdbc { %[1]s, table_list = [{ table_path = a }, { table_path = b }] } }
transform { Sql { query = %[2]q } }
sink { Jdbc { %[1]s, generate_sink_sql = true, table = "${table_name}_copy", schema_save_mode = RECREATE_SCHEMA, out_of_range = "NULL" } }`,
			d.jdbc(), query)))
	}
	run(0, "select id + 1 as id, due, price from dual where id > 0")
	d.expect("SELECT id, count(due) + count(price) FROM b_copy GROUP BY id ORDER BY id", "2 0, 3 2")
	run(0, "select id, year(due) as y from dual where id > 1")
	d.expect("SELECT id, y FROM b_copy", "2 2024")
	for _, query := range []string{
		"select id from dual where price > 0",
		"select id, year(due) as y from dual where id > 0",
		"select id, p from dual lateral view explode(array(price + 1)) as p",
	} {
		contains(t, run(1, query), "an expression cannot use infinity")
	}
}
