package open

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/nocloud"
	"seikan/storage/bearer"
	"seikan/storage/transfer"
)

// The dialer opens no socket. A library that bypassed it would leave no address here.
func TestLoginsAskOnlyTheMetadataAddressesOfTheEnvironment(t *testing.T) {
	for _, variable := range nocloud.Variables() {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv(name, value)
	}
	t.Setenv("PATH", t.TempDir())
	var dialed []string
	original := bearer.DialMetadata
	t.Cleanup(func() { bearer.DialMetadata = original })
	bearer.DialMetadata = func(_ context.Context, _, address string) (net.Conn, error) {
		dialed = append(dialed, address)
		return nil, errors.New("this dialer opens no socket")
	}
	const nowhere = "127.0.0.1:0"
	for _, keys := range []map[string]string{
		{"storage.type": "azure", "azure.account": "account", "azure.container": "box", "azure.endpoint": "http://" + nowhere},
		{"storage.type": "gcs", "gcs.bucket": "box", "gcs.endpoint": "http://" + nowhere},
	} {
		dialed = nil
		settings, problems := Parse("hdfs", keys)
		if problems != nil {
			t.Fatal(problems)
		}
		s, err := Open(t.Context(), settings)
		if err != nil {
			t.Fatal(err)
		}
		if _, err = s.Stat(t.Context(), "a"); !transfer.IsPermanent(err) {
			t.Errorf("%s: missing credentials are not a permanent error: %v", s, err)
		}
		if !slices.Equal(dialed, []string{nowhere}) {
			t.Errorf("%s: the login dialed %q, want %s once", s, dialed, nowhere)
		}
	}
}
