package checkpoint

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"io"
	"time"

	"seikan/engine/plugin"
	"seikan/storage"
)

// StateBlob refers to state that is too large for its manifest. It is its own object, written before the
// manifest and never overwritten. Manifests of later checkpoints refer to it as well while it belongs to
// uncommitted work.
type StateBlob struct {
	Name   string `json:"name"`
	Size   int64  `json:"size"`            // bytes
	SHA256 string `json:"sha256"`          // hex
	Items  int    `json:"items,omitempty"` // number of splits in a list
}

// ErrNotStored indicates that the storage did not accept a state blob. Only the checkpoint fails.
var ErrNotStored = errors.New("state could not be stored")

// StateBlobLimit is the size in bytes above which state is stored as a state blob.
const StateBlobLimit = 256 << 10

// StateBlobs writes the state blobs of one attempt of a pipeline, and reads those of all.
type StateBlobs struct {
	Blobs    storage.Store
	JobID    string
	Pipeline int
	Attempt  int64
	Limit    int           // see StateBlobLimit; 0: all state is stored in the manifest
	Timeout  time.Duration // for writing one; 0: no limit
}

// part is the kind of state in a state blob, as it appears in its name.
type part string

const (
	partEnumerator part = "enumerator"
	partSplits     part = "splits"
	partWriter     part = "writer"
	partCommit     part = "commit"
)

func stateBlobName(o Object, what part, of string) string {
	return fmt.Sprintf("%s%s/%d/%012d-%d.%s%s.state", Root, o.JobID, o.Pipeline, o.Checkpoint, o.Attempt, what, of)
}

// WriterOf moves the state of a writer to a state blob if it is large. table is the position of its table in the sink.
func (p StateBlobs) WriterOf(ctx context.Context, checkpoint int64, w *WriterState, table int) error {
	of := fmt.Sprintf("-%d-%d-%d-%d", w.Sink, w.Subtask, w.Replica, table)
	return p.moveIfLarge(ctx, checkpoint, partWriter, of, &w.State, &w.Blob)
}

// CommitOf saves the state of prepared work; of tells it apart from other work of the same checkpoint.
func (p StateBlobs) CommitOf(ctx context.Context, checkpoint int64, c *Commit, of string) error {
	return p.moveIfLarge(ctx, checkpoint, partCommit, "-"+of, &c.State, &c.Blob)
}

// SplitsOf saves a long list of splits as a state blob. It returns nil if the list is short or state blobs are
// not allowed.
func (p StateBlobs) SplitsOf(ctx context.Context, checkpoint int64, subtask int, splits []plugin.Split) (*StateBlob, error) {
	return p.saveSplits(ctx, checkpoint, fmt.Sprintf("-%d", subtask), splits)
}

// saveEnumeration saves the large parts of e and replaces them by references.
func (p StateBlobs) saveEnumeration(ctx context.Context, checkpoint int64, e *Enumeration) error {
	if e.State != nil {
		s := *e.State // copied, because the enumerator keeps using its own
		if err := p.moveIfLarge(ctx, checkpoint, partEnumerator, "", &s, &e.Blob); err != nil {
			return err
		}
		e.State = &s
	}
	list, err := p.saveSplits(ctx, checkpoint, "", e.Splits)
	if err == nil && list != nil {
		e.Splits, e.SplitLists = nil, append(e.SplitLists, *list)
	}
	return err
}

func (p StateBlobs) moveIfLarge(ctx context.Context, checkpoint int64, what part, of string, s *plugin.State, piece **StateBlob) error {
	if p.Limit <= 0 || len(s.Data) <= p.Limit {
		return nil
	}
	sum := sha256.Sum256(s.Data)
	saved, err := p.put(ctx, checkpoint, what, of, bytes.NewReader(s.Data))
	if err != nil {
		return err
	}
	saved.SHA256 = hex.EncodeToString(sum[:])
	*piece, s.Data = saved, nil
	return nil
}

