// Package biff reads the workbooks of Excel 5.0 to 2003, files that end in .xls ([MS-XLS]).
package biff

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/richardlehane/mscfb"
	"golang.org/x/text/encoding"
)

// Errors for workbooks that cannot be read.
var (
	ErrPassword = errors.New("it is password-protected")
	ErrOld      = errors.New("it is a workbook of Excel 4.0 or older")
	ErrNone     = errors.New("it is not a workbook")
)

// Book is an open workbook.
type Book struct {
	Sheets    []Sheet
	Since1904 bool    // days are counted from January 1, 1904
	Styles    []Style // number formats, by the Style of a cell

	stream  io.ReadSeeker
	wide    bool // strings are in Unicode (BIFF8), not in a character set of 8 bits
	charset encoding.Encoding
	texts   []string
	codes   map[uint16]string // number formats, by ID
	formats []uint16          // their IDs, by style
}

// Sheet is a sheet of cells.
type Sheet struct {
	Name   string
	Hidden bool
	offset int64
}

// Style is a number format. Code is empty for a built-in one.
type Style struct {
	ID   int
	Code string
}

// Start reports whether a file begins like a workbook of this package.
func Start(b []byte) bool {
	isCompoundFile := bytes.HasPrefix(b, []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"))
	beginsWithBOF := len(b) >= 4 && b[0] == typeBOF&0xff && bytes.IndexByte([]byte{0, 2, 4, 8}, b[1]) >= 0 &&
		b[2] >= 4 && b[2] <= 16 && b[3] == 0
	return isCompoundFile || beginsWithBOF
}

// Open reads the list of sheets, the texts and the number formats of a workbook.
func Open(in io.ReaderAt, size int64) (*Book, error) {
	b := &Book{codes: map[uint16]string{}, charset: charsetOf(1252)}
	var start [8]byte
	if _, err := in.ReadAt(start[:], 0); err != nil && err != io.EOF {
		return nil, err
	}
	if start[0] == 9 { // a workbook without the compound file around it
		b.stream = io.NewSectionReader(in, 0, size)
	} else if err := b.find(&padded{in, size}); err != nil {
		return nil, err
	}
	return b, b.globals()
}

// padded adds zeros at the end of a file, because some programs do not fill its last sector.
type padded struct {
	in   io.ReaderAt
	size int64
}

// ReadAt implements io.ReaderAt.
func (p *padded) ReadAt(b []byte, at int64) (int, error) {
	const sector = 4096
	n, err := p.in.ReadAt(b, at)
	if err == io.EOF && at < p.size && at+int64(len(b)) <= p.size+sector {
		clear(b[n:])
		return len(b), nil
	}
	return n, err
}

// find opens the stream with the workbook in a compound file.
func (b *Book) find(in io.ReaderAt) error {
	file, err := mscfb.New(in)
	if err != nil {
		return fmt.Errorf("the workbook is damaged: %w", err)
	}
	var old *mscfb.File
	for _, f := range file.File {
		if len(f.Path) > 0 || f.FileInfo().IsDir() {
			continue
		}
		switch strings.ToLower(f.Name) {
		case "workbook":
			b.stream = f
			return nil
		case "book":
			old = f // a copy for Excel 5.0 and 95, or the only one
		case "encryptedpackage":
			return ErrPassword
		}
	}
	if old == nil {
		return ErrNone
	}
	b.stream = old
	return nil
}

// Types of records.
const (
	typeFormula    = 0x0006
	typeEOF        = 0x000A
	typeNote       = 0x001C
	typeDateMode   = 0x0022
	typeFilePass   = 0x002F
	typeContinue   = 0x003C
	typeCodePage   = 0x0042
	typeBoundSheet = 0x0085
	typeMulRK      = 0x00BD
	typeRString    = 0x00D6
	typeXF         = 0x00E0
	typeMergeCells = 0x00E5
	typeSST        = 0x00FC
	typeLabelSST   = 0x00FD
	typeHLink      = 0x01B8
	typeNumber     = 0x0203
	typeLabel      = 0x0204
	typeBoolErr    = 0x0205
	typeString     = 0x0207
	typeRK         = 0x027E
	typeFormat     = 0x041E
	typeBOF        = 0x0809
)

// records reads a stream record by record.
type records struct {
	in   *bufio.Reader
	kind uint16
	data []byte
}

func (b *Book) at(offset int64) (*records, error) {
	if _, err := b.stream.Seek(offset, io.SeekStart); err != nil {
		return nil, fmt.Errorf("the workbook is damaged: %w", err)
	}
	return &records{in: bufio.NewReaderSize(b.stream, 64<<10)}, nil
}

// next reads the next record. It returns io.EOF at the end of the stream.
func (r *records) next() error {
	var head [4]byte
	if _, err := io.ReadFull(r.in, head[:]); err != nil {
		if err != io.EOF {
			err = cut(err)
		}
		return err
	}
	r.kind = binary.LittleEndian.Uint16(head[:])
	n := int(binary.LittleEndian.Uint16(head[2:]))
	if cap(r.data) < n {
		r.data = make([]byte, n, max(n, 16<<10))
	}
	r.data = r.data[:n]
	_, err := io.ReadFull(r.in, r.data)
	return cut(err)
}

// continued reports whether the next record continues this one.
func (r *records) continued() bool {
	head, err := r.in.Peek(2)
	return err == nil && binary.LittleEndian.Uint16(head) == typeContinue
}

// cut says what is wrong with a stream that cannot be read on.
func cut(err error) error {
	if wrong := (mscfb.Error{}); errors.As(err, &wrong) {
		return fmt.Errorf("the workbook is damaged: %w", err)
	}
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return errors.New("the workbook is damaged: it ends inside a record")
	}
	return err
}

