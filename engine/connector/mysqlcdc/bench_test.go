//go:build cdc

package mysqlcdc

import (
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/seeds"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/record"
)

// BenchmarkLog reads a transaction of a million rows, or of 20,000 without SEIKAN_SOAK.
func BenchmarkLog(b *testing.B) {
	for _, part := range []string{"mariadb", "mysql", "mysql compressed"} {
		b.Run(part, func(b *testing.B) {
			server, compressed := part, part == "mysql compressed"
			if compressed {
				server = "mysql"
			}
			s := newServer(b, server, `CREATE TABLE t (id int PRIMARY KEY, part int, line int, quantity decimal(15,2), price decimal(15,2), discount decimal(15,2), tax decimal(15,2),
 flag char(1), status char(1), shipped date, committed date, received datetime(6), instruct char(25), mode char(10), comment varchar(44), at timestamp(3) NULL)`)
			doublings := 5
			if seeds.Soak() {
				doublings = 11
			}
			const columns = "part + 1, line, quantity, price, discount, tax, flag, status, shipped, committed, received, instruct, mode, comment, at"
			s.exec("CREATE TABLE seed LIKE t", "INSERT INTO seed VALUES (0, 155190, 7706, 17, 21168.23, 0.04, 0.02, 'N', 'O', '1996-03-13', '1996-02-12', '1996-03-22 12:34:56.789012', 'DELIVER IN PERSON', 'TRUCK', 'egular courts above the', '2024-01-02 03:04:05.678')")
			for i := range 9 {
				s.exec("INSERT INTO seed SELECT id + " + []string{"1", "2", "4", "8", "16", "32", "64", "128", "256"}[i] + ", " + columns + " FROM seed")
			}
			file, pos := s.position()
			if compressed {
				s.exec("SET binlog_transaction_compression = ON")
			}
			s.exec("BEGIN")
			rows := 0
			for i := range 1 << doublings {
				s.exec("INSERT INTO t SELECT id + " + strconv.Itoa(512*i) + ", " + columns + " FROM seed")
				rows += 512
			}
			s.exec("COMMIT")
			db := s.database()
			t, err := db.conn.Describe(b.Context(), record.TablePath{Database: s.name, Table: "t"})
			if err != nil {
				b.Fatal(err)
			}
			from := offset{file: file, pos: uint64(pos), server: db.server()}.text()
			for b.Loop() {
				if n := readAll(b, db, from, t.Freeze()); n != rows {
					b.Fatalf("%d rows, want %d", n, rows)
				}
			}
			b.ReportMetric(float64(rows)*float64(b.N)/b.Elapsed().Seconds(), "rows/s")
			b.ReportMetric(peak(b), "MB")
		})
	}
}

// readAll reads the log up to the end of a transaction with rows of a table.
func readAll(b *testing.B, db *database, from cdc.Offset, t *record.Schema) (rows int) {
	b.Helper()
	log, err := db.Open(b.Context(), from, []*record.Schema{t})
	if err != nil {
		b.Fatal(err)
	}
	defer log.Close()
	d, err := log.Decoder(0)
	if err != nil {
		b.Fatal(err)
	}
	defer d.Release()
	for {
		e, err := log.Next(b.Context(), time.Second)
		if err != nil {
			b.Fatal(err)
		}
		switch {
		case e == nil:
		case e.Kind == cdc.Insert:
			if err := d.Add(e.After); err != nil {
				b.Fatal(err)
			}
			rows++
			if rows%8192 == 0 {
				d.Build().Release()
			}
		case e.Kind == cdc.Commit:
			return rows
		}
	}
}

// peak returns the most memory that the process has had, in MB.
func peak(b *testing.B) float64 {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		b.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	kb, err := strconv.ParseFloat(strings.Fields(rest)[0], 64)
	if err != nil {
		b.Fatal(err)
	}
	return kb / 1024
}