// saveSplits writes one split per line.
func (p StateBlobs) saveSplits(ctx context.Context, checkpoint int64, of string, splits []plugin.Split) (*StateBlob, error) {
	size := 0
	for _, s := range splits {
		size += len(s.ID) + len(s.Table) + 4*(len(s.Data)+len(s.At.Token))/3 + 48
	}
	if p.Limit <= 0 || size <= p.Limit {
		return nil, nil
	}
	out, err := p.beginUpload(ctx, checkpoint, partSplits, of), error(nil)
	encoder := json.NewEncoder(out)
	for i := range splits {
		if err = encoder.Encode(&splits[i]); err != nil {
			break
		}
	}
	piece, err := out.end(err)
	if err == nil {
		piece.Items = len(splits)
	}
	return piece, err
}

// uploadBuffer is the size in bytes of the buffer before the storage.
const uploadBuffer = 256 << 10

// blobUpload writes a state blob to the storage while it is being produced.
type blobUpload struct {
	*bufio.Writer
	pipe   *io.PipeWriter
	sum    hash.Hash
	result chan uploadResult
}

type uploadResult struct {
	blob *StateBlob
	err  error
}

var errStorageStopped = errors.New("the storage stopped reading")

func (p StateBlobs) beginUpload(ctx context.Context, checkpoint int64, what part, of string) *blobUpload {
	r, w := io.Pipe()
	o := &blobUpload{pipe: w, sum: sha256.New(), result: make(chan uploadResult, 1)}
	o.Writer = bufio.NewWriterSize(io.MultiWriter(o.sum, w), uploadBuffer)
	go func() {
		piece, err := p.put(ctx, checkpoint, what, of, r)
		_ = r.CloseWithError(errStorageStopped) // always nil; a writer that is still busy gets errTakesNoMore
		o.result <- uploadResult{piece, err}
	}()
	return o
}

// end waits for the storage. If err is not nil, the state was not complete and is not stored.
func (o *blobUpload) end(err error) (*StateBlob, error) {
	if err == nil {
		err = o.Flush()
	}
	_ = o.pipe.CloseWithError(err) // always nil
	s := <-o.result
	switch {
	case s.err != nil && (err == nil || !errors.Is(s.err, err)): // its own error, which is the reason that writing stopped
		return nil, s.err
	case err != nil:
		return nil, err
	}
	s.blob.SHA256 = hex.EncodeToString(o.sum.Sum(nil))
	return s.blob, nil
}

// put stores a state blob and returns it without its checksum.
func (p StateBlobs) put(ctx context.Context, checkpoint int64, what part, of string, r io.Reader) (*StateBlob, error) {
	if p.Timeout > 0 {
		var cancel func()
		ctx, cancel = context.WithTimeoutCause(ctx, p.Timeout, fmt.Errorf("no response within %v", p.Timeout.Round(time.Millisecond)))
		defer cancel()
	}
	name := stateBlobName(Object{JobID: p.JobID, Pipeline: p.Pipeline, Checkpoint: checkpoint, Attempt: p.Attempt}, what, of)
	counted := &countingReader{r: r}
	_, err := p.Blobs.Put(ctx, name, counted)
	if err != nil {
		if cause := context.Cause(ctx); cause != nil && !errors.Is(err, cause) {
			err = fmt.Errorf("%w: %w", cause, err)
		}
		return nil, fmt.Errorf("%w with checkpoint %d: %w", ErrNotStored, checkpoint, err)
	}
	return &StateBlob{Name: name, Size: counted.n}, nil
}

type countingReader struct {
	r io.Reader
	n int64
}

func (c *countingReader) Read(b []byte) (int, error) {
	n, err := c.r.Read(b)
	c.n += int64(n)
	return n, err
}

// openStateBlob reads a state blob. At its end the reader returns ErrDamaged instead of io.EOF if the content
// was changed.
func openStateBlob(ctx context.Context, blobs storage.Store, p *StateBlob) (*verifyingReader, error) {
	r, err := blobs.Get(ctx, p.Name, 0, -1)
	if err != nil {
		return nil, err
	}
	return &verifyingReader{Closer: r, r: r, sum: sha256.New(), blob: p}, nil
}

// verifyingReader compares a state blob with its expected size and checksum.
type verifyingReader struct {
	io.Closer
	r    io.Reader
	sum  hash.Hash
	n    int64
	blob *StateBlob
}

