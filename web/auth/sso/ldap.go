package sso

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-ldap/ldap/v3"
)

// LDAPConfig describes a directory.
type LDAPConfig struct {
	URL      string // ldap://host[:port] or ldaps://host[:port]; "": there is no directory
	StartTLS bool
	CA       string // PEM file; "": the certificates of the system
	// BindDN and BindPassword are the account that searches. Without them, searches are anonymous.
	BindDN, BindPassword string

	UserBase, UserFilter       string
	NameAttribute, IDAttribute string
	// GroupFilter finds a user's groups below GroupBase. It has the placeholders {dn} and {user}.
	GroupBase, GroupFilter string
	GroupAttribute         string
}

// CheckURL returns an error if the URL is not that of a directory, or if passwords would cross the network without TLS.
func (c LDAPConfig) CheckURL() error {
	u, err := url.Parse(c.URL)
	isLDAP := err == nil && (u.Scheme == "ldap" || u.Scheme == "ldaps")
	if !isLDAP || u.Hostname() == "" || u.User != nil || strings.Trim(u.Path, "/") != "" {
		return errors.New("the URL of the directory must be ldaps://HOST[:PORT] or ldap://HOST[:PORT]")
	}
	switch {
	case u.Scheme == "ldaps" && c.StartTLS:
		return errors.New("start-tls requires an ldap:// URL, because ldaps:// has TLS already")
	case u.Scheme == "ldap" && !c.StartTLS && !Loopback(u.Hostname()):
		return errors.New("LDAP requires TLS, except on loopback: use ldaps://, or set start-tls: true")
	}
	return nil
}

// CheckFilter returns an error if a text is not an LDAP filter, in which {dn} and {user} may stand for values.
func CheckFilter(filter string) error {
	_, err := ldap.CompileFilter(filter)
	return err
}

// Directory checks passwords and looks up users in an LDAP directory. Each call has its own connection.
type Directory struct{ config LDAPConfig }

// NewDirectory returns the directory that c describes.
func NewDirectory(c LDAPConfig) *Directory { return &Directory{config: c} }

// SignIn returns the user with a name and a password, or ErrWrongPassword.
func (d *Directory) SignIn(ctx context.Context, name, password string) (Identity, error) {
	if name == "" || password == "" { // a directory may take a bind without a password for an anonymous one, and report success
		return Identity{}, ErrWrongPassword
	}
	conn, done, err := d.open(ctx)
	if err != nil {
		return Identity{}, err
	}
	defer done()
	// All searches precede the user's bind, which replaces the permissions of the connection.
	user, dn, err := d.findByLogin(conn, name)
	if errors.Is(err, ErrGone) {
		return Identity{}, ErrWrongPassword
	}
	if err != nil {
		return Identity{}, err
	}
	err = conn.Bind(dn, password)
	if ldap.IsErrorAnyOf(err, refusedBinds...) {
		return Identity{}, ErrWrongPassword
	}
	if err != nil {
		return Identity{}, fmt.Errorf("bind as %s: %w", dn, err)
	}
	return user, nil
}

// refusedBinds are the results for a wrong password, and for an account that is locked or has none.
var refusedBinds = []uint16{ldap.LDAPResultInvalidCredentials, ldap.LDAPResultInappropriateAuthentication, ldap.LDAPResultConstraintViolation,
	ldap.LDAPResultInsufficientAccessRights, ldap.LDAPResultUnwillingToPerform}

// Lookup returns the present state of the user with the subject of an earlier Identity, ErrGone or ErrSignInAgain.
func (d *Directory) Lookup(ctx context.Context, subject string) (Identity, error) {
	id, err := hex.DecodeString(subject)
	if err != nil {
		return Identity{}, fmt.Errorf("the stored ID of the entry is damaged: %w", err)
	}
	conn, done, err := d.open(ctx)
	if err != nil {
		return Identity{}, err
	}
	defer done()
	user, _, err := d.find(conn, d.config.IDAttribute, string(id))
	if errors.Is(err, ErrGone) {
		return user, d.whyMissing(conn, string(id))
	}
	return user, err
}

