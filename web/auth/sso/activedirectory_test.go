package sso

import (
	"testing"
	"time"

	"github.com/go-ldap/ldap/v3"
)

func TestAnAccountExpiresAtItsEndDate(t *testing.T) {
	now := time.Date(2024, 1, 17, 21, 20, 0, 0, time.UTC)
	for end, want := range map[string]bool{
		"": false, "0": false, "9223372036854775807": false, "133500000010000000": false, "133500000000000000": true, "1": true,
	} {
		if got := expired(ldap.NewEntry("cn=ana", map[string][]string{"accountExpires": {end}}), now); got != want {
			t.Errorf("%q: expired is %v", end, got)
		}
	}
	for day, want := range map[string]bool{"-1": false, "0": false, "9223372036854775807": false, "19740": false, "19739": true, "1": true} {
		if got := expired(ldap.NewEntry("cn=ana", map[string][]string{"shadowExpire": {day}}), now); got != want {
			t.Errorf("shadowExpire %s: expired is %v", day, got)
		}
	}
}

func TestTheGroupFilterIncludesThePrimaryGroup(t *testing.T) {
	user := ldap.NewEntry("cn=ana", map[string][]string{
		"objectSid":      {"\x01\x02\x00\x00\x00\x00\x00\x05\x15\x00\x00\x00\x50\x04\x00\x00"},
		"primaryGroupID": {"513"},
	})
	const want = `(&(cn=a*)(|(member={dn})(objectSid=\01\02\00\00\00\00\00\05\15\00\00\00\01\02\00\00)))`
	if got, err := withPrimaryGroup(nil, user, "(&(cn=a*)(member={dn}))"); got != want || err != nil {
		t.Errorf("got %s, %v", got, err)
	}
}
