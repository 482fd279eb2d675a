package checkpoint

import (
	"bytes"
	"context"
	"errors"
	"reflect"
	"testing"

	"seikan/engine/foundation/seal"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/storage/storagetest"
)

func sealerOf(key string, active bool) *seal.Sealer {
	return seal.New(func(context.Context) ([]byte, error) { return []byte(key), nil }, active)
}

func TestSealedStateOpensOnlyWithItsKey(t *testing.T) {
	t.Parallel()
	private := []byte("ana@example.com")
	state := plugin.State{Version: 1, Data: private}
	enumeration := func() Enumeration {
		return Enumeration{State: new(state), Splits: []plugin.Split{{ID: "a", Data: private, At: record.Position{Rows: 1, Token: private}}, {ID: "b"}}}
	}
	for _, c := range []struct {
		limit, version int
		seals          bool
	}{{0, 1, false}, {1, 2, false}, {0, 3, true}, {1, 3, true}} {
		ctx := t.Context()
		p := StateBlobs{Blobs: storagetest.NewMemory(), JobID: "1", Limit: c.limit, Sealer: sealerOf("key", c.seals)}
		live := enumeration()
		m := &Manifest{Enumeration: live, Writers: []WriterState{{State: state}}, Commits: []Commit{{State: state}}}
		if err := errors.Join(p.WriterOf(ctx, 1, &m.Writers[0], 0), p.CommitOf(ctx, 1, &m.Commits[0], "0")); err != nil {
			t.Fatal(err)
		}
		coordinator := Coordinator{Origin: Manifest{JobID: "1"}, Blobs: p.Blobs, StateBlobLimit: c.limit, Sealer: p.Sealer}
		m = must[*Manifest](t)(Decode(must[Ref](t)(coordinator.putManifest(ctx, Store{Manifest: m})).Inline))
		if m.Version != c.version || !reflect.DeepEqual(live, enumeration()) {
			t.Errorf("%+v: version %d, and the running job has %+v", c, m.Version, live)
		}

		splits := m.Enumeration.Splits
		if c.limit > 0 {
			splits = must[[]plugin.Split](t)(loadSplits(ctx, p.Blobs, &m.Enumeration.SplitLists[0]))
		}
		raw := func(s plugin.State, blob *StateBlob) []byte {
			if err := loadStateBlob(ctx, p.Blobs, &s, blob); err != nil {
				t.Fatal(err)
			}
			return s.Data
		}
		for i, stored := range [][]byte{splits[0].Data, splits[0].At.Token, raw(*m.Enumeration.State, m.Enumeration.Blob),
			raw(m.Writers[0].State, m.Writers[0].Blob), raw(m.Commits[0].State, m.Commits[0].Blob)} {
			if bytes.Contains(stored, private) == c.seals {
				t.Errorf("%+v: part %d is stored as %q", c, i, stored)
			}
		}

		p.Sealer = sealerOf("key", !c.seals) // the job has got or lost its masks
		got := []any{must[Enumeration](t)(p.LoadEnumeration(ctx, m.Enumeration)), must[plugin.State](t)(p.LoadWriter(ctx, m.Writers[0])),
			must[[]plugin.State](t)(p.LoadCommits(ctx, m.Commits))[0]}
		if !reflect.DeepEqual(got, []any{enumeration(), state, state}) {
			t.Errorf("%+v: restored %+v", c, got)
		}
		p.Sealer = sealerOf("other", true)
		if _, err := p.LoadEnumeration(ctx, m.Enumeration); errors.Is(err, seal.ErrOtherKey) != c.seals || errors.Is(err, ErrDamaged) {
			t.Errorf("%+v: with another key: %v", c, err)
		}
	}
}
