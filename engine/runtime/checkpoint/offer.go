package checkpoint

import (
	"fmt"
	"time"
)

// offer is a move that the pipeline makes only from a checkpoint. (Invariant 13)
type offer struct {
	since, within time.Duration
	checkpoint    *pending // nil until it is triggered; it may be recorded already
}

func (p *Protocol) acceptOffer(now time.Duration, e MoveOffered) {
	if p.offer == nil {
		p.offer = &offer{since: now, within: e.Within}
	}
}

// checkOffer abandons an offered move that takes too long.
func (p *Protocol) checkOffer(now time.Duration) []Decision {
	if p.offer == nil || now-p.offer.since < p.offer.within {
		return nil
	}
	return p.abandonOffer(fmt.Sprintf("no checkpoint was committed within %v", p.offer.within))
}

// abandonOffer lets the readers continue. The checkpoint of the move, if it is not aborted, becomes an ordinary one.
func (p *Protocol) abandonOffer(reason string) []Decision {
	if p.offer == nil {
		return nil
	}
	cp := p.offer.checkpoint
	p.offer = nil
	decisions := []Decision{Stay{reason}}
	if cp == nil {
		return decisions
	}
	cp.last = false
	p.final = ""
	if cp.step == allocating {
		return decisions
	}
	return append(decisions, Send{cp.barrier()})
}
