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
	"slices"
	"time"

	"seikan/engine/foundation/seal"
	"seikan/engine/plugin"
	"seikan/storage"
)

// StateBlob refers to state that is too large for its manifest. It is its own object, written before the
// manifest and never overwritten. Manifests of later checkpoints refer to it as well while it belongs to
// uncommitted work, or holds table definitions that have not changed (shared.go).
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
	Sealer   *seal.Sealer  // of all state that is saved or loaded, whether in a state blob or in the manifest
}

// part is the kind of state in a state blob, as it appears in its name.
type part string

const (
	partEnumerator part = "enumerator"
	partSplits     part = "splits"
	partWriter     part = "writer"
	partCommit     part = "commit"
	partShared     part = "shared"
)

func stateBlobName(o Object, what part, suffix string) string {
	return fmt.Sprintf("%s%s/%d/%012d-%d.%s%s.state", Root, o.JobID, o.Pipeline, o.Checkpoint, o.Attempt, what, suffix)
}

// WriterOf seals the state of a writer, and moves it to a state blob if it is large. table is the position of its table in the sink.
func (p StateBlobs) WriterOf(ctx context.Context, checkpoint int64, w *WriterState, table int) error {
	suffix := fmt.Sprintf("-%d-%d-%d-%d", w.Sink, w.Subtask, w.Replica, table)
	return p.saveState(ctx, checkpoint, partWriter, suffix, &w.State, &w.Blob)
}

// CommitOf seals the state of prepared work, and moves it to a state blob if it is large. The suffix of its name tells it apart from
// other work of the same checkpoint.
func (p StateBlobs) CommitOf(ctx context.Context, checkpoint int64, c *Commit, suffix string) error {
	return p.saveState(ctx, checkpoint, partCommit, "-"+suffix, &c.State, &c.Blob)
}

// SplitsOf saves a long list of splits as a state blob. It returns nil if the list is short or state blobs are
// not allowed.
func (p StateBlobs) SplitsOf(ctx context.Context, checkpoint int64, subtask int, splits []plugin.Split) (*StateBlob, error) {
	if len(splits) == 1 && len(splits[0].Data) > p.Limit/2 { // the coordinator has sent this Data, and may store it only once
		return nil, nil
	}
	return p.saveSplits(ctx, checkpoint, fmt.Sprintf("-%d", subtask), splits)
}

// saveEnumeration seals e, saves its large parts and replaces them by references.
func (p StateBlobs) saveEnumeration(ctx context.Context, checkpoint int64, e *Enumeration) error {
	if e.State != nil {
		s := *e.State // copied, because the enumerator keeps using its own
		if err := p.saveState(ctx, checkpoint, partEnumerator, "", &s, &e.Blob); err != nil {
			return err
		}
		e.State = &s
	}
	list, err := p.saveSplits(ctx, checkpoint, "", e.Splits)
	if err != nil {
		return err
	}
	if list == nil {
		e.Splits, err = convertSplits(ctx, e.Splits, p.seal)
		return err
	}
	e.Splits = nil
	e.SplitLists = append(e.SplitLists, *list)
	return nil
}

// saveState seals the data of s. If that exceeds the limit, it becomes a state blob with a reference in ref. After an error,
// s is unchanged.
func (p StateBlobs) saveState(
	ctx context.Context, checkpoint int64, what part, suffix string, s *plugin.State, ref **StateBlob,
) error {
	data, err := p.seal(ctx, s.Data)
	if err != nil {
		return err
	}
	if p.Limit <= 0 || len(data) <= p.Limit {
		s.Data = data
		return nil
	}
	sum := checksum(data)
	blob, err := p.put(ctx, checkpoint, what, suffix, bytes.NewReader(data))
	if err != nil {
		return err
	}
	blob.SHA256 = sum
	*ref = blob
	s.Data = nil
	return nil
}

// saveSplits stores splits as a state blob, one on each line, if they exceed the limit. Otherwise it returns nil.
func (p StateBlobs) saveSplits(ctx context.Context, checkpoint int64, suffix string, splits []plugin.Split) (*StateBlob, error) {
	if p.Limit <= 0 || encodedSize(splits) <= p.Limit {
		return nil, nil
	}
	splits, err := convertSplits(ctx, splits, p.seal)
	if err != nil {
		return nil, err
	}
	upload := p.beginUpload(ctx, checkpoint, partSplits, suffix)
	blob, err := upload.end(encodeSplits(upload, splits))
	if err != nil {
		return nil, err
	}
	blob.Items = len(splits)
	return blob, nil
}

// encodedSize estimates the size of splits as JSON, in which bytes are base64.
func encodedSize(splits []plugin.Split) (size int) {
	const keysAndPunctuation = 48
	for _, s := range splits {
		size += len(s.ID) + len(s.Table) + 4*(len(s.Data)+len(s.At.Token))/3 + keysAndPunctuation
	}
	return size
}

