package migrate

import (
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/dialect"
)

func TestNoObjectGainsPrivileges(t *testing.T) {
	app, root := dialect.Role{Name: "app"}, dialect.Role{Name: "root", Admin: true}
	for name, c := range map[string]struct {
		owner, from, to dialect.Role
		tableOwner      string
		privileges      bool
		want            string // the attempts
	}{
		"one user":                   {app, app, app, "app", false, "plain"},
		"the user has another name":  {app, app, dialect.Role{Name: "new"}, "app", false, "plain"},
		"read by a superuser":        {app, root, app, "app", false, "plain"},
		"owned by a superuser":       {root, app, root, "app", false, "plain"},
		"written by a superuser":     {app, app, root, "app", false, ""},
		"a superuser of that name":   {app, app, dialect.Role{Name: "app", Admin: true}, "app", false, ""},
		"another role":               {dialect.Role{Name: "reader"}, app, app, "app", false, ""},
		"the tables were not its":    {app, app, app, "root", false, ""},
		"with its owner":             {app, root, root, "app", true, "owned"},
		"with its owner if possible": {app, app, app, "app", true, "owned plain"},
	} {
		table := dialect.DatabaseObject{Kind: dialect.TableObject, Access: dialect.Access{Owner: c.tableOwner}}
		p := objectPolicy{
			source:     &dialect.Objects{User: c.from, All: []dialect.DatabaseObject{table}},
			target:     &dialect.Objects{User: c.to},
			privileges: c.privileges,
		}
		o := &plannedObject{DatabaseObject: dialect.DatabaseObject{
			Table: dialect.Outside, RunsAs: &c.owner, Statements: []string{"plain"}, AsOwner: []string{"owned"},
		}}
		p.decide(o)
		var attempts []string
		for _, statements := range o.attempts {
			attempts = append(attempts, statements...)
		}
		if got := strings.Join(attempts, " "); got != c.want || (o.Omit != "") != (c.want == "") {
			t.Errorf("%s: got %q, omitted because %q; want %q", name, got, o.Omit, c.want)
		}
	}
}

func TestAPolicyForAMissingRoleKeepsItsTableClosed(t *testing.T) {
	target := &dialect.Objects{Roles: []string{"app"}}
	p := objectPolicy{source: &dialect.Objects{}, target: target, tables: make([]objectTable, 2)}
	sql := []string{"statement"}
	var objects []*plannedObject
	for _, o := range []dialect.DatabaseObject{
		{Kind: "policy", Name: "open", Statements: sql, Needs: []string{"policy tenant"}},
		{Kind: "policy", Name: "tenant", Statements: sql, Roles: []string{"gone"}},
		{Kind: "row-level security", Statements: sql},
		{Kind: "policy", Name: "open", Table: 1, Statements: sql, Needs: []string{"policy tenant"}},
		{Kind: "policy", Name: "tenant", Table: 1, Statements: sql, Roles: []string{"app"}},
	} {
		planned := &plannedObject{DatabaseObject: o, source: idOf(&o)}
		p.decide(planned)
		objects = append(objects, planned)
	}
	omitDependents(objects)
	for i, want := range []string{"it needs policy tenant", "the target has no role gone", "", "", ""} {
		if objects[i].Omit != want {
			t.Errorf("%s of table %d: got %q, want %q", objects[i].About(), objects[i].Table, objects[i].Omit, want)
		}
	}
}
