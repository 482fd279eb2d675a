package cli_test

import (
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/jobgen"
	"seikan/engine/plugin"
)

const clients = `CREATE TABLE users (id INTEGER PRIMARY KEY, email TEXT UNIQUE, phone TEXT, changed INT);
	CREATE TABLE log (email TEXT, changed INT);
	CREATE TABLE plans (id INTEGER PRIMARY KEY, name TEXT);
	INSERT INTO users VALUES (1, 'a@private', 'private1111', 1), (2, 'b@private', NULL, 2);
	INSERT INTO log VALUES ('a@private', 1);
	INSERT INTO plans VALUES (1, 'free');
	SELECT count(*) FROM users`

// showsNothingPrivate fails if the output of a command has a value that is masked.
func showsNothingPrivate(t *testing.T, r result) result {
	t.Helper()
	if strings.Contains(r.out+r.err, "private") || strings.Contains(r.out+r.err, "01067") {
		t.Errorf("a masked value is shown:\n%s%s", r.out, r.err)
	}
	return r
}

func TestCopyMasksColumns(t *testing.T) {
	b := newBench(t)
	b.wantSQLite(clients, "2")
	from, to := "sqlite:"+b.dir+"/shop.db", "sqlite:"+b.dir+"/new.db"
	b.run("copy", from, to, "--mask", "users.emial").check(t, 2, nil, []string{"no column has this name; did you mean users.email?"})
	b.run("copy", from, to, "--mask", "id=null").check(t, 2, nil, []string{"its only mask is hash"})
	b.run("copy", from, to, "--mask", "id=stars").check(t, 2, nil, []string{"expected null, hash or keep_last:N"})

	args := []string{"copy", from, to, "--mask", "email", "--mask", "users.phone=keep_last:4"}
	showsNothingPrivate(t, b.run(args...)).check(t, 0, nil, nil)
	b.wantSQLite("ATTACH '"+b.dir+`/new.db' AS new;
		SELECT length(email) || phone FROM new.users JOIN new.log USING (email)`, "64****1111")
	b.run("verify", b.file("job.conf", b.run(append(args, "--print")...).out)).check(t, 0, []string{"no differences"}, nil)

	showsNothingPrivate(t, b.run("copy", from+"/users", "-", "--mask", "users.email=null", "--mask", "phone=keep_last:2")).
		check(t, 0, []string{"1,,****11,1"}, nil)
	people := b.file("people.csv", "zip,n\n01067,1\n80331,2\n")
	showsNothingPrivate(t, b.run("copy", people, "-", "--mask", "people.zip=keep_last:1")).check(t, 0, []string{"****7,1"}, nil)
	torn := b.file("torn.csv", "name,n\n"+strings.Repeat("private,1\n", 9)+"private,\"private\"private,3\n")
	showsNothingPrivate(t, b.run("copy", torn, to+"/torn", "--mask", "name"))
}

func TestAnIncrementalCopyContinues(t *testing.T) {
	b := newBench(t)
	b.wantSQLite(clients, "2")
	from, to := "sqlite:"+b.dir+"/shop.db", "sqlite:"+b.dir+"/new.db"
	for reason, args := range map[string][]string{
		"omit --replace":             {from, to, "--replace"},
		"omit --follow":              {from, to, "--follow"},
		"a single file":              {from + "/users", b.dir + "/users.csv"},
		"discovery_mode=new":         {b.file("a.csv", "changed\n1\n"), to + "/a"},
		"no column has this name":    {from + "/plans", to + "/plans"},
		"plans has no cursor column": {from, b.dir + "/out/"},
		"both masked and the cursor": {from, to, "--mask", "users.changed"},
	} {
		b.run(append([]string{"copy", "--incremental", "changed"}, args...)...).check(t, 2, nil, []string{reason})
	}

	copyAll := func() {
		b.run("copy", from, to, "--incremental", "changed").
			check(t, 0, nil, []string{"in full, because they have no cursor column: plans"})
		b.run("copy", from+"/users", to+"/single", "--incremental", "changed").check(t, 0, nil, nil)
	}
	copyAll()
	b.wantSQLite(`UPDATE users SET phone = 'unseen' WHERE id = 1; UPDATE users SET phone = 'new', changed = 3 WHERE id = 2;
		INSERT INTO log VALUES ('b', 2); UPDATE plans SET name = 'paid'; SELECT 1`, "1")
	copyAll()
	b.wantSQLite("ATTACH '"+b.dir+`/new.db' AS new; SELECT (SELECT group_concat(phone) FROM new.users) || ' ' ||
		(SELECT group_concat(phone) FROM new.single) || ' ' || (SELECT group_concat(changed) FROM new.log) || ' ' ||
		(SELECT group_concat(name) FROM new.plans)`, "private1111,new private1111,new 1,2 paid")
}

func TestADraftHasTheChoicesOfEachTable(t *testing.T) {
	b := newBench(t)
	b.wantSQLite(clients, "2")
	draft := func(columns map[string]jobgen.TableChoice) (string, error) {
		var places []jobgen.Endpoint
		for _, file := range []string{"shop.db", "new.db"} {
			options := conf.ObjectOf("url", "jdbc:sqlite:"+b.dir+"/"+file)
			place, err := jobgen.NamedEndpoint("", plugin.FindSpec("source", "Jdbc"), options, "")
			if err != nil {
				t.Fatal(err)
			}
			places = append(places, place)
		}
		g := jobgen.Guided{Name: "draft", Tables: []string{"users", "log", "plans"}, Columns: columns}
		return g.Text(t.Context(), places[0], places[1])
	}
	for reason, columns := range map[string]map[string]jobgen.TableChoice{
		"table user is not among":  {"user": {Exclude: []string{"phone"}}},
		"did you mean phone?":      {"users": {Rename: map[string]string{"phome": "tel"}}},
		"that no other column has": {"users": {Rename: map[string]string{"phone": "email"}}},
		"cannot be left out":       {"users": {Include: []string{"phone"}}},
		"row filter":               {"users": {Where: "id >"}},
	} {
		if _, err := draft(columns); err == nil || !strings.Contains(err.Error(), reason) {
			t.Errorf("got %v, want an error with %q", err, reason)
		}
	}

	text, err := draft(map[string]jobgen.TableChoice{
		"users": {Exclude: []string{"email"}, Rename: map[string]string{"phone": "tel$1"},
			Masks: map[string]string{"phone": "keep_last:2"}},
		"plans": {Where: "name <> 'free'", Types: map[string]string{"id": "string"}},
		"log":   {Key: []string{"email"}, Cursor: "changed"},
	})
	if err != nil {
		t.Fatal(err)
	}
	job := b.file("job.conf", text)
	b.run("run", job).check(t, 0, nil, nil)
	b.wantSQLite(`UPDATE log SET changed = 5; INSERT INTO log VALUES ('old', 0);
		INSERT INTO plans VALUES (2, 'paid'); SELECT 1`, "1")
	b.run("run", job).check(t, 0, nil, nil)
	b.wantSQLite("ATTACH '"+b.dir+`/new.db' AS new;
		SELECT (SELECT group_concat(name) FROM pragma_table_info('users', 'new')) || ' ' ||
		(SELECT max("tel$1") FROM new.users) || ' ' || (SELECT group_concat(quote(id)) FROM new.plans) || ' ' ||
		(SELECT group_concat(changed) FROM new.log)`, "id,tel$1,changed ****11 '2' 5")
}
