package contract

import (
	"cmp"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"

	"seikan/engine/plugin"
)

// typed has two extreme values of each type.
var typed = []struct{ column, kind, low, high string }{
	{"c_string", "string", `""`, `" Jörg 東京 🚄 \"q\" \\ \n\t,;'"`},
	{"c_boolean", "boolean", "false", "true"},
	{"c_tinyint", "tinyint", "-128", "127"},
	{"c_smallint", "smallint", "-32768", "32767"},
	{"c_int", "int", "-2147483648", "2147483647"},
	{"c_bigint", "bigint", "-9223372036854775808", "9223372036854775807"},
	{"c_float", "float", "-0.1", "1234567.5"},
	{"c_double", "double", "-1.7976931348623157e308", "0.30000000000000004"},
	{"c_decimal", `"decimal(38,10)"`, "-0.0000000001", "1234567890123456789012345678.0123456789"},
	{"c_bytes", "bytes", `""`, `"AP8NCg=="`},
	{"c_date", "date", `"1000-01-01"`, `"9999-12-31"`},
	{"c_time", "time", `"00:00:00"`, `"23:59:59.999999"`},
	{"c_timestamp", "timestamp", `"1969-12-31T23:59:59.000001"`, `"9999-12-31T23:59:59.999999"`},
	{"c_instant", "timestamp_tz", `"1901-01-01T00:00:00Z"`, `"2024-03-31T02:30:00.123456+09:00"`},
	{"c_array", `"array<int>"`, "[]", "[1,null,-3]"},
	{"c_map", `"map<string,int>"`, "{}", `{"a":1,"ü":2}`},
	{"c_row", "{ a = int, b = string }", `{"a":null,"b":""}`, `{"a":1,"b":"x"}`},
	{"c_vector", "float_vector", "[-1,0.1]", "[0.25,3]"},
}

func (r *trial) types() error {
	if len(r.WriteOnly) > 0 {
		if err := r.writesTypes(typedRows(r.Without)); err != nil {
			return err
		}
		r.table += "b"
	}
	schema, rows := typedRows(slices.Concat(r.Without, r.WriteOnly))
	return cmp.Or(r.writesTypes(schema, rows), r.Reads("", r.block(r.Source, schema, ""), rows))
}

func (r *trial) writesTypes(schema, rows string) error {
	job := r.writeJob("", schema, rows, "")
	return cmp.Or(r.Run("check", job), r.Run("run", job), r.holds(rows, false))
}

// typedRows returns a schema option, and JSON lines with the low values, the high values and nulls.
func typedRows(without []string) (schema, rows string) {
	schema = "schema { fields { id = bigint"
	low, high := `{"id":1`, `{"id":2`
	for _, c := range typed {
		if slices.Contains(without, c.column) {
			continue
		}
		schema += ", " + c.column + " = " + c.kind
		low += `,"` + c.column + `":` + c.low
		high += `,"` + c.column + `":` + c.high
	}
	return schema + " } }", low + "}\n" + high + "}\n" + `{"id":3}`
}

// Changes returns a source with the columns id and name. Each change is written like "+I 1 a" or "-D 1 null".
func Changes(changes ...string) string {
	kinds := map[string]string{"+I": "INSERT", "-U": "UPDATE_BEFORE", "+U": "UPDATE_AFTER", "-D": "DELETE"}
	rows := ""
	for _, change := range changes {
		parts := strings.Fields(change)
		rows += fmt.Sprintf("{ kind = %s, fields = [%s, %s] }\n", kinds[parts[0]], parts[1], parts[2])
	}
	return "FakeSource { " + SimpleSchema + ", rows = [" + rows + "] }"
}

// changes updates, deletes and rekeys stored rows, and rows of the same batch.
func (r *trial) changes() error {
	if !r.Keyed {
		if err := r.requires(plugin.AppliesKeys); err != nil {
			return err
		}
		r.Sink += "\n" + r.Conditions
	}
	source := Changes("-U 1 1", "+U 1 new", "-D 2 2", "-U 3 3", "+U 30 moved", "-U 4 4", "+U 4 null", "-D 5 5", "+I 5 back", "+I 6 a", "-D 6 a", "-D 7 absent")
	return cmp.Or(r.Run("run", r.writeJob("", SimpleSchema, Numbered(1, 5), "")), r.Run("run", r.Job("", source, r.block(r.Sink, "", ""))),
		r.holds(`{"id":1,"name":"new"} {"id":30,"name":"moved"} {"id":4} {"id":5,"name":"back"}`, false))
}

// manyTables also checks P10: the number of connections does not grow with the tables.
func (r *trial) manyTables() error {
	const tables = 30
	prefix, configs := r.table, ""
	for i := range tables {
		configs += fmt.Sprintf(`{ schema { table = %s_%d, fields { id = bigint, c%[2]d = int } }, rows = [{ kind = INSERT, fields = [1, %[2]d] }] }`+"\n", prefix, i)
	}
	r.table = "${table_name}"
	err := r.Run("run", r.Job("", "FakeSource { tables_configs = ["+configs+"] }", r.block(r.Sink, "", "")))
	for i := range tables {
		r.table = fmt.Sprint(prefix, "_", i)
		err = cmp.Or(err, r.holds(fmt.Sprintf(`{"id":1,"c%d":%[1]d}`, i), false))
	}
	if n := r.proxy.accepted.Load(); n >= tables {
		return cmp.Or(err, fmt.Errorf("%d connections for %d tables", n, tables))
	}
	return err
}

// mustFail turns the outcome of a command that must fail into a violation.
func mustFail(what string, err error) error {
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.Exited() {
		return nil
	}
	return errors.Join(fmt.Errorf("%s does not fail the job", what), err)
}

func (r *trial) rejectedRow() error {
	if r.Refuse == nil {
		return inapplicable("the target refuses no rows")
	}
	rows := Numbered(1, 1) + `{"id":2,"name":"bad"}` + "\n" + Numbered(3, 3)
	err := cmp.Or(r.Refuse(r.table), mustFail("a refused row", r.Run("run", r.writeJob("", SimpleSchema, rows, ""))))
	r.table += "b"
	err = cmp.Or(err, r.Refuse(r.table), r.Run("run", r.writeJob("dirty.max-count = 1", SimpleSchema, rows, "")), r.holds(Numbered(1, 1)+Numbered(3, 3), false))
	if before := len(r.Output()); err == nil && (r.Run("job", "rejected", "-m", "local", "test") != nil || !strings.Contains(r.Output()[before:], "bad")) {
		return errors.New("the rejected row is not kept")
	}
	return cmp.Or(err, r.withholds("bad"))
}

func (r *trial) saveModes() error {
	if !r.SaveModes {
		return inapplicable("the sink has no save modes")
	}
	return r.besideNeighbor(r.eachSaveMode)
}

func (r *trial) eachSaveMode() error {
	write := func(id int, mode string) error {
		return r.Run("run", r.writeJob("", SimpleSchema, Numbered(id, id), mode))
	}
	return cmp.Or(mustFail("a missing target", write(1, "schema_save_mode = ERROR_WHEN_SCHEMA_NOT_EXIST")),
		write(2, "data_save_mode = ERROR_WHEN_DATA_EXISTS"), write(3, ""),
		mustFail("existing data", write(4, "data_save_mode = ERROR_WHEN_DATA_EXISTS")), r.holds(Numbered(2, 3), false),
		write(5, "data_save_mode = DROP_DATA"), r.holds(Numbered(5, 5), false),
		write(6, "schema_save_mode = RECREATE_SCHEMA"), r.holds(Numbered(6, 6), false))
}
