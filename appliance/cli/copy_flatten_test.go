package cli_test

import "testing"

func TestCopyGivesCollidingFieldsTheSameColumnsInAnyOrder(t *testing.T) {
	b := newBench(t)
	for _, row := range []string{`{"user":{"id":"a"},"user_id":1}`, `{"user_id":2,"user":{"id":"b"}}`, `{"user":{"id":"c"}}`} {
		b.run("copy", b.file("in.jsonl", row), "sqlite:"+b.dir+"/shop.db/t").check(t, 0, nil, nil)
	}
	b.wantSQLite("SELECT group_concat(quote(user_id) || user__dot__id) FROM t", "1a,2b,NULLc")
}

func TestCopyStopsAtTheAmbiguousColumnsOfEarlierReleases(t *testing.T) {
	b := newBench(t)
	table := "sqlite:" + b.dir + "/shop.db/t"
	b.run("copy", b.file("old.csv", "user_id,user_id_\n1,91\n"), table).check(t, 0, nil, nil)
	in := b.file("day.jsonl", `{"user":{"id":92},"user_id":2}`)
	const query = "select `user`.id as user_id_, user_id from `day`"
	b.run("copy", in, table, "--evolve").check(t, 1, nil, []string{"user_id or user_id_", "--query '" + query + "'"})
	b.run("copy", in, table, "--query", query).check(t, 0, nil, nil)
	b.wantSQLite("SELECT group_concat(user_id || ' ' || user_id_) FROM t", "1 91,2 92")
}

func TestCopyLetsATargetDecideOnCollidingFields(t *testing.T) {
	b := newBench(t)
	nested := b.file("a.jsonl", `{"user":{"id":3}}`)
	both := b.file("b.jsonl", `{"user":{"id":2},"user_id":1}`)
	table := "sqlite:" + b.dir + "/shop.db/t"
	b.run("copy", nested, table).check(t, 0, nil, nil)
	b.run("copy", both, table, "--evolve").check(t, 0, nil, []string{"which field has filled it"})

	for _, in := range []string{both, nested} {
		b.run("copy", in, b.dir+"/out/", "--format", "csv").check(t, 0, nil, nil)
	}
	b.run("copy", nested, b.dir+"/out/", "--format", "csv", "--print").check(t, 0, []string{"as user__dot__id"}, nil)
}
