package cli_test

import (
	"database/sql"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
)

const (
	evenPrices   = "id,price\n1,99.90\n2,240.00\n3,8.25\n"
	unevenPrices = "id,price\n1,99.90\n2,240.00\n3,5.5\n"
	decimalNote  = "read as decimals. To keep the text, use --type price=string"
)

// wantSQLite runs statements in shop.db, and compares the value that the last one returns.
func (b *bench) wantSQLite(query, want string) {
	b.t.Helper()
	db, err := sql.Open("sqlite", filepath.Join(b.dir, "shop.db"))
	if err != nil {
		b.t.Fatal(err)
	}
	defer db.Close()
	var got string
	if err := db.QueryRow(query).Scan(&got); err != nil || got != want {
		b.t.Errorf("%s: got %s, want %s: %v", query, got, want, err)
	}
}

func TestCopyStoresPricesAsNumbers(t *testing.T) {
	b := newBench(t)
	even := b.file("even.csv", evenPrices)
	uneven := b.file("uneven.csv", unevenPrices)
	db := "sqlite:" + b.dir + "/shop.db/"
	b.run("copy", even, db+"even").check(t, 0, nil, nil)
	b.wantSQLite("SELECT max(price) || ' ' || sum(price > 100) FROM even", "240 1")
	b.run("copy", uneven, db+"uneven", "--key", "id", "--verbose").check(t, 0, nil, []string{decimalNote})
	b.run("copy", uneven, db+"uneven", "--key", "id", "--evolve").check(t, 0, nil, nil)
	b.wantSQLite("SELECT group_concat(quote(price)) FROM uneven", "99.9,240,5.5")
	b.run("copy", uneven, db+"some", "--query", "select price from uneven where id > 1", "--verbose").check(t, 0, nil, []string{decimalNote})
	b.wantSQLite("SELECT group_concat(quote(price)) FROM some", "240,5.5")
}

func TestCopyStoresWideDecimalsAsNumbersIfTheyFit(t *testing.T) {
	b := newBench(t)
	in := b.file("in.jsonl", `{"price":99.90,"total":12345678901234567.5,"home":{"city":"Ulm"}}`+"\n"+`{"price":240,"total":1}`)
	b.run("copy", in, b.dir+"/a.parquet", "--type", "price=decimal(38,18)").check(t, 0, nil, nil)
	b.run("copy", b.dir+"/a.parquet", "sqlite:"+b.dir+"/shop.db/t").check(t, 0, nil, []string{"compare as text", "total"})
	b.wantSQLite("SELECT max(price) || ' ' || max(total) || ' ' || max(home_city) FROM t", "240 12345678901234567.5 Ulm")
	b.run("copy", b.dir+"/a.parquet", "sqlite:"+b.dir+"/shop.db/t", "--evolve").check(t, 0, nil, nil)
	b.wantSQLite("SELECT sum(price > 100) FROM t", "2")
}

func TestCopyKeepsCodesKeysAndExistingColumnsAsText(t *testing.T) {
	b := newBench(t)
	db := "sqlite:" + b.dir + "/shop.db/"
	codes := b.file("codes.csv", "k,zero,plus,power\n1.10,1.10,1.10,1.10\n1.1,01.5,+4930,12E3\n")
	b.run("copy", codes, db+"codes", "--key", "k").check(t, 0, nil, nil)
	b.run("copy", codes, db+"option", "--set", "primary_keys=[k]").check(t, 0, nil, nil)
	for _, table := range []string{"codes", "option"} {
		b.wantSQLite("SELECT group_concat(concat_ws(' ', k, zero, plus, power) ORDER BY k) FROM "+table, "1.1 01.5 +4930 12E3,1.10 1.10 1.10 1.10")
	}
	uneven := b.file("uneven.csv", unevenPrices)
	b.run("copy", uneven, db+"old", "--type", "price=string").check(t, 0, nil, nil)
	b.run("copy", uneven, db+"old").check(t, 0, nil, nil)
	b.run("copy", uneven, db+"old", "--query", "select * from uneven").check(t, 0, nil, nil)
	b.wantSQLite("SELECT group_concat(DISTINCT quote(price)) FROM old", "'99.90','240.00','5.5'")
}

