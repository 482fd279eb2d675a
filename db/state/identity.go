package state

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/db"
)

// externalPassword, followed by the kind of provider, is stored in place of the hash of an external user's password.
const externalPassword = "external:"

// localAdmin is the condition for an admin who can sign in while every provider is down.
const localAdmin = "role = '" + AdminRole + "' AND password NOT LIKE '" + externalPassword + "%'"

// providerOf returns the kind of provider of the user with a stored password; "" for a local user.
func providerOf(password string) string {
	if provider, external := strings.CutPrefix(password, externalPassword); external {
		return provider
	}
	return ""
}

// ErrExternal is an ErrConflict: only the provider can make this change.
var ErrExternal error = refused{ErrConflict, "this user signs in with single sign-on: change the password, role and groups at the provider"}

// Identity ties a user to an account of an OpenID Connect provider or an LDAP directory.
type Identity struct {
	User            string
	Issuer, Subject string
	Refresh         string    // the sealed refresh token; "" if there is none
	Checked         time.Time // when the provider last confirmed the user; zero: the user has to sign in again
	Leased          time.Time // until when one node may use Refresh
	Version         int64     // grows with each change
}

// Confirmation is what a provider has said about a user who has access.
type Confirmation struct {
	Role    string
	Groups  []string
	Refresh string // sealed; "" keeps the stored one
	At      time.Time
}

const identityColumns = "user_name, issuer, subject, refresh, checked_ms, leased_ms, version FROM identity"

func scanIdentity(r *row) Identity {
	return Identity{User: r.text(), Issuer: r.text(), Subject: r.text(), Refresh: r.text(), Checked: r.time(), Leased: r.time(), Version: r.number()}
}

// UserIdentity returns the identity of a user, or ErrNotFound.
func (j *Jobs) UserIdentity(ctx context.Context, user string) (Identity, error) {
	return j.identityWhere(ctx, "user_name = ?", user)
}

// IdentityOf returns the identity with a subject of an issuer, or ErrNotFound.
func (j *Jobs) IdentityOf(ctx context.Context, issuer, subject string) (Identity, error) {
	return j.identityWhere(ctx, "issuer = ? AND subject = ?", issuer, subject)
}

func (j *Jobs) identityWhere(ctx context.Context, condition string, args ...any) (Identity, error) {
	rows, err := j.query(ctx, "SELECT "+identityColumns+" WHERE "+condition, args...)
	if err != nil {
		return Identity{}, err
	}
	if len(rows) == 0 {
		return Identity{}, fmt.Errorf("identity: %w", ErrNotFound)
	}
	return scanIdentity(rows[0]), nil
}

// IdentitiesCheckedBefore returns the identities that have a session or a token and were last confirmed before a time, oldest first.
func (j *Jobs) IdentitiesCheckedBefore(ctx context.Context, before time.Time) ([]Identity, error) {
	now := j.now()
	return list(ctx, j, scanIdentity, "SELECT "+identityColumns+` i WHERE checked_ms < ? AND (
		EXISTS (SELECT 1 FROM session s WHERE s.user_name = i.user_name AND s.used_ms >= ?) OR
		EXISTS (SELECT 1 FROM token t WHERE t.user_name = i.user_name AND (t.expires_ms IS NULL OR t.expires_ms > ?)))
		ORDER BY checked_ms`, before.UnixMilli(), now.Add(-SessionIdle).UnixMilli(), now.UnixMilli())
}

// AdmitIdentity records a sign-in at a provider, and returns the name of the identity's user. A new identity gets a new user, named
// id.User; if that name is taken, the error is ErrExists. A known identity keeps its user, whatever id.User is.
func (j *Jobs) AdmitIdentity(ctx context.Context, by Actor, provider string, id Identity, c Confirmation) (string, error) {
	return once(ctx, j, "sign in", j.newOp(), func() (decision[string], error) {
		known, err := j.IdentityOf(ctx, id.Issuer, id.Subject)
		if errors.Is(err, ErrNotFound) {
			statements, err := j.addIdentity(ctx, by, provider, id, c)
			return decision[string]{statements, id.User}, err
		}
		if err != nil {
			return decision[string]{}, err
		}
		statements, err := j.confirm(ctx, by, known.User, c)
		return decision[string]{append(known.unchanged(), statements...), known.User}, err
	})
}

func (j *Jobs) addIdentity(ctx context.Context, by Actor, provider string, id Identity, c Confirmation) ([]db.Statement, error) {
	// One query reads both, because a concurrent sign-in of the same identity adds the two rows together.
	const taken = `EXISTS (SELECT 1 FROM user WHERE name = ?) AND NOT EXISTS (SELECT 1 FROM identity WHERE issuer = ? AND subject = ?)`
	rows, err := j.query(ctx, "SELECT "+taken, id.User, id.Issuer, id.Subject)
	if err != nil {
		return nil, err
	}
	if rows[0].number() == 1 {
		return nil, refused{ErrExists, "there is a user of this name already"}
	}
	out := db.Guard("NOT EXISTS (SELECT 1 FROM user WHERE name = ?) AND NOT EXISTS (SELECT 1 FROM identity WHERE issuer = ? AND subject = ?)",
		id.User, id.Issuer, id.Subject)
	out = append(out,
		db.S("INSERT INTO user(name, role, password, created_ms, version) VALUES (?, ?, ?, ?, 1)",
			id.User, c.Role, externalPassword+provider, j.now().UnixMilli()),
		db.S("INSERT INTO identity(user_name, issuer, subject, refresh, checked_ms, version) VALUES (?, ?, ?, ?, ?, 1)",
			id.User, id.Issuer, id.Subject, c.Refresh, c.At.UnixMilli()),
		j.audit(UserCreated, "", AuditDetail{Actor: by, User: id.User, Role: c.Role, Provider: provider}))
	return append(out, j.replaceGroups(by, id.User, distinct(c.Groups))...), nil
}

