package rpc

import "time"

// Renewal asks the master for a lease.
type Renewal struct {
	Node        string `json:"node"`
	Incarnation string `json:"incarnation"`
}

// Grant answers a Renewal. The lease counts from when the Renewal was sent.
type Grant struct {
	Epoch int64 `json:"epoch"`
	Lease int64 `json:"lease_ms"`
}

// AnswerWithin is how long a lease lets tasks run without an answer to a Report. A worker whose session hangs does not learn that
// a task must stop, so this is less than the time after which the master abandons such a task.
func AnswerWithin(lease time.Duration) time.Duration { return max(45*time.Second, lease*3/2) }
