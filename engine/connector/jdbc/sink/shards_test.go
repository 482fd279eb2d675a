//go:build databases

package sink

import (
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
)

func TestARowMovesBetweenShardsInSeparateCommits(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t, tableFor("t"))
	r := newReplica(t, db, false, "", "a=t", "b=t")
	r.must(r.apply("0 +I|1|0|a", "0 +I|2|0|b", "0 +I|3|0|c"))
	r.must(r.apply("1 +I|1|1|a", "1 +I|2|1|b"))
	r.must(r.apply("0 -D|1|0|a", "0 -D|2|0|b", "0 -D|3|0|c"))
	r.has("t", "1|1|a 2|1|b")
	r.must(r.apply("1 -D|1|1|a", "0 +I|2|0|b"))
	r.must(r.apply("1 -D|2|1|b"))
	r.has("t", "2|0|b")
	r.must(r.apply("0 -D|2|0|b"))
	r.has("t", "")
}
