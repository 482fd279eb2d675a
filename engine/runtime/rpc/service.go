package rpc

import (
	"context"
	"encoding/json"
	"fmt"

	"google.golang.org/grpc"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/metadata"

	"seikan/engine/foundation/advice"
)

const codecName = "seikan-json"

type codec struct{}

func (codec) Marshal(v any) ([]byte, error)      { return json.Marshal(v) }
func (codec) Unmarshal(data []byte, v any) error { return json.Unmarshal(data, v) }
func (codec) Name() string                       { return codecName }

func init() { encoding.RegisterCodec(codec{}) }

// Call selects the JSON codec; every client call needs it.
var Call = grpc.CallContentSubtype(codecName)

// Question is any other request to a node: a method's name, and its parameters as JSON.
type Question struct {
	Method string          `json:"method"`
	Body   json.RawMessage `json:"body,omitempty"`
}

// Reply answers a Question.
type Reply struct {
	Body json.RawMessage `json:"body,omitempty"`
}

// Stream is a typed view of a gRPC stream, of a client or a server.
type Stream[Send, Recv any] struct{ stream messages }

type messages interface {
	Context() context.Context
	SendMsg(m any) error
	RecvMsg(m any) error
}

// Send sends one message.
func (s Stream[Send, Recv]) Send(m *Send) error { return s.stream.SendMsg(m) }

// Recv waits for one message. The error is io.EOF when the other side has ended.
func (s Stream[Send, Recv]) Recv() (*Recv, error) {
	m := new(Recv)
	return m, s.stream.RecvMsg(m)
}

// Context ends with the stream.
func (s Stream[Send, Recv]) Context() context.Context { return s.stream.Context() }

// Handler serves the calls of other nodes.
type Handler interface {
	// Session serves a worker; only the master does.
	Session(s Stream[DesiredTasks, Report]) error
	// Renew renews a worker's lease; only the master does.
	Renew(ctx context.Context, r *Renewal) (*Grant, error)
	// Link serves a subtask on the node of its coordinator.
	Link(s Stream[CoordinatorMessage, SubtaskMessage]) error
	// Ask answers a Question.
	Ask(ctx context.Context, q *Question) (*Reply, error)
}

const serviceName = "seikan.Node"

var serviceDesc = grpc.ServiceDesc{
	ServiceName: serviceName,
	HandlerType: (*Handler)(nil),
	Methods:     []grpc.MethodDesc{{MethodName: "Ask", Handler: serveAsk}, {MethodName: "Renew", Handler: serveRenew}},
	Streams: []grpc.StreamDesc{
		sessionStream: {StreamName: "Session", ServerStreams: true, ClientStreams: true, Handler: serveSession},
		linkStream:    {StreamName: "Link", ServerStreams: true, ClientStreams: true, Handler: serveLink},
	},
}

// The indexes of the streams in serviceDesc.
const (
	sessionStream = iota
	linkStream
)

func serveAsk(h any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
	q := new(Question)
	if err := decode(q); err != nil {
		return nil, err
	}
	reply, err := h.(Handler).Ask(ctx, q)
	if parts := advice.Pack(err); parts != "" && len(parts) <= longestTrailer {
		_ = grpc.SetTrailer(ctx, metadata.Pairs(partsTrailer, string(parts))) // the text is sent in any case
	}
	return reply, err
}

func serveRenew(h any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
	r := new(Renewal)
	if err := decode(r); err != nil {
		return nil, err
	}
	return h.(Handler).Renew(ctx, r)
}

func serveSession(h any, s grpc.ServerStream) error {
	return h.(Handler).Session(Stream[DesiredTasks, Report]{s})
}

func serveLink(h any, s grpc.ServerStream) error {
	return h.(Handler).Link(Stream[CoordinatorMessage, SubtaskMessage]{s})
}

// Register adds a node's handler to a gRPC server.
func Register(s *grpc.Server, h Handler) { s.RegisterService(&serviceDesc, h) }

// OpenSession opens a worker's session with the master.
func OpenSession(ctx context.Context, conn grpc.ClientConnInterface) (Stream[Report, DesiredTasks], error) {
	s, err := conn.NewStream(ctx, &serviceDesc.Streams[sessionStream], "/"+serviceName+"/Session", Call)
	return Stream[Report, DesiredTasks]{s}, err
}

// Renew asks the master for a lease.
func Renew(ctx context.Context, conn grpc.ClientConnInterface, r Renewal) (grant Grant, err error) {
	err = conn.Invoke(ctx, "/"+serviceName+"/Renew", &r, &grant, Call)
	return grant, err
}

// OpenLink opens a subtask's link to the node of its coordinator.
func OpenLink(ctx context.Context, conn grpc.ClientConnInterface) (Stream[SubtaskMessage, CoordinatorMessage], error) {
	s, err := conn.NewStream(ctx, &serviceDesc.Streams[linkStream], "/"+serviceName+"/Link", Call)
	return Stream[SubtaskMessage, CoordinatorMessage]{s}, err
}

// Ask sends a question to a node and decodes the answer into reply, which may be nil.
func Ask(ctx context.Context, conn grpc.ClientConnInterface, method string, question, reply any) error {
	body, err := json.Marshal(question)
	if err != nil {
		return fmt.Errorf("ask %s: %w", method, err)
	}
	var r Reply
	var trailer metadata.MD
	if err := conn.Invoke(ctx, "/"+serviceName+"/Ask", &Question{Method: method, Body: body}, &r, Call, grpc.Trailer(&trailer)); err != nil {
		return withParts(plainError(err), trailer)
	}
	if reply == nil {
		return nil
	}
	if err := json.Unmarshal(r.Body, reply); err != nil {
		return fmt.Errorf("ask %s: answer: %w", method, err)
	}
	return nil
}
