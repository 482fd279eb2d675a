//go:build cdc

package mysqlcdc

import (
	"context"
	"strings"
	"testing"

	"seikan/engine/connector/framework/cdc/cdctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

func TestAnExcludedColumnHasNoPartInRejectedRows(t *testing.T) {
	t.Parallel()
	s := newServer(t, "mariadb", "CREATE TABLE t (hidden_text text, id int PRIMARY KEY, hidden_time time NOT NULL, shown time)",
		"INSERT INTO t VALUES ('', 1, '01:00', NULL)")
	var rejected []string
	task := plugintest.Task(t, 1)
	task.Dirty = func(_ context.Context, row plugin.DirtyRow) error {
		rejected = append(rejected, string(row.Raw)+"; "+string(row.Cells.Text())+"; "+row.Err.Error())
		return nil
	}
	r := cdctest.StartTask(t, task, "MySQL-CDC", s.block(`table-names = [t], debezium { column.exclude.list = ".*hidden.*" }`))
	r.Rows(1)
	s.exec("INSERT INTO t VALUES ('secret', 2, '777:00', '30:00'), ('secret', 3, '777:00', NULL), ('secret', 4, '01:00', NULL)")
	same(t, "rows", r.Rows(1), "+I|3|∅", "+I|4|∅")
	all := strings.Join(rejected, "\n")
	if len(rejected) != 1 || !strings.Contains(all, "id = 2") || strings.Contains(all, "hidden") {
		t.Errorf("rejected rows:\n%s", all)
	}
}
