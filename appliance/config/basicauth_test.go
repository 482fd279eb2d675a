package config

import (
	"fmt"
	"strings"
	"testing"
)

func TestBasicAuthHasNoDefaultPasswordAndShowsNone(t *testing.T) {
	t.Parallel()
	const both = "enable-basic-auth: true, basic-auth-password: 0071234"
	for _, c := range []struct {
		http, own string
		want      BasicAuth
		warning   string
	}{
		{both, "", BasicAuth{true, "admin", "0071234"}, ""},
		{"enable-basic-auth: true, basic-auth-username: ops", "", BasicAuth{true, "ops", ""}, "has no default"},
		{"basic-auth-password: 0071234", "", BasicAuth{false, "admin", "0071234"}, "ignored without enable-basic-auth"},
		{both, "require-login: true", BasicAuth{true, "admin", "0071234"}, "ignored, because require-login"},
		{both, "allow-remote-without-login: true", BasicAuth{true, "admin", "0071234"}, "node port"},
	} {
		cfg, said := engine(t, "seatunnel: { engine: { http: { "+c.http+" } }, seikan: { http: { "+c.own+" } } }")
		if cfg.HTTP.BasicAuth != c.want || !strings.Contains(said, c.warning) || (said == "") != (c.warning == "") {
			t.Errorf("%s, %s: got %+v and %q", c.http, c.own, cfg.HTTP.BasicAuth, said)
		}
		if strings.Contains(fmt.Sprint(said, cfg.Explain()), "71234") {
			t.Errorf("%s, %s: the password is shown", c.http, c.own)
		}
	}
}
