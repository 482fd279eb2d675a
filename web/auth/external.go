package auth

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/singleflight"

	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/web/auth/sso"
)

// external is the part of Accounts for users of an OpenID Connect provider or an LDAP directory.
type external struct {
	config    sso.Config
	provider  *sso.Provider  // nil: OpenID Connect is off
	directory *sso.Directory // nil: LDAP is off
	sealer    func() (*job.Sealer, error)

	rechecks singleflight.Group // by user
	outages  sync.Map           // by user: the time of the last recheck, if that got no answer
}

// EnableSSO turns on the providers of a configuration. Call it before the first request.
func (a *Accounts) EnableSSO(c sso.Config, sealer func() (*job.Sealer, error)) {
	x := &a.external
	x.config = c
	x.sealer = sealer
	if c.OIDC.Issuer != "" {
		x.provider = sso.NewProvider(c.OIDC, a.Clock)
	}
	if c.LDAP.URL != "" {
		x.directory = sso.NewDirectory(c.LDAP)
	}
}

// SignOnLink returns the address at which a sign-in with OpenID Connect begins, and the provider's name. The address is "" if
// there is no provider.
func (a *Accounts) SignOnLink() (address, label string) {
	if a.external.provider == nil {
		return "", ""
	}
	return a.external.config.OIDC.PublicURL + sso.StartPath, a.external.config.OIDC.Label
}

// HasDirectory reports whether passwords of other than local users are checked with LDAP.
func (a *Accounts) HasDirectory() bool { return a.external.directory != nil }

// Refusal is why an external user cannot sign in.
type Refusal struct {
	Code string // for the console and the audit log
	Text string
}

// Error returns the text.
func (r *Refusal) Error() string { return r.Text }

// The refusals.
var (
	ErrNoGroup      = &Refusal{"no_group", "None of your groups has access to this cluster. Ask an admin to add you to one."}
	ErrNameTaken    = &Refusal{"name_taken", "Another account on this cluster has your username. Ask an admin to remove that account."}
	ErrUnusableName = &Refusal{"unusable_name", "Your account has no username that this cluster accepts. Ask an admin to check the node's log."}
	ErrDenied       = &Refusal{"denied", "The sign-in was canceled or denied at the identity provider."}
	ErrStaleFlow    = &Refusal{"stale", "The sign-in has expired, or began in another browser. Try again."}
	ErrUntrusted    = &Refusal{"untrusted", "The identity provider's response could not be verified. Try again, or ask an admin to check the node's log."}
	ErrGroupOverage = &Refusal{"group_overage", "You are in too many groups for the identity provider to list them. " +
		"Ask an admin to send only the groups that are assigned to this application."}
	// ErrProviderDown is also the error of a session or token whose user is due for a recheck that gets no answer.
	ErrProviderDown = &Refusal{"provider_down", "The identity provider is unavailable, so your access cannot be confirmed. Try again later."}
)

// issuerOf returns the issuer that is stored with the identities of a kind of provider; "" if that kind is off. All directories
// have the same, because the IDs of entries are unique and the URL may change.
func (x *external) issuerOf(kind string) string {
	if kind == sso.KindOIDC {
		return x.config.OIDC.Issuer
	}
	if x.directory == nil {
		return ""
	}
	return sso.KindLDAP
}

// roleOf returns the highest role that one of the groups has; "" if there is none. LDAP ignores case in names.
func roleOf(roles map[string][]string, kind string, groups []string) Role {
	for _, role := range slices.Backward(Roles) {
		for _, mapped := range roles[string(role)] {
			matches := func(group string) bool {
				return group == mapped || (kind == sso.KindLDAP && strings.EqualFold(group, mapped))
			}
			if slices.ContainsFunc(groups, matches) {
				return role
			}
		}
	}
	return ""
}

func (x *external) seal(refresh string) (string, error) {
	if refresh == "" {
		return "", nil
	}
	sealer, err := x.sealer()
	if err != nil {
		return "", err
	}
	return sealer.SealText(state.SealedSignOn, refresh), nil
}

