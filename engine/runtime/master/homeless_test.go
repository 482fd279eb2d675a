package master

import (
	"fmt"
	"testing"
)

func TestADrainNamesTheJobsThatNoOtherNodeCanTake(t *testing.T) {
	t.Parallel()
	onA := func() *table { return facts().node("a").start(1, 1) }
	tagged := onA().node("b")
	tagged.Jobs[1].Summary.Tags = map[string]string{"zone": "x"}
	for want, f := range map[string]*table{
		"map[]": onA().node("b"),
		"map[0:no worker has enough capacity: 1 draining 1:no worker has enough capacity: 1 draining]": onA(),
		"map[1:no worker has enough capacity: 1 draining, 1 with fewer than 1 free slots]":             onA().node("b", slots(2)),
		"map[1:no worker has enough capacity: 1 draining, 1 lacking the tags map[zone:x]]":             tagged,
	} {
		if got := fmt.Sprint(homeless(f.Snapshot, "a")); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
