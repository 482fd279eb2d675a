package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	peopleWithMail = "CREATE TABLE people (id INTEGER PRIMARY KEY, email TEXT); INSERT INTO people VALUES (1, 'one@example.com')"
	clearMails     = "SELECT count(*) FROM people WHERE email LIKE '%@%'"
	wouldExpose    = `masks \S*email in the target`
)

func TestACopyThatForgetsItsMaskIsRefused(t *testing.T) {
	h := newHunt(t)
	h.execute("in.db", peopleWithMail)
	h.file("people.csv", "id,email\n1,one@example.com\n")
	copyTo := func(target string, flags ...string) []string {
		return append([]string{"copy", "sqlite:in.db/people", target}, flags...)
	}
	const table = "sqlite:out.db/people"

	h.output(0, copyTo(table)...)
	h.output(0, copyTo(table, "--mask", "email")...)
	h.says(1, wouldExpose+"(?s).*--yes", copyTo(table)...)
	h.says(1, wouldExpose, copyTo(table, "--replace")...)
	h.says(1, wouldExpose, "copy", "sqlite:in.db", "sqlite:out.db")
	h.says(1, wouldExpose, copyTo(table, "--query", "select id, email from people", "--key", "id")...)
	h.expect("out.db", clearMails, "0")
	h.output(0, copyTo("sqlite:other.db/people")...)
	h.output(0, copyTo(table, "--yes")...)
	h.output(0, copyTo(table)...)

	h.output(0, copyTo(table, "--mask", "email")...)
	h.execute("out.db", "DELETE FROM people")
	h.output(0, copyTo(table)...)
	h.output(0, copyTo(table)...)

	h.output(0, "copy", "people.csv", "masked.csv", "--mask", "email")
	h.output(0, "copy", "people.csv", "clear.csv")
	h.output(0, "copy", "people.csv", "clear.csv", "--replace")
	h.says(1, wouldExpose, "copy", "people.csv", "masked.csv", "--replace")
	if err := os.Remove(filepath.Join(h.dir, "masked.csv")); err != nil {
		t.Fatal(err)
	}
	h.output(0, "copy", "people.csv", "masked.csv", "--replace")

	h.output(0, "copy", "people.csv", "folder/", "--mask", "email")
	h.says(1, wouldExpose, "copy", "people.csv", "folder/")
}

func TestOnlyANewJobIsRefusedForTheMasksOfAnother(t *testing.T) {
	h := newHunt(t)
	h.execute("in.db", peopleWithMail)
	h.execute("second.db", "CREATE TABLE people (id INTEGER PRIMARY KEY, email TEXT); INSERT INTO people VALUES (2, 'none')")
	if err := os.Symlink("out.db", filepath.Join(h.dir, "link.db")); err != nil {
		t.Fatal(err)
	}
	job := func(name, source, target, transform string) string {
		h.file(name+".conf", fmt.Sprintf(`env { job.name = %s }
source { Jdbc { url = "jdbc:sqlite:%[2]s/%[3]s", table_path = people } }
transform { %[5]s }
sink { Jdbc { url = "jdbc:sqlite:%[2]s/%[4]s", table = people, generate_sink_sql = true } }`, name, h.dir, source, target, transform))
		return name + ".conf"
	}
	const mask, reported = "Mask { columns { email = hash } }", "another job masks this column"
	isSilent := func(args ...string) {
		t.Helper()
		if out := h.output(0, args...); strings.Contains(out, reported) {
			t.Errorf("%v:\n%s", args, out)
		}
	}
	old, masked := job("old", "in.db", "out.db", ""), job("masked", "in.db", "out.db", mask)
	isSilent("run", old)
	isSilent("run", masked)

	isSilent("run", job("omits", "in.db", "out.db", "Filter { include_fields = [id] }"))
	isSilent("run", job("also", "in.db", "out.db", mask))
	isSilent("run", job("second", "second.db", "out.db", ""))
	plain := job("plain", "in.db", "link.db", "")
	h.says(1, wouldExpose+".*--restart", "run", plain)
	h.says(1, wouldExpose, "run", plain)
	h.expect("out.db", clearMails, "0")

	h.says(0, reported, "run", old, "--strict")
	isSilent("run", masked)
	isSilent("run", plain, "--restart")
	isSilent("run", plain)
	isSilent("run", masked)
	isSilent("run", job("masked", "in.db", "out.db", ""))
}

func TestComputedColumnsDoNotOverwriteMaskedValues(t *testing.T) {
	h := newHunt(t)
	h.execute("in.db", peopleWithMail)
	run := func(name, columns, transform string) []string {
		h.file(name+".conf", fmt.Sprintf(`env { job.name = %s }
source { Jdbc { url = "jdbc:sqlite:%[2]s/in.db", table_path = people, plugin_output = a } }
transform { Sql { query = "select id, %[3]s from dual", plugin_input = a, plugin_output = b }
  %[4]s, plugin_input = b, plugin_output = c } }
sink { Jdbc { url = "jdbc:sqlite:%[2]s/out.db", table = people, generate_sink_sql = true, plugin_input = c } }`, name, h.dir, columns, transform))
		return []string{"run", name + ".conf"}
	}
	const computed, all = "lower(email) as email, upper(email) as contact", `Sql { query = "select * from dual"`
	h.output(0, run("masked", computed, "Mask { columns { email = hash, contact = hash }")...)

	h.says(1, wouldExpose, run("same", "lower(email) as email", all)...)
	h.says(1, `masks \S*contact in the target`, run("renamed", "trim(email) as contact", all)...)
	h.output(0, run("constant", "'none' as email", all)...)
	h.output(0, run("encrypted", "email", `FieldEncrypt { fields = [email], key = "base64:MDEyMzQ1Njc4OWFiY2RlZg=="`)...)
	h.expect("out.db", clearMails+" OR contact LIKE '%@%'", "0")
}

func TestATableKeepsItsMasksForOtherInstallations(t *testing.T) {
	h := newHunt(t)
	h.execute("in.db", peopleWithMail)
	h.file("people.csv", "id,email\n1,one@example.com\n")
	elsewhere := func(source string, flags ...string) []string {
		h.env = []string{"SEIKAN_STATE_DIR=" + t.TempDir()}
		return append([]string{"copy", source, "sqlite:out.db/people", "--key", "id"}, flags...)
	}
	for _, source := range []string{"sqlite:in.db/people", "people.csv"} {
		h.output(0, elsewhere(source, "--mask", "email")...)
		h.output(0, elsewhere(source, "--mask", "email")...)
		h.says(1, wouldExpose, elsewhere(source)...)
		h.file("clear.conf", h.output(0, elsewhere(source, "--print", "--set", "job.name=other")...))
		h.env = []string{"SEIKAN_STATE_DIR=" + t.TempDir()}
		h.says(3, wouldExpose, "check", "clear.conf")
		h.expect("out.db", clearMails, "0")
		h.output(0, elsewhere(source, "--yes")...)
		h.output(0, elsewhere(source)...)
	}
}
