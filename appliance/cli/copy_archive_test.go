package cli_test

import (
	"archive/zip"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// zipOf returns a zip of pairs of a name and a content.
func zipOf(t *testing.T, pairs ...string) string {
	var out strings.Builder
	z := zip.NewWriter(&out)
	for pair := range slices.Chunk(pairs, 2) {
		w, err := z.Create(pair[0])
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprint(w, pair[1])
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestCopyReadsAnArchiveLikeAFolder(t *testing.T) {
	b := newBench(t)
	in := b.file("shop.zip", zipOf(t, "a.csv", "id,city\n1,Osaka\n", "b.csv", "id,city\n2,Nara\n", "items/c.csv", "sku,price\nx,5\n"))
	b.run("look", in).check(t, 0, []string{"shop.zip/a.csv", "shop.zip/items/c.csv"}, nil)
	b.run("copy", in, "-").check(t, 1, nil, []string{"several tables", "shop.zip/items/c.csv"})
	b.run("copy", in+"/items/c.csv", "-").check(t, 0, []string{"sku,price\nx,5\n"}, nil)
	b.run("copy", in+"/*.csv", "-", "--file-name-column", "f").check(t, 0, []string{"id,city,f\n1,Osaka,shop.zip/a.csv\n2,Nara,shop.zip/b.csv\n"}, nil)
	b.run("copy", b.dir+"/*.zip/items/*", "-").check(t, 0, []string{"sku,price\nx,5\n"}, nil)
	b.run("copy", b.file("cut.zip", "PK\x03\x04"), "-").check(t, 1, nil, []string{"damaged or incomplete"})
}

func TestCopyOfAFolderLeavesOutArchivesBesideOtherFiles(t *testing.T) {
	b := newBench(t)
	b.file("a.csv", "id,city\n1,Osaka\n")
	b.file("backup.zip", zipOf(t, "a.csv", "id,city\n1,Osaka\n"))
	for setting, rows := range map[string]int{"recursive_file_scan=false": 1, "archive_as_directory=true": 2} {
		if r := b.run("copy", b.dir+"/*.*", "-", "--set", setting); r.code != 0 || strings.Count(r.out, "Osaka") != rows {
			t.Errorf("%s: %+v", setting, r)
		}
	}
}

func TestCopyWithALimitSaysThatItIsIncomplete(t *testing.T) {
	b := newBench(t)
	b.file("a.csv", "id,city\n1,Osaka\n2,Nara\n")
	b.file("b.csv", "id,city\n3,Kobe\n")
	b.file("c.csv", "id,city\n4,Ise\n")
	in, table := b.dir+"/*.csv", "sqlite:"+b.dir+"/a.db/t"
	for _, limit := range []int{1, 2, 4} {
		r := b.run("copy", in, "-", "--limit", fmt.Sprint(limit), "--verbose")
		if r.code != 0 || strings.Count(r.out, "\n") != limit+1 || strings.Contains(r.err, "more rows than the limit") != (limit < 4) {
			t.Errorf("limit %d: %+v", limit, r)
		}
	}
	b.run("copy", in, table, "--limit", "3", "-o", "json").check(t, 0, []string{"input_skipped"}, nil)
	b.run("copy", table, "-", "--limit", "2", "--verbose").check(t, 0, []string{"2,Nara\n"}, []string{"more rows than the limit of 2"})
	if r := b.run("copy", in, b.dir+"/out.jsonl", "--limit", "1", "--strict"); r.code == 0 {
		t.Errorf("--strict accepts an incomplete copy: %+v", r)
	}
	b.run("copy", table, table+"2", "--limit", "1", "--incremental", "id").check(t, 2, nil, []string{"for complete"})
	if r := b.run("copy", in, table, "--limit", "1", "--set", "discovery_mode=new"); r.code == 0 || !strings.Contains(r.err, "would be lost") {
		t.Errorf("files count as delivered: %+v", r)
	}
}

func TestTheRemedyForSkippedArchivesLoadsEachOfThemOnce(t *testing.T) {
	b := newBench(t)
	table := "sqlite:" + b.dir + "/a.db/t"
	load := []string{"copy", b.dir + "/in/", table, "--set", "discovery_mode=new"}
	b.put("in/a.zip", zipOf(t, "x.csv", "id,city\n1,Osaka\n"))
	b.run(load...).check(t, 0, nil, nil)
	b.put("in/b.zip", zipOf(t, "x.csv", "id,city\n3,Kobe\n"))
	b.put("in/c.csv", "id,city\n2,Nara\n")
	b.run(load...).check(t, 0, nil, []string{"to read the archives too, use --set archive_as_directory=true"})
	b.run(append(load, "--strict", "--set", "archive_as_directory=true")...).check(t, 0, nil, nil)
	b.run("copy", table, "-").check(t, 0, []string{"id,city\n1,Osaka\n2,Nara\n3,Kobe\n"}, nil)
}
