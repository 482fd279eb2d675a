package mysqlcdc

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/klauspost/compress/zstd"

	"seikan/engine/plugin"
)

// The types of events in the binary log.
const (
	queryEvent         = 2
	rotateEvent        = 4
	formatEvent        = 15
	xidEvent           = 16
	loadQueryEvent     = 18
	tableMapEvent      = 19
	writeRowsV1        = 23
	deleteRowsV1       = 25
	incidentEvent      = 26
	heartbeatEvent     = 27
	writeRowsV2        = 30
	deleteRowsV2       = 32
	gtidEvent          = 33
	anonymousGTIDEvent = 34
	previousGTIDsEvent = 35
	xaPrepareEvent     = 38
	partialUpdateEvent = 39
	payloadEvent       = 40 // a compressed transaction
	taggedGTIDEvent    = 42
	mariaGTIDEvent     = 162
	mariaGTIDListEvent = 163
	mariaQueryEvent    = 165 // compressed
	mariaWriteRowsV1   = 166 // compressed
	mariaDeleteRowsV1  = 168
	mariaWriteRowsV2   = 169
	mariaDeleteRowsV2  = 171
	mariaStandalone    = 1    // flag of a GTID event: the transaction is one statement, without COMMIT
	ignorableFlag      = 0x80 // in the header of an event
	headerSize         = 19
	maxKeptBuffer      = 1 << 20
	maxEvent           = 1 << 30
	compressionZstd    = 0
	compressionNone    = 255
	payloadEnd         = 0
	payloadSize        = 1
	payloadCompression = 2
	payloadPlainSize   = 3
	checksumCRC32      = 1
	sizeOfChecksum     = 4
	formatChecksumAt   = 5 // from the end
)

// harmlessEvents say nothing about rows that no other event says.
var harmlessEvents = map[byte]bool{
	3:           true, // the server stops
	formatEvent: true,
	5:           true, 13: true, 14: true, // values for the next statement
	9: true, 11: true, 17: true, // the file of LOAD DATA
	29: true, 160: true, // the statement of the next rows
	36: true, 37: true, // Group Replication
	161: true, // MariaDB's crash recovery
	164: true, // the file is encrypted on disk
}

// event is an entry of the log. Its body is valid until the next one is read.
type event struct {
	kind byte
	time time.Time
	size uint32
	end  uint32 // where it ends in the file, modulo 4 GiB; 0 if it does not stand there
	body []byte

	ignorable bool // the server says that a replica need not understand it
	cut       bool // the event is above the job's limit, and body is only its beginning
}

// compound reports whether the event is a GTID of MariaDB that stands in place of BEGIN.
func (e *event) compound() bool {
	return e.kind == mariaGTIDEvent && len(e.body) > 12 && e.body[12]&mariaStandalone == 0
}

// events reads the log. It unpacks compressed transactions while they arrive. go-mysql's reader is not used: it holds such a transaction in memory
// as a whole, and boxes each value of each row, also of other tables, while this package decodes only the job's rows, straight into columns.
type events struct {
	dump     *dump
	limit    plugin.RowLimit
	buf      []byte
	checksum int    // bytes after each event
	server   uint32 // that wrote the newest event
	inner    io.Reader
	zstd     *zstd.Decoder
	payload  event // the compressed transaction that inner reads
}

// next returns the next event, or nil if there is none within wait.
func (r *events) next(wait time.Duration) (*event, error) {
	if r.inner != nil {
		e, err := r.read(r.inner, 0)
		if !errors.Is(err, io.EOF) || e != nil {
			if e != nil {
				e.end = r.payload.end
			}
			return e, err
		}
		r.inner = nil
	}
	if ready, err := r.dump.await(wait); !ready {
		return nil, err
	}
	if err := r.dump.next(); err != nil {
		return nil, err
	}
	e, err := r.read(r.dump, r.checksum)
	if err == nil && e.kind == payloadEvent {
		r.payload = *e
		if err := r.open(); err != nil {
			return nil, fmt.Errorf("compressed transaction: %w", err)
		}
		return r.next(wait)
	}
	if err == nil && e.kind == formatEvent && len(e.body) > 60 {
		r.checksum = 0
		if e.body[len(e.body)-formatChecksumAt] == checksumCRC32 {
			r.checksum = sizeOfChecksum
		}
	}
	return e, err
}

