package jdbctest

import (
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/tripcount"
)

// CountRoundTrips returns a URL that leads to the same database through a proxy, which lasts until the test ends. The proxy counts
// how often a client sends something after it has heard from the server.
func CountRoundTrips(t testing.TB, database string) (proxied string, trips *atomic.Int64) {
	t.Helper()
	server, err := url.Parse(strings.TrimPrefix(database, "jdbc:"))
	if err != nil {
		t.Fatal(err)
	}
	listener, trips, err := tripcount.Listen(server.Host)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	return strings.Replace(database, server.Host, listener.Addr().String(), 1), trips
}