// admit begins a session for somebody whom a provider has authenticated.
func (a *Accounts) admit(r *http.Request, kind string, who sso.Identity) (*Login, string, error) {
	ctx, x := r.Context(), &a.external
	known, err := a.Jobs.IdentityOf(ctx, x.issuerOf(kind), who.Subject)
	isNew := errors.Is(err, state.ErrNotFound)
	if isNew {
		known = state.Identity{User: externalName(who.Name), Issuer: x.issuerOf(kind), Subject: who.Subject}
	} else if err != nil {
		return nil, "", err
	}
	refuse := func(why *Refusal) error {
		a.Log.Info("sign-in refused", "reason", why.Code, "provider", kind, "name", who.Name, "groups", who.Groups)
		return a.refused(r, kind, known.User, why)
	}
	role := roleOf(x.config.Roles, kind, who.Groups)
	if role == "" {
		if !isNew {
			if err := a.withoutRole(ctx, known, who); err != nil && !errors.Is(err, state.ErrConflict) {
				return nil, "", err
			}
		}
		if who.Overage {
			a.warnOfOverage(who.Name)
			return nil, "", refuse(ErrGroupOverage)
		}
		return nil, "", refuse(ErrNoGroup)
	}
	if known.User == "" {
		return nil, "", refuse(ErrUnusableName)
	}
	confirmation := state.Confirmation{Role: string(role), Groups: who.Groups, At: a.Clock()}
	if confirmation.Refresh, err = x.seal(who.Refresh); err != nil {
		return nil, "", err
	}
	name, err := a.Jobs.AdmitIdentity(ctx, visitor(r), kind, known, confirmation)
	if errors.Is(err, state.ErrExists) {
		return nil, "", refuse(ErrNameTaken)
	}
	if err != nil {
		return nil, "", err
	}
	u, err := a.Jobs.User(ctx, name)
	if err != nil {
		return nil, "", err
	}
	return a.open(r, u)
}

// withoutRole ends the access of a user to whom the provider's answer gives no role. Only a list of groups is final.
func (a *Accounts) withoutRole(ctx context.Context, id state.Identity, who sso.Identity) error {
	if who.Unlisted {
		return a.Jobs.SuspendIdentity(ctx, id)
	}
	return a.Jobs.RevokeIdentity(ctx, id, ErrNoGroup.Code)
}

func (a *Accounts) warnOfOverage(user string) {
	a.Log.Warn("group overage: the user is in more groups than the identity provider puts into a token", "user", user, "remedy",
		"in Entra ID, limit the claim to the groups assigned to the application, or assign app roles and set sso.oidc.groups-claim to roles")
}

// refused counts a refusal for the audit log, and returns it.
func (a *Accounts) refused(r *http.Request, kind, user string, why *Refusal) error {
	by := visitor(r)
	a.count(failure{user: user, address: by.Address, client: by.Client, provider: kind, reason: why.Code})
	return why
}

// providerFailed logs the error of a provider, which the user must not see, and returns the refusal for it.
func (a *Accounts) providerFailed(r *http.Request, kind string, err error) error {
	a.Log.Warn("single sign-on failed; seikan doctor tests the setup", "provider", kind, "error", err)
	if errors.Is(err, sso.ErrInvalid) {
		return a.refused(r, kind, "", ErrUntrusted)
	}
	if errors.Is(err, sso.ErrSignInAgain) {
		return a.refused(r, kind, "", ErrDenied)
	}
	return a.refused(r, kind, "", ErrProviderDown)
}

// inDirectory reports whether the directory checks the password for a name. That of a local user is never sent there.
func (a *Accounts) inDirectory(ctx context.Context, name string) (bool, error) {
	stored, err := StoredName(name)
	if a.external.directory == nil || err != nil {
		return false, nil
	}
	u, err := a.Jobs.User(ctx, stored)
	if errors.Is(err, state.ErrNotFound) {
		return true, nil
	}
	return u.Provider != "", err
}

// signInByDirectory is SignIn for LDAP, with the same limits on attempts.
func (a *Accounts) signInByDirectory(r *http.Request, name, password string) (*Login, string, error) {
	ctx, by := r.Context(), visitor(r)
	name, err := StoredName(name)
	if err != nil {
		return nil, "", err
	}
	known, err := a.Jobs.SignedInFrom(ctx, name, by.Address)
	if err != nil {
		return nil, "", err
	}
	withoutDomain, _ := sso.SplitLogin(name) // all spellings of a name share its attempts
	try, wait := a.attempts.take(a.Clock(), withoutDomain, by.Address, known)
	if try == nil {
		return nil, "", &WrongPassword{Pause: wait}
	}
	// A client that disconnects must not turn a wrong password into an outage, which costs no attempt.
	who, err := a.external.directory.SignIn(context.WithoutCancel(ctx), name, password)
	if errors.Is(err, sso.ErrWrongPassword) {
		u, _ := a.Jobs.User(ctx, name) // without a user, the event has no name
		a.failed(u.Name, by)
		return nil, "", &WrongPassword{Left: try.left}
	}
	if err != nil {
		try.undo()
		return nil, "", a.providerFailed(r, sso.KindLDAP, err)
	}
	try.right()
	return a.admit(r, sso.KindLDAP, who)
}
