package node

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/mux"
	"seikan/db/query"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
	"seikan/web"
	consoleapi "seikan/web/api"
	"seikan/web/forward"
)

// The paths of forwarded calls that are only a part of a client's request.
const (
	queryPath   = "/-/query"
	editionPath = "/-/edition"
	selectPath  = "/-/select"
)

// serveForwarded answers the calls that nodes without a replica forward, until ctx ends. Only nodes can connect.
func (s *Server) serveForwarded(ctx context.Context) {
	complete := func() bool {
		k := s.record.keeper.Load()
		return k != nil && k.Complete()
	}
	server := web.NewServer(forward.Accept(http.HandlerFunc(s.answerForwarded), s.Raft.HasReplica, complete), s.Log)
	listener := s.network.Port.Listener(mux.Forward)
	s.serving.Go(func() {
		if err := web.Serve(ctx, server, listener, time.Second); err != nil {
			s.Log.Warn("this node no longer answers forwarded calls", "error", err)
		}
	})
}

func (s *Server) answerForwarded(w http.ResponseWriter, r *http.Request) {
	var answer func(context.Context, []byte, io.Writer) error
	switch r.URL.Path {
	case queryPath:
		answer = s.sql.Answer
	case editionPath:
		answer = s.answerEdition
	case selectPath:
		answer = s.answerSelect
	default:
		s.http.restHandlers.forwarded.Load().ServeHTTP(w, r)
		return
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, api.MaxMessage))
	if err == nil {
		err = answer(r.Context(), body, w)
	}
	if err != nil {
		s.Log.Debug("a forwarded call failed", "path", r.URL.Path, "error", err)
		panic(http.ErrAbortHandler) // the other node must see that the response is incomplete
	}
}

// queryHolder is a query.Config.Remote.
func (s *Server) queryHolder(ctx context.Context, request []byte) (io.ReadCloser, error) {
	if !s.http.forward.Needed() {
		return nil, query.ErrLocal
	}
	return s.http.forward.Ask(ctx, queryPath, request)
}

// queryForCommand answers api.MethodQuery.
func (s *Server) queryForCommand(ctx context.Context, request []byte) ([]byte, error) {
	result, err := s.queryHolder(ctx, request)
	if errors.Is(err, query.ErrLocal) {
		var out bytes.Buffer
		err := s.sql.Answer(ctx, request, &out)
		return out.Bytes(), err
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = result.Close() }() // it is only read
	return io.ReadAll(result)
}

// checkEdition is a consoleapi.Config.CheckEdition.
func (s *httpServer) checkEdition(ctx context.Context, e consoleapi.Edition) error {
	request, err := json.Marshal(e)
	if err != nil {
		return err
	}
	answer, err := s.forward.Ask(ctx, editionPath, request)
	if err != nil {
		return web.ForwardingProblem(err)
	}
	defer func() { _ = answer.Close() }() // it is only read
	var problem *consoleapi.Problem
	if err := json.NewDecoder(answer).Decode(&problem); err != nil || problem == nil {
		return err
	}
	return problem
}

func (s *Server) answerEdition(ctx context.Context, request []byte, out io.Writer) error {
	var e consoleapi.Edition
	if err := json.Unmarshal(request, &e); err != nil {
		return err
	}
	var problem *consoleapi.Problem
	if err := s.http.restHandlers.console.Load().CheckEdition(ctx, e); err != nil && !errors.As(err, &problem) {
		return err
	}
	return json.NewEncoder(out).Encode(problem)
}

// selectJobs is savedjob.Service.Select. It asks a node that keeps the list of jobs, if this one does not.
func (s *Server) selectJobs(ctx context.Context, f savedjob.Filter) (names []string, _ error) {
	if err := f.Check(); err != nil {
		return nil, err
	}
	if !s.http.forward.Needed() {
		return s.http.restHandlers.console.Load().SelectSaved(ctx, f)
	}
	request, err := json.Marshal(f)
	if err != nil {
		return nil, err
	}
	answer, err := s.http.forward.Ask(ctx, selectPath, request)
	if err == nil {
		defer func() { _ = answer.Close() }() // it is only read
		err = json.NewDecoder(answer).Decode(&names)
	}
	if err != nil {
		return nil, submit.Conflict("no node that keeps the list of jobs has applied the filter, which requires release 0.6.0: %v", err)
	}
	return names, nil
}

func (s *Server) answerSelect(ctx context.Context, request []byte, out io.Writer) error {
	var f savedjob.Filter
	if err := json.Unmarshal(request, &f); err != nil {
		return err
	}
	names, err := s.http.restHandlers.console.Load().SelectSaved(ctx, f)
	if err != nil {
		return err
	}
	return json.NewEncoder(out).Encode(names)
}
