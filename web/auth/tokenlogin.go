package auth

import (
	"context"

	"seikan/db"
	"seikan/db/state"
)

// CheckToken returns who has an API token; nil: it is wrong, has expired or was revoked.
func (a *Accounts) CheckToken(ctx context.Context, token string) (*Login, error) {
	login, err := a.token(ctx, token)
	if err != nil {
		return nil, err
	}
	return a.withGroups(ctx, login)
}

// SignInByToken returns who has an API token that is the password of a connection other than HTTP. Wrong ones cost an
// attempt, like wrong passwords, but do not count as such: a tool with an old token must not keep people out of the console.
// user is the name that the client gave, which may be any.
func (a *Accounts) SignInByToken(ctx context.Context, user, token string, by state.Actor) (*Login, error) {
	const anyone = true // a limit for the name would keep out everybody who gives the same one
	try, wait := a.tokenAttempts.take(a.Clock(), user, by.Address, anyone)
	if try == nil {
		if _, err := a.Jobs.TokenByHash(db.Stale(ctx), digest(token)); err != nil { // not known on this node
			return nil, &WrongPassword{Pause: wait}
		}
		return a.token(ctx, token)
	}
	login, err := a.token(ctx, token)
	if login != nil || err != nil {
		try.right()
		return login, err
	}
	a.failed("", by)
	return nil, &WrongPassword{Left: try.left}
}
