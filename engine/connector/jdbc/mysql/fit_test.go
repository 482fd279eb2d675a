package mysql

import (
	"cmp"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/replaytest"
)

func layoutOf(types string) *dialect.Layout {
	var l dialect.Layout
	for typ := range strings.FieldsSeq(types) {
		typ, fixed := strings.CutSuffix(typ, "!")
		typ, collation, _ := strings.Cut(typ, "/")
		l.Columns = append(l.Columns, dialect.LayoutColumn{Type: typ, Collation: collation, Fixed: fixed})
	}
	return &l
}

func TestColumnsHaveTheSizesOfInnoDB(t *testing.T) {
	for typ, want := range map[string][2]int{
		"TINYINT": {1, 1}, "SMALLINT": {2, 2}, "MEDIUMINT": {3, 3}, "INT": {4, 4}, "BIGINT": {8, 8}, "FLOAT": {4, 4}, "DOUBLE": {8, 8}, "DATE": {3, 3},
		"TIME(1)": {4, 4}, "DATETIME(6)": {8, 8}, "TIMESTAMP(3)": {6, 6}, "enum('a')": {2, 2}, "DECIMAL(18,9)": {8, 8}, "DECIMAL(21,6)": {10, 10},
		"DECIMAL(4,1)": {3, 3}, "CHAR": {5, 5}, "VARCHAR(10)/utf8mb3_bin": {31, 31}, "VARCHAR(10)/utf8mb4_bin": {41, 41}, "VARCHAR(10)/gbk_bin": {21, 21},
		"VARCHAR(255)/latin1_bin": {256, 256}, "VARBINARY(256)": {258, 41}, "BINARY": {2, 2}, "TEXT": {12, 41}, "JSON": {12, 41},
	} {
		s := storageOf(layoutOf(typ).Columns[0])
		if got := [2]int{s.inRow(), s.inRecord()}; got != want {
			t.Errorf("%s has %v bytes in a row and in its page, want %v", typ, got, want)
		}
	}
}

func TestOnlyColumnsBeyondALimitAreChanged(t *testing.T) {
	page := strings.Repeat("VARBINARY(255) ", 30)
	for _, test := range []struct {
		types, want string
		key         []int
	}{
		{"VARCHAR(767) INT", "", []int{0, 1}},
		{"VARCHAR(768) INT", "VARCHAR(767) INT", []int{1, 0}},
		{"JSON BLOB CHAR(10) TEXT", "VARCHAR(379) VARBINARY(1516) CHAR(10) TEXT", []int{0, 1, 2}},
		{"TEXT! JSON!", "TEXT JSON", []int{0, 1}},
		{"VARBINARY(65532)", "", nil},
		{"VARBINARY(65533)", "BLOB", nil},
		{"VARBINARY(65535) VARCHAR(16384)", "BLOB MEDIUMTEXT", nil},
		{"VARCHAR(8000) VARCHAR(9000)", "VARCHAR(8000) TEXT", nil},
		{"VARCHAR(15500)! VARCHAR(700) VARCHAR(600)", "VARCHAR(15500) VARCHAR(700) TEXT", []int{1}},
		{"VARBINARY(255) " + page + "BINARY(160)", "", nil},
		{"VARBINARY(255) " + page + "BINARY(161)", "BLOB " + page + "BINARY(161)", nil},
	} {
		for _, product := range []jdbcurl.Product{jdbcurl.MySQL, jdbcurl.TiDB, jdbcurl.OceanBase} {
			l := layoutOf(test.types)
			l.Key = test.key
			dialectOf(product).Abilities().TableFitter.Fit(l)
			var types []string
			for _, c := range l.Columns {
				types = append(types, c.Type)
			}
			if got, want := strings.Join(types, " "), cmp.Or(test.want, test.types); got != want {
				t.Errorf("%s fits %s with the key %v as %s, want %s", product, test.types, test.key, got, want)
			}
		}
	}
}

func TestAUniqueIndexNeverGetsAPrefix(t *testing.T) {
	g := replaytest.NewGolden(t)
	for _, types := range []string{
		"VARCHAR(768)", "VARCHAR(769)", "TEXT TEXT TEXT TEXT", "JSON", "POINT!", strings.Repeat("INT ", 16), strings.Repeat("INT ", 17),
	} {
		l := layoutOf(types + " VARCHAR(16000)!")
		index := dialect.LayoutIndex{Name: "i", Unique: true}
		for i := range len(l.Columns) - 1 {
			index.Parts = append(index.Parts, dialect.IndexPart{Column: i})
		}
		l.Indexes = []dialect.LayoutIndex{index}
		warnings := offline().Fit(l)
		g.Check("%s", types)(l.Columns[0].Type, l.Indexes, warnings)
	}
}
