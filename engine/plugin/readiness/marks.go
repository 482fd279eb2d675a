package readiness

import (
	"errors"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
)

// mark adds a fact to an error, and does not change its text.
type mark struct{ error }

func (m mark) Unwrap() error          { return m.error }
func (m mark) Parts() *advice.Message { return advice.Of(m.error) }

type unusable struct{ mark }

// Unusable marks a problem of a target that fails even a lenient check, as in release 0.3.0. It returns nil for nil.
func Unusable(err error) error {
	if err == nil {
		return nil
	}
	return unusable{mark{err}}
}

// IsUnusable reports whether Unusable has marked an error.
func IsUnusable(err error) bool { return errors.As(err, new(unusable)) }

type ofSource struct{ mark }

func (ofSource) CauseFacts() cause.Facts { return cause.Facts{Side: cause.Source} }

// OfSource marks an error of a source, which a sink may have asked for its definitions. It returns nil for nil.
func OfSource(err error) error {
	if err == nil {
		return nil
	}
	return ofSource{mark{err}}
}

// IsOfSource reports whether an error is known to be that of a source.
func IsOfSource(err error) bool { return cause.Of(err).Side == cause.Source }
