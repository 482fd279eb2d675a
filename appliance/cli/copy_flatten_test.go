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
