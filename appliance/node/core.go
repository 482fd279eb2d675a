package node

import (
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"seikan/appliance/cluster"
	"seikan/appliance/joblog"
	"seikan/db/state"
	"seikan/db/views"
	"seikan/engine/manage/alert"
	"seikan/engine/manage/connection"
	"seikan/engine/manage/hashkey"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/upload"
	"seikan/engine/runtime/crash"
	"seikan/engine/runtime/rejected"
	"seikan/engine/runtime/worker"
	consoleapi "seikan/web/api"
	"seikan/web/forward"
	"seikan/web/rest"
)

// core is what the parts of a node share in addition to cluster.Env.
type core struct {
	*cluster.Env
	jobs     *state.Jobs // forwards to the leader
	worker   *worker.Worker
	crashes  *crash.Recorder // nil: crashes are not recorded
	logs     *joblog.Logs    // nil: this node writes no log files
	figures  nodeMetrics
	services consoleapi.Services
	serving  sync.WaitGroup // servers, which stop after all background work has ended
	started  time.Time

	jars       atomic.Value // see hostedPlugins
	hadGroups  atomic.Bool  // what groupsNote says
	asksGroups atomic.Bool  // usesGroups is asking another node
}

// assemble creates the parts of a node. Start fills in what they share.
func assemble(c *core) *Server {
	e := c.Env
	s := &Server{core: c}
	c.services = consoleapi.Services{
		Jobs:        &jobs.Service{},
		Saved:       &savedjob.Service{},
		Connections: &connection.Service{},
		Alerts:      &alert.Service{},
		Rejected:    &rejected.Service{},
		Uploads:     &upload.Store{},
		HashKey:     &hashkey.Store{},
	}
	s.peers = cluster.NewPeers(e)
	s.network = &cluster.Network{Env: e}
	s.gossip = &cluster.Gossip{Env: e, Network: s.network}
	s.keys = &cluster.Keyring{Env: e, Gossip: s.gossip, Peers: s.peers}
	s.logins = &loginNodes{Env: e, ids: map[string]bool{}}
	s.authority = &cluster.Authority{Env: e, Keys: s.keys, Network: s.network, Peers: s.peers}
	s.bootstrap = &cluster.Bootstrap{Env: e, Keys: s.keys, Authority: s.authority}
	s.formation = cluster.NewFormation(e, s.bootstrap, s.gossip, s.keys, s.network)
	s.quorum = &cluster.Quorum{Env: e, Gossip: s.gossip, Peers: s.peers}
	s.storages = &storages{Env: e}
	s.folder = &checkpointFolder{core: c, peers: s.peers}
	gate := &upgradeGate{core: c, gossip: s.gossip, peers: s.peers}
	s.uploads = &stateBackups{core: c, bootstrap: s.bootstrap, network: s.network, peers: s.peers, gate: gate}
	s.http = &httpServer{
		core:        c,
		network:     s.network,
		bodies:      rest.NewBodies(roomForBodies),
		backend:     restBackend{s},
		console:     consoleBackend{s},
		requests:    s.answerClient,
		requiresKey: s.requiresKey,
	}
	s.http.guests = s.guestRoutes()
	s.authority.Activated = s.http.useAuthority
	s.jobAPI = &jobAPI{core: c, keys: s.keys, peers: s.peers, gate: gate, private: privateOf(c.Config)}
	s.http.tokenLimit.admit = gate.admit
	s.hosts = &hosts{s: s}
	s.jobAPI.hosts = s.hosts
	s.placement = &placement{core: c, peers: s.peers, quorum: s.quorum}
	s.clusterAPI = &clusterAPI{
		core:      c,
		authority: s.authority,
		formation: s.formation,
		gossip:    s.gossip,
		peers:     s.peers,
		placement: s.placement,
		meter:     rest.NewMeter(),
		http:      s.http,
	}
	s.logAPI = &logAPI{core: c, network: s.network, peers: s.peers}
	holders := &holders{core: c, gossip: s.gossip, network: s.network}
	s.http.forward = forward.NewClient(holders)
	s.record = newRecord(c, holders, s.peers, s.info)
	s.leader = &leader{
		core:      c,
		formation: s.formation,
		bootstrap: s.bootstrap,
		keys:      s.keys,
		quorum:    s.quorum,
		storages:  s.storages,
		uploads:   s.uploads,
		gate:      gate,
		schedules: s.jobAPI.reportSchedules,
	}
	if past, err := views.Open(filepath.Join(c.Config.StateDir, views.File)); err == nil {
		s.history = past
	}
	return s
}
