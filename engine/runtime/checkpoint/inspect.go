package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin"
	"seikan/storage"
)

// Root is the prefix of all our objects on the checkpoint storage. Nothing else there is touched.
const Root = "seikan/"

// History is the prefix of archived runs and events. It is below Root and cannot collide with manifests,
// because job IDs are numbers.
const History = Root + "history/"

// maxManifest limits how much of a manifest is read, in bytes. Its length field has 32 bits.
const maxManifest = 1 << 32

// Object is a manifest or a state blob on the storage, identified by its name.
type Object struct {
	Name       string `json:"Name"`
	Size       int64  `json:"Size"` // bytes
	JobID      string `json:"JobID"`
	Pipeline   int    `json:"Pipeline"`
	Checkpoint int64  `json:"Checkpoint"`
	Attempt    int64  `json:"Attempt"`
	part       part   // "" for a manifest
}

// Key is the key of its checkpoint's row.
func (s Object) Key() state.Key {
	return state.Key{JobID: s.JobID, PipelineID: int64(s.Pipeline), ID: s.Checkpoint}
}

var manifestPattern = lazyregexp.New(`^seikan/([^/]+)/(\d{1,9})/(\d{12,18})-(\d{1,18})\.manifest$`)

// ParseName parses the name of a manifest; false for other objects.
func ParseName(name string) (Object, bool) {
	match := manifestPattern.FindStringSubmatch(name)
	if match == nil {
		return Object{}, false
	}
	o := objectFromMatch(match)
	canonical := ManifestName(&Manifest{JobID: o.JobID, Pipeline: o.Pipeline, Checkpoint: o.Checkpoint, Attempt: o.Attempt})
	return o, name == canonical
}

// objectFromMatch converts the first groups of manifestPattern or stateBlobPattern: job, pipeline, checkpoint, attempt.
func objectFromMatch(match []string) Object {
	number := func(digits string) int64 {
		n, _ := strconv.ParseInt(digits, 10, 64) // the patterns admit only numbers that fit
		return n
	}
	return Object{
		Name:       match[0],
		JobID:      match[1],
		Pipeline:   int(number(match[2])),
		Checkpoint: number(match[3]),
		Attempt:    number(match[4]),
	}
}

var stateBlobPattern = lazyregexp.New(`^seikan/([^/]+)/(\d{1,9})/(\d{12,18})-(\d{1,18})` +
	`\.(enumerator|splits|writer|commit|shared)((?:-\d{1,9})*)\.state$`)

// ParseStateBlob parses the name of a state blob; false for other objects.
func ParseStateBlob(name string) (Object, bool) {
	match := stateBlobPattern.FindStringSubmatch(name)
	if match == nil {
		return Object{}, false
	}
	o := objectFromMatch(match)
	o.part = part(match[5])
	suffix := match[6]
	return o, name == stateBlobName(o, o.part, suffix)
}

// listing is one page of objects on the storage.
type listing struct {
	manifests, stateBlobs []Object
	others                []storage.Info
}

// eachPage lists the objects under a prefix, page by page.
func eachPage(ctx context.Context, blobs storage.Store, prefix string, do func(listing) error) error {
	for after := ""; ; {
		page, err := blobs.List(ctx, prefix, after, 1000)
		if err != nil {
			return fmt.Errorf("list %s: %w", prefix, err)
		}
		var l listing
		for _, o := range page.Objects {
			if s, ok := ParseName(o.Name); ok {
				s.Size = o.Size
				l.manifests = append(l.manifests, s)
			} else if s, ok := ParseStateBlob(o.Name); ok {
				s.Size = o.Size
				l.stateBlobs = append(l.stateBlobs, s)
			} else if !strings.HasPrefix(o.Name, History) {
				l.others = append(l.others, o)
			}
		}
		if err := do(l); err != nil {
			return err
		}
		after = page.Next
		if after == "" {
			return nil
		}
	}
}

// OfJob lists the manifests of a job.
func OfJob(ctx context.Context, blobs storage.Store, jobID string) (all []Object, err error) {
	err = eachPage(ctx, blobs, Root+jobID+"/", func(l listing) error {
		all = append(all, l.manifests...)
		return nil
	})
	return all, err
}

// Inspection describes a manifest to people. It shows no values of its state, which may be confidential.
type Inspection struct {
	Object
	SHA256         string           `json:"SHA256"`
	RunID          string           `json:"RunID"`
	Kind           state.Kind       `json:"Kind"`
	Parallelism    int              `json:"Parallelism"`
	Splits         int              `json:"Splits"`     // left to read
	AllFound       bool             `json:"AllFound"`   // no more splits will be found
	Writers        int              `json:"Writers"`    // states of sink writers
	Commits        int              `json:"Commits"`    // prepared, not known to be committed
	StateBytes     int64            `json:"StateBytes"` // of enumerator, writers and commits
	StateBlobs     int              `json:"Pieces"`     // objects that hold state beside the manifest
	StateBlobBytes int64            `json:"PieceBytes"` // total size of these
	Counters       map[string]int64 `json:"Counters"`
	Owner          *Owner           `json:"Owner"` // the cluster that wrote it, if recorded
}

// Inspect reads a manifest from the storage. The error is ErrDamaged when it is incomplete or belongs to
// another checkpoint, and storage.ErrNotExist when it is missing.
func Inspect(ctx context.Context, blobs storage.Store, name string) (Inspection, error) {
	_, i, err := inspect(ctx, blobs, name)
	return i, err
}

