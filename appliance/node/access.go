package node

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"seikan/appliance/api"
	"seikan/db/state"
	"seikan/engine/foundation/clock"
	consoleapi "seikan/web/api"
	"seikan/web/auth"
	"seikan/web/console"
)

// openAccounts returns the users of the cluster.
func (s *httpServer) openAccounts() *auth.Accounts {
	accounts := auth.NewAccounts(s.jobs, s.Guard.Key, s.Disk.ClusterID, s.Log)
	accounts.Keys = s.Guard.Keys
	return accounts
}

// site describes the cluster and how to open the console.
func (s *httpServer) site() consoleapi.Access {
	out := consoleapi.Access{Cluster: s.Config.ClusterName, Version: s.Version, AllowedFolders: s.Config.AllowedFolders}
	out.Remote, out.Addresses = s.reach()
	out.OwnCertificate = s.https.selfSigned()
	return out
}

// login returns who sends a request: whoever proves the cluster key is an admin.
func (s *httpServer) login(r *http.Request) (*auth.Login, error) {
	if r.Header.Get(api.ProofHeader) != "" && s.proven(r) {
		return &auth.Login{Name: r.Header.Get(api.UserHeader), Role: auth.Admin, Client: "cli"}, nil
	}
	return s.accounts.Login(r)
}

// adminAPI returns the handler of the command line's requests. Changing users always requires the cluster key.
func (s *httpServer) adminAPI() http.Handler {
	answer := http.HandlerFunc(s.handleAdmin)
	open := s.callers().Wrap(answer)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		by, proven := auth.ActorOf(r, nil), s.proven(r)
		by.Client = "cli"
		if proven {
			by.Name = r.Header.Get(api.UserHeader)
		}
		ctx := state.WithCaller(r.Context(), state.Caller{Admin: proven})
		r = r.WithContext(state.WithActor(ctx, by))
		switch {
		case proven:
			answer.ServeHTTP(w, r)
		case s.Config.HTTP.RequireLogin || s.requiresKey(strings.TrimPrefix(r.URL.Path, api.Path)):
			sendError(w, fmt.Errorf("%w: run it on the host of a node as root or as the node's user, or put the key of the nodes into this host's configuration directory", api.ErrKey))
		default:
			open.ServeHTTP(w, r)
		}
	})
}

// SetupPath returns the path, below the HTTP port's address, of a one-time link that creates the first admin. It is valid for
// 30 minutes on every node. It is "" if there is an admin.
func (s *Server) SetupPath(ctx context.Context) (string, error) {
	token, err := s.http.accounts.SetupToken(ctx)
	if err != nil || token == "" {
		return "", err
	}
	return console.Path + "/setup?token=" + url.QueryEscape(token), nil
}

// offerSetup shows a one-time link when the node is ready, if there is no admin. During an upgrade it waits until the store has
// users.
func (s *Server) offerSetup(ctx context.Context, show func(url string)) {
	for ; ctx.Err() == nil; _ = clock.Sleep(ctx, time.Second) {
		if !s.Ready(ctx) || len(s.Guard.Key()) == 0 {
			continue
		}
		path, err := s.SetupPath(ctx)
		if err != nil {
			continue // there is no master for a moment, or its version has no users yet
		}
		switch {
		case path == "" || s.HTTPAddr == "":
		case show != nil:
			show(s.http.address() + path)
		default:
			s.Log.Info("nobody can sign in to the web console yet; seikan user prints a link that creates an admin")
		}
		return
	}
}
