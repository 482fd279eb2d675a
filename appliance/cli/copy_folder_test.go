package cli_test

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/manage/jobgen"
	"seikan/engine/record"
	"seikan/engine/record/infer"
)

func TestCopyGivesAllFilesOfAFolderTheSameTypes(t *testing.T) {
	for _, format := range seeds.Plus([]string{"parquet"}, "orc", "avro") {
		t.Run(format, func(t *testing.T) {
			b := newBench(t)
			add := func(row string, flags ...string) result {
				return b.run(append([]string{"copy", b.file("in.jsonl", row), b.dir + "/out/", "--format", format}, flags...)...)
			}
			add(`{"n":5,"zip":"01067","at":"2024-01-31T10:00:00Z","home":{"x":0.5,"y":1},"list":[0.5]}`).check(t, 0, nil, nil)
			add(`{"n":null,"zip":89073,"at":"2024-02-01T10:00:00Z","home":{"y":2},"list":[]}`).check(t, 0, nil, nil)
			add(`{"code":10115}`, "--query", "select code as zip from t").check(t, 0, nil, []string{"so it is converted"})
			add(`{"n":5.25}`).check(t, 1, nil, []string{"5.25", "copy the folder to a new one"})
			add(`{"m":5.25}`, "--query", "select m as n from t").check(t, 1, nil, []string{"5.25", "copy the folder to a new one"})
			add(`{"at":"2024-02-01T10:00:00"}`).check(t, 1, nil, []string{"--type at=timestamp_tz"})

			types := map[string]record.Type{}
			for _, name := range b.files("out") {
				found, err := jobgen.Inspect(t.Context(), jobgen.Local(name), jobgen.FirstSample, infer.Target{})
				if err != nil {
					t.Fatal(err)
				}
				for _, c := range found.Source.Tables()[0].Columns {
					if other, seen := types[c.Name]; seen && !other.Equal(c.Type) {
						t.Errorf("column %s is %s and %s", c.Name, other, c.Type)
					}
					types[c.Name] = c.Type
				}
			}
			all := b.run("copy", b.dir+"/out/", "-", "--format", "json")
			all.check(t, 0, []string{`"zip":"01067"`, `"zip":"89073"`, `"zip":"10115"`}, nil)
			if strings.Count(all.out, "\n") != 3 {
				t.Errorf("a refused copy has written rows:\n%s", all.out)
			}
		})
	}
}

func TestCopyKeepsTheFolderOfAnotherProgramReadable(t *testing.T) {
	b := newBench(t)
	fields := []arrow.Field{{Name: "amount", Type: arrow.PrimitiveTypes.Uint32}, {Name: "at", Type: &arrow.TimestampType{Unit: arrow.Millisecond}}}
	table, err := array.TableFromJSON(memory.DefaultAllocator, arrow.NewSchema(fields, nil), []string{`[{"amount":1,"at":1}]`})
	if err != nil {
		t.Fatal(err)
	}
	defer table.Release()
	var foreign bytes.Buffer
	if err := pqarrow.WriteTable(table, &foreign, 1, nil, pqarrow.DefaultWriterProps()); err != nil {
		t.Fatal(err)
	}
	b.touch("out/0.parquet")
	b.file("out/0.parquet", foreign.String())
	add := func(folder, text string) result {
		return b.run("copy", b.file("in.csv", text), b.dir+folder, "--format", "parquet")
	}
	add("/out/", "amount\n-1\n").check(t, 1, nil, []string{"uint32", "copy the folder"})
	add("/out/", "at\n2024-01-01 10:00:00.123456\n").check(t, 1, nil, []string{"timestamp[ms]"})
	add("/out/", "AMOUNT,at\n4294967295,2024-01-01 10:00:00.123\n").check(t, 0, nil, nil)
	b.wantFiles("out", "0.parquet", "T")
	if added, err := os.ReadFile(b.files("out")[1]); !bytes.Contains(added, []byte("amount")) {
		t.Errorf("the new file lacks the folder's column: %v", err)
	}
	b.run("copy", b.dir+"/out/", b.dir+"/wider/", "--format", "parquet").check(t, 0, nil, nil)
	add("/wider/", "amount,at\n-1,2024-01-01 10:00:00.123456\n").check(t, 0, nil, nil)
}
