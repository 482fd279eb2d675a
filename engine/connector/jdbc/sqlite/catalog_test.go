package sqlite

import (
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
