//go:build connectors

package auth

import (
	"errors"
	"strings"
	"testing"

	"github.com/go-ldap/ldap/v3"

	"seikan/appliance/testbed/parts"
	"seikan/db/state"
	"seikan/web/auth/sso"
)

const (
	people       = "ou=people,dc=example,dc=org"
	teams        = "ou=groups,dc=example,dc=org"
	reader       = "cn=reader,dc=example,dc=org"
	readerSecret = "secret-of-the-reader"
	userSecret   = "secret of a user"
)

// ldapServer is a directory, with the connection of its administrator.
type ldapServer struct {
	*parts.Server
	admin *ldap.Conn
}

type slapd struct{ ldapServer }

func TestLDAP(t *testing.T) {
	t.Parallel()
	s := &slapd{ldapServer{Server: parts.Own(t, "slapd")}}
	var err error
	if s.admin, err = ldap.DialURL(s.Env["SLAPD_URL"]); err != nil {
		t.Fatal(err)
	}
	defer s.admin.Close()
	if err := s.admin.Bind(s.Env["SLAPD_ADMIN"], s.Env["SLAPD_PASSWORD"]); err != nil {
		t.Fatal(err)
	}
	s.add(t, "dc=example,dc=org", "objectClass", "domain")
	s.add(t, people, "objectClass", "organizationalUnit")
	s.add(t, teams, "objectClass", "organizationalUnit")
	s.add(t, reader, "objectClass", "person", "sn", "reader", "userPassword", readerSecret)
	for _, group := range []string{"admins", "Data", "staff"} {
		s.add(t, "cn="+group+","+teams, "objectClass", "groupOfNames", "member", reader)
	}
	s.addUser(t, "ana", "Data")
	t.Run("TLS", s.testTLS)
	t.Run("wrong passwords", s.testWrongPasswords)
	t.Run("filter characters", s.testFilterCharacters)
	t.Run("refusals", s.testRefusals)
	t.Run("lost access", s.testLostAccess)
	t.Run("names", s.testNames)
	t.Run("excluded users", s.testExcludedUsers)
	t.Run("check", s.testCheck)
	t.Run("outage", s.testOutage)
}

// add adds an entry. attributes are pairs of a name and a value.
func (s *ldapServer) add(t *testing.T, dn string, attributes ...string) {
	t.Helper()
	entry := ldap.NewAddRequest(dn, nil)
	for i := 0; i < len(attributes); i += 2 {
		entry.Attribute(attributes[i], attributes[i+1:i+2])
	}
	if err := s.admin.Add(entry); err != nil {
		t.Fatal(dn, err)
	}
}

func dnOf(name string) string { return "uid=" + ldap.EscapeDN(name) + "," + people }

func (s *slapd) addUser(t *testing.T, name, group string) {
	t.Helper()
	s.add(t, dnOf(name), "objectClass", "inetOrgPerson", "cn", name, "sn", name, "userPassword", userSecret)
	if group != "" {
		s.change(t, "cn="+group+","+teams, (*ldap.ModifyRequest).Add, "member", dnOf(name))
	}
}

func (s *ldapServer) change(t *testing.T, dn string, how func(*ldap.ModifyRequest, string, []string), attribute, value string) {
	t.Helper()
	change := ldap.NewModifyRequest(dn, nil)
	how(change, attribute, []string{value})
	if err := s.admin.Modify(change); err != nil {
		t.Fatal(dn, err)
	}
}

func (s *slapd) company(t *testing.T) *company {
	c := newCompany(t)
	c.config.LDAP = sso.LDAPConfig{URL: s.Env["SLAPD_URL"], BindDN: reader, BindPassword: readerSecret,
		UserBase: people, UserFilter: "(objectClass=person)", NameAttribute: "uid", IDAttribute: "entryUUID",
		GroupBase: teams, GroupFilter: "(|(member={dn})(memberUid={user}))", GroupAttribute: "cn"}
	return c
}

const (
	wrongPassword = "Wrong username or password."
	paused        = "Too many wrong passwords. Try again in 30s."
)

func (c *company) signInWith(a *Accounts, name, password, want string) (session string) {
	c.t.Helper()
	login, session, err := a.SignIn(request("/"), name, password)
	if got := outcome(login, err); got != want {
		c.t.Errorf("%q with %q: %s, want %s\n%s", name, password, got, want, c.log)
	}
	return session
}