func TestCopyWritesDecimalsToNewColumnarFiles(t *testing.T) {
	seeds.Variation(t)
	for _, format := range []string{"parquet", "orc"} {
		t.Run(format, func(t *testing.T) {
			b := newBench(t)
			uneven := b.file("uneven.csv", unevenPrices)
			want := func(target, price string, times int) {
				t.Helper()
				if r := b.run("copy", b.dir+target, "-", "--format", "json"); strings.Count(r.out, `"price":`+price+"}") != times {
					t.Errorf("%s: %+v", target, r)
				}
			}
			b.run("copy", uneven, b.dir+"/a."+format, "--verbose").check(t, 0, nil, []string{decimalNote})
			want("/a."+format, "5.50", 1)
			b.run("copy", uneven, b.dir+"/old/", "--format", format, "--type", "price=string").check(t, 0, nil, nil)
			for _, folder := range []string{"/new/", "/new/", "/old/"} {
				b.run("copy", uneven, b.dir+folder, "--format", format).check(t, 0, nil, nil)
			}
			want("/new/", "5.50", 2)
			want("/old/", `"5.5"`, 2)
		})
	}
}

func TestCopyContinuesTheDecimalsOfADirectory(t *testing.T) {
	for _, format := range []string{"parquet", "orc"} {
		t.Run(format, func(t *testing.T) {
			b := newBench(t)
			add := func(rows string) {
				t.Helper()
				b.run("copy", b.file("in.csv", rows), b.dir+"/out/", "--format", format).check(t, 0, nil, nil)
			}
			add(unevenPrices)
			add("id,price\n4,1.5\n5,2.25\n")
			add("id,price\n6,7\n")
			b.run("copy", b.dir+"/out/", "-").check(t, 0, []string{"3,5.50\n", "4,1.50\n", "6,7.00\n"}, nil)
			finer := b.file("finer.csv", "id,price\n7,0.125\n8,0.5\n")
			b.run("copy", finer, b.dir+"/out/", "--format", format).check(t, 1, nil, []string{"0.125", "copy the folder to a new one"})
			b.run("copy", b.dir+"/out/", b.dir+"/wide/", "--format", format, "--type", "price=decimal(18,3)").check(t, 0, nil, nil)
			b.run("copy", finer, b.dir+"/wide/", "--format", format).check(t, 0, nil, nil)
			b.run("copy", b.dir+"/wide/", "-").check(t, 0, []string{"3,5.500\n", "7,0.125\n"}, nil)
		})
	}
}

func TestCopyFindsCodesBeyondTheSampleOfADecimal(t *testing.T) {
	b := newBench(t)
	rows := strings.Repeat(strings.Repeat("x", 200)+",1.10\n"+strings.Repeat("x", 200)+",1.5\n", 750)
	in := b.file("in.csv", "k,v\n"+rows+"odd,12E3\n"+strings.Repeat(rows, 12))
	b.run("copy", in, b.dir+"/a.parquet").check(t, 0, nil, nil)
	b.run("copy", b.dir+"/a.parquet", "-", "--query", "select * from a where k = 'odd'").check(t, 0, []string{"odd,12E3"}, nil)
}

func TestCopyStagesBesideItsTarget(t *testing.T) {
	b := newBench(t)
	in := b.file("a.csv", evenPrices)
	dir := filepath.Join(b.dir, "work")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	run := func(args ...string) result {
		c := testbed.Command(t, b.state, append([]string{"copy", in, "a.parquet"}, args...)...)
		c.Dir = dir
		return b.finish(c)
	}
	run("--print").check(t, 0, []string{`tmp_path = "` + dir + `/.seikan-tmp"`}, nil)
	for _, args := range [][]string{nil, {"--replace"}} {
		r := run(args...)
		left, err := os.ReadDir(dir)
		if r.code != 0 || strings.Contains(r.err, "WARN") || err != nil || len(left) != 1 {
			t.Errorf("%+v leaves %v: %v", r, left, err)
		}
	}
}
