package parquet

import (
	"github.com/apache/arrow-go/v18/arrow/decimal128"
)

// decimalBytes is the size of a decimal in Arrow.
const decimalBytes = 16

// flatDecimals are decimals in byte arrays of a fixed length: big-endian, in two's complement.
type flatDecimals struct {
	flatNumbers[decimal128.Num]
	width int // from 1 to decimalBytes
}

func (v *flatDecimals) setDictionary(plain []byte, n int) error {
	entries := flatDecimals{width: v.width}
	_, err := entries.addPlain(plain, n)
	v.setEntries(entries.out)
	return err
}

func (v *flatDecimals) addPlain(plain []byte, n int) ([]byte, error) {
	if n*v.width > len(plain) {
		return nil, errPage
	}
	out := v.extend(n)
	for i := range out {
		out[i] = bigEndianDecimal(plain[:v.width])
		plain = plain[v.width:]
	}
	return plain, nil
}

func bigEndianDecimal(value []byte) decimal128.Num {
	high := int64(int8(value[0])) >> 7 // the sign in every bit
	low := uint64(high)
	for _, b := range value {
		high = high<<8 | int64(low>>56)
		low = low<<8 | uint64(b)
	}
	return decimal128.New(high, low)
}
