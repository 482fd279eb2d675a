package httpapi

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/endpoint"
)

// presets are the Http source with the login of a particular API.
var presets = []struct {
	name, url     string
	secret, plain string // keys of its options; plain may be ""
	headers       func(secret, plain string) http.Header
}{
	{"Github", "https://api.github.com/user/repos", "access_token", "", func(token, _ string) http.Header { return authorization("Bearer " + token) }},
	{"Gitlab", "https://gitlab.com/api/v4/projects", "access_token", "", func(token, _ string) http.Header { return http.Header{"Private-Token": {token}} }},
	{"Jira", "https://example.atlassian.net/rest/api/3/search", "api_token", "email", func(token, email string) http.Header { return authorization(endpoint.BasicAuth(email, token)) }},
	{"Klaviyo", "https://a.klaviyo.com/api/lists/", "private_key", "revision", func(key, revision string) http.Header {
		return http.Header{"Authorization": {"Klaviyo-API-Key " + key}, "Revision": {revision}, "Accept": {"application/json"}}
	}},
	{"Lemlist", "https://api.lemlist.com/api/campaigns", "password", "", func(key, _ string) http.Header { return authorization(endpoint.BasicAuth("", key)) }},
	{"MyHours", "https://api2.myhours.com/api/Projects/getAll", "password", "email", nil},
	{"Notion", "https://api.notion.com/v1/users", "password", "version", func(key, version string) http.Header {
		return http.Header{"Authorization": {"Bearer " + key}, "Notion-Version": {version}}
	}},
	{"OneSignal", "https://onesignal.com/api/v1/apps", "password", "", func(key, _ string) http.Header {
		return http.Header{"Authorization": {"Basic " + key}, "Content-Type": {"application/json"}}
	}},
	{"Persistiq", "https://api.persistiq.com/v1/users", "password", "", func(key, _ string) http.Header { return http.Header{"X-Api-Key": {key}} }},
}

func authorization(value string) http.Header { return http.Header{"Authorization": {value}} }

func init() {
	for _, p := range presets {
		own := []option.Option{{Key: p.secret, Group: option.Connection, Main: true, Sensitive: true, Doc: "Token, key or password for the API."}}
		if p.plain == "email" {
			own = append(own, option.Option{Key: p.plain, Group: option.Connection, Main: true, Doc: "Email address of the account."})
		} else if p.plain != "" {
			own = append(own, option.Option{Key: p.plain, Group: option.Connection, Main: true, Doc: "Version of the API, a date."})
		}
		required := []string{"url"}
		example := fmt.Sprintf("%s {\n  url = %q\n", p.name, p.url)
		for _, o := range own {
			example += "  " + o.Key + " = \"…\"\n"
			if p.name != "Github" { // its public data needs no token
				required = append(required, o.Key)
			}
		}
		authenticator(func(c *client, opts *option.Values) {
			secret := opts.String(p.secret)
			plain := opts.String(cmp.Or(p.plain, p.secret))
			if p.headers == nil {
				c.logins = []endpoint.Request{{Method: http.MethodPost, URL: c.origin.Scheme + "://" + c.origin.Host + "/api/tokens/login", Secrets: []string{secret},
					Body: marshal(object{"grantType": "password", "email": plain, "password": secret, "clientId": "api"})}}
			} else if secret != "" {
				maps.Copy(c.header, p.headers(secret, plain))
			}
		}).register(&option.Spec{Name: p.name, Category: "services",
			Summary: advice.Define("Reads from the %s API, with the options of the Http source.", p.name),
			Options: slices.Concat(addressOptions, own, transportOptions, readOptions), Rules: []option.Rule{option.Required(required...)}, Example: example + "}"})
	}
}
