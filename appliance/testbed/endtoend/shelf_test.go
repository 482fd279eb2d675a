package endtoend

import (
	"bytes"
	"context"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet/file"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"
	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"

	"seikan/appliance/testbed/parts"
)

// shelf has the table or the files that a copy reads or writes: a schema of PostgreSQL, a database of MySQL, or a directory.
type shelf struct {
	fill   func()                      // creates what is read, with copyRows rows
	source string                      // block of a job file
	sink   func(options string) string // creates an empty target, with a key only if the options name one, and returns the block of a job file
	rows   func() []string             // of the target, as CSV
	drop   func()
	// lags is set if committed rows become visible later. Kafka confirms a commit before it marks it in the partitions.
	lags bool
}

const sinkBlock = `Jdbc { url = %q, user = %q, password = %q, generate_sink_sql = true, table = target, enable_upsert = false, is_exactly_once = true %s }`

// shelfVars are the variables of a server that a shelf needs.
var shelfVars = map[string][]string{
	"postgres": {"POSTGRES_ADDR", "POSTGRES_URL", "POSTGRES_JDBC_URL", "POSTGRES_USER", "POSTGRES_PASSWORD"},
	"mysql":    {"MYSQL_ADDR", "MYSQL_JDBC_URL", "MYSQL_USER", "MYSQL_PASSWORD"},
}

func postgresShelf(t *testing.T, name string) *shelf {
	e := parts.Env(t, "postgres", shelfVars["postgres"]...)
	return postgresShelfAt(t, name, e, e["POSTGRES_JDBC_URL"])
}

// bouncerShelf is a postgresShelf that jobs reach through PgBouncer.
func bouncerShelf(t *testing.T, name string) *shelf {
	e := parts.Env(t, "postgres", shelfVars["postgres"]...)
	return postgresShelfAt(t, name, e, parts.Env(t, "pgbouncer", "PGBOUNCER_JDBC_URL")["PGBOUNCER_JDBC_URL"])
}

