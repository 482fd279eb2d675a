package cli_test

import "testing"

// TestErrorsOfTransformsNameThePlace in the source, also after another transform that has dropped rows.
func TestErrorsOfTransformsNameThePlace(t *testing.T) {
	b := newBench(t)
	b.file("in.csv", "id,price\n1,9.50\n\n2,\"7\"\n3,unknown\n4,gratis\n")
	for transform, want := range map[string]string{
		`Sql { plugin_input = t, plugin_output = out, query = "select id, cast(price as double) as p from t" }`: `in.csv, line 5: column "p": "unknown" is not a number`,
		`Sql { plugin_input = t, plugin_output = u, query = "select * from t where id > 2" }
Sql { plugin_input = u, plugin_output = out, query = "select id, cast(price as double) as p from u" }`: `in.csv, line 5: column "p": "unknown" is not a number`,
		`DataValidator { plugin_input = t, plugin_output = out, row_error_handle_way = FAIL, field_rules = [ { field_name = price, rule_type = LENGTH, max_length = 4 } ] }`: `in.csv, line 5: column "price": must have at most 4 characters: {"id":3,"price":"unknown"}`,
	} {
		job := b.file("job.conf", `env { dirty.max-count = ${allowed} }
source { LocalFile { plugin_output = t, path = "`+b.dir+`/in.csv", file_format_type = csv, schema { fields { id = bigint, price = string } } } }
transform { `+transform+` }
sink { Console { plugin_input = out } }`)
		b.run("run", job, "-i", "allowed=0").check(t, 1, nil, []string{want})
		b.run("run", job, "-i", "allowed=5").check(t, 0, nil, []string{"row rejected", "in.csv, line 6: column"})
	}
}
