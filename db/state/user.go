package state

import (
	"context"
	"errors"
	"fmt"
	"time"

	"seikan/db"
)

// AdminRole is the role of users who manage others. At least one local admin is always left.
const AdminRole = "admin"

// User can sign in.
type User struct {
	Name     string
	Role     string
	Password string // hash
	Provider string // oidc or ldap for a user of single sign-on; "" for a local one
	Created  time.Time
	Used     time.Time // the last time, accurate to an hour; zero: never
	Version  int64     // grows with each change
	Groups   []string  // sorted; only SetUserGroups stores them
}

const userColumns = `name, role, password, created_ms, version, max(COALESCE((SELECT max(used_ms) FROM session WHERE user_name = name), 0),
	COALESCE((SELECT max(used_ms) FROM token t WHERE t.user_name = user.name), 0))`

func scanUser(r *row) User {
	u := User{Name: r.text(), Role: r.text(), Password: r.text(), Created: r.time(), Version: r.number()}
	u.Provider = providerOf(u.Password)
	if used := r.number(); used > 0 {
		u.Used = time.UnixMilli(used).UTC()
	}
	return u
}

// Users lists all users by name.
func (j *Jobs) Users(ctx context.Context) ([]User, error) {
	rows, err := j.query(ctx, "SELECT "+userColumns+" FROM user ORDER BY name")
	var out []User
	for _, r := range rows {
		out = append(out, scanUser(r))
	}
	if err != nil {
		return nil, err
	}
	return out, j.addGroups(ctx, out)
}

// User returns a user, or ErrNotFound.
func (j *Jobs) User(ctx context.Context, name string) (User, error) {
	rows, err := j.query(ctx, "SELECT "+userColumns+" FROM user WHERE name = ?", name)
	if err != nil {
		return User{}, err
	}
	if len(rows) == 0 {
		return User{}, fmt.Errorf("user %s: %w", name, ErrNotFound)
	}
	u := scanUser(rows[0])
	u.Groups, err = j.UserGroups(ctx, name)
	return u, err
}

// HasAdmin reports whether there is a local admin.
func (j *Jobs) HasAdmin(ctx context.Context) (bool, error) {
	rows, err := j.query(ctx, "SELECT EXISTS (SELECT 1 FROM user WHERE "+localAdmin+")")
	return err == nil && rows[0].number() == 1, err
}

// AddUser adds a user. It returns ErrExists if the name is taken, and with first ErrConflict if there is an admin.
func (j *Jobs) AddUser(ctx context.Context, by Actor, u User, first bool) error {
	return j.do(ctx, "add user "+u.Name, func() ([]db.Statement, error) {
		admin, err := j.HasAdmin(ctx)
		if err != nil {
			return nil, err
		}
		if first && admin {
			return nil, refused{ErrConflict, "there is an admin already"}
		}
		if _, err := j.User(ctx, u.Name); !errors.Is(err, ErrNotFound) {
			if err == nil {
				err = refused{ErrExists, "there is a user of this name already"}
			}
			return nil, err
		}
		out := db.Guard("NOT EXISTS (SELECT 1 FROM user WHERE name = ?)", u.Name)
		if first {
			out = append(out, db.Guard("NOT EXISTS (SELECT 1 FROM user WHERE "+localAdmin+")")...)
		}
		return append(out, db.S("INSERT INTO user(name, role, password, created_ms, version) VALUES (?, ?, ?, ?, 1)", u.Name, u.Role, u.Password, j.now().UnixMilli()),
			j.audit(UserCreated, "", AuditDetail{Actor: by, User: u.Name, Role: u.Role})), nil
	})
}

// refused is one of this package's errors with its own text.
type refused struct {
	error
	text string
}

func (r refused) Error() string { return r.text }

func (r refused) Unwrap() error { return r.error }

// ErrLastAdmin is an ErrConflict: the change would leave no admin.
var ErrLastAdmin error = refused{ErrConflict, "this is the only admin with a local account: make another local user admin first"}