func (s *slapd) testTLS(t *testing.T) {
	plain, secure := s.Env["SLAPD_URL"], s.Env["SLAPD_TLS_URL"]
	c := s.company(t)
	for _, way := range []struct {
		url      string
		startTLS bool
		ca, want string
	}{
		{plain, false, "", "ana operator"},
		{plain, true, s.Env["SLAPD_CA"], "ana operator"},
		{secure, false, s.Env["SLAPD_CA"], "ana operator"},
		{plain, true, "", ErrProviderDown.Code},
		{secure, false, "", ErrProviderDown.Code},
		{strings.Replace(secure, "127.0.0.1", "localhost", 1), false, s.Env["SLAPD_CA"], ErrProviderDown.Code}, // not in the certificate
	} {
		c.config.LDAP.URL = way.url
		c.config.LDAP.StartTLS = way.startTLS
		c.config.LDAP.CA = way.ca
		c.signInWith(c.node(), "Ana", userSecret, way.want)
	}
	c.expectGroups("ana", "Data")
	c.expectEvent(c.node(), state.SignedIn, `"actor":"ana"`, `"provider":"ldap"`)
}

func (s *slapd) testWrongPasswords(t *testing.T) {
	c := s.company(t)
	conn, err := ldap.DialURL(s.Env["SLAPD_URL"])
	c.must(err)
	defer conn.Close()
	c.must(conn.UnauthenticatedBind(dnOf("ana"))) // the server reports success for an empty password
	a := c.node()
	c.signInWith(a, "nobody", userSecret, wrongPassword)
	c.signInWith(a, "ana", userSecret, "ana operator")
	for _, password := range []string{"", " ", "\x00", "*", "external:ldap"} {
		c.signInWith(a, "ANA", password, wrongPassword)
	}
	c.signInWith(a, "ana", userSecret, paused)
	c.expectEvent(a, state.SignInFailed, `"user":"ana"`, `"count":5`)
	c.pass(userAtAddress.every)
	c.signInWith(a, "ana", userSecret, "ana operator")
}

