package cli_test

import (
	"testing"

	"seikan/appliance/testbed/seeds"
)

func TestAQueryPassesOnDatesInTheTypeOfItsTarget(t *testing.T) {
	seeds.Variation(t)
	b := newBench(t)
	in := b.file("in.csv", "id,day\n1,Jun 12 1998\n")
	db := "sqlite:" + b.dir + "/a.db/"
	b.run("copy", in, db+"older", "--all-text").check(t, 0, nil, nil)
	for _, c := range []struct{ target, query, want string }{
		{db + "all", "select * from t where id > 0", "1,1998-06-12\n"},
		{db + "renamed", "select id, day as since from t", "1,1998-06-12\n"},
		{b.dir + "/lake/", "select id, day from t", "1,1998-06-12\n"},
		{db + "older", "select id, day from t", "1,Jun 12 1998\n"},
		{db + "computed", "select id, upper(day) as day from t", "1,JUN 12 1998\n"},
	} {
		args := []string{"copy", in, c.target, "--query", c.query, "--yes"}
		if c.target == b.dir+"/lake/" {
			args = append(args, "--format", "parquet")
		}
		b.run(args...).check(t, 0, nil, nil)
		b.run(args...).check(t, 0, nil, nil)
		b.run("copy", c.target, "-").check(t, 0, []string{c.want + c.want}, nil)
	}
}