// read reads an event, except for the body of a compressed transaction. At the end, it returns io.EOF and no event.
func (r *events) read(from io.Reader, checksum int) (*event, error) {
	var h [headerSize]byte
	if _, err := io.ReadFull(from, h[:]); err != nil {
		return nil, err
	}
	e := &event{kind: h[4], time: time.Unix(int64(binary.LittleEndian.Uint32(h[:])), 0), size: binary.LittleEndian.Uint32(h[9:]), end: binary.LittleEndian.Uint32(h[13:])}
	e.ignorable = h[17]&ignorableFlag != 0
	r.server = binary.LittleEndian.Uint32(h[5:])
	if e.kind == payloadEvent {
		return e, nil
	}
	if e.size < headerSize || e.size > maxEvent {
		return nil, fmt.Errorf("an event of type %d has %d bytes", e.kind, e.size)
	}
	n := int(e.size) - headerSize
	if r.limit.Refuses(int64(n)) && e.mayBeCut() {
		return e, e.readBeginning(from, n)
	}
	if n > max(cap(r.buf), maxKeptBuffer) { // a damaged header alone must not allocate a gigabyte
		start := make([]byte, maxKeptBuffer)
		if _, err := io.ReadFull(from, start); err != nil {
			return nil, noEOF(err)
		}
		from = io.MultiReader(bytes.NewReader(start), from)
	}
	if cap(r.buf) < n || (cap(r.buf) > maxKeptBuffer && n < maxKeptBuffer) {
		r.buf = make([]byte, n, max(n, 1<<14))
	}
	e.body = r.buf[:n]
	if _, err := io.ReadFull(from, e.body); err != nil {
		return nil, noEOF(err)
	}
	if e.kind != formatEvent {
		e.body = e.body[:max(n-checksum, 0)]
	}
	return e, nil
}

// mayBeCut reports whether the log can be followed without the whole body of an event.
func (e *event) mayBeCut() bool {
	_, hasRows := rowEvents[e.kind]
	return hasRows || harmlessEvents[e.kind]
}

// readBeginning reads past a body of n bytes, and keeps the part that names its table and columns.
func (e *event) readBeginning(from io.Reader, n int) error {
	e.cut = true
	e.body = make([]byte, min(n, plugin.ShownValueBytes))
	if _, err := io.ReadFull(from, e.body); err != nil {
		return noEOF(err)
	}
	_, err := io.CopyN(io.Discard, from, int64(n-len(e.body)))
	return noEOF(err)
}

func noEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// open begins to unpack a compressed transaction.
func (r *events) open() error {
	size, how := uint64(0), uint64(compressionNone)
	for {
		field, err := lengthFrom(r.dump)
		if err != nil {
			return err
		}
		if field == payloadEnd {
			break
		}
		n, err := lengthFrom(r.dump)
		if err != nil {
			return err
		}
		value, err := lengthFrom(io.LimitReader(r.dump, int64(n)))
		if err != nil {
			return err
		}
		switch field {
		case payloadSize:
			size = value
		case payloadCompression:
			how = value
		}
	}
	packed := io.LimitReader(r.dump, int64(size))
	switch how {
	case compressionNone:
		r.inner = packed
		return nil
	case compressionZstd:
		if r.zstd == nil {
			var err error
			if r.zstd, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true)); err != nil {
				return err
			}
		}
		r.inner = r.zstd
		return r.zstd.Reset(packed)
	}
	return fmt.Errorf("unknown compression type %d", how)
}

// lengthFrom reads a number in the protocol's form of variable length.
func lengthFrom(r io.Reader) (uint64, error) {
	var b [9]byte
	if _, err := io.ReadFull(r, b[:1]); err != nil {
		return 0, noEOF(err)
	}
	extra := map[byte]int{0xfc: 2, 0xfd: 3, 0xfe: 8}[b[0]]
	if extra == 0 {
		return uint64(b[0]), nil
	}
	_, err := io.ReadFull(r, b[1:1+extra])
	return binary.LittleEndian.Uint64(append(slices.Clone(b[1:1+extra]), make([]byte, 8-extra)...)), noEOF(err)
}

func (r *events) close() error {
	if r.zstd != nil {
		r.zstd.Close()
	}
	return r.dump.Close()
}
