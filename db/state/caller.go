package state

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"seikan/engine/foundation/advice"
)

// ErrForbidden: the object belongs to a group of which the caller is not a member. Nothing was changed.
var ErrForbidden = errors.New("not a member of the group")

// Caller is whoever asks, as far as groups and row data are concerned. The zero Caller belongs to no group.
type Caller struct {
	Admin  bool
	Groups []string
	// WithoutRows indicates a viewer or an analyst, who may see the row data of no job.
	WithoutRows bool `json:",omitempty"`
}

// MemberOf returns the caller that a job of a group is: it may use what belongs to that group or to none.
func MemberOf(group string) Caller { return Caller{Groups: []string{group}} }

// May reports whether the caller may use what belongs to a group, which is empty for none. All decisions about groups rest on it.
func (c Caller) May(group string) bool {
	return group == "" || c.Admin || slices.Contains(c.Groups, group)
}

// Equal reports whether two callers have the same rights.
func (c Caller) Equal(other Caller) bool {
	return c.Admin == other.Admin && c.WithoutRows == other.WithoutRows && slices.Equal(c.Groups, other.Groups)
}

type callerKey struct{}

// WithCaller limits the work of ctx to what a caller may do. Every request from outside must pass through it.
func WithCaller(ctx context.Context, c Caller) context.Context {
	return context.WithValue(ctx, callerKey{}, c)
}

// CallerOf returns who asks. Without WithCaller, that is the program itself, which counts as an admin.
func CallerOf(ctx context.Context) Caller {
	if c, known := ctx.Value(callerKey{}).(Caller); known {
		return c
	}
	return Caller{Admin: true}
}

// refusal is a sentinel error with a message in place of its own text.
type refusal struct {
	sentinel error
	*advice.Message
}

func (r refusal) Unwrap() error { return r.sentinel }

// Owned is a connection or a job with its group, which is empty for none.
type Owned struct {
	Kind  string // connection or job
	Name  string
	Group string
}

// Check returns an ErrForbidden unless the caller may use all of the objects.
func (c Caller) Check(objects ...Owned) error {
	for _, o := range objects {
		if !c.May(o.Group) {
			const text = "%s %s belongs to group %s; sign in as a member or an admin, or ask an admin to add you to the group"
			return refusal{ErrForbidden, advice.New(text, advice.Text(o.Kind), o.Name, o.Group)}
		}
	}
	return nil
}

// GroupOfJob returns the group of a job that the caller saves or submits with some connections. Unless another group is
// requested, the job keeps its own, or else takes that of its connections. The error is an ErrForbidden if the caller is outside
// one of the groups, and an ErrConflict if the job would open a connection to others than its members.
func (c Caller) GroupOfJob(job Owned, requested *string, connections []Owned) (string, error) {
	if err := c.Check(append([]Owned{job}, connections...)...); err != nil {
		return "", err
	}
	group := job.Group
	if requested != nil {
		group = *requested
	}
	if !c.May(group) {
		return "", refusal{ErrForbidden, advice.New("only its members and admins can give a job to group %s", group)}
	}
	for _, used := range connections {
		if group == "" && requested == nil {
			group = used.Group
		}
		if err := CheckUse(job.Name, group, used); err != nil {
			return "", err
		}
	}
	return group, nil
}

// CheckUse returns an ErrConflict unless a job of a group may use a connection, or the position of another job.
func CheckUse(job, group string, used Owned) error {
	if MemberOf(group).May(used.Group) {
		return nil
	}
	const text = "%s %s belongs to group %s, but job %s does not; give both the same group"
	return refusal{ErrConflict, advice.New(text, advice.Text(used.Kind), used.Name, used.Group, job)}
}

const maxGroupName = 255 // bytes

// CheckGroupName returns an error unless a text can be the name of a group. It accepts what directories commonly use.
func CheckGroupName(name string) error {
	isOneLine := utf8.ValidString(name) && !strings.ContainsFunc(name, unicode.IsControl)
	if name == "" || len(name) > maxGroupName || !isOneLine || name != strings.TrimSpace(name) {
		return fmt.Errorf("invalid group %.70q: expected one line of 1 to %d bytes without spaces at its ends", name, maxGroupName)
	}
	return nil
}
