package cli_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestAQueryOnFilesFiltersBeforeTheMasks(t *testing.T) {
	h := newHunt(t)
	h.file("users.csv", "id,email,pay,born,tags\n1,MARKER@shop,900,1990-01-02,MARKER;a\n2,MARKER@test,1000,2001-03-04,b\n3,MARKER3@shop,,,a\n")
	h.file("events.jsonl", `{"id":1,"user":{"email":"MARKER@shop","name":"Ann","pay":900}}
{"id":2,"user":{"email":"MARKER@test","name":"Bot","pay":1000}}
`)
	h.output(0, "copy", "users.csv", "sqlite:out.db/plain", "--mask", "email")
	hash := h.query("out.db", "SELECT email FROM plain WHERE id = 1")
	for i, c := range []struct{ file, masks, query, read, want string }{
		{"users.csv", "email", "select * from users where email not like '%@test'", "id", "1,3"},
		{"users.csv", "email", "select upper(email) as u from users having users.email like '______@shop';", "u", strings.ToUpper(hash)},
		{"users.csv", "email", "select concat(email, id) as email from users where id = 1", "email", hash + "1"},
		{"users.csv", "email=null", "select id, email from users where email like '%@shop'", "id || ifnull(email, '-')", "1-,3-"},
		{"users.csv", "pay born", "select id, pay from users where pay > 950 and pay like '1%' and year(born) > 2000", "id || length(pay)", "264"},
		{"users.csv", "pay", "select id from users where pay is null", "id", "3"},
		{"users.csv", "contact p", "select email as contact, pay as p from users where pay < 950", "contact", hash},
		{"users.csv", "tags", "select email as tags from users where id = 1", "tags", hash},
		{"users.csv", "tags", "select id, tag from users lateral view explode(split(tags, ';')) as tag where tag <> 'a'",
			"id || length(tag)", "164,264"},
		{"events.jsonl", "user.email", "", "user_name || (user_email = '" + hash + "')", "Ann1,Bot0"},
		{"events.jsonl", "user_email user_pay=keep_last:1", "", "user_pay", "****0,****0"},
		{"events.jsonl", "email", "select user.email, user.name from events where user.email like '%@shop'", "email", hash},
		{"events.jsonl", "user.email", "select upper(user.email) as u from events where user.pay > 950", "length(u)", "64"},
		{"events.jsonl", "user.email=keep_last:6", "select id, concat('x', left(user.email, 6)) as u from events", "u IS NULL", "1,1"},
	} {
		table := fmt.Sprint("t", i)
		args := []string{"copy", c.file, "sqlite:out.db/" + table, "--replace", "--strict", "--query", c.query}
		for mask := range strings.FieldsSeq(c.masks) {
			args = append(args, "--mask", mask)
		}
		if out := h.output(0, args...); strings.Contains(out, "unmasked") || strings.Contains(out, "no input") {
			t.Errorf("%q warns without a reason:\n%s", args, out)
		}
		if got := h.query("out.db", "SELECT ifnull(group_concat("+c.read+"), '') FROM "+table); got != c.want {
			t.Errorf("%q: %s is %q, want %q", args, c.read, got, c.want)
		}
	}
	h.says(2, "would stay inside column user", "copy", "events.jsonl", "out.jsonl", "--mask", "user.email")
	h.says(2, "did you mean user_email", "copy", "events.jsonl", "out.csv", "--mask", "user_emial")
	h.output(0, "copy", "events.jsonl", "out.jsonl", "--mask", "user.email", "--query", "select id, user.email, user.name from events")
	h.searchFiles("local", "out.jsonl")
}

func TestP15AMaskedCopyNeverReplacesItsSourceFile(t *testing.T) {
	h := newHunt(t)
	h.file("users.csv", "id,email\n1,ann@shop\n")
	h.says(2, "is a source of this copy", "copy", "users.csv", "users.csv", "--replace", "--mask", "email")
	h.says(2, "is a source of this copy", "copy", "*.csv", "users.csv", "--replace", "--query", "select id from users")
	h.output(0, "copy", "users.csv", "users.csv", "--replace")
	h.says(0, "ann@shop", "copy", "users.csv", "-")
}
