package cli_test

import (
	"database/sql"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// put writes a file in a folder that may not exist.
func (b *bench) put(name, text string) string {
	b.touch(name)
	return b.file(name, text)
}

func TestWhatARecognizerLeavesOutIsADifference(t *testing.T) {
	grown := "id,qty\n1,5\n2,5\nid,qty,unit,site,lot\n" + strings.Repeat("3,5,kg,north,a\n", 6)
	for name, c := range map[string]struct {
		files         map[string]string
		source, cause string
	}{
		"rows above a header": {map[string]string{"a.csv": grown}, "a.csv", "rows above the header"},
		"a second array":      {map[string]string{"a.json": `{"rows":[{"a":1},{"a":2}],"others":[{"b":1}]}`}, "a.json", "fields beside the array"},
		"text outside rows":   {map[string]string{"a.xml": "<r><note>x</note><i><a>1</a></i><i><a>2</a></i></r>"}, "a.xml", "outside the rows"},
		"another format": {map[string]string{"in/1.csv": "a,b\n1,2\n", "in/2.csv": "a,b\n3,4\n", "in/3.jsonl": `{"a":5,"b":6}`},
			"in/", "files of another format"},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBench(t)
			for file, text := range c.files {
				b.put(file, text)
			}
			strict := []string{"copy", b.dir + "/" + c.source, b.dir + "/out.jsonl", "--strict", "--replace"}
			b.run(strict...).check(t, 1, nil, []string{c.cause, "--set 'report_omitted=[]'"})
			b.run(append(strict, "--set", "report_omitted=[]")...).check(t, 0, nil, nil)
		})
	}
}

func TestATitleIsNoDifference(t *testing.T) {
	b := newBench(t)
	in := b.file("a.csv", "Stock of the week\nMade on:,2024-01-31\n\nid,qty,unit\n1,5,kg\n2,6,kg\n3,7,g\n")
	b.run("copy", in, "-", "--strict").check(t, 0, []string{"id,qty,unit\n1,5,kg"}, nil)
}

func TestAnAttributeNamedLikeAnElementIsADifference(t *testing.T) {
	b := newBench(t)
	in := b.file("a.xml", `<r><i id="1"><id>2</id></i><i id="3"><id>4</id></i></r>`)
	b.run("copy", in, b.dir+"/out.csv", "--strict").check(t, 1, nil, []string{"no column of their own"})
}

func TestAPartitionThatTheFirstFileLacksIsADifference(t *testing.T) {
	b := newBench(t)
	b.put("in/0.csv", "id,name\n1,a\n")
	b.put("in/region=north/1.csv", "id,name\n2,b\n")
	b.run("copy", b.dir+"/in/", b.dir+"/out.csv", "--strict").check(t, 1, nil, []string{"region", "partition directories"})
}

func TestANullInAJSONArrayIsARejectedRow(t *testing.T) {
	b := newBench(t)
	in := b.file("a.json", `[{"a":1},null,{"a":2}]`)
	b.run("copy", in, "-", "--set", "dirty.max-count=1").check(t, 0, []string{"a\n1\n2\n"}, nil)
}

func TestTheFolderOfATableIsNoPlainFolder(t *testing.T) {
	seeds.Variation(t)
	for _, c := range []struct{ format, log, part string }{
		{"Delta Lake", "_delta_log/0.json", "day=1"},
		{"Hudi", ".hoodie/hoodie.properties", "day=1"},
		{"Iceberg", "metadata/v1.metadata.json", "data"},
		{"Paimon", "schema/schema-0", "bucket-0"},
	} {
		t.Run(c.format, func(t *testing.T) {
			b := newBench(t)
			b.put("lake/t/"+c.log, "{}")
			rows := b.put("lake/t/"+c.part+"/1.csv", "id,name\n1,a\n")
			table, part := b.dir+"/lake/t/", filepath.Dir(rows)+"/"
			refused := []string{"is a table of " + c.format, "plain_folder=true"}
			b.run("copy", table, "-").check(t, 1, nil, refused)
			b.run("copy", part, "-").check(t, 1, nil, refused)
			b.run("copy", rows, part).check(t, 1, nil, refused)
			if err := os.Symlink(part, b.dir+"/link"); err != nil {
				t.Fatal(err)
			}
			b.run("copy", b.dir+"/link/", "-").check(t, 1, nil, refused)
			b.run("copy", b.file("2.csv", "id,name\n2,b\n"), b.dir+"/lake/", "--replace", "--yes").check(t, 1, nil, refused)
			b.run("copy", part, "-", "--set", "plain_folder=true").check(t, 0, []string{"1,a"}, nil)
			b.run("copy", table, b.dir+"/backup/", "--format", "binary").check(t, 0, nil, nil)
			b.run("copy", rows, part, "--set", "sink.plain_folder=true").check(t, 0, nil, nil)
		})
	}
}

