package node

import (
	"context"
	"errors"
	"fmt"
	"net/url"

	"seikan/appliance/api"
	"seikan/appliance/cluster"
	"seikan/db/state"
	"seikan/engine/manage/submit"
	"seikan/web/auth"
	"seikan/web/console"
)

// userChange makes a handler of a function that changes a user.
func userChange(do func(context.Context, state.Actor, api.UserRequest) error) func(context.Context, api.UserRequest) (api.Empty, error) {
	return noResponse(func(ctx context.Context, q api.UserRequest) error {
		by, _ := state.ActorOf(ctx)
		return wrongRequest(do(ctx, by, q))
	})
}

func (s *Server) addUser(ctx context.Context, by state.Actor, q api.UserRequest) error {
	return s.http.accounts.AddUser(ctx, by, q.Name, auth.Role(q.Role), q.Password)
}

func (s *Server) setRole(ctx context.Context, by state.Actor, q api.UserRequest) error {
	return s.http.accounts.SetRole(ctx, by, q.Name, auth.Role(q.Role))
}

func (s *Server) resetPassword(ctx context.Context, by state.Actor, q api.UserRequest) error {
	return s.http.accounts.ResetPassword(ctx, by, q.Name, q.Password)
}

func (s *Server) resetCredentials(ctx context.Context, by state.Actor, q api.UserRequest) error {
	return s.http.accounts.ResetCredentials(ctx, by, q.Name, q.Password)
}

func (s *Server) setGroups(ctx context.Context, by state.Actor, q api.UserRequest) error {
	if err := s.jobAPI.gate.admit(ctx, submit.GroupAddition("a user")); err != nil {
		return err
	}
	return s.http.accounts.SetGroups(ctx, by, q.Name, q.Groups)
}

func (s *Server) removeUser(ctx context.Context, by state.Actor, q api.UserRequest) error {
	return s.http.accounts.RemoveUser(ctx, by, q.Name)
}

// wrongRequest marks errors that tell the caller what to change.
func wrongRequest(err error) error {
	if _, ok := errors.AsType[*auth.Invalid](err); ok {
		return fmt.Errorf("%w: %w", api.ErrRequest, err)
	}
	return err
}

// inviteUser adds a user without a password and returns the link that sets it.
func (s *Server) inviteUser(ctx context.Context, q api.UserRequest) (api.InviteLink, error) {
	_, urls := s.http.reach()
	if len(urls) == 0 {
		return api.InviteLink{}, fmt.Errorf("%w: the web console is off, so there is no link with which %s could set a password: enter one", api.ErrRequest, q.Name)
	}
	by, _ := state.ActorOf(ctx)
	if err := s.http.accounts.AddInvited(ctx, by, q.Name, auth.Role(q.Role)); err != nil {
		return api.InviteLink{}, wrongRequest(err)
	}
	token, expires, err := s.http.accounts.Invite(ctx, q.Name)
	return api.InviteLink{URL: urls[0] + console.Path + "/setup?token=" + url.QueryEscape(token), Expires: expires}, err
}

// addClient adds a user for a client host, and returns the host's credential.
func (s *Server) addClient(ctx context.Context, q api.UserRequest) (api.Credential, error) {
	bundle, err := s.authority.Bundle(ctx)
	if errors.Is(err, cluster.ErrNoAuthority) {
		err = fmt.Errorf("%w: a credential needs the built-in authority: run seikan cluster authority enable, or use an API token with --at URL", api.ErrRequest)
	}
	if err != nil {
		return api.Credential{}, err
	}
	by, _ := state.ActorOf(ctx)
	token, secret, err := s.http.accounts.AddClient(ctx, by, q.Name, auth.Role(q.Role))
	if err != nil {
		return api.Credential{}, wrongRequest(err)
	}
	nodes := s.clusterAPI.about(ctx).Members
	return api.Credential{Cluster: s.Config.ClusterName, Nodes: nodes, Authority: string(bundle), Token: secret, Expires: token.Expires}, nil
}

func (s *Server) users(ctx context.Context) (api.Users, error) {
	list, err := s.jobs.Users(ctx)
	if err != nil {
		return api.Users{}, err
	}
	out := api.Users{Users: []api.User{}}
	for _, u := range list {
		shown := api.User{Name: u.Name, Role: u.Role, Created: u.Created, Groups: u.Groups, Provider: u.Provider}
		if !u.Used.IsZero() {
			shown.Used = &u.Used
		}
		out.Users = append(out.Users, shown)
	}
	path, err := s.SetupPath(ctx)
	if _, urls := s.http.reach(); err == nil && path != "" && len(urls) > 0 {
		out.Link = urls[0] + path
	}
	return out, err
}
