package worker

import (
	"reflect"
	"testing"

	"seikan/engine/runtime/rpc"
)

type ended bool

func (e ended) Ended() bool { return bool(e) }

func TestTaskIsStartedOnceAndForgottenWhenNotDesired(t *testing.T) {
	t.Parallel()
	key := func(attempt int64) rpc.TaskKey {
		return rpc.TaskKey{JobID: "1", Pipeline: 1, Attempt: attempt, Role: rpc.Coordinator}
	}
	here := map[rpc.TaskKey]ended{key(1): true, key(2): false, key(3): true, key(4): false}
	start, stop, forget := Reconcile(here, rpc.Assignments{key(3): {}, key(4): {}, key(5): {TaskKey: key(5)}})
	if !reflect.DeepEqual(start, []rpc.TaskSpec{{TaskKey: key(5)}}) || !reflect.DeepEqual(stop, []rpc.TaskKey{key(2)}) ||
		!reflect.DeepEqual(forget, []rpc.TaskKey{key(1)}) {
		t.Errorf("start %v, stop %v, forget %v", start, stop, forget)
	}
}
