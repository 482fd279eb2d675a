package state

import (
	"context"
	"slices"
	"strings"

	"seikan/db"
)

// UserGroups returns the sorted groups of a user. An unknown user has none.
func (j *Jobs) UserGroups(ctx context.Context, name string) ([]string, error) {
	return list(ctx, j, (*row).text, "SELECT group_name FROM user_group WHERE user_name = ? ORDER BY group_name", name)
}

// addGroups sets the Groups of users.
func (j *Jobs) addGroups(ctx context.Context, users []User) error {
	type membership struct{ user, group string }
	all, err := list(ctx, j, func(r *row) membership { return membership{r.text(), r.text()} },
		"SELECT user_name, group_name FROM user_group ORDER BY group_name")
	byUser := map[string][]string{}
	for _, m := range all {
		byUser[m.user] = append(byUser[m.user], m.group)
	}
	for i := range users {
		users[i].Groups = byUser[users[i].Name]
	}
	return err
}

// SetUserGroups replaces the groups of a user. It writes nothing, and records no event, if they stay the same.
func (j *Jobs) SetUserGroups(ctx context.Context, by Actor, name string, groups []string) error {
	groups = slices.Compact(slices.Sorted(slices.Values(groups)))
	return j.do(ctx, "change the groups of "+name, func() ([]db.Statement, error) {
		u, err := j.User(ctx, name)
		if err != nil || slices.Equal(u.Groups, groups) {
			return nil, err
		}
		if u.Provider != "" {
			return nil, ErrExternal
		}
		out := db.Guard("EXISTS (SELECT 1 FROM user WHERE name = ?)", name)
		return append(out, j.replaceGroups(by, name, groups)...), nil
	})
}

// replaceGroups returns the statements that give an existing user these distinct groups and no others, with their event.
func (j *Jobs) replaceGroups(by Actor, name string, groups []string) []db.Statement {
	out := []db.Statement{db.S("DELETE FROM user_group WHERE user_name = ?", name)}
	for _, group := range groups {
		out = append(out, db.S("INSERT INTO user_group(user_name, group_name) VALUES (?, ?)", name, group))
	}
	return append(out, j.audit(GroupsChanged, "", AuditDetail{Actor: by, User: name, Group: strings.Join(groups, ", ")}))
}
