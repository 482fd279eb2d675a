package plan

import (
	"testing"

	"seikan/engine/jobfile/conf"
)

func TestAHostedJobKnowsItsOwnInputByName(t *testing.T) {
	t.Parallel()
	lake := func(warehouse, database, table string) *conf.Node {
		return conf.ObjectOf("warehouse", warehouse, "database", database, "table", table)
	}
	oracle := conf.ObjectOf("base-url", "jdbc:oracle:thin:@db:1521:XE")
	jdbc := func(table string) *conf.Node {
		return conf.ObjectOf("url", "jdbc:oracle:thin:@db:1521:XE", "database", "XE", "table", table)
	}
	for name, c := range map[string]struct {
		source, sink *conf.Node
		same         bool
	}{
		"the same table":    {lake("file:///lake", "a", "t"), lake("/lake/", "a", "T"), true},
		"another warehouse": {lake("/lake", "a", "t"), lake("/lake2", "a", "t"), false},
		"another database":  {lake("/lake", "a", "t"), lake("/lake", "b", "t"), false},
		"a captured table":  {oracle, jdbc("SHOP.ORDERS"), true},
		"another schema":    {oracle, jdbc("COPY.ORDERS"), false},
		"a query":           {conf.ObjectOf("url", "u", "query", "select * from x"), conf.ObjectOf("url", "u", "table", "public.x"), true},
		"a parent folder":   {conf.ObjectOf("path", "/d/in"), conf.ObjectOf("path", "/d/"), true},
		"a sibling folder":  {conf.ObjectOf("path", "/d/in2"), conf.ObjectOf("path", "/d/in"), false},
	} {
		if got := namesInput(c.source, []string{"XE.SHOP.ORDERS"}, c.sink); got != c.same {
			t.Errorf("%s: %v", name, got)
		}
	}
}
