package clock

import "context"

// Observer is notified when a Sleep begins and ends.
type Observer interface {
	Sleeping(now bool)
}

type observerKey struct{}

// Observed returns a context that notifies o of every Sleep, to measure how long a source has nothing to read.
func Observed(ctx context.Context, o Observer) context.Context {
	return context.WithValue(ctx, observerKey{}, o)
}

// Idle notifies the Observer of ctx, if any, of a wait that lasts until done is called.
func Idle(ctx context.Context) (done func()) {
	o, ok := ctx.Value(observerKey{}).(Observer)
	if !ok {
		return func() {}
	}
	o.Sleeping(true)
	return func() { o.Sleeping(false) }
}
