package mysql

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
)

// LongKey implements dialect.LongKeyer. MariaDB hashes long values by itself since 10.4, and MySQL indexes expressions since 8.0.13.
func (d server) LongKey(ctx context.Context, conn *sql.Conn, index dialect.LayoutIndex, columns []string) (string, error) {
	const ask = "SELECT VERSION()"
	version, err := dialect.Remember(conn, ask, func() (version string, err error) {
		err = conn.QueryRowContext(ctx, ask).Scan(&version)
		return version, err
	})
	if err != nil {
		return "", dialect.Failed(d, err, ask)
	}
	numbers := make([]int, 3)
	if _, err := fmt.Sscanf(version, "%d.%d.%d", &numbers[0], &numbers[1], &numbers[2]); err != nil {
		return "", nil
	}
	isMariaDB := strings.Contains(version, "MariaDB")
	isImitation := strings.Contains(version, "TiDB") || strings.Contains(version, "OceanBase")
	first := []int{8, 0, 13}
	if isMariaDB {
		first = []int{10, 4, 0}
	}
	if isImitation || slices.Compare(numbers, first) < 0 {
		return "", nil
	}
	parts := make([]string, len(index.Parts))
	for i, p := range index.Parts {
		parts[i] = d.Quote(columns[p.Column])
		if p.Prefix > 0 && !isMariaDB {
			parts[i] = "(CAST(UNHEX(SHA2(" + parts[i] + ", 256)) AS BINARY(32)))"
		}
	}
	return strings.Join(parts, ", "), nil
}