func (c *verifyingReader) Read(b []byte) (int, error) {
	n, err := c.r.Read(b)
	c.n += int64(n)
	_, _ = c.sum.Write(b[:n]) // a hash never fails
	if err != io.EOF && c.n <= c.blob.Size {
		return n, err
	}
	switch {
	case c.n != c.blob.Size:
		more := ""
		if c.n > c.blob.Size {
			more = " or more"
		}
		return n, fmt.Errorf("%w: state blob %s has %d bytes%s, not %d", ErrDamaged, c.blob.Name, c.n, more, c.blob.Size)
	case hex.EncodeToString(c.sum.Sum(nil)) != c.blob.SHA256:
		return n, fmt.Errorf("%w: the checksum of state blob %s is wrong", ErrDamaged, c.blob.Name)
	}
	return n, io.EOF
}

// finish reads the rest, so that everything is compared, and closes.
func (c *verifyingReader) finish() error {
	_, err := io.CopyBuffer(io.Discard, struct{ io.Reader }{c}, make([]byte, 256<<10))
	return errors.Join(err, c.Close())
}

// verifyStateBlob reads a state blob only to check it.
func verifyStateBlob(ctx context.Context, blobs storage.Store, p *StateBlob) error {
	r, err := openStateBlob(ctx, blobs, p)
	if err == nil {
		err = r.finish()
	}
	if errors.Is(err, storage.ErrNotExist) {
		return &missingError{p.Name, blobs.String()}
	}
	return err
}

// loadStateBlob loads the data of s from a state blob, if it has one.
func loadStateBlob(ctx context.Context, blobs storage.Store, s *plugin.State, p *StateBlob) error {
	if p == nil {
		return nil
	}
	r, err := openStateBlob(ctx, blobs, p)
	if err != nil {
		return err
	}
	data := bytes.NewBuffer(make([]byte, 0, max(0, min(p.Size, 1<<30))+bytes.MinRead)) // a damaged size must not allocate more
	_, err = data.ReadFrom(r)
	if err = errors.Join(err, r.Close()); err != nil {
		return err
	}
	s.Data = data.Bytes()
	return nil
}

// LoadCommits returns the states of commits, reading those in state blobs.
func (p StateBlobs) LoadCommits(ctx context.Context, commits []Commit) ([]plugin.State, error) {
	out := make([]plugin.State, len(commits))
	for i, c := range commits {
		out[i] = c.State
		if err := loadStateBlob(ctx, p.Blobs, &out[i], c.Blob); err != nil {
			return nil, fmt.Errorf("read the uncommitted work of checkpoint %d: %w", c.Checkpoint, err)
		}
	}
	return out, nil
}

// LoadWriter returns the saved state of a writer.
func (p StateBlobs) LoadWriter(ctx context.Context, w WriterState) (plugin.State, error) {
	s := w.State
	if err := loadStateBlob(ctx, p.Blobs, &s, w.Blob); err != nil {
		return s, fmt.Errorf("read the state of a writer: %w", err)
	}
	return s, nil
}

// LoadEnumeration reads the parts of an enumeration that are in state blobs.
func (p StateBlobs) LoadEnumeration(ctx context.Context, e Enumeration) (Enumeration, error) {
	if e.State != nil && e.Blob != nil {
		s := *e.State
		if err := loadStateBlob(ctx, p.Blobs, &s, e.Blob); err != nil {
			return e, fmt.Errorf("read the enumerator's state: %w", err)
		}
		e.State, e.Blob = &s, nil
	}
	splits := e.Splits[:len(e.Splits):len(e.Splits)]
	for _, list := range e.SplitLists {
		more, err := loadSplits(ctx, p.Blobs, &list)
		if err != nil {
			return e, fmt.Errorf("read a list of splits: %w", err)
		}
		splits = append(splits, more...)
	}
	e.Splits, e.SplitLists = splits, nil
	return e, nil
}

func loadSplits(ctx context.Context, blobs storage.Store, p *StateBlob) (out []plugin.Split, err error) {
	r, err := openStateBlob(ctx, blobs, p)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.finish()) }()
	for in := json.NewDecoder(r); ; {
		var s plugin.Split
		switch err := in.Decode(&s); {
		case err == io.EOF:
			return out, nil
		case err != nil:
			return nil, err
		}
		out = append(out, s)
	}
}
