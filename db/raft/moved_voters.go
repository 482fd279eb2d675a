package raft

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// Only a leader can change an address in raft's configuration. If too many nodes restart with new
// addresses, they cannot elect one. Until there is a leader, a moved voter is therefore resolved by
// ID: it reports its new address to the others, and each of them accepts it, unless the ID also
// responds at another address. The voter may vote when a majority has accepted it and nobody has
// found a duplicate. Every connection of raft reaches the intended node or fails, so that no vote
// and no acknowledgement is counted twice.

// movedPrefix before an ID in a join request only reports the new address of a voter.
const movedPrefix = "here:"

// movedVoters are the voters, by ID, that respond at a different address than the configuration has.
type movedVoters struct {
	mu sync.Mutex
	at map[string]endpoint
}

// endpoint is an address and the node that responds there.
type endpoint struct{ addr, id, process string }

func (m *movedVoters) get(id string) endpoint {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.at[id]
}

// swap replaces the endpoint of a voter if it is still old.
func (m *movedVoters) swap(id string, old, now endpoint) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.at[id] != old {
		return false
	}
	if m.at == nil {
		m.at = map[string]endpoint{}
	}
	m.at[id] = now
	return true
}

// forget makes a voter be called at its configured address again; "" means all voters.
func (m *movedVoters) forget(id string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.at, id)
	if id == "" {
		clear(m.at)
	}
}

// voterAddresses determines where the voters respond while no leader can tell.
type voterAddresses struct {
	*clusterLink
	moved movedVoters
}

// probeMembers asks which nodes respond at the addresses where members may be: those that the
// cluster knows, those that moved voters have reported, and those of the member list.
func (v *voterAddresses) probeMembers(ctx context.Context, members []Member) (responding []endpoint) {
	const timeout = 2 * time.Second
	addrs := []string{v.cfg.Advertise}
	for _, m := range members {
		addrs = append(addrs, m.Addr, v.moved.get(m.ID).addr)
	}
	if v.cfg.KnownAddresses != nil {
		addrs = append(addrs, v.cfg.KnownAddresses(ctx)...)
	}
	slices.Sort(addrs)
	addrs = slices.Compact(addrs)
	all := make([]endpoint, len(addrs))
	var wg sync.WaitGroup
	for i, addr := range addrs {
		if addr == "" {
			continue
		}
		wg.Go(func() {
			if a, err := v.nodeAt(ctx, addr, "", timeout); err == nil {
				all[i] = endpoint{addr, a.id, a.process}
			}
		})
	}
	wg.Wait()
	return slices.DeleteFunc(all, func(p endpoint) bool { return p.id == "" })
}

// duplicateID returns an error if another process has the same node ID.
func duplicateID(id, process string, responding []endpoint) error {
	for _, p := range responding {
		if p.id == id && p.process != process {
			return fmt.Errorf("%s %s, and one of them responds at %s. Was a state directory copied? If this node replaces the other one, "+
				"stop that one. Otherwise empty the state directory of one of them", duplicateIDText, id, p.addr)
		}
	}
	return nil
}

// duplicateIDText is compared when another node sends this error: never change it.
const duplicateIDText = "two nodes have the id"

// isAccepted reports whether a majority of the voters, including this one, accepts this node's
// current address.
func (v *voterAddresses) isAccepted(responding []endpoint, members []Member) (bool, error) {
	voters := map[string]bool{} // and whether they accept it
	for _, m := range members {
		if m.Voter {
			voters[m.ID] = m.ID == v.id
		}
	}
	if !voters[v.id] {
		return false, nil
	}
	answers := make([]error, len(responding))
	var wg sync.WaitGroup
	for i, p := range responding {
		if _, voter := voters[p.id]; voter && p.id != v.id {
			wg.Go(func() {
				answers[i] = v.call(v.ctx, func() error { return v.ask(p.addr, movedPrefix+v.id, v.cfg.Advertise, true) })
			})
		}
	}
	wg.Wait()
	for i, p := range responding {
		if err := answers[i]; err != nil && strings.Contains(err.Error(), duplicateIDText) {
			return false, err
		}
		if _, voter := voters[p.id]; voter && answers[i] == nil {
			voters[p.id] = true
		}
	}
	yes := 0
	for _, accepts := range voters {
		if accepts {
			yes++
		}
	}
	return yes > len(voters)/2, nil
}

// acceptMovedVoter records the new address of a voter.
func (v *voterAddresses) acceptMovedVoter(id, addr string) error {
	if leader, at := v.Leader(); leader != "" {
		return fmt.Errorf("the cluster has a leader, %s at %s: join there", leader, at)
	}
	members, err := v.Members()
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(members, func(m Member) bool { return m.ID == id && m.Voter }) {
		return fmt.Errorf("%s is not a voter of this cluster", id)
	}
	before := v.moved.get(id)
	a, err := v.nodeAt(v.ctx, addr, id, 3*time.Second)
	if err != nil {
		return err
	}
	if err := duplicateID(id, a.process, v.probeMembers(v.ctx, members)); err != nil {
		v.cfg.Log.Error("the new address of a voter was rejected", "addr", addr, "error", err)
		return err
	}
	if !v.moved.swap(id, before, endpoint{addr, id, a.process}) {
		return errors.New("another request for this voter is in progress")
	}
	return nil
}

// endpointOf returns which node raft means by an address, and its current address.
func (v *voterAddresses) endpointOf(address string) endpoint {
	members, _ := v.replicas() // none while the node is closing
	for _, m := range members {
		if m.Addr == address {
			if p := v.moved.get(m.ID); p.addr != "" {
				return p
			}
			return endpoint{addr: address, id: m.ID}
		}
	}
	return endpoint{addr: address}
}