// whyMissing returns ErrSignInAgain for an active entry that is only outside user-base or user-filter, and ErrGone for any other.
func (d *Directory) whyMissing(conn *ldap.Conn, id string) error {
	filter := fmt.Sprintf("(%s=%s)", d.config.IDAttribute, ldap.EscapeFilter(id))
	bases := []string{d.config.UserBase}
	if domain := domainOf(d.config.UserBase); domain != "" {
		bases = append(bases, "dc="+strings.ReplaceAll(domain, ".", ",dc="))
	}
	for _, base := range bases {
		entries, err := search(conn, base, filter, 0, statusAttributes...)
		if err != nil && !isHidden(err) {
			return err
		}
		if len(slices.DeleteFunc(entries, inactive)) > 0 {
			return fmt.Errorf("%w: the entry is outside user-base or user-filter", ErrSignInAgain)
		}
	}
	return ErrGone
}

// isHidden reports whether the base of a search is on another server, or bind-dn may not read it.
func isHidden(err error) bool {
	return ldap.IsErrorAnyOf(err, ldap.LDAPResultNoSuchObject, ldap.LDAPResultReferral, ldap.LDAPResultInsufficientAccessRights)
}

// statusAttributes are those that inactive reads.
var statusAttributes = []string{adFlags, adExpires, lockedAt, locked, shadowExpire}

func inactive(entry *ldap.Entry) bool { return disabled(entry) || expired(entry, time.Now()) }

// open connects and binds as the account that searches. The connection ends with done, with ctx, or after Timeout.
func (d *Directory) open(ctx context.Context) (conn *ldap.Conn, done func(), err error) {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	conn, err = d.dial(ctx)
	if err != nil {
		cancel()
		return nil, nil, fmt.Errorf("connect to %s: %w", d.config.URL, err)
	}
	done = func() {
		_ = conn.Close() // nothing was written that could be lost
		cancel()
	}
	if d.config.BindDN == "" {
		return conn, done, nil
	}
	if err := conn.Bind(d.config.BindDN, d.config.BindPassword); err != nil {
		done()
		return nil, nil, fmt.Errorf("bind as %s: %w", d.config.BindDN, err)
	}
	return conn, done, nil
}

// dial returns a connection whose socket is closed when ctx ends.
func (d *Directory) dial(ctx context.Context) (*ldap.Conn, error) {
	if err := d.config.CheckURL(); err != nil {
		return nil, err
	}
	u, err := url.Parse(d.config.URL)
	if err != nil {
		return nil, err
	}
	secure, err := clientTLS(d.config.CA)
	if err != nil {
		return nil, err
	}
	secure.ServerName = u.Hostname()
	implicitTLS := u.Scheme == "ldaps"
	port := ldap.DefaultLdapPort
	if implicitTLS {
		port = ldap.DefaultLdapsPort
	}
	socket, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port)))
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { _ = socket.Close() }) // it may be closed already
	stream := socket
	if implicitTLS {
		client := tls.Client(socket, secure)
		if err := client.HandshakeContext(ctx); err != nil {
			return nil, err
		}
		stream = client
	}
	conn := ldap.NewConn(stream, implicitTLS)
	conn.SetTimeout(Timeout)
	conn.Start()
	if !d.config.StartTLS {
		return conn, nil
	}
	if err := conn.StartTLS(secure); err != nil {
		_ = conn.Close() // the failure of StartTLS says more
		return nil, fmt.Errorf("StartTLS: %w", err)
	}
	return conn, nil
}

