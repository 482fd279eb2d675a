package cluster

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"seikan/appliance/cluster/member"
	"seikan/db/raft"
	"seikan/engine/foundation/clock"
)

// ErrRestart is the error of a node that has left its cluster. Its process must be replaced by a new one, which ends its tasks.
var ErrRestart = errors.New("this node has left its cluster and restarts")

// surveyEvery is how often a node without a replica and without a master asks whether the replicas still exist.
const surveyEvery = 2 * time.Second

// WatchReplicas makes a node without a replica leave its cluster once all replicas have come back with empty disks. The nodes
// then form a cluster from the backup, as after the loss of all disks. Without backups the node stays, which keeps nodes that
// list it from starting with an empty state unnoticed.
func (f *Formation) WatchReplicas(ctx context.Context) {
	for clock.Sleep(ctx, surveyEvery) == nil {
		switch f.judgeLoss(ctx) {
		case member.MayExist:
			f.Raft.ReportLoss("")
		case member.NoBackup:
			f.reportNoBackup()
		case member.Restorable:
			f.leave()
			return
		}
	}
}

func (f *Formation) judgeLoss(ctx context.Context) member.Loss {
	cluster := f.Disk.ClusterID()
	if cluster == "" || f.Raft.HasReplica() || f.MasterAddr() != "" {
		return member.MayExist
	}
	members, _ := f.Raft.Members() // none while the store closes
	replicas := slices.DeleteFunc(slices.Clone(members), func(m raft.Member) bool { return m.NoReplica })
	if loss := member.JudgeLoss(cluster, f.survey(ctx, replicas)); loss != member.Restorable {
		return loss
	}
	return member.JudgeLoss(cluster, f.survey(ctx, members)) // one may have received a replica unknown to this node
}

func (f *Formation) survey(ctx context.Context, members []raft.Member) []member.Surveyed {
	ctx, cancel := context.WithTimeout(ctx, surveyEvery)
	defer cancel()
	out := make([]member.Surveyed, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		out[i] = member.Surveyed{Voter: m.Voter, Replica: !m.NoReplica}
		asking.Go(func() {
			if a, err := f.Network.Port.Ask(ctx, m.Addr, ""); err == nil {
				out[i].Answer = a
			}
		})
	}
	asking.Wait()
	return out
}

func (f *Formation) reportNoBackup() {
	why := fmt.Sprintf("no master: all nodes that held the state of cluster %s have empty disks, and no backups are configured. "+
		"Put their state directories back, or configure the map-store that has a backup. To start with an empty state instead, "+
		"stop each remaining node, such as %s, delete its %s and %s, and start it again",
		f.Disk.ClusterID(), f.Raft.Addr(), filepath.Join(f.Config.StateDir, "raft"), f.Disk.Path)
	if f.Raft.Loss() == "" {
		f.Log.Error(why)
	}
	f.Raft.ReportLoss(why)
}

// leave ends this process. The next one finds the record of an unfinished formation, and so keeps only the node's ID.
func (f *Formation) leave() {
	if err := f.Disk.begin(); err != nil {
		f.Fatal(err)
		return
	}
	f.Fatal(fmt.Errorf("%w: all replicas of the state of cluster %s are lost", ErrRestart, f.Disk.ClusterID()))
}
