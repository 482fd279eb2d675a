package cli_test

import (
	"archive/zip"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// A copy either keeps what a file says, or names what it has changed and the flag that decides it.
func TestCopyGuesses(t *testing.T) {
	b := newBench(t)
	wide := strings.Repeat("c,", 10_000) + "c\n"
	for i, c := range []struct {
		name, text, flags string
		code              int
		out, said         string
	}{
		{"csv", "a,b\n12345678901234567.5,250.10\n0.25,250.1\n", "", 0, `{"a":12345678901234567.50,"b":"250.10"}`, "--type b=double"},
		{"csv", "a,b\n1,250.10\n2,250.1\n", "--type b=double --type a=text", 0, `{"a":"1","b":250.1}`, ""},
		{"csv", "a\n1\n", "--type b=int", 1, "", `column "b"`},
		{"csv", "a,b\n1,\"2,10\"\n2,3\n", "", 0, `"b":"2,10"`, "--set 'decimal_separator=,'"},
		{"csv", "a;b\n1;6.270\n2;887\n", "", 0, `"b":"6.270"`, "--set 'thousands_separator=.'"},
		{"csv", "a;b\n1;6.270\n2;887\n", "--set thousands_separator=.", 0, `"b":6270`, ""},
		{"csv", "a;b;c;d\n1.234,50;1,234.50;31.12.2024;12/31/2024\nNA;-;;\n", "", 0, `{"a":1234.50,"b":1234.50,"c":"2024-12-31","d":"2024-12-31"}` + "\n" + `{"a":null,"b":null,`, `"-" is read as null in column b`},
		{"csv", "a,b\n1,01/02/2024\n", "--set date_format=MM/dd/yyyy", 0, "2024-01-02", ""},
		{"csv", "\"a\",\"b\"\n\"1\",\"\"\n\"2\",\"3\"\n", "", 0, `{"a":1,"b":null}`, ""},
		{"csv", "id,Full\n1,Full\n2,Half\n", "", 0, `{"id":1,"Full":"Full"}`, ""},
		{"csv", "a,b\nc,d\n", "--set csv_use_header_line=false", 0, `{"column1":"a","column2":"b"}`, ""},
		{"csv", "id,1\n5,6\n", "--set csv_use_header_line=true", 0, `{"id":5,"1":6}`, ""},
		{"csv", "Report,,,,\n,,x,x,y\n,,A,B,C\nq,Fee,3,4,5\n", "", 0, "Fee", `title, "Report"`},
		{"csv", "a,b,\n" + strings.Repeat("1,2,\n", 200) + "1,2,late\n", "", 0, `"column3":"late"`, ""},
		{"csv", "a,b\n1,x\n2,y\n", "--query select\tupper(b)\tB\tfrom\tany_name\twhere\ta=2", 0, `{"B":"Y"}`, ""},
		{"csv", "a,b\n1,2\n3\n4,5\n", "", 1, "", "--set dirty.max-count=N"},
		{"csv", "a,b\n1,2\n3\n4,5\n", "--set dirty.max-count=1", 0, `{"a":4,"b":5}`, "1 rejected"},
		{"csv", "a,b,c\n1,2,3\n4,5,6\n7,8\n", "", 1, "", "--set csv_allow_short_rows=true"},
		{"csv", "a,b,c\n1,2\n3\n", "", 1, "", "--set csv_allow_short_rows=true"},
		{"tsv", "a\tb\tc\n1\n2\n", "", 1, "", `the line is "1"; if rows omit their empty last fields`},
		{"csv", "\"a,b\"\n1\n2\n", "", 0, `{"a,b":1}`, ""},
		{"csv", "Report\na,b,c\n1,2,3\n4\n5,6\n", "--set csv_allow_short_rows=true", 0, `{"a":4,"b":null,"c":null}`, `title, "Report"`},
		{"csv", "1\n3,4,5\n6,7,8\n", "--set csv_allow_short_rows=true", 0, `{"column1":1,"column2":null,"column3":null}`, "no header"},
		{"csv", "a;b;c\n1;2\n3\n4\n", "", 0, `"a;b;c":"1;2"`, "--set csv_allow_short_rows=true"},
		{"csv", "a;b;c\n1;2\n3\n4\n", "--set csv_allow_short_rows=true", 0, `{"a":1,"b":2,"c":null}`, ""},
		{"csv", "1,2\n3,4,5\n6,7\n", "--set csv_allow_short_rows=true", 0, `{"column1":3,"column2":4,"column3":5}`, "no header"},
		{"csv", "Ann,Osaka\nBob,Nara\n", "", 0, `{"Ann":"Bob"`, "--set csv_use_header_line=false"},
		{"csv", "a;b;c;d;e\n 7;1,10;NA;\\N;31.12.2024\n8;2,5;3;4;01.01.2025\n", "--all-text", 0,
			`{"a":" 7","b":"1,10","c":"NA","d":"\\N","e":"31.12.2024"}`, ""},
		{"csv", "a,b\n1,2\n", "--all-text --type b=int", 0, `{"a":"1","b":2}`, ""},
		{"json", `{"a":1.10,"b":{"c":1e3,"d":[true]},"e":null}`, "--all-text", 0, `{"a":"1.10","b":{"c":"1e3","d":["true"]},"e":null}`, ""},
		{"xml", `<o><r a="1.0"><b>NA</b></r><r a="2"><b>3</b></r></o>`, "--all-text", 0, `{"a":"1.0","b":"NA"}`, ""},
		{"csv", "id,city\n1,\xcc\xee\xf1\xea\xe2\xe0\n2,\xca\xe0\xe7\xe0\xed\xfc\n3,\xd1\xe0\xec\xe0\xf0\xe0\n", "", 0, "Казань", "windows-1251"},
		{"csv", "id,city\n1,Bia\xb3ystok\n", "", 1, "", `for "Białystok", use --set encoding=windows-1250`},
		{"csv", "id,price\n1,\xa35\n", "", 0, "£5", "windows-1252"},
		{"csv", "a\n1\n", "--set encodng=GBK", 2, "", "did you mean encoding"},
		{"csv", wide + wide, "", 1, "", "more than 10000 columns"},
		{"json", "// note\n[{\"a\":1}]", "", 1, "", "--set file_format_type="},
		{"json", `{"id":7,"items":[{"n":1},{"n":2}]}`, "", 0, `{"id":7,"items":[{"n":1},{"n":2}]}`, ""},
		{"json", `{"type":"C","features":[{"type":"F"}],"bbox":[1]}`, "", 0, `{"type":"F"}` + "\n", ""},
		{"json", `{"total":1,"data":[{"a":1}]}`, "--set json_row_field=", 0, `{"total":1,"data":[{"a":1}]}`, ""},
		{"json", `[{"a":{"b":"10:30"},"A":1,"${x}":2,"c.d":3}]`, "", 0, `{"a":{"b":"10:30"},"A":1,"${x}":2,"c.d":3}`, ""},
		{"json", `{"a":1,"a":2}`, "", 1, "", "--set strictness=LENIENT"},
		{"json", strings.Repeat(`{"a":`, 100) + "1" + strings.Repeat("}", 100), "", 0, `\"a\":1}`, "deeper than 60"},
		{"json", strings.Repeat(`{"a":`, 100_000), "", 1, "", "deeper than 128"},
		{"xml", `<o><r><p cur="USD">5</p></r><r><p cur="JPY">6</p></r><by>me</by></o>`, "", 0, `{"p":6,"p_cur":"JPY"}`, "left out: by."},
		{"xml", `<o><r><c><n>A</n><at k="1"><z>x</z></at></c><v/></r><r><v/></r></o>`, "", 0, `"c_n":"A","c_at_k":1,"c_at_z":"x"}`, ""},
		{"xml", `<o><p Name="a">1</p><p Name="b"/><d>` + strings.Repeat(`<r n="1"/>`, 20) + `</d></o>`,
			"", 0, `{"n":1}`, "left out: p."},
		{"xml", `<o><p sku="a"/><p sku="b"/><d>` + strings.Repeat(`<r n="1"/>`, 20) + `</d></o>`,
			"", 0, `{"sku":"b"}`, "r (20). To read one, use --set xml_row_tag=r."},
		{"xml", `<o><p sku="a"/><p sku="b"/><d>` + strings.Repeat(`<r n="1"/>`, 200) + `</d></o>`, "", 0, `{"n":1}`, "p (2)"},
		{"xml", `<C><C day="1"><C n="a">5</C><C n="b">6</C></C><C day="2"><C n="c">7</C></C></C>`, "", 0, `{"day":2,"n":"c","C_text":7}`, ""},
	} {
		t.Run(strconv.Itoa(i), func(t *testing.T) {
			flags := strings.FieldsFunc(c.flags, func(r rune) bool { return r == ' ' })
			r := b.run(append([]string{"copy", b.file("in."+c.name, c.text), "-", "--format", "json"}, flags...)...)
			r.check(t, c.code, []string{c.out}, []string{c.said})
			if c.said == "" && r.err != "" {
				t.Errorf("unexpected message: %s", r.err)
			}
		})
	}
}

func TestCopyStartsOverForWhatTheSampleLacks(t *testing.T) {
	seeds.Variation(t)
	b := newBench(t)
	filler := strings.Repeat("x", 200)
	for i, c := range [][3]string{ // usual and odd value, and what becomes of the odd one
		{"80331", "01067", `"01067"`}, {"1.25", "1.255", "1.255"}, {"1.5", "1.10", `"1.10"`}, {"0.5", "12345678901234567.5", "12345678901234567.5"},
		{"true", "1", `"1"`}, {"5", "NA", "null"}, {"2024-01-31", "20240131", `"20240131"`}, {"31.01.2024", "31.02.2024", `"31.02.2024"`}, {"a", "J\xf6rg", `"Jörg"`},
		{"10:00:00", "10:00:00.123456789", `"10:00:00.123456789"`}, {"2024-01-31T10:00:00Z", "2024-01-31T10:00:00", `"2024-01-31T10:00:00"`},
		{":1", `:1,"new":2`, `1,"new":2`}, {`:{"a":1}`, `:{"a":1,"b":2}`, `{"a":1,"b":2}`}, {":1", `:"7"`, `"7"`}, {":[1]", ":[1.5]", "[1.5]"},
	} {
		t.Run(strconv.Itoa(i), func(t *testing.T) {
			name := "in.csv"
			text := "k,v\n"
			row := "%s,%s\n"
			if c[0][0] == ':' {
				name = "in.jsonl"
				text = ""
				row = `{"k":%q,"v"%s}` + "\n"
			}
			usual := fmt.Sprintf(row, filler, c[0])
			text += strings.Repeat(usual, 1500) + fmt.Sprintf(row, "odd", c[1]) + strings.Repeat(usual, 18_499)
			r := b.run("copy", b.file(name, text), "-", "--format", "json", "--verbose")
			if strings.Count(r.out, "\n") != 20_000 || !strings.Contains(r.out, `{"k":"odd","v":`+c[2]+"}") || !strings.Contains(r.err, "starts over") {
				t.Errorf("%s: %d rows, %s\n%s", c, strings.Count(r.out, "\n"), regexp.MustCompile(`"odd".*`).FindString(r.out), r.err)
			}
		})
	}
}

func TestCopyRefusesAFolderWithTwoEncodings(t *testing.T) {
	b := newBench(t)
	b.file("a.csv", "id,name\n1,J\xf6rg\n")
	b.file("b.csv", "id,name\n2,Ann\n")
	b.run("copy", b.dir+"/*.csv", "-").check(t, 0, []string{"1,Jörg\n2,Ann"}, []string{"--set encoding="})
	b.file("c.csv", "id,name\n3,Jörg\n")
	b.run("copy", b.dir+"/*.csv", "-").check(t, 1, nil, []string{"c.csv like UTF-8"})
}

func TestCopyKeepsOneEncodingInATarget(t *testing.T) {
	b := newBench(t)
	russian := b.file("ru.csv", "id,city\n1,\xcc\xee\xf1\xea\xe2\xe0\n2,\xca\xe0\xe7\xe0\xed\xfc\n3,\xd1\xe0\xec\xe0\xf0\xe0\n")
	for _, target := range []string{"sqlite:" + b.dir + "/a.db/", b.dir + "/"} {
		for _, former := range []string{"GBK", "windows-1252"} { // as release 0.2.0 read the file
			garbled := target + strings.ReplaceAll(former, "-", "")
			b.run("copy", russian, garbled, "--set", "encoding="+former).check(t, 0, nil, nil)
			b.run("copy", russian, garbled).check(t, 1, nil, []string{"--set encoding=windows-1251", "--set encoding=" + former})
			b.run("copy", russian, garbled, "--replace").check(t, 0, nil, nil)
			b.run("copy", russian, garbled).check(t, 0, nil, nil)
		}
	}
	table := "sqlite:" + b.dir + "/a.db/czech"
	weak := b.file("weak.csv", "id,city\n1,Mal\xe8\n")
	b.run("copy", weak, "-").check(t, 0, []string{"Malè"}, []string{`for "Malč", use --set encoding=windows-1250`})
	b.run("copy", b.file("cs.csv", "id,city\n2,Třebíč\n"), table).check(t, 0, nil, nil)
	b.run("copy", weak, table).check(t, 1, nil, []string{"--set encoding=windows-1250"})
	for _, name := range []string{weak, b.file("pl.csv", "id,city\n1,Bia\xb3ystok\n")} {
		if r := b.run("copy", name, "-", "--mask", "city=null"); strings.Contains(r.err, "Mal") || strings.Contains(r.err, "ystok") {
			t.Errorf("a masked value is shown: %s", r.err)
		}
	}
}

func TestCopyKeepsTheXMLRowsOfATarget(t *testing.T) {
	b := newBench(t)
	in := b.file("in.xml", `<o><p sku="a"/><p sku="b"/><d>`+strings.Repeat(`<r n="1"/>`, 200)+`</d></o>`)
	for _, target := range []string{"sqlite:" + b.dir + "/a.db/t", b.dir + "/folder", b.dir + "/out.csv"} {
		b.run("copy", in, target, "--set", "xml_row_tag=p").check(t, 0, nil, nil) // as release 0.2.0 chose
		b.run("copy", in, target, "--replace").check(t, 0, nil, nil)
		b.run("copy", target, "-").check(t, 0, []string{"sku\na\nb\n"}, nil)
	}
}

func TestCopyWritesListsAndCells(t *testing.T) {
	b := newBench(t)
	in := b.file("in.jsonl", `{"tags":["a",null],"home":{"city":"Ulm"},"n":1.5,"at":"2024-01-31T12:00:00Z"}`)
	b.run("copy", in, b.dir+"/a.parquet", "--type", "n=decimal(38,18)").check(t, 0, nil, nil)
	b.run("copy", b.dir+"/a.parquet", "-", "--set", "field_delimiter=;").check(t, 0, []string{"tags;home_city;n;at\n" + `"[""a"",null]";Ulm;`, "12:00:00Z"}, nil)
	b.run("copy", b.dir+"/a.parquet", b.dir+"/a.xlsx").check(t, 0, nil, nil)
	book, err := zip.OpenReader(b.dir + "/a.xlsx")
	if err != nil {
		t.Fatal(err)
	}
	defer book.Close()
	if sheet, err := fs.ReadFile(book, "xl/worksheets/sheet1.xml"); err != nil || !regexp.MustCompile(`<v>1\.50*</v>.*<v>45322\.5</v>`).Match(sheet) {
		t.Errorf("%s, %v", sheet, err)
	}
}

func TestAJobFileWarnsOnceOfCutFractions(t *testing.T) {
	b := newBench(t)
	for at, warnings := range map[string]int{"10:00:00.5": 1, "10:00:00": 0} {
		in := b.file("in.csv", strings.Repeat("2024-01-31 "+at+"\n", 10_000))
		r := b.run("run", b.file("job.conf", fmt.Sprintf(`env {}, source { LocalFile { path = %q, file_format_type = csv, schema { fields { at = timestamp } } } }
sink { LocalFile { path = %q } }`, in, b.dir+"/out")))
		if r.code != 0 || strings.Count(r.err, "fractional seconds are truncated") != warnings {
			t.Errorf("%s: %+v", at, r)
		}
	}
}

func TestCopyKeepsTheLeadingZerosOfParquetFiles(t *testing.T) {
	b := newBench(t)
	number := b.file("number.csv", "v\n7\n")
	code := b.file("code.csv", "v\n007\n")
	table := "sqlite:" + b.dir + "/a.db/t"
	for from, to := range map[string]string{number: "/f/00.parquet", code: "/f/01.parquet"} {
		b.run("copy", from, b.dir+to).check(t, 0, nil, nil)
	}
	for i := 2; i < 100; i++ {
		if err := os.Link(b.dir+"/f/00.parquet", fmt.Sprintf("%s/f/%02d.parquet", b.dir, i)); err != nil {
			t.Fatal(err)
		}
	}
	b.run("copy", b.dir+"/f", "-").check(t, 1, nil, []string{"--type v=string"})
	b.run("copy", b.dir+"/f", "-", "--type", "v=string").check(t, 0, []string{"\n007\n"}, nil)
	b.run("copy", number, table).check(t, 0, nil, nil)
	b.run("copy", b.dir+"/f/01.parquet", table).check(t, 1, nil, []string{`"007"`, "--evolve"})
}

func TestCopyLetsTheTableSettleATieOfDelimiters(t *testing.T) {
	b := newBench(t)
	in := b.file("in.csv", "part;price, net\nbolt;1,5\nnut;2,5\n")
	table := "sqlite:" + b.dir + "/shop.db/t"
	b.run("copy", in, table).check(t, 1, nil, []string{"--set 'field_delimiter=,'", "--set 'field_delimiter=;'"})
	b.run("copy", in, table, "--set", "field_delimiter=;").check(t, 0, nil, nil)
	b.run("copy", in, table).check(t, 0, nil, nil)
	b.wantSQLite(`SELECT group_concat("price, net") FROM t`, "1.5,2.5,1.5,2.5")
}
