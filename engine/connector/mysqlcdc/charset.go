package mysqlcdc

import (
	"context"
	"database/sql"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"

	"seikan/engine/foundation/retry"
)

// The log has the bytes of a text column, while a snapshot gets what the server converts them to. The server's tables differ from the standard
// ones (latin1 has five more characters than Windows-1252; sjis and big5 map some signs differently), so the job asks the server for them.

// charset is a character set of the server.
type charset struct {
	collation string // the default one
	width     int64  // bytes of the longest character
}

// wideUnicodes are the encodings of Unicode other than UTF-8.
var wideUnicodes = map[string]encoding.Encoding{
	"ucs2": unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), "utf16": unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM),
	"utf16le": unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), "utf32": utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM),
}

// narrowest are the bytes of the shortest character, if there are several.
var narrowest = map[string]int64{"ucs2": 2, "utf16": 2, "utf16le": 2, "utf32": 4}

// unconverted are the character sets whose texts are taken as they are.
var unconverted = map[string]bool{"": true, "utf8": true, "utf8mb3": true, "utf8mb4": true, "binary": true}

// charsetOf returns the character set of a collation.
func charsetOf(collation string) string {
	name, _, _ := strings.Cut(collation, "_")
	return name
}

// canonical returns the name that the catalog has for a character set.
func (db *database) canonical(name string) string {
	if _, known := db.charsets[name]; known {
		return name
	}
	if other := map[string]string{"utf8": "utf8mb3", "utf8mb3": "utf8"}[name]; other != "" {
		return other
	}
	return name
}

// textDecoder appends a text in UTF-8.
type textDecoder func(dst, raw []byte) []byte

// textDecoder returns the decoder of a character set for one goroutine, or nil if its texts need none.
func (db *database) textDecoder(ctx context.Context, name string) (textDecoder, error) {
	if unconverted[name] {
		return nil, nil
	}
	if wide := wideUnicodes[name]; wide != nil {
		return decoderOf(wide), nil
	}
	if table, ok := db.codeTables.Load(name); ok {
		return table.(*codeTable).decode, nil
	}
	table, err := db.codeTable(ctx, name)
	if err != nil {
		return nil, err
	}
	db.codeTables.Store(name, table)
	return table.decode, nil
}

func decoderOf(e encoding.Encoding) textDecoder {
	d := e.NewDecoder()
	return func(dst, raw []byte) []byte {
		text, _ := d.Bytes(raw) // it replaces what is invalid
		return append(dst, text...)
	}
}

// codeTable has the characters of a character set.
type codeTable struct {
	single  [256]rune
	longer  map[string]rune
	gb18030 bool // its codes of four bytes are computed
}

// codeTable lets the server convert each sequence of bytes that is a character.
func (db *database) codeTable(ctx context.Context, name string) (*codeTable, error) {
	if _, known := db.charsets[name]; !known {
		return nil, retry.Permanent(fmt.Errorf("the server does not have the character set %s", name))
	}
	digits := "(SELECT 0 n"
	for n := 1; n < 16; n++ {
		digits += fmt.Sprint(" UNION ALL SELECT ", n)
	}
	digits += ")"
	codes := fmt.Sprintf("SELECT CHAR(a.n * 16 + b.n) code FROM %[1]s a, %[1]s b", digits)
	longer := func(prefix string) string {
		return fmt.Sprintf(" UNION ALL SELECT CONCAT(x'%s', CHAR(a.n * 16 + b.n, c.n * 16 + d.n)) FROM %[2]s a, %[2]s b, %[2]s c, %[2]s d WHERE a.n >= 8", prefix, digits)
	}
	switch db.charsets[name].width {
	case 2:
		codes += longer("")
	case 3: // EUC-JP
		codes += longer("") + longer("8F")
	case 4: // the editions of GB 18030 differ in this code
		codes += longer("") + " UNION ALL SELECT x'8135F437'"
	}
	text := "CAST(code AS CHAR CHARACTER SET " + name + ")"
	ask := fmt.Sprintf("SELECT code, HEX(CONVERT(%[1]s USING utf32)) FROM (%[2]s) codes WHERE CHAR_LENGTH(%[1]s) = 1 AND LENGTH(%[1]s) = LENGTH(code)", text, codes)
	table := &codeTable{longer: map[string]rune{}, gb18030: name == "gb18030"}
	for i := range table.single {
		table.single[i] = '?'
	}
	return table, db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		rows, err := query(ctx, conn, ask)
		for _, r := range rows {
			switch n, err := strconv.ParseInt(r[1], 16, 32); {
			case err != nil:
			case len(r[0]) == 1:
				table.single[r[0][0]] = rune(n)
			default:
				table.longer[r[0]] = rune(n)
			}
		}
		return db.conn.Failed(err, "")
	})
}

func (t *codeTable) decode(dst, raw []byte) []byte {
	for len(raw) > 0 {
		r, size := t.single[raw[0]], 1
		for n := 2; n <= min(4, len(raw)) && size == 1 && raw[0] >= utf8.RuneSelf && len(t.longer) > 0; n++ {
			if long, ok := t.longer[string(raw[:n])]; ok {
				r = long
				size = n
			}
		}
		if t.gb18030 && size == 1 && raw[0] >= utf8.RuneSelf && len(raw) >= 4 {
			dst = decoderOf(simplifiedchinese.GB18030)(dst, raw[:4])
			raw = raw[4:]
			continue
		}
		dst = utf8.AppendRune(dst, r)
		raw = raw[size:]
	}
	return dst
}
