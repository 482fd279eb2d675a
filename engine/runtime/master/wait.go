package master

import (
	"strings"

	"seikan/engine/foundation/advice"
)

// WaitKind says what a job waits for. The values pass between nodes.
type WaitKind string

// The kinds of waits. A Wait without a kind has only its Detail.
const (
	ForNode       WaitKind = "node"       // such as the one that has the job's files
	ForCapacity   WaitKind = "capacity"   // of any worker
	ForTurn       WaitKind = "turn"       // in the start queue
	ForConnection WaitKind = "connection" // that has as many batch runs as it allows
	Retrying      WaitKind = "retrying"   // after an error; see Cluster.Outlasts
)

// Wait is why a job waits. The zero Wait means that the job does not.
type Wait struct {
	Kind       WaitKind `json:"kind,omitempty"`
	Node       string   `json:"node,omitempty"`       // the address, for ForNode
	Connection string   `json:"connection,omitempty"` // the name, for ForConnection
	Detail     string   `json:"detail,omitempty"`
	Suffix     string   `json:"suffix,omitempty"` // follows Detail, with its own punctuation
	// Full indicates that a job is Retrying its plan because a server has no connection free.
	Full bool `json:"full,omitempty"`
	// NodeBound is PipelineSummary.NodeBound of the pipeline that finds no node.
	NodeBound string `json:"node_bound,omitempty"`
}

func waitForNode(addr, why string) Wait { return Wait{Kind: ForNode, Node: addr, Detail: why} }

// IsZero reports whether the job does not wait.
func (w Wait) IsZero() bool { return w == Wait{} }

// String returns the text of Message, which is empty for the zero Wait.
func (w Wait) String() string { return w.Message().Error() }

// Message returns the reason for people.
func (w Wait) Message() *advice.Message { return w.messageWith("") }

// messageWith is Message for a Detail that has parts.
func (w Wait) messageWith(parts advice.Packed) *advice.Message {
	detail := parts.In(w.Detail)
	if w.NodeBound != "" {
		detail = advice.New("%s (all tasks of this pipeline run on one node: %s)", detail, ofVertex(w.NodeBound, ": "))
	}
	if w.Suffix != "" {
		detail = advice.New("%s%s", detail, w.Suffix)
	}
	switch w.Kind {
	case ForNode:
		return advice.New("waiting for node %s: %s", advice.Plain(w.Node), detail)
	case ForCapacity:
		return advice.New("no worker has enough capacity: %s", detail)
	case ForConnection:
		return advice.New("waiting for other runs that use connection %s (%s)", advice.Plain(w.Connection), advice.Plain(w.Detail))
	case Retrying:
		return advice.New("retrying until this error is resolved: %s", detail)
	}
	return detail
}

// ofVertex decodes a field that may begin with the name of a vertex and a separator. Release 0.3.0 stores PipelineSummary.NodeBound
// and sends TaskReport.Activity in this form.
func ofVertex(field, separator string) *advice.Message {
	name, rest, found := strings.Cut(field, separator)
	isVertex := strings.Contains(name, "]-") || strings.HasPrefix(name, "Dirty-")
	if !found || !isVertex {
		return advice.Text(field)
	}
	return advice.New("%s"+separator+"%s", advice.Vertex(name), advice.Text(rest))
}
