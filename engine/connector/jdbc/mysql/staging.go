package mysql

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

func (d family) Like(_ context.Context, _ *sql.Conn, from, to record.TablePath) ([]string, error) {
	return []string{fmt.Sprintf("CREATE TABLE %s LIKE %s", d.Table(to), d.Table(from))}, nil
}

// Replace is not used: see publish.
func (d family) Replace(ctx context.Context, conn *sql.Conn, from, to record.TablePath, _ []string) ([]string, error) {
	return d.rowsOf(ctx, conn, from, to)
}

func (d family) Move(ctx context.Context, conn *sql.Conn, from, to record.TablePath) ([]string, error) {
	return dialect.MoveStored(ctx, conn, d, from, to)
}

// Suffix keeps the collation of the database, unless its character set lacks some characters.
func (d family) Suffix(ctx context.Context, conn *sql.Conn, path record.TablePath) (string, error) {
	const ask = "SELECT default_character_set_name IN ('utf8mb4', 'utf16', 'utf32', 'gb18030') FROM information_schema.schemata WHERE schema_name = COALESCE(?, DATABASE())"
	database := d.named(path)[0]
	all, err := dialect.Remember(conn, fmt.Sprint(ask, database), func() (all bool, err error) {
		err = conn.QueryRowContext(ctx, ask, database).Scan(&all)
		return all, err
	})
	if all || errors.Is(err, sql.ErrNoRows) { // CREATE TABLE will say that the database is missing
		return "", nil
	}
	return " DEFAULT CHARACTER SET utf8mb4", dialect.Failed(d, err, ask)
}

// Comment cuts a text to the limit of the server. Only MySQL and MariaDB are known to count characters, and not bytes.
func (d family) Comment(text string, table bool) string {
	limit := 1024
	if table {
		limit = 2048
	}
	if characters := []rune(text); mysqlOrMariaDB(d.Name()) {
		limit = len(string(characters[:min(limit, len(characters))]))
	}
	return " COMMENT '" + strings.NewReplacer("'", "''", `\`, `\\`).Replace(dialect.Shortened(text, limit)) + "'"
}
