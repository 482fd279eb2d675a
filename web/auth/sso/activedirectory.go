package sso

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/go-ldap/ldap/v3"

	"seikan/engine/foundation/lazyregexp"
)

// Attributes of Active Directory.
const (
	adExpires      = "accountExpires" // in units of 100 ns since 1601; 0: never
	adPrincipal    = "userPrincipalName"
	adSID          = "objectSid"
	adPrimaryGroup = "primaryGroupID" // the last part of the group's SID
)

// adExpired reports whether an account of Active Directory has reached its end date.
func adExpired(entry *ldap.Entry, now time.Time) bool {
	const unitsPerSecond = 10_000_000
	const secondsBefore1970 = 11_644_473_600
	end, err := strconv.ParseInt(entry.GetEqualFoldAttributeValue(adExpires), 10, 64)
	return err == nil && end > 0 && end/unitsPerSecond-secondsBefore1970 <= now.Unix()
}

// The conditions of a group filter that test membership: directly, and also through nested groups.
var (
	directMember = lazyregexp.New(`\((?i:member)=\{dn\}\)`)
	nestedMember = lazyregexp.New(`\((?i:member):1\.2\.840\.113556\.1\.4\.1941:=\{dn\}\)`)
)

// withPrimaryGroup returns a group filter that takes a user for a member of the primary group, which Active Directory does not
// record in the attribute member. The other conditions of the filter apply to that group too.
func withPrimaryGroup(conn *ldap.Conn, user *ldap.Entry, filter string) (string, error) {
	sid := primaryGroupSID(user)
	if sid == nil {
		return filter, nil
	}
	conditions := "(" + adSID + "=" + escapeAll(sid) + ")"
	widen := func(member string) string { return "(|" + member + conditions + ")" }
	filter = directMember.ReplaceAllStringFunc(filter, widen)
	if !nestedMember.MatchString(filter) {
		return filter, nil
	}
	// The group may be outside group-base, and still be nested in a group there.
	request := ldap.NewSearchRequest(fmt.Sprintf("<SID=%x>", sid), ldap.ScopeBaseObject, ldap.NeverDerefAliases, 0, int(Timeout.Seconds()),
		false, "(objectClass=*)", []string{adSID}, nil)
	found, err := conn.Search(request)
	switch {
	case ldap.IsErrorAnyOf(err, ldap.LDAPResultNoSuchObject, ldap.LDAPResultReferral, ldap.LDAPResultInvalidDNSyntax):
		// The group is hidden from bind-dn, on another server, or behind a proxy.
	case err != nil:
		return "", fmt.Errorf("look up the primary group of %s: %w", user.DN, err)
	case len(found.Entries) > 0:
		conditions += "(member:1.2.840.113556.1.4.1941:=" + escapeAll([]byte(found.Entries[0].DN)) + ")"
	}
	return nestedMember.ReplaceAllStringFunc(filter, widen), nil
}

// primaryGroupSID returns the binary SID of a user's primary group, which is in the user's domain, or nil if there is none.
func primaryGroupSID(user *ldap.Entry) []byte {
	const headerSize, partSize = 8, 4
	sid := user.GetEqualFoldRawAttributeValue(adSID)
	id, err := strconv.ParseUint(user.GetEqualFoldAttributeValue(adPrimaryGroup), 10, 32)
	if err != nil || len(sid) < headerSize+partSize {
		return nil
	}
	return binary.LittleEndian.AppendUint32(slices.Clone(sid[:len(sid)-partSize]), uint32(id))
}

// escapeAll escapes every byte of a value in a filter, so that none is taken for a placeholder.
func escapeAll(value []byte) string {
	var out []byte
	for _, b := range value {
		out = fmt.Appendf(out, `\%02x`, b)
	}
	return string(out)
}
