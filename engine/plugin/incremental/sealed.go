package incremental

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/seal"
)

// sealedVersion begins a sealed version, which follows in base64. Versions are sealed one by one, so that parts can be copied and
// merged, and tracks be read, without the key.
const sealedVersion = "\x00sealed|"

func (i item) isSealed() bool { return strings.HasPrefix(i.version, sealedVersion) }

// header returns the oldest one that can express the items.
func (all items) header() string {
	for _, i := range all {
		if i.isSealed() {
			return sealedHeader
		}
	}
	return header
}

func (l *List) mustSeal(key string, i item) bool {
	return l.Sealer.Active() && i.version != "" && !i.isSealed() && !strings.HasPrefix(key, trackKey)
}

// writeSealed is write with sealed versions, if the job seals its state.
func (l *List) writeSealed(ctx context.Context, name string, all items) error {
	if !l.Sealer.Active() {
		return write(ctx, l.Blobs, name, all)
	}
	all = maps.Clone(all)
	for key, i := range all {
		if !l.mustSeal(key, i) {
			continue
		}
		sealed, err := l.Sealer.Seal(ctx, []byte(i.version))
		if err != nil {
			return fmt.Errorf("store what was delivered: %w", err)
		}
		all[key] = item{version: sealedVersion + base64.StdEncoding.EncodeToString(sealed), at: i.at}
	}
	return write(ctx, l.Blobs, name, all)
}

// readOpened is read with opened versions, if the list has a Sealer.
func (l *List) readOpened(ctx context.Context, name string) (items, error) {
	all, err := read(ctx, l.Blobs, name)
	if err != nil || l.Sealer == nil {
		return all, err
	}
	for key, i := range all {
		if !i.isSealed() {
			l.exposed = l.exposed || l.mustSeal(key, i)
			continue
		}
		if i.version, err = l.openVersion(ctx, i.version); err != nil {
			return nil, fmt.Errorf("read what was delivered: %s: %w", name, err)
		}
		all[key] = i
	}
	return all, nil
}

func (l *List) openVersion(ctx context.Context, version string) (string, error) {
	sealed, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(version, sealedVersion))
	if err != nil {
		return "", err
	}
	plain, err := l.Sealer.Open(ctx, sealed)
	if errors.Is(err, seal.ErrOtherKey) {
		return "", advice.Add(err, "restore the backup that has this key, or empty the targets and %s", forgetJob)
	}
	return string(plain), err
}
