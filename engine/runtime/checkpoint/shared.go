package checkpoint

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"sync"

	"seikan/engine/plugin"
	"seikan/storage"
)

// Table definitions make up most of a large manifest, and rarely change. They are in three places: Manifest.Definition, the
// enumerator's state, and the split that describes a section of a log. Each becomes a state blob, which the following manifests of
// the attempt share for as long as its content stays the same.

// minShared is the size in bytes below which state is not worth an object of its own.
const minShared = 4 << 10

// SplitData is the Data of the split with an ID.
type SplitData struct {
	ID   string    `json:"id"`
	Blob StateBlob `json:"piece"`
}

// sharedBlobs remembers the shared state blobs of an attempt's newest manifest. Only those of a recorded manifest are used again,
// because a sweep may delete all others.
type sharedBlobs struct {
	mu         sync.Mutex
	checkpoint int64
	isRecorded bool
	blobs      map[string]*StateBlob // by place and checksum of the unsealed content
}

// begin makes a checkpoint the newest one. It returns the blobs that its manifest may use, and the map for those that it does use.
func (s *sharedBlobs) begin(checkpoint int64) (usable, used map[string]*StateBlob) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.isRecorded {
		usable = s.blobs
	}
	s.checkpoint = checkpoint
	s.isRecorded = false
	s.blobs = map[string]*StateBlob{}
	return usable, s.blobs
}

// recorded notes that the row of a checkpoint is COMPLETED.
func (s *sharedBlobs) recorded(checkpoint int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isRecorded = s.checkpoint == checkpoint
}

// share moves the table definitions of a manifest to shared state blobs, and reports whether it did. A manifest that may fit into
// its row stays whole, so that it can be restored without the storage. So does a savepoint, which outlasts the others.
func (s *sharedBlobs) share(ctx context.Context, p StateBlobs, m *Manifest) (shared bool, err error) {
	usable, used := s.begin(m.Checkpoint)
	e := &m.Enumeration
	state := *cmp.Or(e.State, &plugin.State{}) // copied, because the enumerator keeps using its own
	split := largestSplit(e.Splits)
	size := base64.StdEncoding.EncodedLen(len(m.Definition) + len(state.Data) + len(split.Data))
	if m.Kind.Final() || size <= InlineLimit {
		return false, nil
	}
	unsealed := p
	unsealed.Sealer = nil
	var splitBlob *StateBlob
	places := []struct {
		to   StateBlobs
		data *[]byte
		ref  **StateBlob
	}{
		{unsealed, &m.Definition, &m.DefinitionBlob},
		{p, &state.Data, &e.Blob},
		{p, &split.Data, &splitBlob},
	}
	for i, place := range places {
		if len(*place.data) < minShared {
			continue
		}
		suffix := fmt.Sprintf("-%d", i)
		key := checksum(*place.data) + suffix
		blob, err := place.to.putShared(ctx, m.Checkpoint, suffix, *place.data, usable[key])
		if err != nil {
			return false, err
		}
		used[key] = blob
		*place.ref = blob
		*place.data = nil
	}
	if e.State != nil {
		e.State = &state
	}
	if splitBlob != nil {
		e.SplitData = &SplitData{ID: split.ID, Blob: *splitBlob}
	}
	return true, nil
}

// largestSplit returns the element with the most Data among those whose ID is unique, or else an empty split.
func largestSplit(splits []plugin.Split) *plugin.Split {
	uses := map[string]int{}
	for _, s := range splits {
		uses[s.ID]++
	}
	largest := &plugin.Split{}
	for i, s := range splits {
		if uses[s.ID] == 1 && len(s.Data) > len(largest.Data) {
			largest = &splits[i]
		}
	}
	return largest
}

// putShared seals and stores data, unless the storage still has the earlier blob with this content. earlier may be nil.
func (p StateBlobs) putShared(ctx context.Context, checkpoint int64, suffix string, data []byte, earlier *StateBlob) (*StateBlob, error) {
	if earlier != nil {
		// A lost object must not spoil all future checkpoints. If the storage is failing, put reports that.
		if info, err := p.Blobs.Stat(ctx, earlier.Name); err == nil && info.Size == earlier.Size {
			return earlier, nil
		}
	}
	data, err := p.seal(ctx, data)
	if err != nil {
		return nil, err
	}
	blob, err := p.put(ctx, checkpoint, partShared, suffix, bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	blob.SHA256 = checksum(data)
	return blob, nil
}

// loadSplitData gives one of splits its Data back. shared may be nil.
func (p StateBlobs) loadSplitData(ctx context.Context, splits []plugin.Split, shared *SplitData) error {
	if shared == nil {
		return nil
	}
	i := slices.IndexFunc(splits, func(s plugin.Split) bool { return s.ID == shared.ID && len(s.Data) == 0 })
	if i < 0 {
		return fmt.Errorf("%w: it lacks split %s", ErrDamaged, shared.ID)
	}
	var s plugin.State
	if err := p.loadState(ctx, &s, &shared.Blob); err != nil {
		return fmt.Errorf("read split %s: %w", shared.ID, err)
	}
	splits[i].Data = s.Data
	return nil
}

// loadDefinition reads the Definition of a manifest, if that is in a state blob.
func loadDefinition(ctx context.Context, blobs storage.Store, m *Manifest) error {
	s := plugin.State{Data: m.Definition}
	err := loadStateBlob(ctx, blobs, &s, m.DefinitionBlob)
	m.Definition = s.Data
	return err
}

func (b *StateBlob) isShared() bool {
	o, ok := ParseStateBlob(b.Name)
	return ok && o.part == partShared
}
