package backup

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

var (
	// ErrDamaged: the stored data differs from what was written, or a part of the backup is missing.
	ErrDamaged = errors.New("the backup is damaged")
	// ErrNoBackup: no backup matches.
	ErrNoBackup = errors.New("no backup")
	// ErrNewer: a newer version of the program wrote the backup.
	ErrNewer = errors.New("the backup was written by a newer version")
	// ErrOtherCluster: the backup belongs to a cluster with another name.
	ErrOtherCluster = errors.New("the backup belongs to another cluster")
	// ErrKey: the backup is encrypted with a key that is missing or different, or it is not encrypted
	// although the cluster has a key.
	ErrKey = errors.New("the cluster key does not match")
)

// formatVersion is the version that this program reads and writes.
const formatVersion = 1

// maxHeader limits the size of a header, in bytes.
const maxHeader = 16 << 10

var magic = []byte("SEIKANDB")

// Header describes a backup. It is never encrypted.
type Header struct {
	Cluster string `json:"cluster"`            // name
	ID      string `json:"cluster_id"`         // incarnation
	Schema  int    `json:"schema"`             // that a program must support to restore the state
	TakenMs int64  `json:"taken_ms"`           // since 1970, UTC
	Version int64  `json:"version"`            // of the state: grows with each change
	Bytes   int64  `json:"bytes"`              // of the restored file
	SHA256  string `json:"sha256"`             // of the restored file, hex
	Body    int64  `json:"body"`               // bytes of the body, before compression
	Base    string `json:"base,omitempty"`     // object that contains the other pages; empty: full backup
	BaseSum string `json:"base_sum,omitempty"` // SHA256 of the base's restored file
	KeyID   string `json:"key_id,omitempty"`   // identifies the key; empty: not encrypted
	Salt    []byte `json:"salt,omitempty"`     // for deriving the key of this object
}

// encode returns the stored form: magic, format version, length, JSON, and the SHA-256 of all
// these.
func (h Header) encode() ([]byte, error) {
	body, err := json.Marshal(h)
	if err != nil {
		return nil, fmt.Errorf("encode the header: %w", err)
	}
	if len(body) > maxHeader {
		return nil, fmt.Errorf("encode the header: %d bytes are more than %d", len(body), maxHeader)
	}
	out := binary.BigEndian.AppendUint32(bytes.Clone(magic), formatVersion)
	out = binary.BigEndian.AppendUint32(out, uint32(len(body)))
	out = append(out, body...)
	sum := sha256.Sum256(out)
	return append(out, sum[:]...), nil
}

// readHeader reads the stored form and returns its checksum, too, which identifies it.
func readHeader(r io.Reader) (h Header, sum []byte, err error) {
	head := make([]byte, len(magic)+8)
	if _, err := io.ReadFull(r, head); err != nil {
		return h, nil, damaged("its header ends early", err)
	}
	length := binary.BigEndian.Uint32(head[len(magic)+4:])
	switch {
	case !bytes.Equal(head[:len(magic)], magic):
		return h, nil, fmt.Errorf("%w: the object is not a backup", ErrDamaged)
	case length > maxHeader:
		return h, nil, fmt.Errorf("%w: its header has %d bytes", ErrDamaged, length)
	}
	rest := make([]byte, int(length)+sha256.Size)
	if _, err := io.ReadFull(r, rest); err != nil {
		return h, nil, damaged("its header ends early", err)
	}
	got := sha256.New()
	got.Write(head)
	got.Write(rest[:length])
	sum = rest[length:]
	if !bytes.Equal(got.Sum(nil), sum) {
		return h, nil, fmt.Errorf("%w: wrong checksum of the header", ErrDamaged)
	}
	if v := binary.BigEndian.Uint32(head[len(magic):]); v != formatVersion {
		return h, nil, fmt.Errorf("%w: it has format %d, and this version reads %d", ErrNewer, v, formatVersion)
	}
	if err := json.Unmarshal(rest[:length], &h); err != nil {
		return h, nil, fmt.Errorf("%w: its header: %w", ErrDamaged, err)
	}
	if h.Bytes < 0 || h.Body < 0 || (h.Base == "" && h.Body != h.Bytes) {
		return h, nil, fmt.Errorf("%w: the sizes in its header are inconsistent", ErrDamaged)
	}
	return h, sum, nil
}

func damaged(what string, err error) error {
	if errors.Is(err, errShort) || (!errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF)) {
		return err // the storage failed; the object may be intact
	}
	return fmt.Errorf("%w: %s", ErrDamaged, what)
}
