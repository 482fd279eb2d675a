package node

import (
	"context"
	"encoding/json"
	"fmt"

	"seikan/appliance/api"
	"seikan/db"
	"seikan/db/state"
)

// An accessRule says which clients of the admin API may call a method. Nodes, which have proved by key or address that they are
// members, may call every method. A client belongs to no group, and is an admin if it proves the cluster key.
type accessRule int

const (
	nodesOnly     accessRule = iota // no client, not even with the cluster key
	keyAlways                       // requires the cluster key
	keyIfGroups                     // requires the cluster key once groups are in use
	groupMembers                    // requires the cluster key if the job of the request has a group; see serveMembers
	serviceChecks                   // the handler's service looks at the caller
	rowsWithheld                    // open to all, but non-members get the answer without the values of rows
	anyClient                       // concerns neither jobs nor connections
)

// A method is a row of Server.methodTable.
type method struct {
	name   string
	rule   accessRule
	handle func(ctx context.Context, body json.RawMessage) (any, error)
	// checkMember is set if the rule is groupMembers.
	checkMember memberCheck[json.RawMessage]
}

// serve binds a method to its access rule and its handler.
func serve[Q, A any](m api.Method[Q, A], rule accessRule, handle func(context.Context, Q) (A, error)) method {
	return method{name: m.Name(), rule: rule, handle: func(ctx context.Context, body json.RawMessage) (any, error) {
		q, err := decodeRequest[Q](body)
		if err != nil {
			return nil, err
		}
		return handle(ctx, q)
	}}
}

// serveMembers is serve for the rule groupMembers.
func serveMembers[Q, A any](m api.Method[Q, A], check memberCheck[Q], handle func(context.Context, Q) (A, error)) method {
	out := serve(m, groupMembers, handle)
	out.checkMember = func(ctx context.Context, jobs *state.Jobs, body json.RawMessage) error {
		q, err := decodeRequest[Q](body)
		if err != nil {
			return err
		}
		return check(ctx, jobs, q)
	}
	return out
}

func decodeRequest[Q any](body json.RawMessage) (q Q, _ error) {
	if len(body) == 0 {
		return q, nil
	}
	if err := json.Unmarshal(body, &q); err != nil {
		return q, fmt.Errorf("%w: %w", api.ErrRequest, err)
	}
	return q, nil
}

// noRequest makes a handler of a function without a parameter.
func noRequest[A any](f func(context.Context) (A, error)) func(context.Context, api.Empty) (A, error) {
	return func(ctx context.Context, _ api.Empty) (A, error) { return f(ctx) }
}

// noResponse makes a handler of a function without a result.
func noResponse[Q any](f func(context.Context, Q) error) func(context.Context, Q) (api.Empty, error) {
	return func(ctx context.Context, q Q) (api.Empty, error) { return api.Empty{}, f(ctx, q) }
}

// answer handles a request of another node.
func (s *Server) answer(ctx context.Context, name string, body json.RawMessage) (any, error) {
	m, known := s.methods[name]
	if !known {
		return nil, s.unknownMethod(name)
	}
	return m.handle(ctx, body)
}

func (s *Server) unknownMethod(name string) error {
	return fmt.Errorf("%w: this node, version %s, does not support %q", api.ErrRequest, s.Version, name)
}

// answerClient handles a request of a client of the admin API, if the method's rule admits the client.
func (s *Server) answerClient(ctx context.Context, name string, body json.RawMessage) (any, error) {
	m, known := s.methods[name]
	if !known || m.rule == nodesOnly {
		return nil, s.unknownMethod(name)
	}
	if state.CallerOf(ctx).Admin {
		return m.handle(ctx, body)
	}
	if err := s.admitWithoutKey(ctx, m, body); err != nil {
		return nil, err
	}
	answer, err := m.handle(ctx, body)
	if err != nil || m.rule != rowsWithheld {
		return answer, err
	}
	var about api.JobRequest
	_ = json.Unmarshal(body, &about) // other requests are about no single job
	return s.withholderFor(ctx).answer(answer, about.ID), nil
}

// admitWithoutKey applies the rule of a method to a client without the cluster key.
func (s *Server) admitWithoutKey(ctx context.Context, m method, body json.RawMessage) error {
	switch m.rule {
	case anyClient, rowsWithheld, serviceChecks:
		return nil
	case groupMembers:
		return m.checkMember(db.StaleIfLeaderless(ctx, func() bool { return true }), s.jobs, body)
	case keyIfGroups:
		restricted, err := s.isRestricted(ctx)
		if restricted {
			return fmt.Errorf("%w, because the cluster has groups: run it on the host of a node as root or as the node's user", api.ErrKey)
		}
		return err
	default:
		return api.ErrKey
	}
}

// requiresKey reports whether a method requires the cluster key, whichever host calls it and whatever the request is.
func (s *Server) requiresKey(name string) bool { return s.methods[name].rule == keyAlways }
