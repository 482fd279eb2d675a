package api

import (
	"encoding/json"
	"errors"
	"net/http"

	"seikan/db/state"
	"seikan/web/auth"
)

// maxBody is the size of a request about access.
const maxBody = 64 << 10

// body reads the body of a request.
func (c *Call) body(v any) error {
	d := json.NewDecoder(http.MaxBytesReader(c.Response(), c.Request().Body, maxBody))
	if err := d.Decode(v); err != nil {
		return &Problem{Status: http.StatusBadRequest, Code: "invalid_body", Detail: "The body must be JSON: " + err.Error()}
	}
	return nil
}

// access implements GetAccess.
func (a *API) access(c *Call) error {
	admin, err := a.cfg.Accounts.Jobs.HasAdmin(c.ctx())
	if err != nil {
		return Explain(err)
	}
	return a.answerAccess(c, c.User, admin)
}

func (a *API) answerAccess(c *Call, user *auth.Login, admin bool) error {
	out := a.cfg.Site()
	if user == nil || user.Role != auth.Admin {
		out.AllowedFolders = nil
	}
	out.Setup = !admin
	out.Secure = auth.Secure(c.Request())
	out.Addresses = append([]string{}, out.Addresses...)
	out.Directory = a.cfg.Accounts.HasDirectory()
	if address, label := a.cfg.Accounts.SignOnLink(); address != "" {
		out.SignOn = &SignOn{URL: address, Label: label}
	}
	if user != nil {
		out.MaxTokenDays = a.cfg.Accounts.MaxTokenDays(c.ctx())
		out.User = &User{Name: user.Name, Role: user.Role, Groups: user.Groups, Provider: user.Provider}
	}
	return c.answer(out)
}

// signIn implements SignInSession.
func (a *API) signIn(c *Call) error {
	var q SignIn
	if err := c.body(&q); err != nil {
		return err
	}
	user, secret, err := a.cfg.Accounts.SignIn(c.Request(), q.Name, q.Password)
	return a.signedIn(c, user, secret, err)
}

func (a *API) signedIn(c *Call, user *auth.Login, secret string, err error) error {
	if err != nil {
		return Explain(err)
	}
	a.cfg.Accounts.SetCookie(c.Response(), c.Request(), secret)
	return a.answerAccess(c, user, true)
}

// signOut implements SignOutSession.
func (a *API) signOut(c *Call) error {
	if err := a.cfg.Accounts.SignOut(c.Request()); err != nil {
		return Explain(err)
	}
	a.cfg.Accounts.SetCookie(c.Response(), c.Request(), "")
	return c.NoContent(http.StatusNoContent)
}

// checkSetup implements CheckSetup.
func (a *API) checkSetup(c *Call) error {
	token := c.QueryParam("token")
	user, expires, err := a.cfg.Accounts.Invited(c.ctx(), token)
	if errors.Is(err, auth.ErrLink) {
		expires, err = a.cfg.Accounts.CheckSetup(c.ctx(), token)
	}
	if err != nil {
		return Explain(err)
	}
	return c.answer(SetupLink{Cluster: a.cfg.Site().Cluster, ExpiresMS: expires.UnixMilli(), User: user.Name})
}

// createAdmin implements CreateAdmin.
func (a *API) createAdmin(c *Call) error {
	var q FirstAdmin
	if err := c.body(&q); err != nil {
		return err
	}
	user, secret, err := a.cfg.Accounts.AcceptInvite(c.Request(), q.Token, q.Password)
	if errors.Is(err, auth.ErrLink) {
		user, secret, err = a.cfg.Accounts.CreateAdmin(c.Request(), q.Token, q.Name, q.Password)
	}
	return a.signedIn(c, user, secret, err)
}

// changePassword implements ChangePassword.
func (a *API) changePassword(c *Call) error {
	var q PasswordChange
	if err := c.body(&q); err != nil {
		return err
	}
	err := Explain(a.cfg.Accounts.ChangePassword(c.Request(), c.User, q.Current, q.New))
	var p *Problem
	if errors.As(err, &p) && p.Status == http.StatusUnauthorized { // the session is still valid
		p.Status = http.StatusForbidden
		p.Detail = "The current password is wrong."
	}
	if err != nil {
		return err
	}
	return c.NoContent(http.StatusNoContent)
}

// Explain turns an error of accounts into a Problem. Other errors stay as they are.
func Explain(err error) error {
	if err == nil {
		return nil
	}
	var wrong *auth.WrongPassword
	var invalid *auth.Invalid
	var refusal *auth.Refusal
	p := &Problem{Detail: err.Error()}
	switch {
	case errors.Is(err, auth.ErrProviderDown):
		p.Status = http.StatusServiceUnavailable
		p.Code = auth.ErrProviderDown.Code
		p.RetryAfterMS = 5000
	case errors.As(err, &refusal):
		p.Status, p.Code = http.StatusForbidden, refusal.Code
	case errors.Is(err, state.ErrExternal):
		p.Status, p.Code = http.StatusConflict, "external_user"
		p.Detail = "This user signs in with single sign-on. Change the password, role and groups at the identity provider."
	case errors.As(err, &wrong) && wrong.Pause > 0:
		p.Status = http.StatusTooManyRequests
		p.Code = "too_many_attempts"
		p.RetryAfterMS = wrong.Pause.Milliseconds()
	case errors.As(err, &wrong):
		p.Status = http.StatusUnauthorized
		p.Code = "wrong_password"
		p.AttemptsLeft = &wrong.Left
	case errors.As(err, &invalid):
		p.Status = http.StatusBadRequest
		p.Code = "invalid_" + invalid.Field
	case errors.Is(err, state.ErrNotFound):
		p.Status, p.Code = http.StatusNotFound, "not_found"
	case errors.Is(err, state.ErrExists):
		p.Status, p.Code = http.StatusConflict, "exists"
	case errors.Is(err, state.ErrLastAdmin):
		p.Status, p.Code = http.StatusConflict, "last_admin"
	case errors.Is(err, auth.ErrLink):
		p.Status, p.Code = http.StatusGone, "link_expired"
	case errors.Is(err, auth.ErrNoKey), errors.Is(err, state.ErrStarting):
		p.Status = http.StatusServiceUnavailable
		p.Code = "not_ready"
		p.RetryAfterMS = 5000
	default:
		return err
	}
	return p
}
