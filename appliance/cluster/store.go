package cluster

import (
	"path/filepath"

	"seikan/appliance/api"
	"seikan/appliance/mux"
	"seikan/db/raft"
	"seikan/engine/foundation/failpoint"
)

// joinStep turns the steps of the state store into failpoints, since the store does not know about failpoints.
func joinStep(s raft.JoinStep) {
	switch s {
	case raft.BeforeID:
		failpoint.Point("id.before")
	case raft.AfterID:
		failpoint.Point("id.after")
	case raft.AfterClear:
		failpoint.Point("join.cleared")
	case raft.BeforeAdd:
		failpoint.Point("seat.before")
	case raft.AfterAdd:
		failpoint.Point("seat.after")
	}
}

// OpenStore opens the state store. It calls fatal, which must end the process, if the disk fails.
func (n *Network) OpenStore(fatal func(error)) error {
	var err error
	n.Raft, err = raft.Open(raft.Config{Dir: filepath.Join(n.Config.StateDir, "raft"), Advertise: n.Advertised(), KnownAddresses: n.listedAt, Raft: n.Port.Layer(mux.Raft),
		Cluster: n.Port.Layer(mux.Store), Log: n.Log, MinFreeBytes: uint64(api.StateReserve(max(n.Config.MinFreeBytes, 0))), Fatal: fatal,
		WorkerLease: n.Config.Lease, NonVoter: voteless(n.Config.Role), Step: joinStep, RefuseWrites: whyHeld(n.Disk.PlannedVoters()),
		ClusterID: n.Disk.ClusterID})
	return err
}
