package parquet

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
	"testing"

	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/snappy"
)

// integerPages returns pages of n integers of several kinds, after some bytes for the levels.
func integerPages(levels, n int) (pages [][]byte) {
	rng := rand.New(rand.NewPCG(1, uint64(n)))
	for _, value := range []func(i int64) int64{
		func(i int64) int64 { return i },
		func(i int64) int64 { return i / 4 },
		func(i int64) int64 { return -i / 21 },
		func(int64) int64 { return 0 },
		func(int64) int64 { return rng.Int64() },
		func(i int64) int64 { return i % 1000 * 1e12 },
		func(int64) int64 { return rng.Int64N(1<<24) - 1<<23 },
		func(int64) int64 { return rng.Int64() >> rng.IntN(64) },
		func(i int64) int64 { return 1.7e15 + i*1000 + rng.Int64N(1000) },
	} {
		page := bytes.Repeat([]byte{1}, levels)
		for i := range int64(n) {
			page = binary.LittleEndian.AppendUint64(page, uint64(value(i)))
		}
		pages = append(pages, page)
	}
	return pages
}

func TestCompressedIntegersAreStandardSnappy(t *testing.T) {
	t.Parallel()
	for levels := range 9 {
		for _, n := range []int{2, 3, 9, 10, 11, 3000} {
			for kind, page := range integerPages(levels, n) {
				got, err := snappy.DecodeStrict(nil, snappyWords(nil, page))
				if err != nil || !bytes.Equal(got, page) {
					t.Errorf("%d integers of kind %d after %d bytes differ, error %v", n, kind, levels, err)
				}
			}
		}
	}
}

func TestCompressedIntegersAreAboutAsSmallAsWithTheGeneralEncoder(t *testing.T) {
	t.Parallel()
	for kind, page := range integerPages(7, 8192) {
		var trial wordsTrial
		limit := trialTolerance * float64(len(s2.EncodeSnappy(nil, page)))
		for range trialPages + 2 {
			got, err := trial.compress(&compressor{codec: Snappy}, page)
			if err != nil || float64(len(got)) > limit {
				t.Errorf("kind %d: %d bytes, want at most %.0f, error %v", kind, len(got), limit, err)
			}
		}
	}
}
