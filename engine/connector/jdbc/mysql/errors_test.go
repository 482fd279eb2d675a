package mysql

import (
	"database/sql/driver"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/replaytest"
)

func TestErrorsAreClassifiedAndExplained(t *testing.T) {
	g, d := replaytest.NewGolden(t), offline()
	numbers := map[string][]uint16{}
	for n := uint16(1000); n < 4200; n++ {
		verdict := replaytest.Verdict(d, &mysql.MySQLError{Number: n})
		numbers[verdict] = append(numbers[verdict], n)
	}
	delete(numbers, "permanent")
	g.Check("numbers that are not just permanent")(numbers)
	refusal := func(number uint16, text string) error { return &mysql.MySQLError{Number: number, Message: text} }
	for _, err := range []error{
		refusal(1226, "max_user_connections"), refusal(1105, "max_allowed_packet"), refusal(1292, "Incorrect datetime"), refusal(1292, otherKey),
		mysql.ErrPktTooLarge, mysql.ErrInvalidConn, dialect.SetupError{Err: mysql.ErrNoTLS}, driver.ErrBadConn, errNoNumber,
	} {
		g.Check("%v", err)(replaytest.Verdict(d, err))
	}
	for _, n := range []uint16{1062, 3999, 4000, 5025, 8002, 8005, 8020, 8022, 8025, 8028, 8999, 9000, 9007, 9999, 10000} {
		verdict := func(p jdbcurl.Product) string { return replaytest.Verdict(dialectOf(p), refusal(n, "")) }
		g.Check("%d in TiDB, OceanBase, StarRocks", n)(verdict(jdbcurl.TiDB), verdict(jdbcurl.OceanBase), verdict(jdbcurl.StarRocks))
	}
	for _, text := range []string{"filtered data", "too many filtered rows", "timeout", "too many versions", "replica num 1 < 2", "syntax"} {
		g.Check("%s in Doris", text)(replaytest.Verdict(dialectOf(jdbcurl.Doris), refusal(1105, text)))
	}
}

func TestAnErrorBlamesOnlyItsColumns(t *testing.T) {
	for text, want := range map[string]string{
		"Column 'A' cannot be null":                                    "a",
		"Incorrect integer value: 'a' for column `d`.`t`.`b` at row 1": "b",
		"Duplicate entry 'a' for key 't.c'":                            "c",
		"(CONSTRAINT `c` FOREIGN KEY (`a`, `b`) REFERENCES `p` (`c`))": "ab",
		"CONSTRAINT `t.a` failed for `d`.`c`":                          "a",
		"Check constraint 'a' is violated.":                            "",
	} {
		for _, column := range []string{"a", "b", "c"} {
			if got := offline().Blames(&mysql.MySQLError{Message: text}, nil, column); got != strings.Contains(want, column) {
				t.Errorf("the error %q blames %s: %t", text, column, got)
			}
		}
	}
}
