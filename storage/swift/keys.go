// Package swift stores objects in a container of OpenStack Swift.
package swift

import (
	"net/url"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/storage"
)

// Keys that messages mention.
const (
	keyAuthURL      = "swift.auth-url"
	keyUser         = "swift.user"
	keyKey          = "swift.key"
	keyContainer    = "swift.container"
	keyRegion       = "swift.region"
	keyDomain       = "swift.domain"
	keyTenant       = "swift.tenant"
	keyTenantDomain = "swift.tenant-domain"
	keyVersion      = "swift.auth-version"
	keyCredential   = "swift.application-credential-id"
	keySecret       = "swift.application-credential-secret"
	keyEndpointType = "swift.endpoint-type"
	keyLarge        = "swift.large-object"
	keySegmentSize  = "swift.segment-size"
	keySegments     = "swift.segments-container"
)

// Keys are the configuration keys of this storage.
var Keys = []storage.Key{
	{Name: keyContainer, Doc: "The container, as a name or as `swift://name`. It must exist. `namespace` is a directory in it.", Required: true, Example: "swift://my-container"},
	{Name: keyAuthURL, Doc: "The address of Keystone, or of Swift's own authentication (v1).", Required: true, Example: "https://keystone.example.com:5000/v3", Aliases: []string{"fs.swift.auth.url"}},
	{Name: keyUser, Doc: "The user; with v1 `account:user`.", Aliases: []string{"fs.swift.username"}},
	{Name: keyKey, Doc: "The user's password or key.", Sensitive: true, Aliases: []string{"fs.swift.password"}},
	{Name: keyTenant, Doc: "The project (v3) or tenant (v2).", Aliases: []string{"fs.swift.tenant", "swift.project"}},
	{Name: keyDomain, Doc: "The user's domain (v3).", Default: "Default", Aliases: []string{"fs.swift.domain"}},
	{Name: keyTenantDomain, Doc: "The project's domain (v3). Default: the user's."},
	{Name: keyCredential, Doc: "ID of an application credential (v3), instead of user and key."},
	{Name: keySecret, Doc: "The secret of the application credential.", Sensitive: true},
	{Name: keyVersion, Doc: "`1`, `2` or `3`. Default: the one in the path of " + keyAuthURL + "."},
	{Name: keyRegion, Doc: "The region. Default: the first one in Keystone's catalog.", Aliases: []string{"fs.swift.region"}},
	{Name: keyEndpointType, Doc: "Which of Swift's addresses in the catalog to use: `public`, `internal` or `admin`.", Default: "public"},
	{Name: keyLarge, Doc: "How to store objects larger than one segment: `static` (SLO) or `dynamic` (DLO, for clusters without SLO).", Default: "static"},
	{Name: keySegmentSize, Doc: "Segment size of large objects, 1M to 1G. An object has at most 1000 segments; a write holds at least two in memory.", Default: "16M"},
	{Name: keySegments, Doc: "The container for segments, created when needed. Default: the container's name with `_segments`."},
}

// Config configures Open.
type Config struct {
	Container, Prefix          string // Prefix has no slash at its start or end
	AuthURL                    string
	Version                    int // 1, 2 or 3
	User, Key                  string
	Credential, Secret         string // application credential
	Tenant, Domain, TenantHome string
	Region, EndpointType       string
	Dynamic                    bool
	SegmentSize                int
	Segments                   string
}

var versionInPath = lazyregexp.New(`/v([123])(\.0)?/?$`)

// Parse reads the keys; prefix is the folder in the container.
func Parse(given map[string]string, prefix string) (Config, *storage.Values) {
	v := storage.ReadKeys(Keys, given)
	c := Config{Prefix: strings.Trim(prefix, "/"), AuthURL: v.String(keyAuthURL), User: v.String(keyUser), Key: v.String(keyKey), Credential: v.String(keyCredential), Secret: v.String(keySecret),
		Tenant: v.String(keyTenant), Domain: v.String(keyDomain), TenantHome: v.String(keyTenantDomain), Region: v.String(keyRegion),
		EndpointType: v.OneOf(keyEndpointType, "public", "internal", "admin"), Dynamic: v.OneOf(keyLarge, "static", "dynamic") == "dynamic",
		SegmentSize: int(v.Size(keySegmentSize, 1<<20, 1<<30)), Segments: v.String(keySegments)}
	c.Container = v.String(keyContainer)
	if scheme, rest, ok := strings.Cut(c.Container, "://"); ok && strings.EqualFold(scheme, "swift") {
		c.Container = rest
	}
	c.Container, _, _ = strings.Cut(c.Container, "/")
	if text := v.String(keyContainer); text != "" && (c.Container == "" || strings.ContainsAny(c.Container, "?#:")) {
		v.Fail(keyContainer, "%q is not a container; expected for example swift://my-container", text)
	}
	if c.Segments == "" {
		c.Segments = c.Container + "_segments"
	}
	if c.Segments == c.Container {
		v.Fail(keySegments, "segments need a different container than objects")
	}
	if c.AuthURL != "" && !isHTTPWithoutUser(c.AuthURL) {
		v.Fail(keyAuthURL, "expected an http or https address without a user (%s, %s), got %q", keyUser, keyKey, storage.Redact(c.AuthURL))
		return c, v
	}
	c.Version = version(v, c.AuthURL)
	credentials(v, &c)
	return c, v
}

func version(v *storage.Values, authURL string) int {
	text := strings.TrimPrefix(v.OneOf(keyVersion, "1", "2", "3", "v1", "v2", "v3"), "v")
	if m := versionInPath.FindStringSubmatch(authURL); m != nil && text == "" {
		text = m[1]
	}
	if text == "" {
		if authURL != "" && v.String(keyVersion) == "" {
			v.Fail(keyVersion, "set it to 1, 2 or 3, since the path of %s does not end with a version", keyAuthURL)
		}
		return 0
	}
	return int(text[0] - '0')
}

func credentials(v *storage.Values, c *Config) {
	switch {
	case c.Credential != "" || c.Secret != "":
		if c.Credential == "" || c.Secret == "" {
			v.Fail(keyCredential, "set both this key and %s", keySecret)
		}
		if c.Version == 1 || c.Version == 2 {
			v.Fail(keyCredential, "application credentials require version 3")
		}
	case c.User == "":
		v.Fail(keyUser, "missing; set it and %s, or %s and %s", keyKey, keyCredential, keySecret)
	case c.Key == "":
		v.Fail(keyKey, "missing")
	case c.Version == 1 && (c.Tenant != "" || c.Region != ""):
		v.Fail(keyVersion, "version 1 supports neither %s nor %s", keyTenant, keyRegion)
	}
}

func isHTTPWithoutUser(address string) bool {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" || u.User != nil {
		return false
	}
	return u.Scheme == "http" || u.Scheme == "https"
}
