package file

import (
	"errors"
	"io/fs"
	"strings"
	"syscall"
	"testing"

	"seikan/engine/foundation/advice"
)

func TestOnlyLogsNameTheStagingPathOfAFullDisk(t *testing.T) {
	const staged = "out/.seikan-tmp/a.json"
	err := explainWrite(withoutPathIfFull(&fs.PathError{Op: "write", Path: staged, Err: syscall.ENOSPC}))
	if !errors.Is(err, syscall.ENOSPC) || !strings.Contains(err.Error(), staged) {
		t.Errorf("the log gets %q", err)
	}
	const want = "no space left on device; free space there or choose a target on a larger file system; committed files are kept"
	if got := (advice.Audience{Front: advice.Copy}).Render(advice.Of(err)); got != want {
		t.Errorf("copy prints %q, want %q", got, want)
	}
}
