package node

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"seikan/appliance/api"
	"seikan/db"
	"seikan/db/state"
	"seikan/web"
	"seikan/web/auth"
)

// This file serves the commands of callers with an API token: on the HTTP port, and on the node port for hosts with a credential.

type named interface{ Name() string }

// tokenMethods has the methods that a token may call, by the lowest role. The roles are those of the console's routes.
var tokenMethods = map[auth.Role][]named{
	auth.Viewer: {
		api.MethodAbout, api.MethodWarnings, api.MethodJob, api.MethodJobs, api.MethodJobsTables, api.MethodJobsFailing, api.MethodJobProgress,
		api.MethodJobPipelines, api.MethodJobCheckpoints, api.MethodJobRuns, api.MethodJobEvents, api.MethodJobTables, api.MethodJobReport,
		api.MethodJobSchema, api.MethodJobCutover, api.MethodSavedList, api.MethodSavedShow, api.MethodSavedTriggers, api.MethodCleanupList,
		api.MethodSavedSelect,
	},
	auth.Operator: {
		api.MethodJobSubmit, api.MethodJobRestore, api.MethodJobStart, api.MethodSetDesired, api.MethodJobSchemaDecide,
		api.MethodJobCutoverRequest, api.MethodJobResync, api.MethodJobLogs, api.MethodRejected, api.MethodJobForget, api.MethodSavedSave,
		api.MethodSavedAct, api.MethodSavedActLabel, api.MethodSavedActMany, api.MethodSavedBackfill, api.MethodSavedDelete,
		api.MethodSavedHoldings, api.MethodSavedRemove, api.MethodCleanupDismiss, api.MethodJobInterrupted,
	},
	auth.Admin: {
		api.MethodJobMove, api.MethodClusterStatus, api.MethodNodes, api.MethodNodeDrain, api.MethodNodeTags, api.MethodClusterTransfer,
		api.MethodClusterRemove, api.MethodClusterRemoved, api.MethodClusterRetire,
	},
}

// admitToken returns why the holder of a token may not call a method. user is nil if the token is not valid.
func admitToken(user *auth.Login, method string) error {
	if user == nil {
		return fmt.Errorf("%w: it is wrong, revoked or expired; create one in the web console, or a credential with seikan user add --credential", api.ErrToken)
	}
	for role, methods := range tokenMethods {
		if !slices.ContainsFunc(methods, func(m named) bool { return m.Name() == method }) {
			continue
		}
		if !user.Role.Includes(role) {
			return fmt.Errorf("%w: the command requires the %s role, and the token has the %s role", api.ErrToken, role, user.Role)
		}
		return nil
	}
	return fmt.Errorf("%w: this command takes none; run it on the host of a node, without a token", api.ErrToken)
}

type tokenRoleKey struct{}

// withholderFor returns the withholder for a client that is no admin.
func (s *Server) withholderFor(ctx context.Context) withholder {
	role, hasToken := ctx.Value(tokenRoleKey{}).(auth.Role)
	if hasToken && !role.Includes(auth.Operator) {
		return withholder{hidden: func(string) bool { return true }, whole: true}
	}
	return withholder{hidden: s.jobs.HiddenRuns(ctx), whole: hasToken}
}

// handleWithToken is the handler of web.CommandsPath. Neither a session nor the caller's address counts as a login.
func (s *httpServer) handleWithToken(w http.ResponseWriter, r *http.Request) {
	w.Header().Set(api.AnsweredHeader, "1")
	method := strings.TrimPrefix(r.URL.Path, web.CommandsPath)
	r = r.Clone(r.Context())
	r.Header.Del("Cookie")
	// This node's copy may not have a revocation yet.
	atLeader := db.StaleIfLeaderless(db.Weak(r.Context()), func() bool { return true })
	user, err := s.accounts.Login(r.WithContext(atLeader))
	if err != nil {
		sendError(w, fmt.Errorf("%w: the token cannot be checked: %w", api.ErrNotReady, err))
		return
	}
	if err := admitToken(user, method); err != nil {
		sendError(w, err)
		return
	}
	ctx := state.WithActor(state.WithCaller(r.Context(), user.Caller()), auth.ActorOf(r, user))
	ctx = context.WithValue(ctx, tokenRoleKey{}, user.Role)
	r.URL.Path = api.Path + method
	s.handleAdmin(w, r.WithContext(ctx))
}