func encodeSplits(w io.Writer, splits []plugin.Split) error {
	encoder := json.NewEncoder(w)
	for i := range splits {
		if err := encoder.Encode(&splits[i]); err != nil {
			return err
		}
	}
	return nil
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

// beginUpload starts to store a state blob. The caller writes its content and then calls end.
func (p StateBlobs) beginUpload(ctx context.Context, checkpoint int64, what part, suffix string) *blobUpload {
	r, w := io.Pipe()
	u := &blobUpload{pipe: w, sum: sha256.New(), result: make(chan uploadResult, 1)}
	u.Writer = bufio.NewWriterSize(io.MultiWriter(u.sum, w), uploadBuffer)
	go func() {
		blob, err := p.put(ctx, checkpoint, what, suffix, r)
		_ = r.CloseWithError(errStorageStopped) // always nil; a writer that is still busy gets errTakesNoMore
		u.result <- uploadResult{blob, err}
	}()
	return u
}

// end waits for the storage. If err is not nil, the state was not complete and is not stored.
func (u *blobUpload) end(err error) (*StateBlob, error) {
	if err == nil {
		err = u.Flush()
	}
	_ = u.pipe.CloseWithError(err) // always nil
	result := <-u.result
	switch {
	case result.err != nil && (err == nil || !errors.Is(result.err, err)): // the storage's own error is why writing stopped
		return nil, result.err
	case err != nil:
		return nil, err
	}
	result.blob.SHA256 = hex.EncodeToString(u.sum.Sum(nil))
	return result.blob, nil
}

// put stores a state blob and returns it without its checksum.
func (p StateBlobs) put(ctx context.Context, checkpoint int64, what part, suffix string, r io.Reader) (*StateBlob, error) {
	if p.Timeout > 0 {
		var cancel func()
		ctx, cancel = withResponseTimeout(ctx, p.Timeout)
		defer cancel()
	}
	object := Object{JobID: p.JobID, Pipeline: p.Pipeline, Checkpoint: checkpoint, Attempt: p.Attempt}
	name := stateBlobName(object, what, suffix)
	counted := &countingReader{r: r}
	if _, err := p.Blobs.Put(ctx, name, counted); err != nil {
		return nil, fmt.Errorf("%w with checkpoint %d: %w", ErrNotStored, checkpoint, withCause(ctx, err))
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
func openStateBlob(ctx context.Context, blobs storage.Store, blob *StateBlob) (*verifyingReader, error) {
	r, err := blobs.Get(ctx, blob.Name, 0, -1)
	if err != nil {
		return nil, err
	}
	return &verifyingReader{Closer: r, r: r, sum: sha256.New(), blob: blob}, nil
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
func verifyStateBlob(ctx context.Context, blobs storage.Store, blob *StateBlob) error {
	r, err := openStateBlob(ctx, blobs, blob)
	if err == nil {
		err = r.finish()
	}
	if errors.Is(err, storage.ErrNotExist) {
		return &missingError{blob.Name, blobs.String()}
	}
	return err
}

// loadStateBlob loads the data of s from a state blob, if it has one.
func loadStateBlob(ctx context.Context, blobs storage.Store, s *plugin.State, blob *StateBlob) error {
	if blob == nil {
		return nil
	}
	r, err := openStateBlob(ctx, blobs, blob)
	if err != nil {
		return err
	}
	const maxPrealloc = 1 << 30 // a damaged size must not allocate more
	capacity := max(0, min(blob.Size, maxPrealloc)) + bytes.MinRead
	data := bytes.NewBuffer(make([]byte, 0, capacity))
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
		if err := p.loadState(ctx, &out[i], c.Blob); err != nil {
			return nil, fmt.Errorf("read the uncommitted work of checkpoint %d: %w", c.Checkpoint, err)
		}
	}
	return out, nil
}

// LoadWriter returns the saved state of a writer.
func (p StateBlobs) LoadWriter(ctx context.Context, w WriterState) (plugin.State, error) {
	s := w.State
	if err := p.loadState(ctx, &s, w.Blob); err != nil {
		return s, fmt.Errorf("read the state of a writer: %w", err)
	}
	return s, nil
}

// LoadEnumeration reads the parts of an enumeration that are in state blobs, and opens what is sealed.
func (p StateBlobs) LoadEnumeration(ctx context.Context, e Enumeration) (Enumeration, error) {
	if e.State != nil {
		s := *e.State
		if err := p.loadState(ctx, &s, e.Blob); err != nil {
			return e, fmt.Errorf("read the enumerator's state: %w", err)
		}
		e.State = &s
		e.Blob = nil
	}
	splits := slices.Clip(e.Splits) // append must not write into the caller's array
	for _, list := range e.SplitLists {
		more, err := loadSplits(ctx, p.Blobs, &list)
		if err != nil {
			return e, fmt.Errorf("read a list of splits: %w", err)
		}
		splits = append(splits, more...)
	}
	splits, err := convertSplits(ctx, splits, p.open)
	if err != nil {
		return e, fmt.Errorf("read the position of a split: %w", err)
	}
	if err := p.loadSplitData(ctx, splits, e.SplitData); err != nil {
		return e, err
	}
	e.Splits = splits
	e.SplitData = nil
	e.SplitLists = nil
	return e, nil
}

func loadSplits(ctx context.Context, blobs storage.Store, blob *StateBlob) (out []plugin.Split, err error) {
	r, err := openStateBlob(ctx, blobs, blob)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.finish()) }()
	decoder := json.NewDecoder(r)
	for {
		var s plugin.Split
		err := decoder.Decode(&s)
		if err == io.EOF {
			return out, nil
		}
		if err != nil {
			return nil, err
		}
		out = append(out, s)
	}
}
