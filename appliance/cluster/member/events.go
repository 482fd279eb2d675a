package member

import (
	"context"
	"sync"
)

// EventKind is what happened to a member.
type EventKind string

// The kinds of events.
const (
	Joined  EventKind = "joined"
	Updated EventKind = "updated" // its metadata changed
	Left    EventKind = "left"    // it left gracefully
	Failed  EventKind = "failed"  // it stopped responding
)

// Event is something that happened to a member.
type Event struct {
	Kind   EventKind
	Member Member
}

// maxWaiting is how many events may wait for a slow subscriber. Above that only the newest event of each node
// is kept, so that the queue is bounded by the number of nodes.
const maxWaiting = 256

// subscriber is one reader of events. Adding an event never blocks.
type subscriber struct {
	mu      sync.Mutex
	waiting []Event
	wake    chan struct{}
}

func (s *subscriber) add(e Event) {
	s.mu.Lock()
	s.waiting = append(s.waiting, e)
	if len(s.waiting) > maxWaiting {
		s.waiting = newestOfEach(s.waiting)
	}
	s.mu.Unlock()
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

func newestOfEach(events []Event) []Event {
	last := make(map[string]int, len(events))
	for i, e := range events {
		last[e.Member.NodeID] = i
	}
	kept := events[:0]
	for i, e := range events {
		if last[e.Member.NodeID] == i {
			kept = append(kept, e)
		}
	}
	return kept
}

func (s *subscriber) take() []Event {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := s.waiting
	s.waiting = nil
	return out
}

// feed sends events to out until ctx or over ends, and then closes out.
func (s *subscriber) feed(ctx context.Context, over <-chan struct{}, out chan<- Event) {
	defer close(out)
	for {
		select {
		case <-s.wake:
		case <-ctx.Done():
			return
		case <-over:
			return
		}
		for _, e := range s.take() {
			select {
			case out <- e:
			case <-ctx.Done():
				return
			case <-over:
				return
			}
		}
	}
}

// eventBus keeps track of the nodes that are online and distributes events to subscribers.
type eventBus struct {
	mu   sync.Mutex
	subs map[*subscriber]struct{}
	here map[string]Member // online nodes by ID
	byes map[string]string // incarnation of online nodes that are leaving gracefully, by ID
}

func newBoard() *eventBus {
	return &eventBus{subs: make(map[*subscriber]struct{}), here: make(map[string]Member), byes: make(map[string]string)}
}

// post sends an event to all subscribers. It turns Failed into Left if the node left gracefully, and returns
// the resulting kind.
func (b *eventBus) post(e Event) EventKind {
	b.mu.Lock()
	defer b.mu.Unlock()
	id := e.Member.NodeID
	if e.Kind == Failed {
		if incarnation, ok := b.byes[id]; ok && incarnation == e.Member.Incarnation {
			e.Kind = Left
		}
		delete(b.here, id)
		delete(b.byes, id)
	} else {
		b.here[id] = e.Member
	}
	for s := range b.subs {
		s.add(e)
	}
	return e.Kind
}

// leaving records that a node is about to leave gracefully.
func (b *eventBus) leaving(g leaveMessage) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, ok := b.here[g.NodeID]; ok {
		b.byes[g.NodeID] = g.Incarnation
	}
}

// Expects reports whether a node is listed as online and has not said that it leaves.
func (l *List) Expects(nodeID string) bool {
	l.board.mu.Lock()
	defer l.board.mu.Unlock()
	m, listed := l.board.here[nodeID]
	return listed && l.board.byes[nodeID] != m.Incarnation
}

// join adds a subscriber, which first receives a Joined event for each online node.
func (b *eventBus) join() *subscriber {
	b.mu.Lock()
	defer b.mu.Unlock()
	s := &subscriber{wake: make(chan struct{}, 1)}
	for _, m := range b.members() {
		s.add(Event{Joined, m})
	}
	b.subs[s] = struct{}{}
	return s
}

func (b *eventBus) quit(s *subscriber) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.subs, s)
}

// members returns the online nodes, sorted by ID. The caller holds mu.
func (b *eventBus) members() []Member {
	out := make([]Member, 0, len(b.here))
	for _, m := range b.here {
		out = append(out, m)
	}
	return sorted(out)
}
