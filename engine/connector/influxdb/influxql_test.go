package influxdb

import (
	"math"
	"strings"
	"testing"
)

func TestConditionsAreAddedToTheOuterQuery(t *testing.T) {
	for _, c := range []struct {
		query, want string
		divisible   bool
	}{
		{"select * from m;", "select * from m WHERE c", true},
		{"select a/2 from m Where a = ' limit ' or b =~ /;into'/ tz('UTC') -- where", "select a/2 from m WHERE ( a = ' limit ' or b =~ /;into'/ ) AND c tz('UTC')", true},
		{`select "where" from m group by *`, `select "where" from m WHERE c group by *`, true},
		{"select * from m limit 3", "select * from m WHERE c limit 3", false},
		{"select max(a) from (select a from m where a > 1)", "select max(a) from (select a from m where a > 1) WHERE c", false},
	} {
		s, ok := parseStatement(c.query)
		if got := strings.Join(strings.Fields(s.where("c")), " "); !ok || got != c.want || s.divisible != c.divisible {
			t.Errorf("%s: got %s, %+v", c.query, got, s)
		}
	}
}

func TestStatementsThatWriteAreRefused(t *testing.T) {
	for _, query := range []string{"", "/* select */ drop database d", "select * into b from a", "select * from a; delete from a"} {
		if _, ok := parseStatement(query); ok {
			t.Errorf("%q is accepted", query)
		}
	}
}

func TestRangesDoNotOverflow(t *testing.T) {
	for n := range 4 {
		if got := ranges("a", math.MinInt64, math.MaxInt64, int64(n+1)); len(got) != n+1 {
			t.Errorf("%d ranges: %q", n+1, got)
		}
	}
}

func TestAnIncompleteResultIsAnError(t *testing.T) {
	for _, body := range []string{"", "{}", "<html>", `{"results":[{"partial":true}]}`, `{"results":[{"series":[{"partial":true}]}]}`, `{"results":[{}]} {"results":[{"error":"x"}]}`} {
		if readChunks(strings.NewReader(body), func(series) error { return nil }) == nil {
			t.Errorf("%q is accepted", body)
		}
	}
}
