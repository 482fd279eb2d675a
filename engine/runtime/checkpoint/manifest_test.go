package checkpoint

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/storage/storagetest"
)

func sample() *Manifest {
	return &Manifest{JobID: "871234567890123456", RunID: "r", Pipeline: 1, Checkpoint: 7, Kind: record.Checkpoint, Attempt: 2, Parallelism: 2,
		Enumeration: Enumeration{State: &plugin.State{Version: 1, Data: []byte("where")}, Splits: []plugin.Split{{ID: "a", At: record.Position{Rows: 5, Token: []byte{1}}}}},
		Writers:     []WriterState{{Sink: 0, Table: "t", Subtask: 1, State: plugin.State{Version: 1, Data: []byte("x")}}},
		Commits:     []Commit{{Checkpoint: 7, Table: "t", State: plugin.State{Version: 1, Data: []byte("y")}}},
		Counters:    map[string]int64{"SourceReceivedCount#t": 5}}
}

func TestManifestRoundTrip(t *testing.T) {
	t.Parallel()
	m := sample()
	data, err := m.Encode()
	if err != nil {
		t.Fatal(err)
	}
	got, err := Decode(data)
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(got, m) {
		t.Fatalf("got %+v\nwant %+v", got, m)
	}
}

func TestEveryChangedOrMissingByteIsDetected(t *testing.T) {
	t.Parallel()
	data, err := sample().Encode()
	if err != nil {
		t.Fatal(err)
	}
	for i := range data {
		for bit := range 8 {
			bad := append([]byte(nil), data...)
			bad[i] ^= 1 << bit
			if _, err := Decode(bad); !errors.Is(err, ErrDamaged) {
				t.Fatalf("byte %d, bit %d flipped: %v", i, bit, err)
			}
		}
		if _, err := Decode(data[:i]); !errors.Is(err, ErrDamaged) {
			t.Fatalf("cut at %d: %v", i, err)
		}
	}
	if _, err := Decode(append(data, 0)); !errors.Is(err, ErrDamaged) {
		t.Fatalf("a byte too many: %v", err)
	}
}

// TestManifestVersion1IsUnchanged: testdata holds what the program before version 2
// wrote. Nodes of both work on the same checkpoints during an upgrade.
func TestManifestVersion1IsUnchanged(t *testing.T) {
	t.Parallel()
	golden, err := os.ReadFile("testdata/version-1.manifest")
	if err != nil {
		t.Fatal(err)
	}
	want := sample()
	want.Version = 1
	if got, err := Decode(golden); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("read as %+v (%v)", got, err)
	}
	if written, err := sample().Encode(); err != nil || !bytes.Equal(written, golden) {
		t.Errorf("written as %q (%v)", written, err)
	}
}

// TestUnsupportedManifestVersionsAreRefused: they are whole, so no older checkpoint is taken for them.
func TestUnsupportedManifestVersionsAreRefused(t *testing.T) {
	t.Parallel()
	p := newSweepFixture(t)
	job := p.job("1")
	for version, todo := range map[uint32]string{ManifestVersion + 1: "upgrade this one", OldestManifest - 1: "with the seikan that wrote it"} {
		id, err := NewRows(p.jobs, "1", 1, 1).Begin(t.Context(), record.Checkpoint, 0)
		if err != nil {
			t.Fatal(err)
		}
		m := &Manifest{JobID: "1", RunID: job.RunID, Pipeline: 1, Checkpoint: id, Attempt: 1, Kind: record.Checkpoint}
		data, err := m.Encode()
		if err != nil {
			t.Fatal(err)
		}
		data = data[:len(data)-sha256.Size]
		binary.BigEndian.PutUint32(data[len(magic):], version)
		sum := sha256.Sum256(data)
		data = append(data, sum[:]...)
		p.put(ManifestName(m), data)
		ref := Ref{Name: ManifestName(m), Size: int64(len(data)), SHA256: sumOf(data), Inline: data}
		if err := NewRows(p.jobs, "1", 1, 1).Complete(t.Context(), id, ref); err != nil {
			t.Fatal(err)
		}
		for what, err := range map[string]error{
			"newest":   second(Newest(t.Context(), p.jobs, p.blobs, "1", 1, p.logger())),
			"readable": Readable(t.Context(), p.jobs, p.blobs, "1", id),
			"verify":   second(Verify(t.Context(), p.jobs, p.blobs, state.Key{JobID: "1", PipelineID: 1, ID: id})),
		} {
			if !errors.Is(err, ErrVersion) || !strings.Contains(err.Error(), todo) || !strings.Contains(err.Error(), fmt.Sprintf("format %d, and formats 1 to 4 are supported", version)) {
				t.Errorf("version %d, %s: %v", version, what, err)
			}
			if !strings.Contains(err.Error(), fmt.Sprint("checkpoint ", id)) && !strings.Contains(err.Error(), ref.Name) {
				t.Errorf("version %d, %s: which one it is, is not said: %v", version, what, err)
			}
		}
	}
}

func second[T any](_ T, err error) error { return err }

func FuzzManifest(f *testing.F) {
	data, err := sample().Encode()
	if err != nil {
		f.Fatal(err)
	}
	f.Add(data)
	m := sample()
	m.Enumeration.SplitLists = []StateBlob{{Name: "seikan/1/1/000000000007-2.splits.state", Size: 5, SHA256: "00", Items: 2}}
	m.Writers[0].Blob = &m.Enumeration.SplitLists[0]
	m.Writers[0].Streamed = true
	m.Commits[0].Blob = &StateBlob{Size: -1}
	if data, err = m.Encode(); err != nil {
		f.Fatal(err)
	}
	f.Add(data)
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, data []byte) {
		m, err := Decode(data)
		if err == nil && m == nil {
			t.Fatal("neither a manifest nor an error")
		}
		if err != nil {
			return
		}
		blobs := storagetest.NewMemory() // whatever state blobs it names, they are not there
		if err := verifyStateBlobs(t.Context(), blobs, m); len(m.StateBlobs()) > 0 && !errors.Is(err, ErrDamaged) {
			t.Errorf("pieces that are not there: %v", err)
		}
	})
}

// FuzzDamage makes a manifest of any content and changes one byte, or cuts it.
func FuzzDamage(f *testing.F) {
	f.Add([]byte("where"), uint32(9), byte(1), false)
	f.Add([]byte{0, 255}, uint32(100), byte(128), true)
	f.Fuzz(func(t *testing.T, content []byte, at uint32, change byte, cut bool) {
		m := sample()
		m.Enumeration.State.Data = content
		m.Commits[0].State.Data = content
		m.RunID = strings.ToValidUTF8(string(content), "?")
		data, err := m.Encode()
		if err != nil {
			t.Fatal(err)
		}
		if got, err := Decode(data); err != nil || got.RunID != m.RunID || !bytes.Equal(got.Commits[0].State.Data, content) {
			t.Fatalf("it comes back as %+v, %v", got, err)
		}
		i := int(at) % len(data)
		bad := bytes.Clone(data)
		if cut {
			bad = bad[:i]
		} else if bad[i] ^= change; change == 0 {
			return
		}
		if _, err := Decode(bad); !errors.Is(err, ErrDamaged) {
			t.Errorf("byte %d of %d: %v", i, len(data), err)
		}
	})
}