func distinct(groups []string) []string { return slices.Compact(slices.Sorted(slices.Values(groups))) }

// confirm returns the statements that apply a confirmation to an existing user.
func (j *Jobs) confirm(ctx context.Context, by Actor, name string, c Confirmation) ([]db.Statement, error) {
	u, err := j.User(ctx, name)
	if err != nil {
		return nil, err
	}
	out := []db.Statement{db.S(`UPDATE identity SET refresh = COALESCE(NULLIF(?, ''), refresh), checked_ms = ?, leased_ms = NULL,
		version = version + 1 WHERE user_name = ?`, c.Refresh, c.At.UnixMilli(), name)}
	if u.Role != c.Role {
		out = append(out, db.S("UPDATE user SET role = ?, version = version + 1 WHERE name = ?", c.Role, name),
			j.audit(RoleChanged, "", AuditDetail{Actor: by, User: name, Role: c.Role, Provider: u.Provider}))
	}
	if groups := distinct(c.Groups); !slices.Equal(u.Groups, groups) {
		out = append(out, j.replaceGroups(by, name, groups)...)
	}
	return out, nil
}

// unchanged is the guard of a write that depends on the identity as it was read.
func (id Identity) unchanged() []db.Statement {
	return db.Guard("EXISTS (SELECT 1 FROM identity WHERE user_name = ? AND issuer = ? AND subject = ? AND version = ?)",
		id.User, id.Issuer, id.Subject, id.Version)
}

// changeIdentity writes what decide returns, or returns ErrConflict if the identity has changed since it was read. An answer of the
// provider thus never replaces a later one.
func (j *Jobs) changeIdentity(ctx context.Context, id Identity, decide func() ([]db.Statement, error)) error {
	return j.do(ctx, "record the access of "+id.User, func() ([]db.Statement, error) {
		now, err := j.IdentityOf(ctx, id.Issuer, id.Subject)
		if err != nil {
			return nil, err
		}
		if now.Version != id.Version || now.User != id.User {
			return nil, refused{ErrConflict, "the user was checked meanwhile"}
		}
		statements, err := decide()
		return append(id.unchanged(), statements...), err
	})
}

// LeaseIdentity gives the caller the right to use the refresh token until a time, and returns the changed identity. Like the
// following methods, it returns ErrConflict if the identity has changed since it was read.
func (j *Jobs) LeaseIdentity(ctx context.Context, id Identity, until time.Time) (Identity, error) {
	err := j.changeIdentity(ctx, id, func() ([]db.Statement, error) {
		return []db.Statement{db.S("UPDATE identity SET leased_ms = ?, version = version + 1 WHERE user_name = ?", until.UnixMilli(), id.User)}, nil
	})
	id.Leased = until
	id.Version++
	return id, err
}

// ReleaseIdentity ends a lease without a confirmation. refresh is the new sealed refresh token; "" keeps the stored one.
func (j *Jobs) ReleaseIdentity(ctx context.Context, id Identity, refresh string) error {
	const release = "UPDATE identity SET refresh = COALESCE(NULLIF(?, ''), refresh), leased_ms = NULL, version = version + 1 WHERE user_name = ?"
	return j.changeIdentity(ctx, id, func() ([]db.Statement, error) { return []db.Statement{db.S(release, refresh, id.User)}, nil })
}

// ConfirmIdentity records that a user still has access, with the present role and groups.
func (j *Jobs) ConfirmIdentity(ctx context.Context, id Identity, c Confirmation) error {
	return j.changeIdentity(ctx, id, func() ([]db.Statement, error) { return j.confirm(ctx, Actor{}, id.User, c) })
}

// SuspendIdentity ends the sessions of a user, whose tokens work again after the next sign-in.
func (j *Jobs) SuspendIdentity(ctx context.Context, id Identity) error {
	return j.changeIdentity(ctx, id, func() ([]db.Statement, error) {
		return append(id.signOut(), j.audit(UserSuspended, "", AuditDetail{User: id.User})), nil
	})
}

// RevokeIdentity ends the sessions and deletes the tokens and groups of a user who has lost access. The user keeps the name.
func (j *Jobs) RevokeIdentity(ctx context.Context, id Identity, reason string) error {
	return j.changeIdentity(ctx, id, func() ([]db.Statement, error) {
		return append(id.signOut(),
			db.S("DELETE FROM token WHERE user_name = ?", id.User),
			db.S("DELETE FROM user_group WHERE user_name = ?", id.User),
			j.audit(UserRevoked, "", AuditDetail{User: id.User, Reason: reason})), nil
	})
}

func (id Identity) signOut() []db.Statement {
	return []db.Statement{
		db.S("UPDATE identity SET refresh = '', checked_ms = NULL, leased_ms = NULL, version = version + 1 WHERE user_name = ?", id.User),
		db.S("DELETE FROM session WHERE user_name = ?", id.User),
	}
}

// UnconfirmedUsers returns the names of the external users who have to sign in again.
func (j *Jobs) UnconfirmedUsers(ctx context.Context) ([]string, error) {
	return list(ctx, j, (*row).text, "SELECT user_name FROM identity WHERE checked_ms IS NULL ORDER BY user_name")
}
