package member

// Surveyed is a member of a cluster without a leader, and the node that answers at its address now.
type Surveyed struct {
	Voter, Replica bool
	// Answer is empty if no node has responded.
	Answer Answer
}

// Loss is what a node without a replica concludes about the state of its cluster.
type Loss int

// The conclusions.
const (
	MayExist   Loss = iota // a node may still hold the state
	Restorable             // the state is lost, and its former holders look for a backup or have formed a cluster
	NoBackup               // the state is lost, and its former holders have no backups
)

// JudgeLoss decides whether the state of a cluster is lost. That takes an answer from the address of every replica, since a
// silent one may have its disk. All voters must have left the cluster, and no member may hold a replica.
func JudgeLoss(clusterID string, members []Surveyed) Loss {
	voters, restorable := 0, false
	for _, m := range members {
		silent := m.Answer.NodeID == ""
		remains := m.Answer.ClusterID == clusterID
		switch {
		case silent && m.Replica:
			return MayExist
		case remains && (m.Voter || !m.Answer.NoReplica):
			return MayExist
		case m.Voter:
			voters++
			restorable = restorable || m.Answer.Backups || m.Answer.ClusterID != ""
		}
	}
	switch {
	case voters == 0:
		return MayExist
	case restorable:
		return Restorable
	}
	return NoBackup
}
