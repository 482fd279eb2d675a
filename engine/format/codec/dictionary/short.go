package dictionary

import (
	"encoding/binary"
	"math/bits"
	"math/rand/v2"
	"slices"
)

// short is the length up to which texts are hashed and compared as four words, without branches that depend on their length.
const short = 32

// masks has the bits of these words that belong to a text of each length.
var masks = func() (out [short + 1][4]uint64) {
	for n := range out {
		for i := range n {
			out[n][i/8] |= 0xff << (i % 8 * 8)
		}
	}
	return out
}()

var salts = [4]uint64{rand.Uint64(), rand.Uint64(), rand.Uint64(), rand.Uint64()}

// words returns the first n bytes of a text, followed by zeros.
func words(text *[short]byte, n int) (a, b, c, d uint64) {
	m := &masks[n]
	return binary.LittleEndian.Uint64(text[:]) & m[0], binary.LittleEndian.Uint64(text[8:]) & m[1], binary.LittleEndian.Uint64(text[16:]) & m[2], binary.LittleEndian.Uint64(text[24:]) & m[3]
}

func shortHash(a, b, c, d uint64, n int) uint32 {
	a, b = bits.Mul64(a^salts[0], b^salts[1])
	c, d = bits.Mul64(c^salts[2], d^salts[3])
	return uint32((a ^ b ^ c ^ d + uint64(n)) * 0x9e3779b97f4a7c15 >> 32)
}

// NumberAll appends the Number of each value data[offsets[i]:offsets[i+1]] to dst.
func (d *Bytes) NumberAll(dst []uint32, data []byte, offsets []int32) []uint32 {
	n := len(offsets) - 1
	dst = slices.Grow(dst, n)[:len(dst)+n]
	out := dst[len(dst)-n:]
	for i := d.numberTiny(out, data, offsets); i < n; i++ {
		i += d.known(out[i:], data, offsets[i:])
		if i < n {
			out[i] = d.Number(data[offsets[i]:offsets[i+1]])
		}
	}
	return dst
}

// known numbers values as long as they are short and in the dictionary, and returns how many these are.
func (d *Bytes) known(out []uint32, data []byte, offsets []int32) int {
	slots := d.slots
	for i := range out {
		from, n := int(offsets[i]), int(offsets[i+1]-offsets[i])
		if uint(n) > short || from+short > len(data) {
			return i
		}
		a, b, c, e := words((*[short]byte)(data[from:from+short]), n)
		hash := shortHash(a, b, c, e, n)
		at := int(hash) & (len(slots) - 1)
		for slots[at].hash != hash && slots[at].number != 0 {
			at = (at + 1) & (len(slots) - 1)
		}
		number := slots[at].number
		if number == 0 {
			return i
		}
		start := int(d.ends[number-1])
		if w, x, y, z := words((*[short]byte)(d.data[start:start+short]), n); a^w|(b^x)|(c^y)|(e^z) != 0 || int(d.ends[number])-start != n {
			return i
		}
		out[i] = number - 1
	}
	return len(out)
}

// tinyCache has the numbers of recent texts of up to seven bytes, such as codes and flags. Its keys are such a text and a bit after it.
type tinyCache [128]struct {
	key    uint64
	number uint32
}

// numberTiny numbers values as long as they are tiny and mostly in the cache, and returns how many these are.
func (d *Bytes) numberTiny(out []uint32, data []byte, offsets []int32) int {
	if d.tiny == nil {
		d.tiny = new(tinyCache)
	}
	cache, misses := d.tiny, 0
	for i := range out {
		from, n := int(offsets[i]), uint(offsets[i+1]-offsets[i])
		if n > 7 || from+8 > len(data) {
			return i
		}
		end := uint64(1) << (8 * n & 63)
		key := binary.LittleEndian.Uint64(data[from:from+8])&(end-1) | end
		e := &cache[key*0x9e3779b97f4a7c15>>57]
		if e.key != key {
			misses++
			if misses > 32+i/8 {
				return i
			}
			e.key, e.number = key, d.Number(data[from:from+int(n)])
		}
		out[i] = e.number
	}
	return len(out)
}
