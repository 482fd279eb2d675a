package clustercmd

import (
	"testing"
	"time"

	"seikan/appliance/api"
)

func TestStateLineOmitsUnknownValues(t *testing.T) {
	t.Parallel()
	b := &api.BackupStatus{Storage: "file:///b", Newest: "n", Number: 7, Behind: 3 * time.Second}
	for _, c := range []struct {
		s    api.ClusterStatus
		want string
	}{
		{api.ClusterStatus{}, ""},
		{api.ClusterStatus{Backups: b}, "backup 7 in file:///b is 3s behind"},
		{api.ClusterStatus{State: api.StateStatus{Bytes: 3 << 19}}, "state database: 1.5 MiB"},
		{api.ClusterStatus{State: api.StateStatus{Bytes: 3 << 19}, Backups: b}, "state database: 1.5 MiB; backup 7 in file:///b is 3s behind"},
	} {
		if got := stateLine(c.s); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}
