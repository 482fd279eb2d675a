package cli_test

import (
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

func TestCopyFindsTheRowsOfOtherLayouts(t *testing.T) {
	seeds.Variation(t)
	const orders = `<all><order no="7"><day>Mon</day><items><item><sku>x</sku></item><item><sku>y</sku></item></items></order>` +
		`<order no="8"><items><item><sku>z</sku></item></items></order></all>`
	b := newBench(t)
	for _, c := range []struct{ name, text, setting, want string }{
		{"keyed.json", "\ufeff{\"u1\": {\"n\": 1},\n\"u2\": {\"n\": 2, \"s\": \"x\"}}", "", "record_key,n,s\nu1,1,\nu2,2,x\n"},
		{"one.json", `{"u1":{"n":1},"u2":{"n":2}}`, "json_layout=OBJECTS", "u1_n,u2_n\n1,2\n"},
		{"row.json", `{"home":{"city":"A"},"work":{"city":"B"}}`, "", "home_city,work_city\nA,B\n"},
		{"pandas.json", `{"n":{"0":1,"1":2},"s":{"0":"x","1":null}}`, "", "record_key,n,s\n0,1,x\n1,2,\n"},
		{"split.json", `{"columns":["n","s"],"index":[7,8],"data":[[1,"x"],[2,null]]}`, "", "record_key,n,s\n7,1,x\n8,2,\n"},
		{"sorted.json", `{"columns":[0],"data":[[1]],"index":["a"]}`, "", "record_key,0\na,1\n"},
		{"noindex.json", `{"columns":["n","n"],"data":[[1,2]]}`, "", "n,n_2\n1,2\n"},
		{"comma.csv", "id,name,\n1,x\n2,y\n", "", "id,name\n1,x\n2,y\n"},
		{"titled.csv", "Rates\n\nid;name;n;\n1;x;3\n2;y;4\n3;z;5\n", "", "id,name,n\n1,x,3\n2,y,4\n3,z,5\n"},
		{"commas.csv", "id,name,,\n1,x,\n2,y,\n3,z,,\n", "", "id,name\n1,x\n2,y\n3,z\n"},
		{"arrays.json", `[[1,"x"], [2,"y"]]`, "", "column1,column2\n1,x\n2,y\n"},
		{"census.json", "[[\"name\",\"pop\"],\n[\"Nara\",\"35\"]]", "", "name,pop\nNara,35\n"},
		{"names.json", `[["a","b"],["c","d"]]`, "", "column1,column2\na,b\nc,d\n"},
		{"years.json", `[[2023,2024],[1,2]]`, "json_layout=ARRAYS_WITH_HEADER", "2023,2024\n1,2\n"},
		{"space.csv", "id,name,n\n1, \"Doe, J\",5\n2,Ann,6\n", "", "id,name,n\n1,\"Doe, J\",5\n2,Ann,6\n"},
		{"text.csv", "id,name\n1, \"x\"\n2,y\n", "", "id,name\n1,\" \"\"x\"\"\"\n2,y\n"},
		{"items.xml", orders, "xml_row_tag=item", "sku,order_no,order_day\nx,7,Mon\ny,7,Mon\nz,8,\n"},
	} {
		args := []string{"copy", b.file(c.name, c.text), "-"}
		if c.setting != "" {
			args = append(args, "--set", c.setting)
		}
		if r := b.run(args...); r.code != 0 || r.out != c.want {
			t.Errorf("%s: got %+v, want %q", c.name, r, c.want)
		}
	}
}

func TestCopyRejectsWhatDoesNotFitALayout(t *testing.T) {
	seeds.Variation(t)
	b := newBench(t)
	b.run("copy", b.file("ragged.json", `[[1,2],[3]]`), "-").check(t, 1, nil, []string{"[3]"})
	b.run("copy", b.file("cut.json", `[[1,2],[3,4]`), "-").check(t, 1, nil, []string{"cut.json"})
	b.run("copy", b.file("two.json", `[[1,2]] [[3,4]]`), "-").check(t, 1, nil, []string{"the end of the file"})
	b.run("copy", b.file("short.json", `{"columns":["a","b"],"data":[[1,2],[3]]}`), "-").check(t, 1, nil, []string{"[3]"})
	b.run("copy", b.file("index.json", `{"columns":["a"],"index":[0,1],"data":[[1]]}`), "-").check(t, 1, nil, []string{"a name for each row"})
	b.run("copy", b.file("unnamed.csv", "id,name,\n"+strings.Repeat("1,x\n", 200)+"2,y,z\n"), "-").check(t, 1, nil, []string{"line 202"})

	notes := b.file("notes.csv", "id,name\n"+strings.Repeat("1,x\n", 30)+"=====\nFootnotes\n")
	b.run("copy", notes, "sqlite:"+b.dir+"/shop.db/t").check(t, 1, nil, []string{"footnotes", "dirty.max-count"})
	b.run("copy", notes, "sqlite:"+b.dir+"/shop.db/t", "--set", "dirty.max-count=2").check(t, 0, nil, nil)
	b.wantSQLite("select count(*) from t", "30")

	late := b.file("late.csv", "id,name\n"+strings.Repeat("1,x\n", 200)+"2, \"Doe, J\"\n")
	b.run("copy", late, "-").check(t, 1, nil, []string{"csv_space_before_quote=true"})
	b.run("copy", late, "-", "--set", "csv_space_before_quote=true").check(t, 0, []string{`2,"Doe, J"`}, nil)

	after := b.file("after.xml", `<all><o><id>1</id><i n="1"/></o><o><i n="2"/><id>2</id></o></all>`)
	b.run("copy", after, "-", "--set", "xml_row_tag=i").check(t, 0, []string{"n,o_id\n1,1\n2,2\n"}, nil)
	b.run("copy", after, "-", "--set", "xml_row_tag=i", "--set", `xml_parent_tag=""`).check(t, 0, []string{"n\n1\n2\n"}, nil)
}

func TestAnExistingTableKeepsTheLayoutOfItsRows(t *testing.T) {
	b := newBench(t)
	db := "sqlite:" + b.dir + "/shop.db/"
	keyed := b.file("keyed.json", `{"u1":{"n":1},"u2":{"n":2}}`)
	b.run("copy", keyed, db+"wide", "--set", "json_layout=OBJECTS").check(t, 0, nil, nil)
	b.run("copy", keyed, db+"wide", "--replace").check(t, 0, nil, nil)
	b.wantSQLite("select sum(u2_n) from wide", "2")

	split := b.file("split.json", `{"columns":["n"],"index":[0,1],"data":[[1],[2]]}`)
	b.run("copy", split, db+"whole", "--set", "json_layout=OBJECTS").check(t, 0, nil, nil)
	b.run("copy", split, db+"whole", "--replace").check(t, 0, nil, nil)
	b.wantSQLite("select data from whole", "[[1],[2]]")

	items := b.file("items.xml", `<all><o><id>1</id><i n="1"/></o><o><id>2</id><i n="2"/></o></all>`)
	b.run("copy", items, db+"i", "--set", "xml_row_tag=i", "--set", `xml_parent_tag=""`).check(t, 0, nil, nil)
	b.run("copy", items, db+"i", "--set", "xml_row_tag=i", "--replace").check(t, 0, nil, nil)
	b.wantSQLite("select group_concat(name) from pragma_table_info('i')", "n")
}

func TestCopyWritesAnArrayAndEscapesFormulas(t *testing.T) {
	b := newBench(t)
	in := b.file("in.csv", "n,=s\n-1,=1+1\n2,\"@a,b\"\n3,-5\n4,\n")
	b.run("copy", in, "-").check(t, 0, []string{"n,=s\n-1,=1+1\n"}, nil)
	b.run("copy", in, b.dir+"/out.csv", "--set", "csv_escape_formulas=true").check(t, 0, nil, nil)
	b.wantContent("out.csv", "n,'=s\n-1,'=1+1\n2,\"'@a,b\"\n3,-5\n4,\n")

	b.run("copy", b.file("n.csv", "n\n1\n2\n"), b.dir+"/out.json", "--set", "json_array=true").check(t, 0, nil, nil)
	b.wantContent("out.json", "[\n{\"n\":1},\n{\"n\":2}\n]\n")
	b.run("copy", b.dir+"/out.json", b.dir+"/none.json", "--set", "json_array=true", "--query", "select * from t where n > 2").check(t, 0, nil, nil)
	b.wantContent("none.json", "[\n\n]\n")
}
