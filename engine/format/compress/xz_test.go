package compress

import (
	"bytes"
	_ "embed"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
)

// threeBlocks is the output of: yes 1,Anna | head -30 | xz --block-size=70
//
//go:embed testdata/blocks.xz
var threeBlocks []byte

func unpackXZ(packed io.Reader) (string, error) {
	codec, _ := Find(XZ)
	r, err := codec.NewReader(packed)
	if err != nil {
		return "", err
	}
	text, err := io.ReadAll(r)
	return string(text), err
}

func TestXZStreamsMayBeJoinedAndPadded(t *testing.T) {
	packed := slices.Concat(threeBlocks, make([]byte, 4), threeBlocks, make([]byte, 8))
	if got := CodecOf("rows", packed).Name; got != XZ {
		t.Errorf("recognized as %s", got)
	}
	for _, in := range []io.Reader{bytes.NewReader(packed), iotest.OneByteReader(bytes.NewReader(packed))} {
		if got, err := unpackXZ(in); err != nil || got != strings.Repeat("1,Anna\n", 60) {
			t.Errorf("got %q, %v", got, err)
		}
	}
}

func TestTruncatedOrDamagedXZIsAnError(t *testing.T) {
	for at := range threeBlocks {
		if _, err := unpackXZ(bytes.NewReader(threeBlocks[:at])); err == nil {
			t.Errorf("the first %d bytes are read as complete", at)
		}
		damaged := slices.Clone(threeBlocks)
		damaged[at] ^= 1
		if got, err := unpackXZ(bytes.NewReader(damaged)); err == nil && got != strings.Repeat("1,Anna\n", 30) {
			t.Errorf("byte %d is damaged, and gives %q", at, got)
		}
	}
}

func TestTheDictionaryOfXZIsBounded(t *testing.T) {
	packed := slices.Clone(threeBlocks)
	header := packed[12:][:4*packed[12]]
	header[bytes.Index(header, []byte{0x21, 1})+2] = 31 // 192 MiB
	binary.LittleEndian.PutUint32(packed[12+len(header):], crc32.ChecksumIEEE(header))
	if _, err := unpackXZ(bytes.NewReader(packed)); !errors.Is(err, errXZDictionary) {
		t.Errorf("got %v", err)
	}
}
