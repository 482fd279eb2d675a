package orc

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/memory"
)

// byteStrings decodes strings and byte strings.
type byteStrings struct {
	core
	data    *stream
	lengths *intReader
}

var errLong = errors.New("the values of a batch take more than 2 GiB")

func (d *byteStrings) read(n int, parent []bool) (arrow.Array, error) {
	valid, count, err := d.nulls(n, parent)
	if err != nil {
		return nil, err
	}
	lengths, err := d.values(d.lengths, count)
	if err != nil {
		return nil, err
	}
	offsets, err := offsets(n, valid, lengths)
	if err != nil {
		return nil, err
	}
	total := int(offsets[n])
	bytes, err := d.data.append(make([]byte, 0, min(total, 1<<20)), total)
	if err != nil {
		return nil, err
	}
	return d.build(n, valid, nil, memory.NewBufferBytes(arrow.GetBytes(offsets)), memory.NewBufferBytes(bytes)), nil
}

// offsets returns the Arrow offsets of values with the given lengths; nulls have none.
func offsets(n int, valid []bool, lengths []int64) ([]int32, error) {
	out := make([]int32, n+1)
	at, sum := 0, int64(0)
	for i := range n {
		if valid == nil || valid[i] {
			l := lengths[at]
			at++
			if l < 0 || l > math.MaxInt32-sum {
				return nil, errLong
			}
			sum += l
		}
		out[i+1] = int32(sum)
	}
	return out, nil
}

// dictionaryStrings decodes strings that are stored as indexes into a dictionary.
type dictionaryStrings struct {
	core
	numbers, lengths *intReader
	bytes            *stream
	entries          uint64
	loaded           bool
	ends             []int64
	text             []byte
}

// load reads the dictionary on first use.
func (d *dictionaryStrings) load() error {
	if d.entries > math.MaxInt32 {
		return errors.New("the dictionary is too large")
	}
	lengths, err := d.values(d.lengths, int(d.entries))
	if err != nil {
		return err
	}
	sum := int64(0)
	d.ends = slices.Clone(lengths)
	for i, l := range d.ends {
		if l < 0 || l > math.MaxInt32-sum {
			return errLong
		}
		sum += l
		d.ends[i] = sum
	}
	d.text, err = d.bytes.append(nil, int(sum))
	d.loaded = err == nil
	return err
}

func (d *dictionaryStrings) read(n int, parent []bool) (arrow.Array, error) {
	valid, count, err := d.nulls(n, parent)
	if err != nil {
		return nil, err
	}
	if !d.loaded {
		if err := d.load(); err != nil {
			return nil, err
		}
	}
	numbers, err := d.values(d.numbers, count)
	if err != nil {
		return nil, err
	}
	offsets := make([]int32, n+1)
	var bytes []byte
	at := 0
	for i := range n {
		if valid == nil || valid[i] {
			k := numbers[at]
			at++
			if k < 0 || k >= int64(len(d.ends)) {
				return nil, fmt.Errorf("the file is damaged: number %d of a dictionary with %d entries", k, len(d.ends))
			}
			from := int64(0)
			if k > 0 {
				from = d.ends[k-1]
			}
			if int64(len(bytes))+d.ends[k]-from > math.MaxInt32 {
				return nil, errLong
			}
			bytes = append(bytes, d.text[from:d.ends[k]]...)
		}
		offsets[i+1] = int32(len(bytes))
	}
	return d.build(n, valid, nil, memory.NewBufferBytes(arrow.GetBytes(offsets)), memory.NewBufferBytes(bytes)), nil
}
