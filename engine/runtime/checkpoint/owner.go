package checkpoint

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"seikan/db/state"
)

// Several clusters may keep their checkpoints in the same place, by mistake or because SeaTunnel allows it. A
// manifest names its cluster, and attempts of jobs with user-chosen IDs start at a random number, so that no
// two clusters write the same name. Objects of other clusters are left alone.

// Owner is the cluster that wrote a manifest.
type Owner struct {
	Cluster string `json:"cluster"` // its incarnation at that time
	Name    string `json:"name"`    // its cluster-name at that time
}

// incarnations are all incarnations of a cluster's state, the present one last. A cluster owns what any of them
// wrote, since it keeps them when its state is restored, even under another name.
type incarnations []state.Incarnation

func incarnationsOf(ctx context.Context, jobs *state.Jobs) (incarnations, error) {
	return jobs.Incarnations(ctx)
}

// restored reports whether the state came from a backup, so that it may lack later runs.
func (l incarnations) restored() bool { return len(l) > 0 && l[len(l)-1].RestoredFrom != "" }

// foreign reports whether another cluster wrote a manifest. Manifests without an owner come from older versions or
// from local mode.
func (l incarnations) foreign(o *Owner) bool {
	return o != nil && len(l) > 0 && !slices.ContainsFunc(l, func(i state.Incarnation) bool { return i.ID == o.Cluster })
}

// ForeignCluster is another cluster that keeps, or has left, checkpoints in the same place.
type ForeignCluster struct {
	Owner
	Job string // one of its jobs
}

type foreignClusters map[string]ForeignCluster

func (n foreignClusters) add(o Owner, job string) {
	if _, known := n[o.Cluster]; !known {
		n[o.Cluster] = ForeignCluster{o, job}
	}
}

func (n foreignClusters) sorted() (all []ForeignCluster) {
	for _, one := range n {
		all = append(all, one)
	}
	slices.SortFunc(all, func(a, b ForeignCluster) int { return cmp.Compare(a.Cluster, b.Cluster) })
	return all
}

// maxInspected limits how many manifests are read to find other clusters.
const maxInspected = 100

// ForeignClusters finds other clusters by the newest manifests of jobs that this cluster does not know. It is a
// quick check; Run finds all of them.
func (s Sweeper) ForeignClusters(ctx context.Context) ([]ForeignCluster, error) {
	own, err := incarnationsOf(ctx, s.Jobs)
	if err != nil || len(own) == 0 {
		return nil, err
	}
	found := foreignClusters{}
	inspected := 0
	err = eachPage(ctx, s.Blobs, Root, func(l listing) error {
		for manifests := range byJob(l.manifests) {
			newest := manifests[len(manifests)-1]
			_, err := s.Jobs.Job(ctx, newest.JobID)
			unknownJob := errors.Is(err, state.ErrNotFound)
			if !unknownJob || inspected == maxInspected {
				continue
			}
			inspected++
			i, err := Inspect(ctx, s.Blobs, newest.Name)
			if storageFailed(err) {
				return err
			}
			if err == nil && own.foreign(i.Owner) {
				found.add(*i.Owner, newest.JobID)
			}
		}
		return nil
	})
	return found.sorted(), err
}
