package sqlite

import (
	"context"
	"path/filepath"
	"sync"
	"testing"

	"seikan/engine/record"
)

func FuzzSQLiteType(f *testing.F) {
	for _, s := range []string{"", "INT", "DECIMAL(10,2)", "varchar (20)", "DOUBLE PRECISION", "timestamp(9) with time zone", "INT UNSIGNED", "DECIMAL(99,-1)", "(,)"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, declared string) {
		typ, _ := sqliteType(declared)
		typ.Arrow() // panics for an invalid type
		if typ.Kind == record.Decimal && (typ.Precision < 1 || typ.Precision > 38 || typ.Scale < 0 || typ.Scale > typ.Precision) {
			t.Fatalf("%q is %s", declared, typ)
		}
	})
}

// A job that ends drops the empty ledger, while other jobs on the same file look at it.
func TestATableThatIsDroppedWhileItIsDescribed(t *testing.T) {
	db, err := openGuarded(filepath.Join(t.TempDir(), "a.db")+"?_pragma=busy_timeout(60000)&_pragma=journal_mode(wal)&_pragma=synchronous(off)", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	conn, err := db.Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	ctx, stop := context.WithCancel(t.Context())
	var dropping sync.WaitGroup
	defer dropping.Wait()
	defer stop()
	dropping.Go(func() {
		for ctx.Err() == nil {
			if _, err := db.Exec("CREATE TABLE t (a, b); DROP TABLE t"); err != nil {
				t.Error(err)
				return
			}
		}
	})
	for range 300 {
		info, err := files{}.Describe(ctx, conn, record.TablePath{Table: "t"})
		if err != nil || (info != nil && len(info.Schema.Columns) != 2) {
			t.Fatalf("got %+v, %v", info, err)
		}
	}
}
