package sqltext

import (
	"strings"
	"testing"
)

func TestFirstTable(t *testing.T) {
	t.Parallel()
	for query, want := range map[string]string{
		"select 1":                               "",
		"select * from":                          "",
		"select * from (values (1)) v":           "",
		`select count(*) from only shop."a.b" t`: "shop/a.b",
		"select extract(day from d), a is distinct from b from north":                 "north",
		"select (select 1 from south) from (select * from north) n":                   "north",
		"(select 1 from north) union (select 2 from south)":                           "north",
		"select 1 from (north join south using (id))":                                 "north",
		"select 1 from shop..[Order Details]":                                         "shop//Order Details",
		"with a (x) as (select 1 from north), b as (select x from a) select x from b": "north",
	} {
		if got := strings.Join(FirstTable(Scan(query, PostgreSQL)), "/"); got != want {
			t.Errorf("first table of %s: got %q, want %q", query, got, want)
		}
	}
}
