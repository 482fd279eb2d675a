package fakesource

import (
	"math"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
)

// generator returns values from to from+n-1 of the random stream key. Nested types take their elements from a branch
// of the stream and number them consecutively, so the whole value depends only on key and number, too.
type generator func(key uint64, from int64, n int) arrow.Array

// fixed returns an array of values in one buffer, without nulls.
func fixed[T arrow.FixedWidthType](dt arrow.DataType, values []T) arrow.Array {
	return wrap(dt, len(values), memory.NewBufferBytes(arrow.GetBytes(values)))
}

func wrap(dt arrow.DataType, n int, buffers ...*memory.Buffer) arrow.Array {
	data := array.NewData(dt, n, append([]*memory.Buffer{nil}, buffers...), nil, 0, 0)
	defer data.Release()
	return array.MakeFromData(data)
}

// nested returns an array of n lists, maps or structs. It takes ownership of parts.
func nested(dt arrow.DataType, n int, offsets []int32, parts ...arrow.Array) arrow.Array {
	children := make([]arrow.ArrayData, len(parts))
	for i, p := range parts {
		children[i] = p.Data()
		defer p.Release()
	}
	buffers := []*memory.Buffer{nil}
	if offsets != nil {
		buffers = append(buffers, memory.NewBufferBytes(arrow.GetBytes(offsets)))
	}
	data := array.NewData(dt, n, buffers, children, 0, 0)
	defer data.Release()
	return array.MakeFromData(data)
}

// steps returns the offsets of n values of equal width.
func steps(n, width int) []int32 {
	out := make([]int32, n+1)
	for i := range out {
		out[i] = int32(i * width)
	}
	return out
}

// integers returns a generator of integers that are uniform in [low, low+span).
func integers[T int8 | int16 | int32 | int64](dt arrow.DataType, low T, span uint64) generator {
	return func(key uint64, from int64, n int) arrow.Array {
		values := make([]T, n)
		for i := range values {
			values[i] = low + T(below(draw(key, from+int64(i)), span))
		}
		return fixed(dt, values)
	}
}

// floats returns a generator of floats that are uniform in [low, high). high-low may overflow. If digits is not
// negative, the values have no more digits than that after the decimal point.
func floats[T float32 | float64](dt arrow.DataType, low, high float64, digits int) generator {
	power := math.Pow10(digits)
	return func(key uint64, from int64, n int) arrow.Array {
		values := make([]T, n)
		for i := range values {
			u := unit(draw(key, from+int64(i)))
			x := low*(1-u) + high*u
			if digits >= 0 && digits < maxDigits && math.Abs(x) < 1<<53 {
				x = math.Floor(x*power) / power
				if x < low {
					x = math.Ceil(low*power) / power
				}
			}
			values[i] = T(x)
		}
		return fixed(dt, values)
	}
}

func booleans(key uint64, from int64, n int) arrow.Array {
	bits := make([]byte, (n+7)/8)
	for i := range n {
		bits[i/8] |= byte(draw(key, from+int64(i))>>63) << (i % 8)
	}
	return wrap(arrow.FixedWidthTypes.Boolean, n, memory.NewBufferBytes(bits))
}

func nulls(_ uint64, _ int64, n int) arrow.Array { return array.NewNull(n) }

// picks returns a generator that picks one of the values at random.
func picks[T arrow.FixedWidthType](dt arrow.DataType, from []T) generator {
	return func(key uint64, first int64, n int) arrow.Array {
		values := make([]T, n)
		for i := range values {
			values[i] = from[below(draw(key, first+int64(i)), uint64(len(from)))]
		}
		return fixed(dt, values)
	}
}

// texts returns a generator that picks one of the texts at random.
func texts(from []string) generator {
	return func(key uint64, first int64, n int) arrow.Array {
		offsets := make([]int32, n+1)
		bytes := make([]byte, 0, n*len(from[0]))
		for i := range n {
			bytes = append(bytes, from[below(draw(key, first+int64(i)), uint64(len(from)))]...)
			offsets[i+1] = int32(len(bytes))
		}
		return wrap(arrow.BinaryTypes.String, n, memory.NewBufferBytes(arrow.GetBytes(offsets)), memory.NewBufferBytes(bytes))
	}
}

// maxDigits is the number of digits after the decimal point from which on there is nothing to round in a double.
const maxDigits = 17

