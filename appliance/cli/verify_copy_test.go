package cli_test

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestVerifyTakesTheArgumentsOfCopyAndNeverWrites(t *testing.T) {
	b := newBench(t)
	const rows = "id,city,price\n1,Osaka,2.50\n2,Nara,1.25\n"
	orders := b.file("orders.csv", rows)
	changed := b.file("changed.csv", strings.Replace(rows, "Nara", "Otsu", 1))
	dir := t.TempDir()
	shop, other := "sqlite:"+dir+"/shop.db", "sqlite:"+dir+"/other.db"
	verify := func(args ...string) result {
		t.Helper()
		before := contentsOfTree(t, dir)
		r := b.run(append([]string{"verify"}, args...)...)
		if !maps.Equal(before, contentsOfTree(t, dir)) {
			t.Errorf("verify %v has changed %s", args, dir)
		}
		return r
	}
	verify(orders, shop+"/orders").check(t, 1, nil, []string{"error: the target ", "no such file"})
	for _, args := range [][]string{
		{orders, shop + "/orders", "--key", "id"},
		{orders, dir + "/all.parquet"},
		{orders, dir + "/some.parquet", "--replace", "--query", "select id, city from orders where id = 1", "--mask", "city=null"},
		{shop, other, "--tables", "ord*"},
	} {
		verify(args...).check(t, 1, nil, nil) // the target is missing
		b.run(append([]string{"copy", "-q"}, args...)...).check(t, 0, nil, nil)
		verify(args...).check(t, 0, []string{"no differences"}, nil)
	}
	differs := []string{"city: Otsu in the source, Nara in the target"}
	verify(changed, shop+"/orders", "--replace").check(t, 1, differs, nil)
	verify(changed, dir+"/all.parquet", "--key", "id").check(t, 1, differs, nil)
	verify(shop, other, "--schema").check(t, 0, nil, nil)
	verify(changed, shop+"/orders", "--repair", "--yes").check(t, 2, nil, []string{"never writes"})
	verify(orders, "-").check(t, 2, nil, []string{"cannot be read back"})
	verify("job.conf", "--tables", "orders").check(t, 2, nil, []string{"--tables describes a copy"})
}

// contentsOfTree returns the files and directories below dir by path.
func contentsOfTree(t *testing.T, dir string) map[string]string {
	t.Helper()
	contents := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		var data []byte
		if err == nil && !entry.IsDir() {
			data, err = os.ReadFile(path)
		}
		contents[path] = string(data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return contents
}

func TestVerifyComparesTheOtherTablesIfOneIsMissing(t *testing.T) {
	b := newBench(t)
	rows := b.file("rows.csv", "id,n\n1,2\n")
	shop, other := "sqlite:"+b.dir+"/shop.db", "sqlite:"+b.dir+"/other.db"
	for _, target := range []string{shop + "/a", shop + "/b", other + "/b", b.dir + "/out.csv"} {
		b.run("copy", rows, target).check(t, 0, nil, nil)
	}
	b.run("verify", shop, other).check(t, 1, []string{"table b: 1 row"}, []string{"table a not found"})
	b.run("verify", rows, b.dir+"/out.csv").check(t, 0, []string{"file " + b.dir + "/out.csv: 1 row"}, nil)
}
