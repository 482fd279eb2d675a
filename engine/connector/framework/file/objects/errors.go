package objects

import (
	"errors"
	"fmt"
	"io/fs"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/storage"
	"seikan/storage/transfer"
)

// wrap makes an error of the bucket one of a file system. Its hint names the options of the connector.
func (s *System) wrap(err error) error {
	var failed *storage.Error
	if !errors.As(err, &failed) {
		return err
	}
	where := failed.Op + " " + failed.Path
	switch {
	case errors.Is(err, storage.ErrNotExist):
		return &fs.PathError{Op: failed.Op, Path: failed.Path, Err: fs.ErrNotExist}
	case errors.Is(err, storage.ErrExist):
		return &fs.PathError{Op: failed.Op, Path: failed.Path, Err: fs.ErrExist}
	}
	err = fmt.Errorf("%s: %w", where, failed.Err)
	if failed.Hint != "" {
		err = advice.Errorf("%s: %w (%s)", where, failed.Err, s.hint(failed.Hint))
	}
	err = failed.CauseFacts().Mark(err)
	if _, explained := s.bucket.(transfer.DenialExplainer); explained && failed.Denied {
		return retry.Permanent(denied{err})
	}
	if failed.Denied {
		return retry.Permanent(denied{advice.Errorf("%s: %w (check the access key, and that its policy allows this operation on this path)",
			advice.Server(where), advice.Server(failed.Err))})
	}
	if transfer.IsPermanent(failed.Err) {
		return retry.Permanent(err)
	}
	return err
}

// hint returns the hint of a store with the connector's options in place of the store's keys.
func (s *System) hint(text string) *advice.Message {
	worded := s.names.Replace(text)
	if worded == text {
		return advice.Text(text)
	}
	return advice.New("%s", worded).For(advice.Copy, "%s; give options as --set KEY=VALUE", worded)
}

// denied is a missing permission.
type denied struct{ error }

func (d denied) Unwrap() []error { return []error{d.error, fs.ErrPermission} }

// IsAboutSetup implements advice.SetupError.
func (d denied) IsAboutSetup() bool { return true }
