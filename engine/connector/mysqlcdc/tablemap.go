package mysqlcdc

import (
	"encoding/binary"
	"fmt"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// Types of values in row events. Those of MariaDB that only it has begin with maria.
const (
	typeTiny            = 1
	typeShort           = 2
	typeLong            = 3
	typeFloat           = 4
	typeDouble          = 5
	typeNull            = 6
	typeTimestamp       = 7
	typeLongLong        = 8
	typeInt24           = 9
	typeDate            = 10
	typeTime            = 11
	typeDateTime        = 12
	typeYear            = 13
	typeVarchar         = 15
	typeBit             = 16
	typeTimestamp2      = 17
	typeDateTime2       = 18
	typeTime2           = 19
	mariaBlobCompressed = 140
	mariaTextCompressed = 141
	typeVector          = 242
	typeJSON            = 245
	typeDecimal         = 246
	typeEnum            = 247
	typeSet             = 248
	typeBlob            = 252
	typeVarString       = 253
	typeString          = 254
	typeGeometry        = 255
)

// Fields of the metadata that follow a table map.
const (
	metaSignedness            = 1
	metaDefaultCharset        = 2
	metaColumnCharset         = 3
	metaColumnName            = 4
	metaSetMembers            = 5
	metaEnumMembers           = 6
	metaMembersDefaultCharset = 10
	metaMembersColumnCharset  = 11
)

// format is how a column appears in the row events of a table.
type format struct {
	kind      byte
	a, b      int // as kind needs them, such as precision and scale
	unsigned  bool
	collation int      // 0 if not known
	members   []string // of ENUM and SET, in the character set of the column; only with binlog_row_metadata = FULL
}

// tableMap describes the rows that follow it in the log.
type tableMap struct {
	columns []format
	names   []string // only with binlog_row_metadata = FULL
	signed  bool     // whether it says which columns are unsigned
	hidden  int      // number of columns at the end that only the server knows
}

var errShort = advice.Errorf("an event of the binary log is shorter than expected")

// cursor reads an event. After an error, it returns zeros.
type cursor struct {
	b   []byte
	bad bool
}

func (c *cursor) take(n int) []byte {
	if n < 0 || n > len(c.b) {
		c.bad = true
		c.b = nil
		return nil
	}
	out := c.b[:n:n]
	c.b = c.b[n:]
	return out
}

func (c *cursor) uint(size int) (n uint64) {
	for i, b := range c.take(size) {
		n |= uint64(b) << (8 * i)
	}
	return n
}

// length reads a number in the protocol's form of variable length.
func (c *cursor) length() int {
	n := c.uint(1)
	switch n {
	case 0xfc:
		n = c.uint(2)
	case 0xfd:
		n = c.uint(3)
	case 0xfe:
		n = c.uint(8)
	}
	if n > maxEvent {
		*c = cursor{bad: true}
		return 0
	}
	return int(n)
}

// terminated reads a text up to a zero.
func (c *cursor) terminated() string {
	text := c.take(slices.Index(c.b, 0))
	c.take(1)
	return string(text)
}

// tableOf returns the ID and the name of the table in a table map.
func tableOf(body []byte) (id uint64, path record.TablePath, rest cursor, err error) {
	c := cursor{b: body}
	id = c.uint(6)
	c.take(2)
	path.Database = string(c.take(int(c.uint(1))))
	c.take(1)
	path.Table = string(c.take(int(c.uint(1))))
	c.take(1)
	if c.bad {
		err = errShort
	}
	return id, path, c, err
}

func parseTableMap(c cursor, mariadb bool) (*tableMap, error) {
	m := &tableMap{}
	kinds := c.take(c.length())
	meta := cursor{b: c.take(c.length())}
	c.take((len(kinds) + 7) / 8)
	for _, kind := range kinds {
		m.columns = append(m.columns, formatOf(kind, &meta))
	}
	for len(c.b) > 0 && !c.bad {
		field := c.uint(1)
		content := cursor{b: c.take(c.length())}
		if field != metaColumnName {
			m.metadata(field, content, mariadb)
			continue
		}
		for len(content.b) > 0 && !content.bad {
			m.names = append(m.names, string(content.take(content.length())))
		}
		if content.bad {
			return nil, errShort
		}
	}
	if c.bad || meta.bad || len(kinds) == 0 {
		return nil, errShort
	}
	if i := slices.IndexFunc(m.columns, format.impossible); i >= 0 {
		return nil, fmt.Errorf("the log gives column %d an impossible size", i+1)
	}
	if m.names != nil && len(m.names) != len(m.columns) {
		return nil, fmt.Errorf("the log names %d of the %d columns", len(m.names), len(m.columns))
	}
	return m, nil
}

func formatOf(kind byte, meta *cursor) format {
	f := format{kind: kind}
	switch kind {
	case typeFloat, typeDouble, typeBlob, typeGeometry, typeJSON, typeVector, typeTimestamp2, typeDateTime2, typeTime2, mariaBlobCompressed:
		f.a = int(meta.uint(1))
	case typeVarchar, typeVarString, mariaTextCompressed:
		f.a = int(meta.uint(2))
	case typeDecimal:
		f.a = int(meta.uint(1))
		f.b = int(meta.uint(1))
	case typeBit:
		bits := int(meta.uint(1))
		f.a = bits + 8*int(meta.uint(1))
	case typeString: // the first byte has the type, and the upper bits of the length
		first, second := int(meta.uint(1)), int(meta.uint(1))
		f.kind = byte(first | 0x30)
		if f.kind == typeEnum || f.kind == typeSet {
			f.a = second
		} else {
			f.kind = typeString
			f.a = second | (first&0x30^0x30)<<4
		}
	}
	return f
}

// impossible reports whether no server has a column of this size.
func (f format) impossible() bool {
	switch f.kind {
	case typeDecimal:
		return f.a == 0 || f.b > f.a
	case typeTimestamp2, typeDateTime2, typeTime2:
		return f.a > 6
	case typeBlob, typeGeometry, typeJSON, typeVector, mariaBlobCompressed:
		return f.a == 0 || f.a > 4
	}
	return false
}

func (m *tableMap) metadata(field uint64, c cursor, mariadb bool) {
	switch field {
	case metaSignedness:
		m.signed = true
		i := 0
		for n := range m.columns {
			switch m.columns[n].kind {
			case typeTiny, typeShort, typeInt24, typeLong, typeLongLong, typeDecimal, typeFloat, typeDouble, typeYear:
				m.columns[n].unsigned = i/8 < len(c.b) && c.b[i/8]&(0x80>>(i%8)) != 0
				i++
			}
		}
	case metaDefaultCharset, metaColumnCharset:
		also := byte(typeVector) // has a character set, too
		if mariadb {
			also = typeGeometry
		}
		m.collate(m.ofKind(append([]byte{also}, textTypes...)...), field == metaColumnCharset, c)
	case metaMembersDefaultCharset, metaMembersColumnCharset:
		m.collate(m.ofKind(typeEnum, typeSet), field == metaMembersColumnCharset, c)
	case metaSetMembers:
		m.enumerate(m.ofKind(typeSet), c)
	case metaEnumMembers:
		m.enumerate(m.ofKind(typeEnum), c)
	}
}

// collate reads the collations of some columns: one for each, or a default and its exceptions.
func (m *tableMap) collate(columns []int, each bool, c cursor) {
	if each {
		for _, n := range columns {
			m.columns[n].collation = c.length()
		}
		return
	}
	standard := c.length()
	for _, n := range columns {
		m.columns[n].collation = standard
	}
	for len(c.b) > 0 && !c.bad {
		if i, collation := c.length(), c.length(); i < len(columns) {
			m.columns[columns[i]].collation = collation
		}
	}
}

// enumerate reads the members of some columns.
func (m *tableMap) enumerate(columns []int, c cursor) {
	for _, n := range columns {
		for range c.length() {
			member := c.take(c.length())
			if c.bad {
				return
			}
			m.columns[n].members = append(m.columns[n].members, string(member))
		}
	}
}

// textTypes are those of texts and bytes. Bytes have a character set, too: binary.
var textTypes = []byte{typeVarchar, typeVarString, typeString, typeBlob, mariaBlobCompressed, mariaTextCompressed}

// ofKind returns the columns that have one of some types.
func (m *tableMap) ofKind(kinds ...byte) (out []int) {
	for i, f := range m.columns {
		if slices.Contains(kinds, f.kind) {
			out = append(out, i)
		}
	}
	return out
}

// value takes a value from a row.
func (f format) value(c *cursor) ([]byte, error) {
	switch f.kind {
	case typeTiny, typeYear:
		return c.take(1), nil
	case typeShort:
		return c.take(2), nil
	case typeInt24, typeDate, typeTime:
		return c.take(3), nil
	case typeLong, typeFloat, typeTimestamp:
		return c.take(4), nil
	case typeLongLong, typeDouble, typeDateTime:
		return c.take(8), nil
	case typeTimestamp2:
		return c.take(4 + (f.a+1)/2), nil
	case typeDateTime2:
		return c.take(5 + (f.a+1)/2), nil
	case typeTime2:
		return c.take(3 + (f.a+1)/2), nil
	case typeDecimal:
		return c.take(decimalSize(f.a, f.b)), nil
	case typeBit:
		return c.take((f.a + 7) / 8), nil
	case typeEnum, typeSet:
		return c.take(f.a), nil
	case typeString, typeVarchar, typeVarString, mariaTextCompressed:
		if f.a > 255 {
			return c.take(int(c.uint(2))), nil
		}
		return c.take(int(c.uint(1))), nil
	case typeBlob, typeGeometry, typeJSON, typeVector, mariaBlobCompressed:
		return c.take(int(c.uint(f.a))), nil
	case typeNull:
		return nil, nil
	}
	return nil, fmt.Errorf("type %d of the binary log is not supported", f.kind)
}

// littleUint returns an unsigned number of one to eight bytes.
func littleUint(b []byte) uint64 {
	switch len(b) {
	case 4:
		return uint64(binary.LittleEndian.Uint32(b))
	case 8:
		return binary.LittleEndian.Uint64(b)
	}
	var n uint64
	for i, x := range b {
		n |= uint64(x) << (8 * i)
	}
	return n
}

// bigUint is littleUint for the other order.
func bigUint(b []byte) (n uint64) {
	for _, x := range b {
		n = n<<8 | uint64(x)
	}
	return n
}
