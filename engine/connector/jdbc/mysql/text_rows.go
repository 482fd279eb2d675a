package mysql

import (
	"database/sql/driver"
	"encoding/binary"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"unsafe"

	"github.com/go-sql-driver/mysql"

	"seikan/engine/record/textvalue"
)

// The driver's Next allocates each value of a row, which costs more than the rest of a copy. This file takes the row's packet from
// the driver instead. The driver still reads it, so TLS, timeouts, cancellation and the errors of the server work as for any query.

// readRowPacket is the method with which the driver's Next begins. It returns io.EOF after the last row, and its result is valid until
// the next call. The compiler cannot check this declaration, so TestTheDriverHasTheReviewedVersion does. driver.RowsColumnScanner would
// take a call for each value, and gives no access to the rows that follow in the buffer.
//
//go:linkname readRowPacket github.com/go-sql-driver/mysql.(*mysqlRows).readRowPacket
func readRowPacket(rows unsafe.Pointer, binary bool) ([]byte, error)

// textRows is a result in the text protocol.
type textRows struct {
	*killableRows
	receiver unsafe.Pointer // of readRowPacket

	// Fields of the driver's connection, which only the reader of the result uses until its end.
	unread   *[]byte // what has arrived after the current row, decrypted
	sequence *uint8  // the number of the next packet
}

// driverBuffer is the size of the driver's buffer during a result. It limits a run, and is large enough to bypass that of meteredConn.
const driverBuffer = 2 * readSize

func newTextRows(rows driver.Rows) (textRows, error) {
	killable := rows.(*killableRows)
	v := reflect.ValueOf(killable.mysqlResult)
	if v.Type().String() != "*mysql.textRows" {
		return textRows{}, fmt.Errorf("the MySQL driver has rows of type %T", killable.mysqlResult)
	}
	base := v.Elem().FieldByName("mysqlRows")
	out := textRows{killableRows: killable, receiver: base.Addr().UnsafePointer(), unread: new([]byte), sequence: new(uint8)}
	conn := base.FieldByName("mc").Elem()
	if !conn.IsValid() || conn.FieldByName("compress").Bool() { // no result, or no plain packets: there are no runs
		return out, nil
	}
	buffer := conn.FieldByName("buf")
	out.unread = fieldOf[[]byte](buffer, "buf")
	out.sequence = fieldOf[uint8](conn, "sequence")
	if spare := fieldOf[[]byte](buffer, "cachedBuf"); len(*spare) < driverBuffer {
		*spare = make([]byte, driverBuffer) // the driver moves the unread bytes there before it reads more
	}
	return out, nil
}

// fieldOf returns the address of an unexported field. It panics unless the field has that type.
func fieldOf[T any](owner reflect.Value, name string) *T {
	field := owner.FieldByName(name)
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Interface().(*T)
}

// withhold drops whole packets from the beginning of unread. Their bytes stay valid until the next call of nextTexts.
func (r textRows) withhold(bytes, packets int) {
	*r.unread = (*r.unread)[bytes:]
	*r.sequence += uint8(packets)
}

// nextTexts is Next without conversions. It sets a text for each column of the result, or nil for null.
func (r textRows) nextTexts(texts [][]byte) error {
	packet, err := readRowPacket(r.receiver, false)
	if err == nil && !splitRow(packet, texts) {
		err = mysql.ErrMalformPkt
	}
	if err != nil {
		r.end(err)
	}
	return err
}

// First bytes of a value in a row. A lower one is the length of the text.
const (
	nullValue = 0xfb
	lengthIn2 = 0xfc
	lengthIn3 = 0xfd
	lengthIn8 = 0xfe
)

// splitRow finds the texts in the packet of a row. It returns false unless the packet consists of exactly that many values.
func splitRow(packet []byte, texts [][]byte) bool {
	for i := range texts {
		if len(packet) == 0 {
			return false
		}
		first := packet[0]
		packet = packet[1:]
		length := uint64(first)
		switch {
		case first < nullValue:
		case first == nullValue:
			texts[i] = nil
			continue
		case first == lengthIn2 && len(packet) >= 2:
			length, packet = uint64(binary.LittleEndian.Uint16(packet)), packet[2:]
		case first == lengthIn3 && len(packet) >= 3:
			length, packet = uint64(binary.LittleEndian.Uint16(packet))|uint64(packet[2])<<16, packet[3:]
		case first == lengthIn8 && len(packet) >= 8:
			length, packet = binary.LittleEndian.Uint64(packet), packet[8:]
		default:
			return false
		}
		if length > uint64(len(packet)) {
			return false
		}
		texts[i], packet = packet[:length:length], packet[length:]
	}
	return len(packet) == 0
}

// form is what the texts of a result's column stand for. It may differ from the type that the column is read as.
type form uint8

const (
	formText form = iota
	formInteger
	formTruth // a tinyint(1), if the URL asks for that
	formFloat
	formDouble
)

// formOf takes the driver's name of a type.
func formOf(name string) form {
	switch strings.TrimPrefix(name, "UNSIGNED ") {
	case "TINYINT", "SMALLINT", "MEDIUMINT", "INT", "BIGINT", "YEAR":
		return formInteger
	case "BOOLEAN":
		return formTruth
	case "FLOAT":
		return formFloat
	case "DOUBLE":
		return formDouble
	}
	return formText
}

// value returns what the driver's Next makes of a text. Stored positions have these values, and checksums of them. A number that
// its Go type cannot hold stays a text.
func (f form) value(text []byte) driver.Value {
	if text == nil {
		return nil
	}
	switch f {
	case formInteger:
		if n, ok := textvalue.ParseInt(text); ok {
			return n
		}
	case formTruth:
		if n, ok := textvalue.ParseInt(text); ok {
			return n != 0
		}
	case formFloat:
		if x, err := strconv.ParseFloat(string(text), 32); err == nil {
			return float32(x)
		}
	case formDouble:
		if x, ok := parseDouble(text); ok {
			return x
		}
	}
	return text
}

func parseDouble(text []byte) (float64, bool) {
	x, err := strconv.ParseFloat(string(text), 64)
	return x, err == nil
}
