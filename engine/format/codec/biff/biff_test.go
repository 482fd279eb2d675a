package biff

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"seikan/engine/format/codec/biff/bifftest"
)

// cellsOf returns the cells of all sheets: "Sheet1 A1=text".
func cellsOf(data []byte) ([]string, error) {
	b, err := Open(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, err
	}
	var all []string
	for _, s := range b.Sheets {
		cells, err := b.Cells(s)
		if err != nil {
			return all, err
		}
		for _, c := range cells {
			value := any(c.Number())
			switch c.Kind {
			case Text, Error:
				value = b.Text(c)
			case Bool:
				value = c.Bool()
			}
			all = append(all, fmt.Sprintf("%s %c%d=%v", s.Name, 'A'+c.Column, c.Row+1, value))
		}
	}
	return all, nil
}

type u8 = uint8
type u16 = uint16
type u32 = uint32

func cell(kind, row, column u16, values ...any) []byte {
	return bifftest.Record(kind, append([]any{row, column, u16(0)}, values...)...)
}

func TestCellsOfAllKinds(t *testing.T) {
	t.Parallel()
	texts := [][]byte{
		// The second text has 8 bits per character at first, then 16. The third has formatting runs and a phonetic text.
		bifftest.Record(typeSST, u32(3), u32(3), u16(2), u8(0), "ab", u16(4), u8(0), "cd"),
		bifftest.Record(typeContinue, u8(1), []u16{0x65e5, 0x672c}, u16(1), u8(0x0C), u16(1), u32(2), "e", u32(7), "xx"),
	}
	sheet := bifftest.Sheet{Name: "Data", Records: [][]byte{
		cell(typeLabelSST, 0, 0, u32(0)), cell(typeLabelSST, 0, 1, u32(1)), cell(typeLabelSST, 0, 2, u32(2)),
		cell(typeRK, 1, 0, u32(7<<2|2)), cell(typeRK, 1, 1, u32(12345<<2|3)), cell(typeNumber, 1, 2, 0.1),
		bifftest.Record(typeMulRK, u16(2), u16(0), u16(0), u32(1<<2|2), u16(0), u32(math.Float64bits(-1.5)>>32), u16(1)),
		cell(typeBoolErr, 3, 0, u8(1), u8(0)), cell(typeBoolErr, 3, 1, u8(0x2A), u8(1)),
		cell(typeFormula, 4, 0, 2.5, u16(0), u32(0), u16(0)),
		cell(typeFormula, 4, 1, u32(0), u16(0), u16(0xFFFF), u16(0), u32(0), u16(0)), bifftest.Record(typeString, u16(4), u8(0), "text"),
		cell(typeFormula, 4, 2, u32(1|1<<16), u16(0), u16(0xFFFF), u16(0), u32(0), u16(0)),
		cell(0x0406, 4, 3, u32(3), u16(0), u16(0xFFFF), u16(0), u32(0), u16(0)),
		bifftest.Record(typeBOF, u16(0x0600), u16(0x20)), cell(typeRK, 9, 9, u32(2)), bifftest.Record(typeEOF), // a chart
		cell(typeLabel, 0, 3, u16(1), u8(0), "z"), // out of order
	}}
	chart := bifftest.Sheet{Name: "Chart", Kind: 0x0200}
	stream := bifftest.Workbook(0x0600, texts, chart, sheet)
	want := []string{"Data A1=ab", "Data B1=cd日本", "Data C1=e", "Data D1=z", "Data A2=7", "Data B2=123.45", "Data C2=0.1", "Data A3=1", "Data B3=-1.5",
		"Data A4=true", "Data B4=#N/A", "Data A5=2.5", "Data B5=text", "Data C5=true", "Data D5="}
	for name, data := range map[string][]byte{"compound": bifftest.Compound("Workbook", stream), "stream": stream} {
		if got, err := cellsOf(data); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: %q, %v; want %q", name, got, err, want)
		}
	}
}

func TestTextsOfExcel95HaveACodePage(t *testing.T) {
	t.Parallel()
	data := bifftest.Workbook(0x0500, [][]byte{bifftest.Record(typeCodePage, u16(1251)), bifftest.Record(typeFormat, u16(164), u8(4), "0\" \xf0")},
		bifftest.Sheet{Name: "\xcb\xe8\xf1\xf2", Kind: 1, Records: [][]byte{cell(typeLabel, 0, 0, u16(3), "\xc4\xe0!")}})
	if got, err := cellsOf(data); err != nil || !slices.Equal(got, []string{"Лист A1=Да!"}) {
		t.Errorf("%q, %v", got, err)
	}
	b, err := Open(bytes.NewReader(data), int64(len(data)))
	if err != nil || !b.Sheets[0].Hidden {
		t.Errorf("%+v, %v", b, err)
	}
}

func TestUnreadableWorkbooks(t *testing.T) {
	t.Parallel()
	good := bifftest.Workbook(0x0600, nil, bifftest.Sheet{Name: "Data", Records: [][]byte{cell(typeNumber, 0, 0, 1.0)}})
	for _, c := range []struct {
		name string
		data []byte
		want string
	}{
		{"password", bifftest.Workbook(0x0600, [][]byte{bifftest.Record(typeFilePass, u16(1))}), ErrPassword.Error()},
		{"new password", bifftest.Compound("EncryptedPackage", nil), ErrPassword.Error()},
		{"other", bifftest.Compound("WordDocument", nil), ErrNone.Error()},
		{"old", bifftest.Record(0x0409, u16(0), u16(0x10), u16(0)), ErrOld.Error()},
		{"code page", bifftest.Workbook(0x0500, [][]byte{bifftest.Record(typeCodePage, u16(10029))}, bifftest.Sheet{Name: "\xc4"}), "unknown character set"},
		{"cut", good[:len(good)-12], "damaged"},
		{"cut compound", bifftest.Compound("Workbook", good)[:1000], "damaged"},
		{"no shared string", bifftest.Workbook(0x0600, nil, bifftest.Sheet{Records: [][]byte{cell(typeLabelSST, 0, 0, u32(5))}}), "no shared string 5"},
		{"short", bifftest.Workbook(0x0600, nil, bifftest.Sheet{Records: [][]byte{cell(typeNumber, 0, 0)}}), "too short"},
	} {
		if got, err := cellsOf(c.data); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, %v, want %q", c.name, got, err, c.want)
		}
	}
	if _, err := cellsOf(good[:2]); errors.Is(err, ErrPassword) || err == nil {
		t.Errorf("two bytes: %v", err)
	}
}

func FuzzBook(f *testing.F) {
	stream := bifftest.Workbook(0x0600, [][]byte{bifftest.Record(typeSST, u32(1), u32(1), u16(2), u8(0x0D), u16(1), u32(2), []u16{1, 2}, u32(7), "xx")},
		bifftest.Sheet{Name: "a", Records: [][]byte{cell(typeLabelSST, 0, 0, u32(0)), cell(typeFormula, 4, 1, u32(0), u16(0), u16(0xFFFF), u16(0), u32(0), u16(0)), bifftest.Record(typeString, u16(1), u8(1), "te")}})
	f.Add(stream)
	f.Add(bifftest.Compound("Book", stream))
	f.Fuzz(func(t *testing.T, data []byte) {
		if cells, _ := cellsOf(data); len(cells) > 100*len(data) {
			t.Errorf("%d cells of %d bytes", len(cells), len(data))
		}
	})
}
