package plan_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

func TestAMisspelledTableOfATransformIsAnError(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		listed    string
		continues bool
		meant     string // "" if the entry only warns
	}{
		{listed: "shop.user", meant: "shop.users"},
		{listed: "shop.Usres", meant: "shop.users"},
		{listed: "users", meant: "shop.users"},
		{listed: "shop.order1", meant: "shop.order_1"},
		{listed: "shop.user", continues: true},
		{listed: "shop.user shop.users"},
		{listed: "shop.orders_old"},
		{listed: "shop.order_12"},
		{listed: "shop.order_a"},
	} {
		entries := ""
		for table := range strings.FieldsSeq(c.listed) {
			entries += fmt.Sprintf("{ table_path = %q, query = \"select * from dual where id > 0\" }\n", table)
		}
		text := `source { FakeSource { tables_configs = [
				{ schema { table = "shop.users", fields { id = int } } }, { schema { table = "shop.order_1", fields { id = int } } } ] } }
			transform { Sql { table_transform = [` + entries + `] } }
			sink { Console {} }`
		file, err := job.Parse("job.conf", []byte(text), job.Options{})
		if err != nil {
			t.Fatal(err)
		}
		p, err := plan.Build(t.Context(), file, plugin.Job{Log: slog.New(slog.DiscardHandler), KeepsTypes: c.continues})
		switch {
		case c.meant == "" && (err != nil || len(p.Warnings) != 1):
			t.Errorf("%+v: want a warning, got the error %v", c, err)
		case c.meant != "" && (err == nil || !strings.Contains(err.Error(), c.meant)):
			t.Errorf("%+v: the error is %v", c, err)
		}
	}
}
