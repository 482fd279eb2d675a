package parquet

import (
	"encoding/binary"
	"errors"
	"fmt"

	pqcompress "github.com/apache/arrow-go/v18/parquet/compress"
	"github.com/pierrec/lz4/v4"

	"seikan/engine/format/codec/lzo"
)

// arrow-go knows neither LZO nor the predecessor of LZ4_RAW, which parquet-format calls LZ4. Hadoop's writers, including
// SeaTunnel, use both.
func init() {
	pqcompress.RegisterCodec(pqcompress.Codecs.Lz4, hadoopLZ4{})
	pqcompress.RegisterCodec(pqcompress.Codecs.Lzo, hadoopLZO{})
}

// deframe decodes Hadoop's frames: the uncompressed length, followed by blocks that each have their compressed length in
// front. Lengths are 4 bytes, big endian. dst must have the length of the whole page.
func deframe(dst, src []byte, block func(dst, src []byte) (int, error)) bool {
	at := 0
	for len(src) > 0 {
		if len(src) < 4 {
			return false
		}
		plain := binary.BigEndian.Uint32(src)
		src = src[4:]
		if uint64(plain) > uint64(len(dst)-at) {
			return false
		}
		for end := at + int(plain); at < end; {
			if len(src) < 4 || uint64(binary.BigEndian.Uint32(src)) > uint64(len(src)-4) {
				return false
			}
			packed := src[4 : 4+binary.BigEndian.Uint32(src)]
			n, err := block(dst[at:end], packed)
			if err != nil || n == 0 {
				return false
			}
			at, src = at+n, src[4+len(packed):]
		}
	}
	return at == len(dst)
}

// hadoopLZO decodes pages of LZO1X blocks. Some writers omit the frames. Nothing is written with it.
type hadoopLZO struct{ hadoopLZ4 }

// DecodeWithError decodes src into dst, which must have the uncompressed length from the page header.
func (hadoopLZO) DecodeWithError(dst, src []byte) ([]byte, error) {
	block := func(dst, src []byte) (int, error) {
		out, err := lzo.Decode(nil, src, len(dst))
		return copy(dst, out), err
	}
	if deframe(dst, src, block) {
		return dst, nil
	}
	n, err := block(dst, src)
	if err != nil {
		return nil, fmt.Errorf("the lzo data is damaged: %w", err)
	}
	return dst[:n], nil
}

// hadoopLZ4 decodes pages of LZ4 blocks. Some writers omit the frames.
type hadoopLZ4 struct{}

var errLZ4 = errors.New("the lz4 data is damaged")

// DecodeWithError decodes src into dst, which must have the uncompressed length from the page header.
func (hadoopLZ4) DecodeWithError(dst, src []byte) ([]byte, error) {
	if deframe(dst, src, func(dst, src []byte) (int, error) { return lz4.UncompressBlock(src, dst) }) {
		return dst, nil
	}
	n, err := lz4.UncompressBlock(src, dst)
	if err != nil {
		return nil, errLZ4
	}
	return dst[:n], nil
}

// Decode is DecodeWithError for the older interface of the library.
func (c hadoopLZ4) Decode(dst, src []byte) []byte {
	out, err := c.DecodeWithError(dst, src)
	if err != nil {
		panic(err)
	}
	return out
}

// Encode writes a single frame.
func (c hadoopLZ4) Encode(dst, src []byte) []byte {
	out := append(dst[:0], make([]byte, c.CompressBound(int64(len(src))))...)
	n, err := lz4.CompressBlock(src, out[8:], nil)
	if err != nil {
		panic(err)
	}
	binary.BigEndian.PutUint32(out, uint32(len(src)))
	binary.BigEndian.PutUint32(out[4:], uint32(n))
	return out[:8+n]
}

// EncodeLevel ignores the level.
func (c hadoopLZ4) EncodeLevel(dst, src []byte, _ int) []byte { return c.Encode(dst, src) }

// CompressBound returns the maximum compressed size of n bytes.
func (hadoopLZ4) CompressBound(n int64) int64 { return 8 + int64(lz4.CompressBlockBound(int(n))) }
