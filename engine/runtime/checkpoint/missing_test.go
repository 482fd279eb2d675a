package checkpoint

import (
	"errors"
	"testing"

	"seikan/storage"
)

func TestAMissingFileIsNamedWithItsDirectory(t *testing.T) {
	t.Parallel()
	dir := openLocal(t)
	err := verifyStateBlob(t.Context(), dir, &StateBlob{Name: "seikan/5/1/splits.state"})
	if want := "seikan/5/1/splits.state is missing from " + dir.String(); err == nil || err.Error() != want || !errors.Is(err, ErrDamaged) || !errors.Is(err, storage.ErrNotExist) {
		t.Errorf("%v, want %s", err, want)
	}
}
