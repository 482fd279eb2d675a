package state

import (
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestCheckpointsOfManyPipelinesShareWrites(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const pipelines, replaced = maxBatch + 6, 3
		ctx, store := t.Context(), &counted{Store: newStore(t)}
		j := New(store, time.Now, RandomID).Batched(func() time.Duration { return time.Second })
		attempts := map[int]int64{}
		for i := range pipelines {
			running(t, j, fmt.Sprint(i))
			attempts[i] = must[Pipeline](t)(j.StartAttempt(ctx, fmt.Sprint(i), 1)).Attempt
		}
		together := func(writes int64, do func(i int, k Key) error) {
			t.Helper()
			var all sync.WaitGroup
			store.writes.Store(0)
			for i := range pipelines {
				all.Go(func() {
					if err := do(i, Key{JobID: fmt.Sprint(i), PipelineID: 1}); err != nil {
						t.Errorf("job %d: %v", i, err)
					}
				})
			}
			all.Wait()
			if store.writes.Load() != writes {
				t.Errorf("%d writes, want %d", store.writes.Load(), writes)
			}
		}
		must[Pipeline](t)(j.StartAttempt(ctx, fmt.Sprint(replaced), 1))
		for range 2 {
			together(4, func(i int, k Key) error {
				c, err := j.BeginCheckpoint(ctx, k.JobID, 1, attempts[i], Periodic, 0)
				if (i == replaced) != errors.Is(err, ErrConflict) {
					return fmt.Errorf("begin: %v", err)
				}
				if i == replaced {
					return nil
				}
				return j.CompleteCheckpoint(ctx, c.Key, Manifest{Name: k.JobID, Inline: []byte(k.JobID), Settled: i%2 == 0})
			})
		}
		together(2, func(i int, k Key) error {
			surplus, err := j.Surplus(ctx, Key{k.JobID, 1, 2}, 1)
			if i != replaced && (len(surplus) != 1 || surplus[0].Key != Key{k.JobID, 1, 1}) {
				return fmt.Errorf("surplus %v, %v", surplus, err)
			}
			return j.DeleteCheckpoints(ctx, k.JobID, 1, []int64{1})
		})
		together(0, func(i int, k Key) error {
			all, err := j.Checkpoints(ctx, k.JobID, 10)
			if i == replaced && len(all) == 0 {
				return err
			}
			c, err := j.LatestCheckpoint(ctx, k.JobID, 1)
			if len(all) != 1 || c.ID != 2 || string(c.Manifest.Inline) != k.JobID || c.Acknowledged != (i%2 == 0) {
				return fmt.Errorf("checkpoints %+v, %v", all, err)
			}
			return nil
		})
	})
}
