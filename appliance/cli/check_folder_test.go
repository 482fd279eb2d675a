package cli_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/ports"
	"seikan/appliance/testbed/seeds"
)

const oneTime = `source { FakeSource { schema { fields { day = string, seen = timestamp } }, rows = [{kind = INSERT, fields = [a, "2024-05-06T07:08:09"]}] } }`

// inShanghai runs the program outside UTC, in an installation with some keys under seatunnel.seikan.
func (b *bench) inShanghai(keys string, args ...string) result {
	b.put("home/config/seatunnel.yaml", "seatunnel: {seikan: {"+keys+"}}")
	c := testbed.Command(b.t, b.state, args...)
	c.Env = append(c.Env, "TZ=Asia/Shanghai", "SEATUNNEL_HOME="+filepath.Join(b.dir, "home"))
	return b.finish(c)
}

func (b *bench) sinkInto(dir, options string) string {
	return fmt.Sprintf("\nsink { LocalFile { path = %q, %s } }", filepath.Join(b.dir, dir), options)
}

func TestCheckPrintsALineForEachFileOfAFolder(t *testing.T) {
	b := newBench(t)
	closed, err := ports.Free(1)
	if err != nil {
		t.Fatal(err)
	}
	login := fmt.Sprintf(`url = "jdbc:postgresql://127.0.0.1:%d/db", driver = org.postgresql.Driver, user = u, password = "s3cret-word"`, closed[0])
	b.put("jobs/a.conf.template", oneTime+b.sinkInto("a", `file_format_type = "${format}"`))
	b.put("jobs/more/b.conf", oneTime+b.sinkInto("b", "file_format_type = parquet"))
	b.put("jobs/c.conf", oneTime+"\nsink { Nowhere {} }")
	b.put("jobs/d.conf", `source { Jdbc { `+login+`, query = "select 1" } }`+b.sinkInto("d", "file_format_type = json"))
	b.put("jobs/e.conf", oneTime+"\nsink { Jdbc { "+login+", generate_sink_sql = true, database = db, table = public.t } }")
	b.put("jobs/f.conf", oneTime+b.sinkInto("f", "file_format_type = json, sheet_name = x"))
	b.put("jobs/g.conf", fmt.Sprintf(`source { Kafka { bootstrap.servers = "127.0.0.1:%d", topic = t, start_mode = earliest } }`, closed[0])+
		"\nsink { Console {} }")
	b.put("jobs/h.conf", oneTime+fmt.Sprintf("\nsink { Kafka { bootstrap.servers = \"127.0.0.1:%d\", topic = t } }", closed[0]))
	b.put("jobs/notes.txt", "")
	r := b.inShanghai("", "check", b.dir+"/jobs", "-i", "format=json")
	r.check(t, 3, []string{
		"a.conf.template: runs as it is\n",
		"more/b.conf: gives other output: seen (parquet-local-times: set compatibility = seatunnel)",
		`c.conf: cannot run: c.conf:2: there is no sink called "Nowhere"`,
		"d.conf: the options are valid. Not checked: tables, columns and transforms (",
		"e.conf: gives other output: seen (local-times-as-instants: set compatibility = seatunnel). Not checked: the target (",
		"f.conf: runs as it is\n",
		"g.conf: the options are valid. Not checked: ",
		"h.conf: gives other output: the compression of messages (kafka-compression: set compatibility = seatunnel). Not checked: the target (",
	}, []string{"8 files", "not checked: notes.txt"})
	if strings.Count(r.out, "\n") != 8 || strings.Contains(r.out+r.err, "s3cret-word") {
		t.Errorf("want eight lines without the password:\n%s%s", r.out, r.err)
	}
	b.inShanghai("", "check", b.dir+"/jobs/d.conf", "-o", "json").check(t, 0, []string{`"verdict": "unknown"`}, nil)
	b.inShanghai("compatibility: seatunnel", "check", b.dir+"/jobs/more").check(t, 0, []string{"other output: seen (parquet-types"}, nil)
}

func TestARunOutsideUTCNamesTheColumnsUntilTheFormsAreChosen(t *testing.T) {
	b := newBench(t)
	job := oneTime + b.sinkInto("out", "file_format_type = parquet")
	const warning = "which can change seen"
	b.inShanghai("", "run", b.file("job.conf", job)).check(t, 0, nil, []string{warning, "compatibility = seatunnel"})
	for _, r := range []result{
		b.inShanghai("compatibility: seikan", "run", b.dir+"/job.conf"),
		b.inShanghai("", "run", b.file("chosen.conf", "env { compatibility = seikan }\n"+job)),
	} {
		if r.code != 0 || strings.Contains(r.err, warning) {
			t.Errorf("exit code %d: %s", r.code, r.err)
		}
	}
	b.inShanghai("compatibility: seatunel", "run", b.dir+"/job.conf").check(t, 3, nil, []string{"seatunel"})
}

