package auth

import (
	"context"
	"fmt"

	"seikan/db"
	"seikan/db/state"
)

// maxLocalGroups is how many groups an admin can give to a user.
const maxLocalGroups = 100

// Caller returns the login as a member of groups. A nil Login belongs to none.
func (l *Login) Caller() state.Caller {
	if l == nil {
		return state.Caller{}
	}
	return state.Caller{Admin: l.Role == Admin, Groups: l.Groups, WithoutRows: !l.Role.Includes(Operator)}
}

// withGroups adds its user's groups to a login, which may be nil.
func (a *Accounts) withGroups(ctx context.Context, login *Login) (_ *Login, err error) {
	if login == nil {
		return nil, nil
	}
	if login.Groups, err = a.Jobs.UserGroups(db.Stale(ctx), login.Name); err != nil {
		return nil, err
	}
	return login, nil
}

// SetGroups replaces the groups of a user. The caller must have checked that all nodes know groups.
func (a *Accounts) SetGroups(ctx context.Context, by state.Actor, name string, groups []string) error {
	if len(groups) > maxLocalGroups {
		return &Invalid{"groups", fmt.Sprintf("A user can be in at most %d groups.", maxLocalGroups)}
	}
	for _, group := range groups {
		if err := state.CheckGroupName(group); err != nil {
			return &Invalid{"groups", err.Error()}
		}
	}
	return a.Jobs.SetUserGroups(ctx, by, name, groups)
}
