package avro

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"seikan/engine/foundation/advice"
)

// The parts of an object container file, as the Avro specification names them.
const (
	magic      = "Obj\x01"
	schemaKey  = "avro.schema"
	codecKey   = "avro.codec"
	markerSize = 16
)

// Limits of a container file.
const (
	maxHeader = 16 << 20
	maxBlock  = 128 << 20 // with and without compression
)

// header is the start of a container file.
type header struct {
	schema, codec string
	marker        [markerSize]byte // follows the header and each block
}

// append appends the header as a file has it.
func (h *header) append(dst []byte) []byte {
	metadata := []string{schemaKey, h.schema, codecKey, h.codec}
	dst = binary.AppendVarint(append(dst, magic...), int64(len(metadata)/2))
	for _, text := range metadata {
		dst = append(binary.AppendVarint(dst, int64(len(text))), text...)
	}
	return append(append(dst, 0), h.marker[:]...)
}

var errTruncated = errors.New("the file is truncated; copy or export it again")

// cursor reads a container file from an offset.
type cursor struct {
	in       *bufio.Reader
	at, size int64
}

func newCursor(file io.ReaderAt, at, size int64, buffer int) *cursor {
	return &cursor{in: bufio.NewReaderSize(io.NewSectionReader(file, at, size-at), buffer), at: at, size: size}
}

// ReadByte implements io.ByteReader.
func (c *cursor) ReadByte() (byte, error) {
	b, err := c.in.ReadByte()
	if err == io.EOF {
		return 0, errTruncated
	}
	c.at++
	return b, err
}

// fill reads len(p) bytes.
func (c *cursor) fill(p []byte) error {
	n, err := io.ReadFull(c.in, p)
	c.at += int64(n)
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return errTruncated
	}
	return err
}

// sized reads a length of at most limit, and that many bytes. It reuses the memory of buffer.
func (c *cursor) sized(buffer []byte, limit int64, tooLarge error) ([]byte, error) {
	n, err := binary.ReadVarint(c)
	switch {
	case err != nil:
		return nil, err
	case n < 0:
		return nil, fmt.Errorf("the file is damaged: a length is %d", n)
	case n > c.size-c.at:
		return nil, errTruncated
	case n > limit:
		return nil, tooLarge
	}
	buffer = slices.Grow(buffer[:0], int(n))[:n]
	return buffer, c.fill(buffer)
}

// header reads the header. The cursor must be at the start of the file.
func (c *cursor) header() (*header, error) {
	start := make([]byte, len(magic))
	if err := c.fill(start); err != nil {
		return nil, err
	}
	if string(start) != magic {
		return nil, advice.Errorf("it is not an Avro container file: it begins with %q", advice.Value(start))
	}
	h := &header{codec: nullCodec}
	for {
		entries, err := binary.ReadVarint(c)
		if err == nil && entries < 0 {
			entries = -entries
			_, err = binary.ReadVarint(c) // size in bytes
		}
		if err != nil {
			return nil, err
		}
		if entries == 0 {
			return h, c.fill(h.marker[:])
		}
		for range entries {
			if err := c.metadata(h); err != nil {
				return nil, err
			}
		}
	}
}

var errLargeHeader = fmt.Errorf("the header has more than %d MiB", maxHeader>>20)

// metadata reads one entry of the header.
func (c *cursor) metadata(h *header) error {
	key, err := c.sized(nil, maxHeader-c.at, errLargeHeader)
	if err != nil {
		return err
	}
	value, err := c.sized(nil, maxHeader-c.at, errLargeHeader)
	switch string(key) {
	case schemaKey:
		h.schema = string(value)
	case codecKey:
		h.codec = string(value)
	}
	return err
}

// skipMarker moves behind the next marker that starts before an offset. It reports whether there is one.
func (c *cursor) skipMarker(marker []byte, before int64) (bool, error) {
	for c.at < before {
		window, err := c.in.Peek(c.in.Size())
		if err != nil && err != io.EOF {
			return false, err
		}
		i := bytes.Index(window, marker)
		if i < 0 && err == io.EOF {
			return false, nil
		}
		n := len(window) - markerSize + 1
		if i >= 0 {
			n = i + markerSize
		}
		if _, err := c.in.Discard(n); err != nil {
			return false, err
		}
		c.at += int64(n)
		if i >= 0 {
			return c.at-markerSize < before, nil
		}
	}
	return false, nil
}

var errLargeBlock = fmt.Errorf("the block has more than %d MiB; write the file with smaller blocks", maxBlock>>20)

// block reads a block as it is stored, and the marker behind it. It reuses the memory of buffer.
func (c *cursor) block(buffer, marker []byte) (rows int64, data []byte, err error) {
	if rows, err = binary.ReadVarint(c); err != nil {
		return 0, nil, err
	}
	if data, err = c.sized(buffer, maxBlock, errLargeBlock); err != nil {
		return 0, nil, err
	}
	var end [markerSize]byte
	if err := c.fill(end[:]); err != nil {
		return 0, nil, err
	}
	if !bytes.Equal(end[:], marker) {
		return 0, nil, errors.New("the file is damaged: the block does not end with the sync marker")
	}
	return rows, data, nil
}
