package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/appliance/api"
	"seikan/appliance/cluster"
	"seikan/db/backup"
	"seikan/db/state"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/runtime/master"
)

// rotation carries out the steps of seikan cluster key on the master. The command edits the key file, and an administrator copies
// it to the nodes. Each step finds out what is left to do, so it can be repeated after a crash.
type rotation struct {
	*core
	keys    *cluster.Keyring
	uploads *stateBackups
}

const (
	// resealAtOnce is the number of texts that one request reseals, so that it is answered in time.
	resealAtOnce = 5000
)

// keyStep returns a handler that runs a step on the master, to which other nodes forward the request.
func keyStep[A any](
	s *Server, method api.Method[api.KeyRequest, A], step func(context.Context, api.KeyRequest) (A, error),
) func(context.Context, api.KeyRequest) (A, error) {
	return func(ctx context.Context, q api.KeyRequest) (out A, err error) {
		by, fromClient := state.ActorOf(ctx)
		if fromClient {
			q.By = by
		}
		switch {
		case s.Raft.IsLeader():
			return step(ctx, q)
		case !fromClient:
			return out, master.ErrNotMaster
		}
		err = method.Call(ctx, s.peers.ToMaster(), q, &out)
		return out, err
	}
}

// report returns the progress of the rotation. All nodes read their key files for it.
func (r *rotation) report(ctx context.Context, _ api.KeyRequest) (out api.KeyReport, err error) {
	out, recorded, err := r.survey(ctx)
	if err != nil {
		return out, err
	}
	if out.Unreadable, err = r.keys.Unreadable(ctx); err != nil {
		return out, err
	}
	if out.Stale, err = r.countStale(ctx); err != nil {
		return out, err
	}
	out.Resealed = recorded.Resealed && recorded.KeyID == out.Active && out.Stale == 0
	out.Backups, err = r.olderBackups(ctx, out, recorded)
	return out, err
}

// survey returns the part of a report that is about the nodes, and the recorded rotation.
func (r *rotation) survey(ctx context.Context) (out api.KeyReport, recorded state.Rotation, err error) {
	own, err := r.keys.Own(ctx, true)
	if err != nil {
		return out, recorded, err
	}
	if len(own.Keys) == 0 {
		return out, recorded, fmt.Errorf("the master has no cluster key: put it into %s", r.Config.ClusterKeyFile)
	}
	out.Keys, out.Active = own.Keys, own.Active
	if out.Nodes, err = r.keys.OfNodes(ctx, true); err != nil {
		return out, recorded, err
	}
	recorded, err = r.Master.Jobs.Rotation(ctx)
	return out, recorded, err
}

// countStale returns the number of stored texts that need an older key.
func (r *rotation) countStale(ctx context.Context) (n int, err error) {
	sealer := r.keys.Sealer.Load() // survey has found the keys; a master that has missed a rotation must still report
	err = r.Master.Jobs.Reseal(ctx, func(s state.Sealed) string {
		if sealer.Reseal(s.For, s.Text).Text != s.Text {
			n++
		}
		return s.Text
	})
	return n, err
}

// olderBackups returns the names of the backups that are encrypted with an older key of the master, or have values that such a
// key has sealed. The newest is first.
func (r *rotation) olderBackups(ctx context.Context, report api.KeyReport, recorded state.Rotation) (names []string, err error) {
	older := report.Keys[:slices.Index(report.Keys, report.Active)]
	if r.Backups == nil || len(older) == 0 {
		return nil, nil
	}
	all, err := backup.List(ctx, r.Backups, r.uploads.folder())
	if err != nil {
		return nil, err
	}
	for _, b := range all {
		b, err := backup.Inspect(ctx, r.Backups, b)
		if errors.Is(err, backup.ErrDamaged) { // or it has just expired; no key helps
			continue
		}
		if err != nil {
			return nil, err
		}
		hasStale := b.KeyID == report.Active && (!report.Resealed || b.Seq < recorded.FirstBackup)
		if hasStale || slices.Contains(older, b.KeyID) {
			names = append(names, b.Name)
		}
	}
	return names, nil
}

// checkNodes returns an error unless the newest key of each node is the given one.
func checkNodes(nodes []api.NodeKeys, newest string, skipOffline bool) error {
	var problems []string
	for _, n := range nodes {
		switch {
		case n.Error != "" && !skipOffline:
			problems = append(problems, fmt.Sprintf("%s does not respond: start it with the new key file, or use --skip-offline", n.Addr))
		case n.Error != "":
		case n.Problem != "":
			problems = append(problems, fmt.Sprintf("%s ignores a key file: %s", n.Addr, n.Problem))
		case len(n.Keys) == 0 || n.Keys[len(n.Keys)-1] != newest:
			problems = append(problems, fmt.Sprintf("%s has the keys %v, and the master's newest is %s: copy the same key file to every node",
				n.Addr, n.Keys, newest))
		}
	}
	if len(problems) > 0 {
		return errors.New("the nodes are not ready for the new key: " + strings.Join(problems, "; "))
	}
	return nil
}

