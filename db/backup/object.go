package backup

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"strings"

	"github.com/klauspost/compress/zstd"

	"seikan/engine/foundation/keyring"
	"seikan/storage"
)

// An object consists of a header, a body and the SHA-256 of both. The body is the whole file, or the
// pages that differ from its base. It is compressed (zstd, RFC 8878) and, if there is a key, encrypted
// (encryption.go).

// The window of the compression, in bytes, limits the memory of writers and readers.
const (
	window      = 512 << 10
	windowLimit = 8 << 20 // read
)

// writeObject writes an object. It sets the fields of the header that belong to the encryption.
func writeObject(w io.Writer, h Header, keyFile []byte, body func(io.Writer) error) error {
	ring, err := keyring.Parse(keyFile)
	if err != nil {
		return err
	}
	key := ring.Newest()
	id := keyring.ID(key)
	h.KeyID = id
	if id != "" {
		h.Salt = make([]byte, saltSize)
		_, _ = rand.Read(h.Salt) // crypto/rand.Read never fails, by its contract
	}
	head, err := h.encode()
	if err != nil {
		return err
	}
	sum := sha256.New()
	out := io.MultiWriter(w, sum)
	if _, err := out.Write(head); err != nil {
		return err
	}
	var sealed *sealWriter
	inner := out
	if id != "" {
		aead, err := newAEAD(key, h.Salt)
		if err != nil {
			return err
		}
		sealed = newSealWriter(out, aead, head[len(head)-sha256.Size:])
		inner = sealed
	}
	z, err := zstd.NewWriter(inner, zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(window), zstd.WithLowerEncoderMem(true))
	if err != nil {
		return err
	}
	if err = errors.Join(body(z), z.Close()); err != nil {
		return err
	}
	if sealed != nil {
		if err := sealed.Close(); err != nil {
			return err
		}
	}
	_, err = w.Write(sum.Sum(nil))
	return err
}

// errShort: the storage returned fewer or more bytes than it lists. A retry may help.
var errShort = errors.New("the storage did not return the whole object")

// exact reads an object of a known size. It keeps the first error, which explains errors of the
// layers above.
type exact struct {
	r    io.ReadCloser
	left int64
	err  error
}

func (e *exact) Read(p []byte) (int, error) {
	if e.err != nil {
		return 0, e.err
	}
	n, err := e.r.Read(p)
	e.left -= int64(n)
	switch {
	case e.left < 0 || (err == io.EOF && e.left > 0):
		e.err = errShort
		return 0, errShort
	case err != nil:
		e.err = err
	}
	return n, err
}

// object is an open backup.
type object struct {
	Header
	raw     *exact
	payload io.Reader // everything but the last checksum
	sum     hash.Hash
	z       *zstd.Decoder
	body    io.Reader
}

// openObject opens an object and reads its header. The caller must call close.
func openObject(ctx context.Context, store storage.Store, name string, size int64, key []byte) (*object, error) {
	r, err := store.Get(ctx, name, 0, -1)
	if err != nil {
		return nil, err
	}
	o := &object{raw: &exact{r: r, left: size}, sum: sha256.New()}
	if err := o.open(size, key); err != nil {
		return nil, errors.Join(o.cause(err), o.close())
	}
	return o, nil
}

func (o *object) open(size int64, keyFile []byte) error {
	if size < sha256.Size {
		return fmt.Errorf("%w: it has only %d bytes", ErrDamaged, size)
	}
	o.payload = io.TeeReader(io.LimitReader(o.raw, size-sha256.Size), o.sum)
	h, aad, err := readHeader(o.payload)
	if err != nil {
		return err
	}
	o.Header = h
	key, err := keyOf(h, keyFile)
	if err != nil {
		return err
	}
	in := o.payload
	if h.KeyID != "" {
		aead, err := newAEAD(key, h.Salt)
		if err != nil {
			return err
		}
		in = newOpenReader(in, aead, aad)
	}
	if o.z, err = zstd.NewReader(in, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(windowLimit), zstd.WithDecoderLowmem(true)); err != nil {
		return fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	o.body = io.LimitReader(o.z, h.Body+1) // one more byte, to detect excess data
	return nil
}

// keyOf returns the key of a backup from the content of a key file. It is nil if neither has one.
func keyOf(h Header, keyFile []byte) ([]byte, error) {
	ring, err := keyring.Parse(keyFile)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrKey, err)
	}
	ids := strings.Join(ring.IDs(), ", ")
	const remedy = "Copy that cluster's seikan-cluster.key to this node"
	switch key := ring.Find(h.KeyID); {
	case key != nil || h.KeyID == ids:
		return key, nil
	case ids == "":
		return nil, fmt.Errorf("%w: the backup is encrypted with cluster key %s, and this node has no key. %s", ErrKey, h.KeyID, remedy)
	case h.KeyID == "":
		return nil, fmt.Errorf("%w: the backup is not encrypted, but this node has a cluster key. Remove the key to restore this backup", ErrKey)
	}
	return nil, fmt.Errorf("%w: the backup is encrypted with cluster key %s, and this node has key %s. %s", ErrKey, h.KeyID, ids, remedy)
}

// finish checks, after the body was read, that the object contains nothing else and has the right
// checksum.
func (o *object) finish() error {
	if n, err := io.Copy(io.Discard, o.body); err != nil {
		return o.cause(err)
	} else if n > 0 {
		return fmt.Errorf("%w: its body is too long", ErrDamaged)
	}
	if _, err := io.Copy(io.Discard, o.payload); err != nil {
		return o.cause(err)
	}
	sum := make([]byte, sha256.Size)
	if _, err := io.ReadFull(o.raw, sum); err != nil {
		return o.cause(err)
	}
	if _, err := io.Copy(io.Discard, o.raw); err != nil {
		return o.cause(err)
	}
	if string(sum) != string(o.sum.Sum(nil)) {
		return fmt.Errorf("%w: wrong checksum", ErrDamaged)
	}
	return nil
}

// cause tells a failing storage from a damaged object.
func (o *object) cause(err error) error {
	if o.raw.err != nil && o.raw.err != io.EOF {
		return o.raw.err
	}
	for _, known := range []error{ErrDamaged, ErrNewer, ErrKey, errWrite} {
		if errors.Is(err, known) {
			return err
		}
	}
	return fmt.Errorf("%w: %w", ErrDamaged, err)
}

func (o *object) close() error {
	if o.z != nil {
		o.z.Close()
	}
	return o.raw.r.Close()
}

// errWrite is inside errors of the destination of a restore.
var errWrite = errors.New("write the restored state")

// output writes the restored file and computes its checksum.
type output struct {
	w   io.Writer
	sum hash.Hash
	n   int64
}

func newOutput(w io.Writer) *output { return &output{w: w, sum: sha256.New()} }

func (o *output) Write(p []byte) (int, error) {
	n, err := o.w.Write(p)
	o.sum.Write(p[:n])
	o.n += int64(n)
	if err != nil {
		err = fmt.Errorf("%w: %w", errWrite, err)
	}
	return n, err
}

func (o *output) check(h Header) error {
	if o.n != h.Bytes || hex.EncodeToString(o.sum.Sum(nil)) != h.SHA256 {
		return fmt.Errorf("%w: wrong checksum of the restored file", ErrDamaged)
	}
	return nil
}
