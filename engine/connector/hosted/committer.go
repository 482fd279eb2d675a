package hosted

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"seikan/engine/connector/framework/jvm"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// commitAttempts is how often a running job tries a commit before it leaves the decision to its operator.
const commitAttempts = 3

// committer commits the work of one table. Some connectors fail if a commit is repeated, so a note records each success at once.
type committer struct {
	*sink
	task     plugin.Task
	session  *session              // nil until the first commit
	done     map[notekey.Key]int64 // the newest committed checkpoint, by the key of its note
	failures int                   // in a row
}

var _ plugin.Interrupter = (*committer)(nil)

// stagedCommit is what the writers have prepared for one checkpoint.
type stagedCommit struct {
	job        string // a job that is restored under another ID numbers its checkpoints anew
	checkpoint int64
	infos      []byte // encoded values
}

// Recover implements plugin.Committer. What a failed attempt has staged since is up to the connector's restored writer.
func (c *committer) Recover(ctx context.Context, pending []plugin.State) error {
	if c.task.Committed {
		return nil
	}
	return c.commitAll(ctx, pending, true)
}

// Commit implements plugin.Committer.
func (c *committer) Commit(ctx context.Context, commits []plugin.State) error {
	err := c.commitAll(ctx, commits, c.failures > 0)
	if c.failures >= commitAttempts {
		return retry.Permanent(err)
	}
	return err
}

func (c *committer) commitAll(ctx context.Context, states []plugin.State, inDoubt bool) error {
	commits, err := c.byCheckpoint(ctx, states)
	if err != nil {
		return err
	}
	for _, commit := range commits {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := c.commitOnce(ctx, commit, inDoubt); err != nil {
			return err
		}
	}
	return nil
}

// byCheckpoint returns the commits of all writers, oldest first.
func (c *committer) byCheckpoint(ctx context.Context, states []plugin.State) (commits []stagedCommit, _ error) {
	for _, state := range states {
		opened, err := c.unseal(ctx, state.Data)
		if err != nil {
			return nil, err
		}
		values := jvm.Values(opened)
		own := stagedCommit{job: values.Text(), checkpoint: values.Next().Number}
		at, found := slices.BinarySearchFunc(commits, own, func(a, b stagedCommit) int { return cmp.Compare(a.checkpoint, b.checkpoint) })
		if !found {
			commits = slices.Insert(commits, at, own)
		}
		commits[at].infos = append(commits[at].infos, values...)
	}
	return commits, nil
}

// commitOnce makes a commit unless it is known to be done.
func (c *committer) commitOnce(ctx context.Context, commit stagedCommit, inDoubt bool) error {
	note := notekey.HostedCommit(commit.job, c.task.Pipeline, c.task.Action, c.table.Table())
	if _, known := c.done[note]; !known {
		text, err := c.task.Notes.Get(ctx, note)
		if err != nil {
			return err
		}
		newest, err := strconv.ParseInt(cmp.Or(text, "0"), 10, 64) // it is empty before the first commit
		if err != nil {
			return retry.Permanent(fmt.Errorf("read the number of the last commit: %w; start the job anew into an empty target", err))
		}
		c.done[note] = newest
	}
	if commit.checkpoint <= c.done[note] {
		return nil
	}
	name := fmt.Sprintf("%s/%d/%d/%s", commit.job, c.task.Pipeline, commit.checkpoint, c.table.Table())
	if !slices.Contains(c.committed, name) {
		if err := c.send(ctx, commit, inDoubt); err != nil {
			c.failures++
			return advice.Add(err, "the commit is in doubt: if the target has its rows, restore the job with hosted.committed = [%q] "+
				"in the sink's block; otherwise, correct the cause and restore the job", advice.Plain(name))
		}
	}
	c.failures = 0
	c.done[note] = commit.checkpoint
	recording, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTime)
	defer cancel()
	return c.task.Notes.Set(recording, note, strconv.FormatInt(commit.checkpoint, 10))
}

// send calls the connector's committers. After a failure, they are opened anew.
func (c *committer) send(ctx context.Context, commit stagedCommit, inDoubt bool) (err error) {
	defer func() {
		if err != nil && c.session != nil {
			c.session.release(0)
			c.session = nil
		}
	}()
	if c.session == nil {
		if err := c.openSession(ctx); err != nil {
			return err
		}
	}
	c.session.child.committing.Lock()
	defer c.session.child.committing.Unlock()
	// A commit that is cut off is in doubt, so it may outlast its attempt for a moment.
	finishing, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(closeTime, cancel) })()
	_, err = c.session.call(finishing, append(request(opCommit, inDoubt), commit.infos...))
	return err
}

func (c *committer) openSession(ctx context.Context) error {
	serialized, err := c.load(ctx, c.task)
	if err != nil {
		return err
	}
	if c.session, err = c.open(ctx, c.task); err != nil {
		return err
	}
	_, err = c.session.call(ctx, request(opCommitter, serialized))
	return err
}

// Close implements plugin.Committer.
func (c *committer) Close() error {
	if c.session != nil {
		c.session.close()
		c.session = nil
	}
	return nil
}
