package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed"
)

func TestCopy(t *testing.T) {
	b := newBench(t)
	orders := b.file("orders.csv", "id,city\n1,Osaka\n2,Nara\n")
	out := filepath.Join(b.dir, "out.jsonl")
	db := "sqlite:" + filepath.Join(b.dir, "shop.db")
	b.run("copy", orders, out).check(t, 0, []string{"Total Write Count         :                   2"}, nil)
	const rows = `{"id":1,"city":"Osaka"}` + "\n" + `{"id":2,"city":"Nara"}`
	if text, err := os.ReadFile(out); err != nil || strings.TrimSpace(string(text)) != rows {
		t.Errorf("%s, %v", text, err)
	}
	b.run("copy", orders, out).check(t, 2, nil, []string{"--replace"})
	b.file("orders.csv", "id,city\n3,Kyoto\n")
	b.run("copy", orders, out, "--replace", "-q").check(t, 0, nil, nil)
	if text, err := os.ReadFile(out); err != nil || strings.TrimSpace(string(text)) != `{"id":3,"city":"Kyoto"}` {
		t.Errorf("%s, %v", text, err)
	}
	if _, err := os.Stat(orders); err != nil {
		t.Errorf("the other files of the folder are gone: %v", err)
	}
	for range 2 { // the key keeps the second copy from adding rows
		b.run("copy", orders, db+"/orders", "--key", "id", "-q").check(t, 0, nil, nil)
	}
	c := testbed.Command(t, b.state, "copy", db+"/orders", "-")
	if r := b.finish(c); r.code != 0 || strings.TrimSpace(r.out) != "id,city\n3,Kyoto" {
		t.Errorf("%+v", r)
	}
	c = testbed.Command(t, b.state, "copy", "-", "-", "--format", "json")
	c.Stdin = strings.NewReader("id;city\n007;Osaka\n")
	if r := b.finish(c); r.code != 0 || strings.TrimSpace(r.out) != `{"id":"007","city":"Osaka"}` {
		t.Errorf("%+v", r)
	}
	b.run("copy", orders, "out.doc").check(t, 2, nil, []string{"cannot infer the format"})
	b.run("copy", db, out, "--replace").check(t, 1, nil, []string{"several tables", "orders"})
}

func TestCopyPrintsItsJobFile(t *testing.T) {
	b := newBench(t)
	people := b.file("people.json", `[{"id":1,"home":{"city":"Osaka"}}]`)
	r := b.run("copy", people, "sqlite:"+filepath.Join(b.dir, "shop.db")+"/people", "--key", "id", "--print")
	r.check(t, 0, []string{"home.city as home_city", `defaults = "copy"`}, nil)
	b.run("copy", people, "out.csv", "--types", "compatible", "--print").check(t, 0, []string{`types = "compatible"`}, nil)
	b.run("copy", people, "out.csv", "--types", "id=string").check(t, 2, nil, []string{"expected native or compatible"})
	b.run("run", b.file("job.conf", r.out)).check(t, 0, []string{"Total Write Count         :                   1"}, nil)
}

func TestInitFromData(t *testing.T) {
	b := newBench(t)
	people := b.file("people.jsonl", `{"id":1,"home":{"city":"Osaka"}}`)
	r := b.run("init", "LocalFile", "Console", "--from", people)
	r.check(t, 0, []string{"home.city as home_city", `file_format_type = "json"`}, nil)
	b.run("check", b.file("job.conf", r.out), "--sample", "1").check(t, 0, []string{"1 | Osaka"}, nil)
	b.run("init", "Jdbc", "Console", "--from", people).check(t, 2, nil, []string{"source LocalFile"})
}

func TestCopyKeepsFractionsOfSeconds(t *testing.T) {
	b := newBench(t)
	in := b.file("in.jsonl", `{"at":"2026-01-31T10:00:00.123456","clock":"11:00:00.000001"}`+"\n"+`{"at":"2026-01-31T12:00:00","clock":"13:00:00"}`)
	for _, name := range []string{"out.csv", "out.tsv", "out.txt", "out.jsonl", "out.xml"} {
		out := filepath.Join(b.dir, name)
		b.run("copy", in, out, "-q").check(t, 0, nil, nil)
		text, err := os.ReadFile(out)
		if s := string(text); err != nil || !strings.Contains(s, "10:00:00.123456") || !strings.Contains(s, "11:00:00.000001") || strings.Contains(s, "12:00:00.") || strings.Contains(s, "13:00:00.") {
			t.Errorf("%s: %s, %v", name, text, err)
		}
	}
}

func TestCopyDecidesNullMarkersPerColumn(t *testing.T) {
	b := newBench(t)
	in := b.file("in.csv", "id,score,country\n1,5,NA\n2,NA,DE\n3,7,\n")
	const want = `{"id":1,"score":5,"country":"NA"}` + "\n" + `{"id":2,"score":null,"country":"DE"}` + "\n" + `{"id":3,"score":7,"country":null}`
	b.run("copy", in, "-", "--format", "json").check(t, 0, []string{want}, []string{`"NA" is read as null in column score`})
}