// find returns the only enabled and unexpired user who has a value in an attribute, or ErrGone.
func (d *Directory) find(conn *ldap.Conn, attribute, value string) (user Identity, dn string, err error) {
	c := d.config
	filter := fmt.Sprintf("(&%s(%s=%s))", c.UserFilter, attribute, ldap.EscapeFilter(value))
	attributes := append([]string{c.NameAttribute, c.IDAttribute, adSID, adPrimaryGroup}, statusAttributes...)
	entries, err := search(conn, c.UserBase, filter, 0, attributes...)
	if err != nil {
		return user, "", err
	}
	entries = slices.DeleteFunc(entries, inactive)
	if len(entries) == 0 {
		return user, "", ErrGone
	}
	if len(entries) > 1 {
		return user, "", fmt.Errorf("%s and %s have the same %s: narrow user-base or user-filter", entries[0].DN, entries[1].DN, attribute)
	}
	entry := entries[0]
	if user, err = d.identityOf(entry); err != nil {
		return user, "", err
	}
	if filter, err = withPrimaryGroup(conn, entry, c.GroupFilter); err != nil {
		return user, "", err
	}
	filter = strings.NewReplacer("{dn}", ldap.EscapeFilter(entry.DN), "{user}", ldap.EscapeFilter(user.Name)).Replace(filter)
	groups, err := search(conn, c.GroupBase, filter, 0, c.GroupAttribute)
	for _, group := range groups {
		user.Groups = append(user.Groups, group.GetEqualFoldAttributeValues(c.GroupAttribute)...)
	}
	return user, entry.DN, err
}

// identityOf returns the identity of an entry, without groups. The subject is hexadecimal, because objectGUID is binary.
func (d *Directory) identityOf(entry *ldap.Entry) (Identity, error) {
	id := entry.GetEqualFoldRawAttributeValue(d.config.IDAttribute)
	if len(id) == 0 {
		return Identity{}, fmt.Errorf("%s has no readable %s: set id-attribute, for Active Directory to objectGUID", entry.DN, d.config.IDAttribute)
	}
	return Identity{Subject: hex.EncodeToString(id), Name: entry.GetEqualFoldAttributeValue(d.config.NameAttribute)}, nil
}

// search returns the entries below base that match a filter. A limit of 0 asks for all, and fails if the server sends fewer.
func search(conn *ldap.Conn, base, filter string, limit int, attributes ...string) ([]*ldap.Entry, error) {
	request := ldap.NewSearchRequest(base, ldap.ScopeWholeSubtree, ldap.NeverDerefAliases, limit, int(Timeout.Seconds()), false, filter, attributes, nil)
	result, err := conn.Search(request)
	limited := limit > 0 && result != nil && ldap.IsErrorWithCode(err, ldap.LDAPResultSizeLimitExceeded)
	if err != nil && !limited {
		return nil, fmt.Errorf("search %s: %w", base, err)
	}
	return result.Entries, nil
}

// The attributes that mark a disabled account. A recheck has no password, so no failed bind reveals one.
const (
	adFlags  = "userAccountControl"   // Active Directory
	lockedAt = "pwdAccountLockedTime" // OpenLDAP
	locked   = "nsAccountLock"        // 389 Directory Server and FreeIPA
)

// disabled reports whether an administrator has disabled an account. A lockout after wrong passwords does not count, because
// anybody can cause one.
func disabled(entry *ldap.Entry) bool {
	const accountDisable = 2
	const permanently = "000001010000Z"
	flags, err := strconv.ParseInt(entry.GetEqualFoldAttributeValue(adFlags), 10, 64)
	return (err == nil && flags&accountDisable != 0) ||
		entry.GetEqualFoldAttributeValue(lockedAt) == permanently ||
		strings.EqualFold(entry.GetEqualFoldAttributeValue(locked), "true")
}

// shadowExpire is the first day without access, counted from 1970 in UTC. OpenLDAP does not enforce it, not even in a bind.
const shadowExpire = "shadowExpire"

// expired reports whether an account has reached its end date. A shadowExpire of -1 means never. Systems disagree about 0, so
// that value revokes nothing either.
func expired(entry *ldap.Entry, now time.Time) bool {
	const secondsPerDay = 24 * 60 * 60
	day, err := strconv.ParseInt(entry.GetEqualFoldAttributeValue(shadowExpire), 10, 64)
	shadowExpired := err == nil && day > 0 && day <= now.Unix()/secondsPerDay
	return shadowExpired || adExpired(entry, now)
}