// userChange returns statements with the guards that the user has not changed since u was read. An admin who is no longer one
// afterwards must not be the last local one.
func (j *Jobs) userChange(ctx context.Context, u User, demotes bool, statements []db.Statement) ([]db.Statement, error) {
	out := db.Guard("EXISTS (SELECT 1 FROM user WHERE name = ? AND version = ? AND password = ?)", u.Name, u.Version, u.Password)
	if demotes && u.Role == AdminRole && u.Provider == "" {
		const others = "EXISTS (SELECT 1 FROM user WHERE " + localAdmin + " AND name <> ?)"
		rows, err := j.query(ctx, "SELECT "+others, u.Name)
		if err != nil {
			return nil, err
		}
		if rows[0].number() == 0 {
			return nil, ErrLastAdmin
		}
		out = append(out, db.Guard(others, u.Name)...)
	}
	return append(out, statements...), nil
}

// changeUser writes what decide returns for a local user. It returns ErrExternal for a user of single sign-on.
func (j *Jobs) changeUser(ctx context.Context, what, name string, demotes bool, decide func(User) []db.Statement) error {
	return j.do(ctx, what+" "+name, func() ([]db.Statement, error) {
		u, err := j.User(ctx, name)
		if err != nil {
			return nil, err
		}
		if u.Provider != "" {
			return nil, ErrExternal
		}
		return j.userChange(ctx, u, demotes, decide(u))
	})
}

// SetRole changes the role of a user. It returns ErrLastAdmin instead of taking it from the last admin.
func (j *Jobs) SetRole(ctx context.Context, by Actor, name, role string) error {
	return j.changeUser(ctx, "change the role of", name, role != AdminRole, func(User) []db.Statement {
		return []db.Statement{db.S("UPDATE user SET role = ?, version = version + 1 WHERE name = ?", role, name),
			j.audit(RoleChanged, "", AuditDetail{Actor: by, User: name, Role: role})}
	})
}

// SetPassword changes the hash of a password and ends the user's sessions except keep.
func (j *Jobs) SetPassword(ctx context.Context, by Actor, name, hash, keep string) error {
	action := PasswordReset
	if by.Name == name && keep != "" {
		action = PasswordChanged
	}
	return j.changeUser(ctx, "change the password of", name, false, func(User) []db.Statement {
		return []db.Statement{db.S("UPDATE user SET password = ?, version = version + 1 WHERE name = ?", hash, name),
			db.S("DELETE FROM session WHERE user_name = ? AND hash <> ?", name, keep),
			j.audit(action, "", AuditDetail{Actor: by, User: name})}
	})
}

// SetFirstPassword sets the hash of the password of a user who was invited. It returns ErrConflict if the user has changed since u
// was read.
func (j *Jobs) SetFirstPassword(ctx context.Context, by Actor, u User, hash string) error {
	return j.do(ctx, "set the password of "+u.Name, func() ([]db.Statement, error) {
		now, err := j.User(ctx, u.Name)
		if err != nil {
			return nil, err
		}
		if now.Version != u.Version || now.Provider != "" {
			return nil, refused{ErrConflict, "user " + u.Name + " has changed"}
		}
		return append(db.Guard("(SELECT version FROM user WHERE name = ?) = ?", u.Name, u.Version),
			db.S("UPDATE user SET password = ?, version = version + 1 WHERE name = ?", hash, u.Name),
			db.S("DELETE FROM session WHERE user_name = ?", u.Name),
			j.audit(PasswordChanged, "", AuditDetail{Actor: by, User: u.Name})), nil
	})
}

// RemoveUser removes a user, with sessions and tokens. It returns ErrLastAdmin for the last admin.
func (j *Jobs) RemoveUser(ctx context.Context, by Actor, name string) error {
	return j.do(ctx, "remove user "+name, func() ([]db.Statement, error) {
		u, err := j.User(ctx, name)
		if err != nil {
			return nil, err
		}
		removal := []db.Statement{db.S("DELETE FROM user WHERE name = ?", name), j.audit(UserRemoved, "", AuditDetail{Actor: by, User: name})}
		return j.userChange(ctx, u, true, removal)
	})
}