// short is the error for a record that is shorter than its contents.
func short(kind uint16) error {
	return fmt.Errorf("the workbook is damaged: a record of type %#04x is too short", kind)
}

// globals reads the first part of the stream.
func (b *Book) globals() error {
	r, err := b.at(0)
	if err != nil {
		return err
	}
	if err := r.next(); err != nil {
		return cut(err)
	}
	switch {
	case r.kind == 0x0009 || r.kind == 0x0209 || r.kind == 0x0409:
		return ErrOld
	case r.kind != typeBOF || len(r.data) < 4:
		return ErrNone
	}
	b.wide = binary.LittleEndian.Uint16(r.data) >= 0x0600
	if kind := binary.LittleEndian.Uint16(r.data[2:]); kind == 0x0010 { // a single sheet without a workbook
		b.Sheets = []Sheet{{Name: "Sheet1"}}
	}
	for {
		err := r.next()
		if err == io.EOF || (err == nil && r.kind == typeEOF) {
			break
		}
		if err == nil {
			err = b.global(r)
		}
		if err != nil {
			return err
		}
	}
	for _, id := range b.formats {
		b.Styles = append(b.Styles, Style{int(id), b.codes[id]})
	}
	return nil
}

func (b *Book) global(r *records) error {
	d := r.data
	word := func(at int) uint16 {
		if at+2 > len(d) {
			return 0
		}
		return binary.LittleEndian.Uint16(d[at:])
	}
	switch r.kind {
	case typeFilePass:
		return ErrPassword
	case typeDateMode:
		b.Since1904 = word(0) == 1
	case typeCodePage:
		b.charset = charsetOf(int(word(0)))
	case typeXF:
		b.formats = append(b.formats, word(2))
	case typeFormat:
		code, err := b.textOf(r, 2, b.wide).text()
		if err == nil { // some programs write invalid ones for built-in formats
			b.codes[word(0)] = code
		}
	case typeBoundSheet:
		if len(d) < 8 {
			return short(r.kind)
		}
		name, err := b.textOf(r, 6, false).text()
		if err != nil {
			return err
		}
		if d[5]&0x0f == 0 { // a sheet of cells, not a chart or a macro
			b.Sheets = append(b.Sheets, Sheet{Name: name, Hidden: d[4]&3 != 0, offset: int64(binary.LittleEndian.Uint32(d))})
		}
	case typeSST:
		return b.shared(r)
	}
	return nil
}

// rk returns a number that is stored in 30 bits.
func rk(n uint32) float64 {
	v := math.Float64frombits(uint64(n&^3) << 32)
	if n&2 != 0 {
		v = float64(int32(n) >> 2)
	}
	if n&1 != 0 {
		v /= 100
	}
	return v
}