// postgresShelfAt returns a schema on the server of e. Jobs reach it by the URL jdbc.
func postgresShelfAt(t *testing.T, name string, e map[string]string, jdbc string) *shelf {
	t.Helper()
	with := func(do func(db *pgx.Conn) error) { // each with its own connection, because tests restart servers
		t.Helper()
		db, err := pgx.Connect(context.Background(), e["POSTGRES_URL"])
		if err == nil {
			defer db.Close(context.Background())
			err = do(db)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	run := func(statement string) {
		t.Helper()
		with(func(db *pgx.Conn) error {
			_, err := db.Exec(context.Background(), statement)
			return err
		})
	}
	run("CREATE SCHEMA " + name)
	url := jdbc + "?currentSchema=" + name
	const columns = "(a int, b text, amount numeric(12,2), at timestamp, note text"
	return &shelf{
		fill: func() {
			run("CREATE TABLE " + name + ".source " + columns + ", PRIMARY KEY (a, b))")
			with(func(db *pgx.Conn) error {
				_, err := db.PgConn().CopyFrom(context.Background(), strings.NewReader(copyText()), "COPY "+name+".source FROM STDIN CSV")
				return err
			})
			run("ANALYZE " + name + ".source")
		},
		source: fmt.Sprintf(`Jdbc { url = %q, user = %q, password = %q, table_path = source, split.size = 9000 }`, url, e["POSTGRES_USER"], e["POSTGRES_PASSWORD"]),
		sink: func(options string) string {
			key := ""
			if strings.Contains(options, "primary_keys") {
				key = ", PRIMARY KEY (a, b)"
			}
			run("CREATE TABLE " + name + ".target " + columns + key + ")")
			return fmt.Sprintf(sinkBlock, url, e["POSTGRES_USER"], e["POSTGRES_PASSWORD"], options)
		},
		rows: func() []string {
			var out bytes.Buffer
			with(func(db *pgx.Conn) error {
				_, err := db.PgConn().CopyTo(context.Background(), &out, "COPY "+name+".target TO STDOUT CSV")
				return err
			})
			return strings.Split(strings.TrimSuffix(out.String(), "\n"), "\n")
		},
		drop: func() { run("DROP SCHEMA " + name + " CASCADE") },
	}
}

func mysqlShelf(t *testing.T, name string) *shelf {
	e := parts.Env(t, "mysql", shelfVars["mysql"]...)
	return mysqlShelfAt(t, name, e, e["MYSQL_JDBC_URL"])
}

// mysqlShelfAt returns a database on the server of e. Jobs reach it by the URL jdbc.
func mysqlShelfAt(t *testing.T, name string, e map[string]string, jdbc string) *shelf {
	t.Helper()
	config := mysql.NewConfig()
	config.Net = "tcp"
	config.Addr = e["MYSQL_ADDR"]
	config.User = e["MYSQL_USER"]
	config.Passwd = e["MYSQL_PASSWORD"]
	connector, err := mysql.NewConnector(config)
	if err != nil {
		t.Fatal(err)
	}
	db := sql.OpenDB(connector)
	db.SetMaxIdleConns(0)                // a soak test has hundreds of shelves
	t.Cleanup(func() { _ = db.Close() }) // it only read and wrote test data
	run := func(statement string) {
		t.Helper()
		if _, err := db.Exec(statement); err != nil {
			t.Fatalf("%.200s: %v", statement, err)
		}
	}
	run("CREATE DATABASE " + name + " CHARACTER SET utf8mb4")
	const columns = "(a int, b varchar(20), amount decimal(12,2), at datetime, note varchar(40)"
	return &shelf{
		fill: func() {
			run("CREATE TABLE " + name + ".source " + columns + ", PRIMARY KEY (a, b))")
			const each = 5000
			for from := 0; from < copyRows; from += each {
				var values []string
				for i := from; i < from+each; i++ {
					values = append(values, "('"+strings.ReplaceAll(copyRow(i), ",", "','")+"')")
				}
				run("INSERT INTO " + name + ".source VALUES " + strings.ReplaceAll(strings.Join(values, ","), "''", "NULL"))
			}
			run("ANALYZE TABLE " + name + ".source")
		},
		source: fmt.Sprintf(`Jdbc { url = %q, user = %q, password = %q, table_path = "%s.source", split.size = 9000 }`, jdbc, e["MYSQL_USER"], e["MYSQL_PASSWORD"], name),
		sink: func(options string) string {
			run("CREATE TABLE " + name + ".target " + columns + ")")
			if options != "" {
				run("INSERT INTO " + name + ".target VALUES (-1, 'old', 0, NULL, NULL)")
			}
			return fmt.Sprintf(sinkBlock, jdbc, e["MYSQL_USER"], e["MYSQL_PASSWORD"], ", database = "+name+options)
		},
		rows: func() (out []string) {
			rows, err := db.Query("SELECT CONCAT_WS(',', a, b, amount, at, IFNULL(note, '')) FROM " + name + ".target")
			if err != nil {
				t.Fatal(err)
			}
			defer rows.Close()
			for rows.Next() {
				var line string
				if err := rows.Scan(&line); err != nil {
					t.Fatal(err)
				}
				out = append(out, line)
			}
			if err := rows.Err(); err != nil {
				t.Fatal(err)
			}
			return out
		},
		drop: func() { run("DROP DATABASE " + name) },
	}
}

// fileShelf has CSV files to read, and Parquet files as target.
func fileShelf(t *testing.T, _ string) *shelf {
	t.Helper()
	dir := t.TempDir()
	in, out := filepath.Join(dir, "in"), filepath.Join(dir, "out")
	return &shelf{
		fill: func() {
			if err := os.Mkdir(in, 0o700); err != nil {
				t.Fatal(err)
			}
			text := copyText()
			half := strings.IndexByte(text[len(text)/2:], '\n') + len(text)/2 + 1
			for name, part := range map[string]string{"1.csv": text[:half], "2.csv": text[half:]} {
				if err := os.WriteFile(filepath.Join(in, name), []byte(part), 0o600); err != nil {
					t.Fatal(err)
				}
			}
		},
		source: fmt.Sprintf(`LocalFile { path = %q, file_format_type = csv, null_format = "", datetime_format = "yyyy-MM-dd HH:mm:ss",
			schema { table = source, fields { a = int, b = string, amount = "decimal(12,2)", at = timestamp, note = string } } }`, in),
		sink: func(string) string {
			return fmt.Sprintf(`LocalFile { path = %q, tmp_path = %q, file_format_type = parquet }`, out, filepath.Join(dir, "tmp"))
		},
		rows: func() (lines []string) {
			files, err := filepath.Glob(filepath.Join(out, "*.parquet"))
			if err != nil {
				t.Fatal(err)
			}
			for _, name := range files {
				lines = append(lines, parquetRows(t, name)...)
			}
			return lines
		},
		drop: func() {},
	}
}

// parquetRows reads a file with the library of Apache Arrow.
func parquetRows(t *testing.T, name string) (lines []string) {
	t.Helper()
	f, err := file.OpenParquetFile(name, false)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r, err := pqarrow.NewFileReader(f, pqarrow.ArrowReadProperties{}, memory.DefaultAllocator)
	if err != nil {
		t.Fatal(err)
	}
	table, err := r.ReadTable(t.Context())
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	defer table.Release()
	for batches := array.NewTableReader(table, 0); batches.Next(); {
		b := batches.RecordBatch()
		for row := range int(b.NumRows()) {
			values := make([]string, b.NumCols())
			for i, c := range b.Columns() {
				switch x := c.(type) {
				case *array.Decimal128:
					values[i] = x.Value(row).ToString(x.DataType().(*arrow.Decimal128Type).Scale)
				case *array.Timestamp:
					values[i] = x.Value(row).ToTime(x.DataType().(*arrow.TimestampType).Unit).Format("2006-01-02 15:04:05")
				default:
					if !c.IsNull(row) {
						values[i] = c.ValueStr(row)
					}
				}
			}
			lines = append(lines, strings.Join(values, ","))
		}
	}
	return lines
}