func TestAFolderDecidesItsFormatAndItsPartitions(t *testing.T) {
	b := newBench(t)
	lake := b.dir + "/lake/"
	b.run("copy", b.file("1.csv", "id,city\n1,Osaka\n"), lake, "--format", "parquet", "--set", "partition_by=city").check(t, 0, nil, nil)
	b.run("copy", b.file("2.csv", "id,city\n2,Nara\n"), lake).check(t, 0, nil, nil)
	for _, city := range []string{"Osaka", "Nara"} {
		if found, err := filepath.Glob(lake + "city=" + city + "/*.parquet"); len(found) != 1 {
			t.Errorf("%s has the Parquet files %v (%v)", city, found, err)
		}
	}
	b.run("copy", b.file("3.csv", "id,city\n3,Nara\n"), lake, "--replace", "--format", "parquet", "--set", "partition_by=city").check(t, 0, nil, nil)
	b.run("copy", lake, "-").check(t, 0, []string{"1,Osaka", "3,Nara"}, nil)
	b.run("copy", b.dir+"/3.csv", lake, "--replace", "--set", "partition_by=id").check(t, 2, nil, []string{"is partitioned by city"})

	b.put("old/1.txt", "id;city\n7;K\xf6ln\n8;D\xfcsseldorf\n9;N\xfcrnberg\n")
	b.run("copy", b.file("4.csv", "id,city\n4,Zürich\n"), b.dir+"/old/").check(t, 0, nil, nil)
	b.run("copy", b.dir+"/old/", "-").check(t, 0, []string{"7,Köln", "4,Zürich"}, nil)

	b.put("german/1.csv", "id;city\n1;Bonn\n")
	b.run("copy", b.dir+"/2.csv", b.dir+"/german/", "--format", "csv").check(t, 0, nil, nil)
	if added, err := os.ReadFile(b.files("german")[1]); string(added) != "id;city\n2;Nara\n" {
		t.Errorf("the added file has %q (%v)", added, err)
	}
	b.run("copy", b.dir+"/2.csv", b.dir+"/german/", "--replace", "--set", "partition_by=city", "--set", "have_partition=true").
		check(t, 2, nil, []string{"files without partitions"})

	b.put("mixed/1.jsonl", `{"id":1}`)
	b.put("mixed/2.xml", "<r/>")
	b.run("copy", b.dir+"/1.csv", b.dir+"/mixed/").check(t, 2, nil, []string{"several formats", "--format"})
}

func TestTheTypesInAQueryDoNotDependOnTheTarget(t *testing.T) {
	b := newBench(t)
	in := b.file("in.csv", "id,p\n1,99.90\n2,5.5\n3,10.25\n")
	for _, target := range []string{b.dir + "/out.csv", b.dir + "/out.jsonl", b.dir + "/out.parquet", "sqlite:" + b.dir + "/out.db/t"} {
		b.run("copy", in, target, "--query", "select id from t where p > 10 and p = 99.9").check(t, 0, nil, nil)
		if read := b.run("copy", target, "-"); read.out != "id\n1\n" {
			t.Errorf("%s has %q", target, read.out)
		}
	}
}

func TestEvolvedPricesStayNumbers(t *testing.T) {
	b := newBench(t)
	table := "sqlite:" + b.dir + "/shop.db/prices"
	b.run("copy", b.file("1.csv", "id,price\n1,11.50\n2,2.25\n"), table).check(t, 0, nil, nil)
	b.run("copy", b.file("2.csv", "id,price\n3,1.239\n"), table, "--evolve").check(t, 0, nil, nil)
	b.run("copy", b.file("3.csv", "id,price\n4,3.1415\n"), table, "--evolve").check(t, 0, nil, nil)
	db, err := sql.Open("sqlite", b.dir+"/shop.db")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	var cheap string
	err = db.QueryRow("SELECT group_concat(price ORDER BY price) FROM prices WHERE price < 10").Scan(&cheap)
	if cheap != "1.239,2.25,3.1415" {
		t.Errorf("the prices below 10 are %s (%v)", cheap, err)
	}
}

func TestTheRemedyForBytesOnStandardOutputWorks(t *testing.T) {
	b := newBench(t)
	in := b.dir + "/in.parquet"
	b.run("copy", b.file("in.jsonl", `{"data":"/w=="}`), in, "--type", "data=bytes").check(t, 0, nil, nil)
	b.run("copy", in, "-", "--strict").check(t, 1, nil, []string{"remedy: use --format json"})
	b.run("copy", in, "-", "--format", "json", "--strict").check(t, 0, []string{`"/w=="`}, nil)
}
