package excel

import (
	"bytes"
	"io"
	"slices"
)

// place is the position of a cell.
type place struct {
	row    int64 // from 1
	column int   // from 0
}

// tallCells has the last row of each merged range that covers several rows, by its first cell. Only that cell stores the value.
type tallCells map[place]int64

func (t tallCells) add(first place, lastRow int64) {
	if lastRow > first.row {
		t[first] = lastRow
	}
}

// filler repeats the values of tall cells in the other rows that they cover.
type filler struct {
	tall  tallCells
	above []tallValue // for each of row.cells
}

type tallValue struct {
	cell
	lastRow int64
}

// fill completes the next row of data. So a name in the header, or a title, never becomes a value.
func (f *filler) fill(r *row) {
	if len(f.tall) == 0 {
		return
	}
	if f.above == nil {
		f.above = make([]tallValue, len(r.cells))
	}
	for column, i := range r.wanted {
		if i < 0 {
			continue
		}
		c, above := &r.cells[i], &f.above[i]
		if lastRow, isTall := f.tall[place{r.number, column}]; isTall {
			above.copy(c)
			above.lastRow = lastRow
		} else if r.number <= above.lastRow && !c.present && !c.formula {
			c.copy(&above.cell)
		}
	}
}

func (c *cell) copy(from *cell) {
	text := append(c.text[:0], from.text...)
	*c = *from
	c.text = text
}

// tallCells returns those of the worksheet in a part.
func (b *xlsx) tallCells(part string) (tallCells, error) {
	found := tallCells{}
	err := b.eachMerged(part, func(s span) { found.add(place{s.row, s.from}, s.lastRow) })
	return found, err
}

// mentions reports whether a part has one of some short words. That takes a fraction of the time of parsing it.
func (b *xlsx) mentions(part string, words ...string) (bool, error) {
	in, err := b.open(part)
	if err != nil {
		return false, err
	}
	defer in.Close()
	const overlap = 32 // for a word that two reads divide
	buf := make([]byte, overlap+64<<10)
	for {
		n, err := in.Read(buf[overlap:])
		if slices.ContainsFunc(words, func(word string) bool { return bytes.Contains(buf[:overlap+n], []byte(word)) }) {
			return true, nil
		}
		if err == io.EOF {
			return false, nil
		}
		if err != nil {
			return false, err
		}
		copy(buf, buf[n:n+overlap])
	}
}
