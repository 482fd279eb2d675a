package main

import "testing"

func TestCoverageCountsTheStatementsOfTheProduct(t *testing.T) {
	got, err := coverageTable(`mode: set
seikan/db/a.go:1.1,2.2 3 1
seikan/db/b.go:1.1,2.2 1 0
seikan/web/a.go:1.1,2.2 4 0
seikan/db/dbtest/a.go:1.1,2.2 9 1
seikan/appliance/testbed/wait/a.go:1.1,2.2 9 1
`)
	const want = `covered  statements  package
  75.0%           4  db
   0.0%           4  web
  37.5%           8  total
`
	if err != nil || got != want {
		t.Errorf("the table is\n%s(error %v), want\n%s", got, err, want)
	}
	if _, err := coverageTable("mode: set\nseikan/db/a.go:1.1,2.2 3\n"); err == nil {
		t.Error("a line without a count is accepted")
	}
}
