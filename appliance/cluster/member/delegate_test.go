package member

import (
	"testing"

	"github.com/hashicorp/memberlist"
)

func TestAnExpiredNodeStaysOffline(t *testing.T) {
	t.Parallel()
	n := begin(t, setup{id: "a"})
	other := memberlist.Node{Name: "b"}
	for version, admitted := range map[string]bool{"0.2.0": false, "0.3.0": true} {
		other.Meta = []byte(`{"n":"b","a":"b:5801","v":"` + version + `"}`)
		delegate := admissionDelegate{n.List}
		if err := delegate.NotifyAlive(&other); (err == nil) != admitted {
			t.Errorf("%s: %v", version, err)
		}
		if err := delegate.NotifyMerge([]*memberlist.Node{&other}); err != nil {
			t.Errorf("a member that knows a node of %s is rejected: %v", version, err)
		}
	}
}
