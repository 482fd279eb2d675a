package conf

import (
	"context"
	"errors"
	"net"

	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/retry"
)

// errOutage stands for the cause of a problem, which must not decide whether the problem is permanent.
var errOutage = errors.New("a server has not answered")

// errRefusal is the same for a refusal that may depend on the host.
var errRefusal = errors.New("a server has refused this host")

// IsOutage reports whether an error, or the Cause of a problem, says that a server has not answered.
func IsOutage(err error) bool {
	isOfNetwork := errors.As(err, new(*net.OpError)) || errors.As(err, new(*net.DNSError))
	return isOfNetwork || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, errOutage)
}

// FactsAmong returns the Facts for a problem whose message has some arguments: those of the errors among them.
func FactsAmong(args ...any) (facts cause.Facts) {
	for _, arg := range args {
		err, _ := arg.(error)
		facts = facts.Or(cause.Of(err))
	}
	if facts.Code == cause.Interrupted { // parsers report an incomplete value in this way
		facts.Code = ""
	}
	return facts
}

// CauseAmong returns the Cause for a problem whose message has some arguments. It is nil unless one of them is an outage, or a refusal
// that may depend on the host.
func CauseAmong(args ...any) error {
	for _, arg := range args {
		err, _ := arg.(error)
		if IsOutage(err) {
			return errOutage
		}
		if server := retry.RefusingServer(err); server != "" {
			return retry.HostRefused(server, errRefusal)
		}
	}
	return nil
}
