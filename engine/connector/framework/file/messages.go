package file

import (
	"errors"
	"io/fs"
	"slices"
	"strings"
	"syscall"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// joinMessages is strings.Join for independent messages.
func joinMessages(all []*advice.Message, separator string) *advice.Message {
	verbs := slices.Repeat([]string{"%s"}, len(all))
	return &advice.Message{Kind: advice.KindLines, Text: strings.Join(verbs, separator), Args: all}
}

// reworded is an error whose message replaces the text of its cause.
type reworded struct {
	*advice.Message
	cause error
}

func (r reworded) Unwrap() error { return r.cause }

// writeError adds the path and, for known errors, what to do. It returns nil for nil.
func writeError(what, path string, err error) error {
	if err == nil {
		return nil
	}
	return explainWrite(advice.Errorf("%s %s: %w", advice.Plain(what), advice.Place(path), err))
}

// dataError is writeError for a file with rows or its directory, whose path may consist of their values.
func (s *sink) dataError(what, path string, err error) error {
	if err == nil {
		return nil
	}
	name := advice.Place(path)
	if valuesInPaths := s.layout != nil || s.binary(); valuesInPaths {
		name = advice.Value(path)
		err = withPublicReason(err)
	}
	step := advice.New("%s %s", advice.Plain(what), name)
	for _, front := range commandFronts {
		step = step.For(front, "writing to %s", advice.Place(s.dir))
	}
	return explainWrite(advice.Errorf("%s: %w", step, withoutPathIfFull(err)))
}

// commandFronts do not show staging paths, which only logs need.
var commandFronts = []advice.Front{advice.Copy, advice.Local, advice.Cluster}

// withoutPathIfFull reduces the error of a full file system to its reason for commandFronts.
func withoutPathIfFull(err error) error {
	reason, ok := errors.AsType[syscall.Errno](err)
	if !ok || !isFull(reason) {
		return err
	}
	message := advice.New("%s", advice.Of(err))
	for _, front := range commandFronts {
		message = message.For(front, "%s", advice.Plain(reason))
	}
	return reworded{message, err}
}

func isFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) || errors.Is(err, syscall.EFBIG)
}

// withPublicReason separates the reason that the operating system gives from the paths before it.
func withPublicReason(err error) error {
	reason := fs.ErrPermission
	if code, ok := errors.AsType[syscall.Errno](err); ok {
		reason = code
	}
	paths, found := strings.CutSuffix(err.Error(), ": "+reason.Error())
	if !found {
		return err
	}
	return reworded{advice.New("%s: %s", advice.Server(paths), advice.Plain(reason)), err}
}

func explainWrite(err error) error {
	switch {
	case isFull(err):
		move := advice.New("%s and path to a larger file system", advice.Set("tmp_path", "")).
			For(advice.Copy, "choose a target on a larger file system")
		return advice.Errorf("%w; free space there or %s; committed files are kept", advice.AboutSetup(err), move)
	case permanent(err):
		return retry.Permanent(err)
	}
	return err
}