// reseal activates the newest key, and seals the state with it.
func (r *rotation) reseal(ctx context.Context, q api.KeyRequest) (out api.Resealing, err error) {
	recorded, err := r.activate(ctx, q)
	if err != nil {
		return out, err
	}
	stale, err := r.countStale(ctx)
	if err != nil {
		return out, err
	}
	if stale > 0 {
		out.Texts, err = r.resealSome(ctx, recorded)
		return out, err
	}
	out.Done = true
	if recorded.Resealed {
		return out, nil
	}
	if recorded.FirstBackup, err = r.uploads.backUpFully(ctx); err != nil {
		return out, fmt.Errorf("the state is resealed, but not backed up; repeat the command when backups work: %w", err)
	}
	failpoint.Point("key.backup.after")
	recorded.Resealed = true
	return out, r.Master.Jobs.SetRotation(ctx, &recorded)
}

// activate makes all nodes seal with the newest key.
func (r *rotation) activate(ctx context.Context, q api.KeyRequest) (state.Rotation, error) {
	report, recorded, err := r.survey(ctx)
	if err != nil {
		return recorded, err
	}
	newest := report.Keys[len(report.Keys)-1]
	if err := checkNodes(report.Nodes, newest, q.SkipOffline); err != nil || recorded.KeyID == newest {
		return recorded, err
	}
	recorded = state.Rotation{Number: recorded.Number, KeyID: newest}
	failpoint.Point("key.activate.before")
	if err := r.Master.Jobs.ActivateKey(state.WithActor(ctx, q.By), &recorded); err != nil {
		return recorded, err
	}
	failpoint.Point("key.activate.after")
	if report, recorded, err = r.survey(ctx); err != nil {
		return recorded, err
	}
	return recorded, checkNodes(report.Nodes, recorded.KeyID, q.SkipOffline)
}

// resealSome reseals up to resealAtOnce texts, and returns their number.
func (r *rotation) resealSome(ctx context.Context, recorded state.Rotation) (n int, err error) {
	if recorded.Resealed { // a request that was in progress has stored an old value, which the backups since then have
		recorded.Resealed = false
		if err := r.Master.Jobs.SetRotation(ctx, &recorded); err != nil {
			return 0, err
		}
	}
	sealer, err := r.keys.Current()
	if err != nil {
		return 0, err
	}
	err = r.Master.Jobs.Reseal(ctx, func(s state.Sealed) string {
		if n == resealAtOnce {
			return s.Text
		}
		text := sealer.Reseal(s.For, s.Text).Text
		if text != s.Text {
			n++
		}
		if n == 2 {
			failpoint.Point("key.reseal.between")
		}
		return text
	})
	return n, err
}

// retire returns a report without Backups, or an error if something needs the keys before the active one.
func (r *rotation) retire(ctx context.Context, q api.KeyRequest) (api.KeyReport, error) {
	report, err := r.report(ctx, q)
	switch {
	case err != nil:
		return report, err
	case !report.Resealed:
		return report, errors.New("the state is not resealed with a new key: run seikan cluster key reseal first")
	}
	for _, n := range report.Nodes {
		if n.Error == "" && n.Active != report.Active {
			return report, fmt.Errorf("%s still seals with key %s: copy the same key file to every node, and run seikan cluster key reseal",
				n.Addr, n.Active)
		}
	}
	if len(report.Backups) > 0 && !q.DeleteBackups {
		return report, fmt.Errorf("%d backups need an older key, and seikan cluster key status lists them: wait until they have expired, "+
			"which takes 7 days and 20 newer backups, or use --delete-backups", len(report.Backups))
	}
	if err := r.deleteBackups(ctx, report.Backups); err != nil {
		return report, err
	}
	detail := state.AuditDetail{Actor: q.By, Data: report.Active, Count: len(report.Backups)}
	report.Backups = nil
	if report.Keys[0] == report.Active { // they are retired already
		return report, nil
	}
	return report, r.Master.Jobs.Audit(ctx, state.KeysRetired, "", detail)
}

// deleteBackups deletes backups in order, after taking one that does not depend on them.
func (r *rotation) deleteBackups(ctx context.Context, names []string) error {
	if len(names) == 0 {
		return nil
	}
	kept, err := r.uploads.backUpFully(ctx)
	if err != nil {
		return fmt.Errorf("take a backup before deleting the old ones: %w", err)
	}
	for _, name := range names {
		if err := r.Backups.Delete(ctx, name); err != nil {
			return fmt.Errorf("delete backup %s: %w", name, err)
		}
		failpoint.Point("key.delete.between")
	}
	recorded, err := r.Master.Jobs.Rotation(ctx)
	if err != nil || recorded.FirstBackup <= kept {
		return err
	}
	recorded.FirstBackup = kept // the numbers have begun again in another storage
	return r.Master.Jobs.SetRotation(ctx, &recorded)
}

// forgetHashKey deletes the hash key if no node can open it.
func (r *rotation) forgetHashKey(ctx context.Context) error {
	nodes, err := r.keys.OfNodes(ctx, true)
	if err != nil {
		return err
	}
	for _, n := range nodes {
		if n.Error != "" || !slices.Equal(n.Keys, nodes[0].Keys) {
			return fmt.Errorf("%s is offline or has other keys, which may open the hash key: start all nodes with the same key file first", n.Addr)
		}
	}
	return r.services.HashKey.Forget(ctx)
}
