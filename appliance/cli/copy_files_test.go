package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func (b *bench) wantContent(name, want string) {
	b.t.Helper()
	if got := b.read(name); got != want {
		b.t.Errorf("%s has %.200q, want %.200q", name, got, want)
	}
}

func TestCopyKeepsOrRemovesNULCharacters(t *testing.T) {
	b := newBench(t)
	db := "sqlite:" + b.dir + "/shop.db/"
	const remove = "--set=remove_nul_characters=true"
	in := b.file("in.csv", "id,name\x00\n1,a\x00b\n2,c\x00\x00\n3,\x00\n")
	b.run("copy", in, db+"kept").check(t, 0, nil, nil)
	b.wantSQLite("SELECT group_concat(hex(name)) FROM kept", "610062,630000,00")
	b.run("copy", in, db+"removed", remove).check(t, 0, nil, []string{"NUL characters were removed"})
	b.wantSQLite("SELECT group_concat(hex(name)) FROM removed", "6162,63,")
	b.run("copy", in, db+"keyed", remove, "--key", "name").check(t, 1, nil, []string{"a value in a key is never changed"})
	b.run("copy", b.file("in.jsonl", `{"doc":["a\u0000b","\\u0000"]}`), db+"docs", remove).check(t, 0, nil, nil)
	b.wantSQLite("SELECT doc FROM docs", `["ab","\\u0000"]`)
	b.run("look", b.file("image.csv", "\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR")).check(t, 1, nil, []string{"neither text"})
}

func TestCopyWritesAMarkerForNull(t *testing.T) {
	b := newBench(t)
	in := b.file("in.jsonl", `{"id":1,"n":null,"s":null}`+"\n"+`{"id":2,"n":-9,"s":"-9"}`+"\n"+`{"id":3,"n":3,"s":""}`+"\n")
	const marker = "--set=null_marker=-9"
	b.run("copy", in, b.dir+"/out.csv", marker).check(t, 0, nil, nil)
	b.wantContent("out.csv", "id,n,s\n1,-9,-9\n2,\"-9\",\"-9\"\n3,3,\"\"\n")
	b.run("verify", in, b.dir+"/out.csv", marker).check(t, 0, nil, nil)
	b.run("copy", in, "-", marker, "--set", "csv_string_quote_mode=NONE").check(t, 1, nil, []string{"would be read as null"})
	b.run("copy", in, "-", "--set", "null_marker=a,b").check(t, 3, nil, []string{"cannot stand for null"})
}

func TestCopyTransfersBinaryFilesUnchanged(t *testing.T) {
	b := newBench(t)
	if err := os.MkdirAll(filepath.Join(b.dir, "in/.git/day=1"), 0o700); err != nil {
		t.Fatal(err)
	}
	files := map[string]string{
		".git/day=1/a.csv": "a;b\r\n", "__init__.py": "", "a.tmp": "x", "a.zip": "PK\x03\x04", "a.gz": strings.Repeat("\x1f\x8b\x00", 1<<19),
	}
	for name, content := range files {
		b.file("in/"+name, content)
	}
	transfer := func(from, to string, flags ...string) result {
		return b.run(append([]string{"copy", b.dir + from, b.dir + to, "--format", "binary", "--strict"}, flags...)...)
	}
	transfer("/in", "/out").check(t, 0, nil, nil)
	b.file("out/a.tmp", "outdated")
	files["other"] = "kept"
	b.file("out/other", "kept")
	transfer("/in", "/out", "--replace").check(t, 0, nil, nil)
	for name, content := range files {
		b.wantContent("out/"+name, content)
	}
	if got := b.files("out"); len(got) != len(files) {
		t.Errorf("the folder has %v", got)
	}
	transfer("/in/a.zip", "/it's.bin").check(t, 0, nil, nil)
	transfer("/in/a.gz", "/it's.bin").check(t, 2, nil, []string{"add --replace"})
	transfer("/in/a.gz", "/it's.bin", "--replace").check(t, 0, nil, nil)
	b.wantContent("it's.bin", files["a.gz"])
	transfer("/in", "/all.bin").check(t, 2, nil, []string{"has 5 files"})
	transfer("/in", "/some", "--limit", "1").check(t, 2, nil, []string{"copies files unchanged"})
}

func TestCopyRefusesDistinctUnlessADatabaseRunsIt(t *testing.T) {
	b := newBench(t)
	in := b.file("visits.csv", "id,city\n1,Ulm\n2,Ulm\n")
	db := "sqlite:" + b.dir + "/shop.db/visits"
	const query = "--query=select distinct city from visits"
	b.run("copy", in, b.dir+"/out.csv", query).check(t, 2, nil, []string{"cannot use DISTINCT"})
	b.run("copy", in, db).check(t, 0, nil, nil)
	b.run("copy", db, b.dir+"/out.csv", query).check(t, 0, nil, nil)
	b.wantContent("out.csv", "city\nUlm\n")
}

func TestCopySeparatesNamesThatDifferInCase(t *testing.T) {
	b := newBench(t)
	for _, row := range []string{`{"p":"a","P":"A"}`, `{"P":"B","p":"b"}`, `{"P":"C"}`} {
		b.run("copy", b.file("in.jsonl", row), "sqlite:"+b.dir+"/shop.db/t").check(t, 0, nil, nil)
	}
	b.wantSQLite("SELECT group_concat(p) || ' ' || group_concat(P__b969be79) FROM t", "a,b A,B,C")
}

func TestCopySeparatesNamesThatDifferInPrefix(t *testing.T) {
	b := newBench(t)
	for _, row := range []string{
		`<e k="k" g:k="K"><id>1</id><g:id>A</g:id><g:size>S</g:size><link>l</link><g:link href="h"/></e>`,
		`<e><g:id>B</g:id><id>2</id></e>`,
		`<e g:k="L"><g:id>C</g:id></e>`,
	} {
		in := b.file("in.xml", `<feed xmlns:g="urn:g">`+row+`</feed>`)
		b.run("copy", in, "sqlite:"+b.dir+"/shop.db/t", "--set", "xml_row_tag=e").check(t, 0, nil, nil)
	}
	b.wantSQLite("SELECT group_concat(concat(k, id, size, link, '|', [g:k], [g:id], [g:link_href])) FROM t", "k1Sl|KAh,2|B,|LC")
}
