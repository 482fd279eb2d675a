package cli_test

import (
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/manual"
)

func TestTextOutputNamesWhatTheUserHasNamed(t *testing.T) {
	b := newBench(t)
	orders := b.file("orders.csv", "id,price\n1,120.50\n2,8.00\n")
	table := filepath.Join(b.dir, "shop.db", "orders")
	r := b.run("copy", orders, "sqlite:"+table, "--key", "id", "-o", "text")
	want := "Created table orders (id …, price …)\nTABLE   READ  WRITTEN  IN TARGET  COMPARISON\norders  2     2        2          counts match\n" +
		"Copied 2 rows to " + table + " in …. No differences."
	if r.code != 0 || !manual.Shows(r.out, want) || !strings.HasSuffix(r.out, "No differences.\n") || r.err != "" {
		t.Errorf("exit code %d:\n%s%s", r.code, r.out, r.err)
	}

	r = b.run("copy", orders, "sqlite:"+table, "-o", "text", "--set", "job.retry.times=0")
	r.check(t, 1, []string{"rows_rejected"}, []string{"failed: the target " + table + ": writing table orders: SQLite rejected the row"})
	for _, unwanted := range []string{"Created", "Copied", "Sink[", "pipeline", "WARN", "INFO"} {
		if strings.Contains(r.out+r.err, unwanted) {
			t.Errorf("a failed copy prints %s:\n%s%s", unwanted, r.out, r.err)
		}
	}
}

func TestTheSummarySaysOnlyWhatNeedsAttention(t *testing.T) {
	b := newBench(t)
	shows := func(want string, args ...string) {
		t.Helper()
		r := b.run(append([]string{"copy", "-o", "summary"}, args...)...)
		if r.code != 0 || !manual.Shows(r.err+r.out, want) {
			t.Errorf("exit code %d:\n%s%s", r.code, r.err, r.out)
		}
	}
	good := b.file("4.csv", "id\n1\n2\n")
	shop := "sqlite:" + filepath.Join(b.dir, "shop.db")
	shows("Created table a (id INTEGER)\nCopied 2 rows to …/shop.db/a in 0.1 s. Row counts match.", good, shop+"/a")
	shows("…\nb 2 2 2 counts match\nCopied 2 rows to …. Row counts match.", good, shop+"/b", "--verbose")
	shows("Copied 4 rows in 2 tables to …/shop.db2 in 0.1 s. Row counts match.", shop, shop+"2")
	shows("Created file …/out/….csv\nCopied 2 rows to …/out/ in 0.1 s.", good, b.dir+"/out/", "--format", "csv")
	shows(`Created table c (id …)
		warning: rows_rejected (4)
		…line 3…"w"…
		…"x"…
		…"y"…
		remedy: …seikan jobs rejected 871234567890123456…
		Copied 1 row to … in 0.1 s. 4 rows rejected. Row counts match what was written.`,
		b.file("bad.csv", "id\n1\nw\nx\ny\nz\n"), shop+"/c", "--type", "id=int", "--set", "dirty.max-count=9")
}

func TestACopyThatFailsInItsScanIsListed(t *testing.T) {
	b := newBench(t)
	b.run("copy", b.file("a.csv", "id\n1\nx\n"), "sqlite:"+b.dir+"/shop.db/a", "--type", "id=int").check(t, 1, nil, nil)
	listed := b.run("jobs")
	listed.check(t, 0, []string{"/shop.db/a (not started)  FAILED"}, nil)
	_, row, _ := strings.Cut(listed.out, "\n")
	if j := b.show(strings.Fields(row)[0]); !strings.Contains(j.Error, `"x"`) {
		t.Errorf("the error is %s", j.Error)
	}
}
