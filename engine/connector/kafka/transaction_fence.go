package kafka

import (
	"context"
	"log/slog"
	"strconv"
	"strings"

	"golang.org/x/sync/errgroup"

	"seikan/engine/plugin"
)

// fence ends what earlier attempts have begun, before the writers of a new one start. It is a Committer without anything to commit.
//
// Why no row is written twice, even if a paused worker of an earlier attempt wakes up at the worst moment: Recover first stores
// the number of its attempt, and then begins a transaction with the ID of each earlier writer, which fences that writer. A writer
// does the reverse: it begins with its ID, and then reads the number. So an old writer either began before the number was stored,
// and is fenced before Recover returns; or it reads the number, and stops. It may still fence the new writer with its ID, which
// then fails and is restarted, but it commits nothing. It does not matter which splits it has, because all old writers are fenced
// before the first position is read.
type fence struct {
	*positions
	writers int // of this attempt
	log     *slog.Logger
}

// Committer implements plugin.Sink.
func (s *sink) Committer(ctx context.Context, task plugin.Task) (plugin.Committer, error) {
	if !s.exactlyOnce {
		return nil, nil
	}
	p, err := s.positions(ctx, task)
	if err != nil {
		return nil, err
	}
	return fence{p, task.Parallelism, task.Log}, nil
}

// Commit implements plugin.Committer. Transactions do not wait for a checkpoint.
func (f fence) Commit(context.Context, []plugin.State) error { return nil }

// Recover implements plugin.Committer.
func (f fence) Recover(ctx context.Context, _ []plugin.State) error {
	defer warnIfStalled(f.log)()
	earlier, err := f.claim(ctx)
	if err != nil {
		return err
	}
	ids := map[string]bool{}
	for i := range earlier {
		id := f.writer(i, 0)
		ids[id], ids[ofPositions(id)] = true, true
	}
	// Kafka forgets after a week how many writers there were. It still lists their IDs then, from version 3.0 on.
	known, _ := f.admin.ListTransactions(ctx, nil, nil)
	for _, id := range known.TransactionalIDs() {
		if strings.HasPrefix(id, f.name) && id != f.newest() {
			ids[id] = true
		}
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(16)
	for id := range ids {
		group.Go(func() error {
			_, err := f.begin(ctx, id)
			return err
		})
	}
	return group.Wait()
}

// maxClaims limits how often another attempt may be faster.
const maxClaims = 10

// claim stores the number of the attempt, unless there is a newer one. It returns how many writers earlier attempts had at most.
func (f fence) claim(ctx context.Context) (earlier int, err error) {
	for range maxClaims {
		if earlier, err = f.tryClaim(ctx); !isFenced(err) {
			break
		}
	}
	return earlier, err
}

func (f fence) tryClaim(ctx context.Context) (earlier int, err error) {
	in, err := f.begin(ctx, f.newest())
	if err != nil {
		return 0, err
	}
	if earlier, err = f.check(ctx); err != nil {
		return 0, err
	}
	writers := strconv.Itoa(max(f.writers, earlier))
	if err := f.store(ctx, in, offset{group: f.newest(), topic: f.topic, at: f.attempt, metadata: writers}); err != nil {
		return 0, err
	}
	return earlier, f.commit(ctx, in)
}

// Close implements plugin.Committer.
func (f fence) Close() error {
	f.close()
	return nil
}

// Finished implements plugin.Finisher.
func (t transactional) Finished(ctx context.Context, task plugin.Task) error {
	p, err := t.table.positions(ctx, task)
	if err != nil {
		return err
	}
	defer p.close()
	return p.remove(ctx)
}
