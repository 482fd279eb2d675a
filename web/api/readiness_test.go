package api

import (
	"testing"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin/readiness"
	"seikan/engine/plugin/schemadrift"
)

func TestFindingsHaveStatementsAndNameNoOption(t *testing.T) {
	t.Parallel()
	english := consoleWording("")
	for help, want := range map[string]Finding{
		`GRANT SELECT ON "a"."b" TO "etl"`:                        {Statement: `GRANT SELECT ON "a"."b" TO "etl"`},
		"SET GLOBAL binlog_format = 'ROW'; open sessions keep it": {Statement: "SET GLOBAL binlog_format = 'ROW'", Advice: "open sessions keep it"},
		"an administrator can do so: CREATE PUBLICATION p":        {Statement: "CREATE PUBLICATION p", Advice: "an administrator can do so:"},
		"ALTER TABLE t ADD PRIMARY KEY (…)":                       {Advice: "ALTER TABLE t ADD PRIMARY KEY (…)"},
		schemadrift.Remedy:                                        {Advice: "review the change, and approve it"},
	} {
		want.Section = "source"
		want.Message = "it is wrong"
		p := conf.Diagnostic{Plugin: "source/Postgres-CDC", Help: help, Statement: want.Statement}.
			Saying("option %q of %s: %s", "username", "source Postgres-CDC", advice.New("it is wrong"))
		if got, _ := findingOf(p, nil, english); got != want {
			t.Errorf("%s: got %+v, want %+v", help, got, want)
		}
	}
	checks := []readiness.ServerCheck{{Code: "log_access", Statement: "ALTER ROLE etl REPLICATION"}}
	if got, ok := findingOf(conf.Diagnostic{Statement: "ALTER ROLE etl REPLICATION"}, checks, english); ok {
		t.Errorf("a check is repeated as %+v", got)
	}
}
