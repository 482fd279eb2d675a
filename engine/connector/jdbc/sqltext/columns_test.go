package sqltext

import "testing"

func TestOnlyColumnsAreReplaced(t *testing.T) {
	for _, c := range []struct {
		flavor     Flavor
		text, want string
	}{
		{PostgreSQL, `CHECK (((text)::text <> 'text'::text))`, `CHECK ((("new")::text <> 'text'::text))`},
		{PostgreSQL, `CONSTRAINT "text" UNIQUE ("text", id)`, `CONSTRAINT "text" UNIQUE ("new", id)`},
		{PostgreSQL, ` USING btree (text(id), id text) WHERE (text IS NULL)`, ` USING btree (text(id), id text) WHERE ("new" IS NULL)`},
		{PostgreSQL, `(at > '2024-01-01'::timestamp with time zone)`, `(at > '2024-01-01'::timestamp with time zone)`},
		{MySQL, "UNIQUE KEY `text` (`text`(9),`id`)", "UNIQUE KEY `text` (`new`(9),`id`)"},
		{MySQL, "CHECK (cast(`zone` as text) <> 'zone')", "CHECK (cast(`new` as text) <> 'zone')"},
		{SQLite, `CHECK (CAST([zone] AS text) <> 'zone' AND text > 1)`, `CHECK (CAST("new" AS text) <> 'zone' AND "new" > 1)`},
	} {
		got := ReplaceColumns(c.text, c.flavor, func(name string) string {
			if name == "text" || name == "zone" {
				return "new"
			}
			return name
		})
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.text, got, c.want)
		}
	}
}
