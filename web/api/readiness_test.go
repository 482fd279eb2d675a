package api

import (
	"testing"

	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin/readiness"
)

func TestFindingsHaveStatementsAndNameNoOption(t *testing.T) {
	t.Parallel()
	same := func(text string) string { return text }
	for help, want := range map[string]Finding{
		`GRANT SELECT ON "a"."b" TO "etl"`:                        {Statement: `GRANT SELECT ON "a"."b" TO "etl"`},
		"SET GLOBAL binlog_format = 'ROW'; open sessions keep it": {Statement: "SET GLOBAL binlog_format = 'ROW'", Advice: "open sessions keep it"},
		"an administrator can do so: CREATE PUBLICATION p":        {Statement: "CREATE PUBLICATION p", Advice: "an administrator can do so:"},
		"ALTER TABLE t ADD PRIMARY KEY (…)":                       {Advice: "ALTER TABLE t ADD PRIMARY KEY (…)"},
		"to keep it, use copy --type COLUMN=string":               {Advice: "to keep it, choose the column's type"},
	} {
		want.Section = "source"
		want.Message = "it is wrong"
		p := conf.Diagnostic{Message: `option "username" of source Postgres-CDC: it is wrong`, Plugin: "source/Postgres-CDC", Help: help}
		if got, _ := findingOf(p, nil, same); got != want {
			t.Errorf("%s: got %+v, want %+v", help, got, want)
		}
	}
	checks := []readiness.ServerCheck{{Code: "log_access", Statement: "ALTER ROLE etl REPLICATION"}}
	if got, ok := findingOf(conf.Diagnostic{Help: "ALTER ROLE etl REPLICATION"}, checks, same); ok {
		t.Errorf("a check is repeated as %+v", got)
	}
}