const (
	alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	perDraw  = 5 // letters from one random number, 12 bits each
)

// letters returns a generator of texts of the given length, as STRING or BYTES.
func letters(dt arrow.DataType, length int) generator {
	draws := int64((length + perDraw - 1) / perDraw)
	return func(key uint64, from int64, n int) arrow.Array {
		bytes := make([]byte, n*length)
		rest, number := bytes, from*draws
		for range n {
			text := rest[:length]
			rest = rest[length:]
			for len(text) > 0 {
				x := draw(key, number)
				number++
				for j := range min(perDraw, len(text)) {
					text[j] = alphabet[x&0xfff*uint64(len(alphabet))>>12]
					x >>= 12
				}
				text = text[min(perDraw, len(text)):]
			}
		}
		return wrap(dt, n, memory.NewBufferBytes(arrow.GetBytes(steps(n, length))), memory.NewBufferBytes(bytes))
	}
}

// octets returns a generator of byte strings of the given length.
func octets(length int) generator {
	draws := int64((length + 7) / 8)
	return func(key uint64, from int64, n int) arrow.Array {
		bytes := make([]byte, n*length)
		rest, number := bytes, from*draws
		for range n {
			for j := 0; j < length; number++ {
				for x := draw(key, number); j < length; x >>= 8 {
					rest[j] = byte(x)
					j++
					if j%8 == 0 {
						break
					}
				}
			}
			rest = rest[length:]
		}
		return binaries(n, length, bytes)
	}
}

func binaries(n, length int, bytes []byte) arrow.Array {
	return wrap(arrow.BinaryTypes.Binary, n, memory.NewBufferBytes(arrow.GetBytes(steps(n, length))), memory.NewBufferBytes(bytes))
}

// lists returns a generator of lists with size elements each.
func lists(dt arrow.DataType, size int, element generator) generator {
	return func(key uint64, from int64, n int) arrow.Array {
		return nested(dt, n, steps(n, size), element(key, from*int64(size), n*size))
	}
}

// structs returns a generator of structs. Each member has its own branch of the stream.
func structs(dt arrow.DataType, members []generator) generator {
	return func(key uint64, from int64, n int) arrow.Array {
		parts := make([]arrow.Array, len(members))
		for i, m := range members {
			parts[i] = m(branch(key, i), from, n)
		}
		return nested(dt, n, nil, parts...)
	}
}

// maps returns a generator of maps with up to size entries. If a key repeats, the first entry is kept.
func maps(dt *arrow.MapType, size int, key, value generator) generator {
	return func(stream uint64, from int64, n int) arrow.Array {
		keys := key(branch(stream, 0), from*int64(size), n*size)
		values := value(branch(stream, 1), from*int64(size), n*size)
		keep, offsets := distinct(keys, n, size)
		if len(keep) < n*size {
			keys, values = at(keys, keep), at(values, keep)
		}
		return nested(dt, n, offsets, nested(dt.Elem(), keys.Len(), nil, keys, values))
	}
}

// distinct finds the entries whose key does not occur earlier in the same map.
func distinct(keys arrow.Array, n, size int) (keep []int32, offsets []int32) {
	keep, offsets = make([]int32, 0, n*size), make([]int32, n+1)
	seen := make(map[string]bool, size)
	for row := range n {
		clear(seen)
		for i := row * size; i < (row+1)*size; i++ {
			if text := keys.ValueStr(i); !seen[text] {
				seen[text], keep = true, append(keep, int32(i))
			}
		}
		offsets[row+1] = int32(len(keep))
	}
	return keep, offsets
}

// at returns the values at the given indexes. It takes ownership of values.
func at(values arrow.Array, places []int32) arrow.Array {
	defer values.Release()
	out, err := record.Take(values, places)
	if err != nil { // cannot happen with these types and indexes
		panic("fakesource: " + err.Error())
	}
	return out
}

// constant returns a generator that repeats the single value of one. It takes ownership of one.
func constant(one arrow.Array) (generator, error) {
	for one.Len() < maxBatch {
		twice, err := array.Concatenate([]arrow.Array{one, one}, memory.DefaultAllocator)
		one.Release()
		if err != nil {
			return nil, err
		}
		one = twice
	}
	return func(_ uint64, _ int64, n int) arrow.Array { return array.NewSlice(one, 0, int64(n)) }, nil
}