func TestAParquetFolderKeepsItsFormOfTimes(t *testing.T) {
	seeds.Variation(t)
	b := newBench(t)
	for i, c := range []struct{ first, options, stored string }{
		{"seikan", "", "2024-05-06 07:08:09"},
		{"seatunnel", "", "2024-05-05"},
		{"seikan", ", parquet_avro_write_timestamp_as_int96 = true", "2024-05-06 07:08:09"},
		{"seatunnel", ", parquet_avro_write_timestamp_as_int96 = true", "2024-05-05"},
	} {
		dir := fmt.Sprint("out", i)
		job := b.file(dir+".conf", oneTime+b.sinkInto(dir, "file_format_type = parquet"+c.options))
		b.inShanghai("compatibility: "+c.first, "run", job).check(t, 0, nil, nil)
		b.inShanghai("compatibility: seatunnel", "verify", job).check(t, 0, nil, nil)
		b.inShanghai("compatibility: seatunnel", "run", job).check(t, 0, nil, nil)
		if r := b.inShanghai("compatibility: seatunnel", "copy", filepath.Join(b.dir, dir), "-"); strings.Count(r.out, c.stored) != 2 {
			t.Errorf("%+v: the folder has\n%s%s", c, r.out, r.err)
		}
	}
}

// The first run fails before any checkpoint, so only the state knows its forms.
func TestARestoredJobKeepsItsForms(t *testing.T) {
	b := newBench(t)
	for i, c := range []struct{ first, then, want string }{{"seatunnel", "seikan", "1.5"}, {"seikan", "seatunnel", "1.50"}} {
		id := fmt.Sprint(i + 1)
		job := b.file(id+".conf", fmt.Sprintf(`source { LocalFile { path = %q, file_format_type = csv, schema { fields { n = "decimal(5,2)" } } } }`,
			b.file(id+".csv", "1.5\nx\n"))+
			b.sinkInto(id, "file_format_type = json, file_name_expression = rows, is_enable_transaction = false"))
		b.inShanghai("compatibility: "+c.first, "run", job, "--job-id", id).check(t, 1, nil, nil)
		b.inShanghai("compatibility: "+c.then, "run", job, "--restore", id).check(t, 1, nil, nil)
		b.file(id+".csv", "1.5\n")
		b.inShanghai("compatibility: "+c.then, "run", job, "--restore", id).check(t, 0, nil, nil)
		b.wantContent(id+"/rows_0.json", `{"n":`+c.want+"}\n")
	}
}

func TestAnIncrementalJobKeepsItsForms(t *testing.T) {
	b := newBench(t)
	b.put("in/1.csv", "1.5\n")
	job := b.file("job.conf", fmt.Sprintf(`source { LocalFile { path = "%s/in", file_format_type = csv, discovery_mode = new
		schema { fields { n = "decimal(5,2)" } } } }`, b.dir)+
		b.sinkInto("out", "file_format_type = json, file_name_expression = rows, is_enable_transaction = false"))
	b.inShanghai("compatibility: seatunnel", "run", job).check(t, 0, nil, nil)
	b.put("in/2.csv", "2.5\n")
	b.inShanghai("", "run", job).check(t, 0, nil, []string{"keeps their time zone and compatibility = seatunnel"})
	b.wantContent("out/rows_1.json", `{"n":2.5}`+"\n")
}

func TestP15PartitionsBesideFlatFilesAreNotReplaced(t *testing.T) {
	b := newBench(t)
	b.run("run", b.file("flat.conf", oneTime+b.sinkInto("out", "file_format_type = csv"))).check(t, 0, nil, nil)
	job := b.put("jobs/job.conf", oneTime+b.sinkInto("out", "partition_by = [day], data_save_mode = DROP_DATA"))
	b.run("check", b.dir+"/jobs").check(t, 0, []string{"partition_by has no effect, because"}, nil)
	b.put("out/day=z/rows.csv", "kept")
	if r := b.run("run", job); r.code == 0 || !strings.Contains(r.err, "has both partitions and files without them") {
		t.Errorf("exit code %d: %s", r.code, r.err)
	}
	b.wantContent("out/day=z/rows.csv", "kept")
}