func (s *slapd) testFilterCharacters(t *testing.T) {
	c := s.company(t)
	directory := sso.NewDirectory(c.config.LDAP)
	for _, name := range []string{"*", "an*", "ana)(uid=*", "*)(|(uid=ana", `\61na`, "ana\x00"} {
		if who, err := directory.SignIn(t.Context(), name, userSecret); !errors.Is(err, sso.ErrWrongPassword) {
			t.Errorf("%q signs in as %+v (%v)", name, who, err)
		}
		c.signInWith(c.node(), name, userSecret, wrongPassword)
	}
	const odd = `x*)(cn=admins\`
	s.addUser(t, odd, "staff")
	if who, err := directory.SignIn(t.Context(), odd, userSecret); err != nil || strings.Join(who.Groups, " ") != "staff" {
		t.Errorf("%s is %+v (%v)", odd, who, err)
	}
}

func (s *slapd) testRefusals(t *testing.T) {
	c := s.company(t)
	a := c.node()
	s.addUser(t, "ben", "")
	c.signInWith(a, "ben", userSecret, ErrNoGroup.Code)
	s.addUser(t, "root", "admins")
	c.signInWith(a, "Root", userSecret, wrongPassword)
	s.change(t, dnOf("root"), (*ldap.ModifyRequest).Add, "uid", "alias")
	c.signInWith(a, "alias", userSecret, ErrNameTaken.Code)
	s.addUser(t, "cy", "staff")
	cy := c.withToken(a, c.signInWith(a, "cy", userSecret, "cy viewer"))
	c.must(s.admin.Del(ldap.NewDelRequest(dnOf("cy"), nil)))
	s.addUser(t, "cy", "admins")
	c.signInWith(a, "cy", userSecret, ErrNameTaken.Code)
	c.pass(recheckAfter)
	c.expect(a, cy, "nobody")
}

func (s *slapd) testLostAccess(t *testing.T) {
	c := s.company(t)
	a := c.node()
	users := map[string]credentials{}
	for _, name := range []string{"deleted", "disabled", "ungrouped", "demoted", "renamed", "expired", "temporary", "permanent"} {
		s.addUser(t, name, "Data")
		users[name] = c.withToken(a, c.signInWith(a, name, userSecret, name+" operator"))
	}
	c.must(s.admin.Del(ldap.NewDelRequest(dnOf("deleted"), nil)))
	s.change(t, dnOf("disabled"), (*ldap.ModifyRequest).Add, "pwdAccountLockedTime", "000001010000Z")
	for name, day := range map[string]string{"expired": "19737", "temporary": "99999", "permanent": "-1"} {
		s.change(t, dnOf(name), (*ldap.ModifyRequest).Add, "objectClass", "shadowAccount")
		s.change(t, dnOf(name), (*ldap.ModifyRequest).Add, "shadowExpire", day)
	}
	s.change(t, "cn=Data,"+teams, (*ldap.ModifyRequest).Delete, "member", dnOf("ungrouped"))
	s.change(t, "cn=Data,"+teams, (*ldap.ModifyRequest).Delete, "member", dnOf("demoted"))
	s.change(t, "cn=staff,"+teams, (*ldap.ModifyRequest).Add, "member", dnOf("demoted"))
	c.must(s.admin.ModifyDN(ldap.NewModifyDNRequest(dnOf("renamed"), "uid=married", true, "")))
	s.change(t, "cn=Data,"+teams, (*ldap.ModifyRequest).Add, "member", dnOf("married"))
	c.pass(recheckAfter)
	for name, want := range map[string]string{
		"deleted": "nobody", "disabled": "nobody", "ungrouped": "nobody", "demoted": "demoted viewer", "renamed": "renamed operator",
		"expired": "nobody", "temporary": "temporary operator", "permanent": "permanent operator",
	} {
		c.expect(a, users[name], want)
	}
	c.expectGroups("demoted", "staff")
	c.expectEvent(a, state.UserRevoked, `"user":"disabled"`, `"reason":"not_in_directory"`)
	c.expectEvent(a, state.UserRevoked, `"user":"expired"`, `"reason":"not_in_directory"`)
	c.signInWith(a, "expired", userSecret, wrongPassword)
	c.signInWith(a, "married", userSecret, "renamed operator")
}

func (s *slapd) testNames(t *testing.T) {
	c := s.company(t)
	a := c.node()
	s.addUser(t, "o'brien", "staff")
	c.signInWith(a, "O'Brien", userSecret, "o'brien viewer")
	c.signInWith(a, "ana@example.org", userSecret, "ana operator")
	for _, name := range []string{"ana@example.com", `OTHER\ana`, `\ana`, "ana@", "ana@org"} {
		c.signInWith(a, name, userSecret, wrongPassword)
	}
	c.signInWith(a, "ana", userSecret, paused)
}

func (s *slapd) testExcludedUsers(t *testing.T) {
	for _, exclude := range []func(*sso.LDAPConfig){
		func(c *sso.LDAPConfig) { c.UserFilter = "(sn=other)" },
		func(c *sso.LDAPConfig) { c.UserBase = teams },
	} {
		c := s.company(t)
		a := c.node()
		ana := c.withToken(a, c.signInWith(a, "ana", userSecret, "ana operator"))
		exclude(&c.config.LDAP)
		c.pass(recheckAfter)
		c.expect(c.node(), ana, "nobody")
		ana.session = c.signInWith(a, "ana", userSecret, "ana operator")
		c.expect(a, ana, "ana operator")
	}
}

func (s *slapd) testCheck(t *testing.T) {
	for want, change := range map[string]func(*sso.Config){
		"has users":           func(*sso.Config) {},
		"Invalid Credentials": func(c *sso.Config) { c.LDAP.BindPassword = readerSecret + "x" },
		"certificate":         func(c *sso.Config) { c.LDAP.StartTLS = true },
		"No Such Object":      func(c *sso.Config) { c.LDAP.UserBase = "ou=x," + people },
		"no entry":            func(c *sso.Config) { c.LDAP.NameAttribute = "mail" },
		"set id-attribute":    func(c *sso.Config) { c.LDAP.IDAttribute = "objectGUID" },
		`no group "typo"`:     func(c *sso.Config) { c.Roles["analyst"] = []string{"typo"} },
	} {
		config := s.company(t).config
		change(&config)
		got := sso.NewDirectory(config.LDAP).Check(t.Context(), config.Roles)
		passes := want == "has users"
		if len(got) != 1 || !strings.Contains(got[0].Found, want) || strings.Contains(got[0].Found, readerSecret) || (got[0].Remedy == "") != passes {
			t.Errorf("%s: %+v", want, got)
		}
	}
}

func (s *slapd) testOutage(t *testing.T) {
	c := s.company(t)
	a := c.node()
	c.must(a.ResetPassword(t.Context(), state.Actor{}, "root", "correct horse"))
	ana := c.withToken(a, c.signInWith(a, "ana", userSecret, "ana operator"))
	c.pass(recheckAfter)
	c.config.LDAP.BindPassword += "x"
	c.expect(c.node(), ana, ErrProviderDown.Code)
	s.Kill()
	c.expect(a, ana, ErrProviderDown.Code)
	for range int(userAtAddress.most) + 1 {
		c.signInWith(a, "ana", userSecret, ErrProviderDown.Code)
	}
	c.signInWith(a, "root", "correct horse", "root admin")
	s.Start()
	c.pass(retryOutage)
	c.expect(a, ana, "ana operator")
	if log := c.log.String(); strings.Contains(log, readerSecret) || strings.Contains(log, userSecret) {
		t.Errorf("the log has a password:\n%s", log)
	}
}