// Splits returns the splits that a manifest has left to read, or none if they are sealed.
func Splits(ctx context.Context, blobs storage.Store, name string) ([]plugin.Split, error) {
	m, _, err := inspect(ctx, blobs, name)
	if err != nil || m.Sealed {
		return nil, err
	}
	e, err := StateBlobs{Blobs: blobs}.LoadEnumeration(ctx, m.Enumeration)
	return e.Splits, err
}

func inspect(ctx context.Context, blobs storage.Store, name string) (*Manifest, Inspection, error) {
	m, i, _, err := readManifest(ctx, blobs, name)
	if err != nil {
		return nil, i, fmt.Errorf("manifest %s: %w", name, err)
	}
	i.RunID = m.RunID
	i.Kind = state.Kind(m.Kind)
	i.Parallelism = m.Parallelism
	i.Counters = m.Counters
	i.Owner = m.Owner
	i.Splits = m.Enumeration.Len()
	i.AllFound = m.Enumeration.Done
	i.Writers = len(m.Writers)
	i.Commits = len(m.Commits)
	if m.Enumeration.State != nil {
		i.StateBytes = int64(len(m.Enumeration.State.Data))
	}
	for _, w := range m.Writers {
		i.StateBytes += int64(len(w.State.Data))
	}
	for _, c := range m.Commits {
		i.StateBytes += int64(len(c.State.Data))
	}
	for _, blob := range m.StateBlobs() {
		i.StateBlobs++
		i.StateBlobBytes += blob.Size
		ofSplit := m.Enumeration.SplitData != nil && blob == &m.Enumeration.SplitData.Blob
		if blob.Items == 0 && !ofSplit && blob != m.DefinitionBlob {
			i.StateBytes += blob.Size
		}
	}
	return m, i, nil
}

// readManifest returns the manifest with a name, its description and its bytes.
func readManifest(ctx context.Context, blobs storage.Store, name string) (m *Manifest, i Inspection, data []byte, err error) {
	s, ok := ParseName(name)
	if !ok {
		example := ManifestName(&Manifest{JobID: "JOB", Pipeline: 1, Checkpoint: 1, Attempt: 1})
		return nil, i, nil, fmt.Errorf("expected a name like %s", example)
	}
	i.Object = s
	r, err := blobs.Get(ctx, name, 0, maxManifest)
	if err != nil {
		return nil, i, nil, err
	}
	data, err = io.ReadAll(r)
	if err = errors.Join(err, r.Close()); err != nil {
		return nil, i, nil, err
	}
	i.Size = int64(len(data))
	i.SHA256 = checksum(data)
	if m, err = Decode(data); err != nil {
		return nil, i, nil, err
	}
	if m.JobID != s.JobID || m.Pipeline != s.Pipeline || m.Checkpoint != s.Checkpoint || m.Attempt != s.Attempt {
		return nil, i, nil, fmt.Errorf("%w: it contains checkpoint %d of pipeline %d of job %s, attempt %d, which does not match its name",
			ErrDamaged, m.Checkpoint, m.Pipeline, m.JobID, m.Attempt)
	}
	return m, i, data, nil
}

// Verify reads a completed checkpoint's manifest and state blobs from the storage and compares them with its
// row. The error is state.ErrNotFound without a row, and ErrDamaged when they differ.
func Verify(ctx context.Context, jobs *state.Jobs, blobs storage.Store, key state.Key) (Inspection, error) {
	c, err := jobs.Checkpoint(ctx, key)
	if err != nil {
		return Inspection{}, err
	}
	if c.Status != state.CheckpointCompleted {
		return Inspection{}, fmt.Errorf("%v is %s: only COMPLETED checkpoints can be verified", key, c.Status)
	}
	m, i, err := inspect(ctx, blobs, c.Manifest.Name)
	switch {
	case errors.Is(err, storage.ErrNotExist) && c.Manifest.Inline != nil:
		if _, err := loadVerified(ctx, jobs, blobs, key); err != nil {
			return i, err
		}
		return i, fmt.Errorf("%v can still be restored from the copy in its row: %w", key, err)
	case err != nil:
		return i, err
	case i.Size != c.Manifest.Size || i.SHA256 != c.Manifest.Checksum:
		return i, fmt.Errorf("manifest %s: %w: its size or checksum differs from its row", c.Manifest.Name, ErrDamaged)
	case i.Key() != key:
		return i, fmt.Errorf("manifest %s: %w: it belongs to a checkpoint other than %v", c.Manifest.Name, ErrDamaged, key)
	}
	return i, verifyStateBlobs(ctx, blobs, m)
}

// verifyStateBlobs checks the state blobs of a manifest. ErrDamaged names the one that is damaged or missing.
func verifyStateBlobs(ctx context.Context, blobs storage.Store, m *Manifest) error {
	for _, blob := range m.StateBlobs() {
		if o, ok := ParseStateBlob(blob.Name); !ok || o.JobID != m.JobID || o.Pipeline != m.Pipeline {
			return fmt.Errorf("%w: state blob %q belongs to another pipeline", ErrDamaged, blob.Name)
		}
		if err := verifyStateBlob(ctx, blobs, blob); err != nil {
			return err
		}
	}
	return nil
}
