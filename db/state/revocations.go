package state

import (
	"context"
	"maps"
	"slices"

	"seikan/db"
)

// Access is all that admits a user, a client or a node, apart from sessions and the cluster key.
type Access struct {
	Users  []User
	Tokens []Token
	Trust  Trust
}

// Access returns who is admitted. It leaves out the tokens that have expired.
func (j *Jobs) Access(ctx context.Context) (a Access, err error) {
	if a.Users, err = j.Users(ctx); err != nil {
		return a, err
	}
	if a.Tokens, err = j.Tokens(ctx, ""); err != nil {
		return a, err
	}
	a.Tokens = slices.DeleteFunc(a.Tokens, func(t Token) bool { return !t.Expires.IsZero() && t.Expires.Before(j.now()) })
	a.Trust, err = j.Trust(ctx)
	return a, err
}

// Revocations are what was taken from an Access after a backup.
type Revocations struct {
	Removed []string  `json:"removed,omitempty"` // users
	Changed []User    `json:"changed,omitempty"` // with the Role, Password and Groups that remain
	Tokens  []Token   `json:"tokens,omitempty"`
	Keys    []NodeKey `json:"keys,omitempty"`
	// Authorities replace those of the state, unless they are empty.
	Authorities map[AuthorityStage]Authority `json:"authorities,omitempty"`
}

// Revoke applies revocations to a restored state that nobody uses yet. It may remove the last admin.
func (j *Jobs) Revoke(ctx context.Context, r Revocations) error {
	return j.do(ctx, "repeat the revocations since the backup", func() (out []db.Statement, _ error) {
		for _, t := range r.Tokens {
			out = append(out, db.S("DELETE FROM token WHERE id = ?", t.ID), j.audit(TokenRevoked, "", AuditDetail{User: t.User, Token: t.Name}))
		}
		for _, name := range r.Removed {
			out = append(out, db.S("DELETE FROM user WHERE name = ?", name), j.audit(UserRemoved, "", AuditDetail{User: name}))
		}
		for _, u := range r.Changed {
			was, err := j.User(ctx, u.Name)
			if err != nil {
				return nil, err
			}
			out = append(out, j.narrow(was, u)...)
		}
		for _, k := range r.Keys {
			const revoke = "INSERT INTO node_key(id, node, addr, revoked) VALUES (?, ?, ?, 1) ON CONFLICT (id) DO UPDATE SET revoked = 1"
			out = append(out, db.S(revoke, k.ID, k.Node, k.Addr), j.audit(CertificateRevoked, "", AuditDetail{Node: k.Node, Data: k.Addr}))
		}
		if len(r.Authorities) > 0 {
			out = append(out, db.S("DELETE FROM authority"))
		}
		for _, stage := range slices.Sorted(maps.Keys(r.Authorities)) {
			a := r.Authorities[stage]
			out = append(out, db.S("INSERT INTO authority(stage, certificate, sealed) VALUES (?, ?, ?)", string(stage), a.Certificate, a.Sealed))
		}
		return out, nil
	})
}

// narrow returns the statements that give a user the role, the password and the groups of now, with their events.
func (j *Jobs) narrow(was, now User) []db.Statement {
	out := []db.Statement{db.S("UPDATE user SET role = ?, password = ?, version = version + 1 WHERE name = ?", now.Role, now.Password, now.Name)}
	if was.Role != now.Role {
		out = append(out, j.audit(RoleChanged, "", AuditDetail{User: now.Name, Role: now.Role}))
	}
	if was.Password != now.Password {
		out = append(out, j.audit(PasswordReset, "", AuditDetail{User: now.Name}))
	}
	if !slices.Equal(was.Groups, now.Groups) {
		out = append(out, j.replaceGroups(Actor{}, now.Name, now.Groups)...)
	}
	return out
}
