//go:build cdc

package cli_test

import (
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"
)

func TestP13ASavedChangeCopiesOnlyItsTableAgain(t *testing.T) {
	h := newHunt(t)
	source := newPostgres(t, "change_from", `CREATE TABLE people (id int PRIMARY KEY, pin int NOT NULL, city text NOT NULL);
INSERT INTO people VALUES (1, 1234, 'Oslo'), (2, 5678, 'Lyon');
CREATE TABLE notes (id int PRIMARY KEY, note text); INSERT INTO notes VALUES (1, 'copied')`)
	target := newPostgres(t, "change_to", "SELECT 1")
	h.startNode()
	save := func(transforms string, flags ...string) {
		h.file("crm.conf", fmt.Sprintf(`env { job.name = crm, job.mode = STREAMING, checkpoint.interval = 100 }
source { Postgres-CDC { %s, table-names = ["public.people", "public.notes"], slot.name = %s } }
transform { %s }
sink { Jdbc { %s, generate_sink_sql = true } }`,
			source.options, source.name, transforms, strings.Replace(target.options, "base-url", "url", 1)))
		h.output(0, append([]string{"job", "save", "crm.conf"}, flags...)...)
	}
	has := func(query, want string) {
		t.Helper()
		wait.Equal(t, query, func() string {
			if got := target.value(query); got != want {
				return fmt.Sprintf("got %q, want %q", got, want)
			}
			return ""
		})
	}
	const people = "SELECT coalesce(string_agg(p::text, ' ' ORDER BY id), '') FROM people p"
	const notes = "SELECT coalesce(string_agg(note, ' ' ORDER BY id), '') FROM notes"
	save("", "--trigger", "continuous")
	has("SELECT count(*)::text FROM pg_tables WHERE tablename IN ('people', 'notes')", "2")
	has(people, "(1,1234,Oslo) (2,5678,Lyon)")
	has(notes, "copied")
	source.exec("INSERT INTO notes VALUES (2, 'logged')") // the first copy is in a checkpoint once this arrives
	has(notes, "copied logged")
	target.exec("UPDATE notes SET note = 'untouched' WHERE id = 1")

	save(`Sql { table_match_regex = ".*people", query = "select id, 'masked' as pin from people where id > 1" }`,
		"--delete", "rows:public.people", "--delete", "column:public.people.city")
	has(people, "(2,masked)")
	source.exec("INSERT INTO notes VALUES (3, 'later')")
	has(notes, "untouched logged later")
}
