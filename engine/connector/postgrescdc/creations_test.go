package postgrescdc

import "testing"

func TestOnlyASchemaWithRoomForASelectedTableTakesNewOnes(t *testing.T) {
	const named = `(shop\.(public\.)?)?(users|orders)`
	for _, c := range []struct {
		selection
		schema string
		want   bool
	}{
		{selection{pattern: ".*"}, "public", true},
		{selection{pattern: ".*"}, "", true},
		{selection{pattern: ".*", excluded: `.*\.tmp_.*`}, "public", true},
		{selection{pattern: ".*", excluded: `.*\d.*`}, "public", true},
		{selection{pattern: ".*", excluded: `.*[A-Z].*`}, "public", true},
		{selection{pattern: ".*", excluded: `.*\.stage\.[^.]+`}, "stage", false},
		{selection{pattern: ".*", excluded: `shop\.stage\..*`}, "stage", false},
		{selection{pattern: ".*", schemas: []string{"public"}}, "stage", false},
		{selection{pattern: `shop\.public\..*`}, "stage", false},
		{selection{pattern: `.*\.users`}, "tenant", true},
		{selection{pattern: named}, "public", false},
		{selection{pattern: named}, "", false},
		{selection{pattern: `shop\.public\.(users|later)`}, "public", true},
		{selection{pattern: `shop\.public\.users\d?`}, "public", true},
	} {
		if got := c.takesNewTables("shop", c.schema, []string{"shop.public.users", "shop.public.orders"}); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
