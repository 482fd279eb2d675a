package mysqlcdc

import (
	"bytes"
	"encoding/binary"
	"net"
	"testing"
	"time"

	"seikan/engine/connector/framework/cdc/cdctest"
	jdbcsource "seikan/engine/connector/jdbc/source"
	"seikan/engine/record"
)

// offline returns a database without a server, for inputs that no tape can have.
func offline(t testing.TB, mariadb bool) *database {
	conn, err := jdbcsource.CaptureConnection(cdctest.Job, jdbcsource.CaptureOptions{URL: "jdbc:mysql://127.0.0.1:1/shop", User: "reader"})
	check(t, err)
	conn.Target.Hosts = nil
	return &database{
		conn:       conn,
		mariadb:    mariadb,
		variables:  map[string]string{"version": map[bool]string{false: "8.4.0", true: "10.11.0-MariaDB"}[mariadb], "server_uuid": "here"},
		collations: map[int]string{45: "utf8mb4_general_ci", 54: "utf16_general_ci", 63: "binary", 255: "utf8mb4_0900_ai_ci"},
		charsets: map[string]charset{
			"utf8mb4": {"utf8mb4_general_ci", 4}, "utf8mb3": {"utf8mb3_general_ci", 3}, "utf32": {"utf32_general_ci", 4},
			"ucs2": {"ucs2_general_ci", 2}, "latin1": {"latin1_swedish_ci", 1}, "binary": {"binary", 1},
		},
	}
}

func shopTable(name string) record.TablePath { return record.TablePath{Database: "shop", Table: name} }

func emptyTable(name string) *record.Schema {
	s := &record.Schema{Path: shopTable(name)}
	facts{storage: storage{Collation: "utf8mb4_general_ci", Engine: "innodb"}}.store(s)
	return s
}

// tableWith returns a table with the columns and keys of a CREATE TABLE statement.
func (db *database) tableWith(t testing.TB, name, elements string) *record.Schema {
	t.Helper()
	d := definitionOf(emptyTable(name))
	check(t, db.alterationOf(db.parse(loggedQuery{text: "CREATE TABLE t (" + elements + ")"})).apply(d))
	return d.schema(emptyTable(name))
}

// twoTables returns t and u of threeTables.
func twoTables(t testing.TB) []*record.Schema {
	db := offline(t, false)
	return []*record.Schema{db.tableWith(t, "t", "id int PRIMARY KEY, v text"), db.tableWith(t, "u", "id int PRIMARY KEY")}
}

// sentBytes is a connection that the server has closed after sending some bytes.
type sentBytes struct {
	net.Conn
	rest *bytes.Reader
}

func (c sentBytes) Read(p []byte) (int, error)    { return c.rest.Read(p) }
func (sentBytes) SetReadDeadline(time.Time) error { return nil }
func (sentBytes) Close() error                    { return nil }

func eventsOf(stream []byte) *events {
	d := newDump(sentBytes{rest: bytes.NewReader(stream)})
	d.close = func() bool { return true }
	return &events{dump: d}
}

// packetOf returns an event without a checksum.
func packetOf(kind byte, end uint32, body string) []byte {
	packet := binary.LittleEndian.AppendUint32([]byte{0, 0, 0, 0, 0, kind, 1, 0, 0, 0}, uint32(headerSize+len(body)))
	return append(binary.LittleEndian.AppendUint32(packet, end), "\x00\x00"+body...)
}

// logOf returns a log that ends after some packets.
func (db *database) logOf(tables []*record.Schema, packets ...[]byte) *log {
	l := db.newLog(offset{file: "binlog.000001", pos: 4, server: db.server()}, tables)
	l.in = eventsOf(framed(1, packets...))
	return l
}
