package azure

import (
	"cmp"
	"net"
	"net/url"
	"os"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/storage"
)

// The names of the Keys.
const (
	KeyAccount      = "azure.account"
	KeyContainer    = "azure.container"
	KeyEndpoint     = "azure.endpoint"
	KeySuffix       = "azure.endpoint-suffix"
	KeyAccountKey   = "azure.account-key"
	KeySAS          = "azure.sas-token"
	KeyTenant       = "azure.tenant-id"
	KeyClient       = "azure.client-id"
	KeyClientSecret = "azure.client-secret"
	KeyAuthority    = "azure.authority-host"
	KeyIdentity     = "azure.identity"
)

// The values of KeyIdentity.
const (
	Managed  = "managed"
	Workload = "workload"
)

// Keys are the configuration keys of this storage.
var Keys = []storage.Key{
	{Name: KeyAccount, Doc: "The storage account.", Required: true, Example: "myaccount"},
	{Name: KeyContainer, Doc: "The container. `namespace` is a directory in it.", Required: true, Example: "my-container"},
	{Name: KeyAccountKey, Doc: "A key of the account. Default: credentials from the environment, or the machine's identity.",
		Sensitive: true},
	{Name: KeySAS, Doc: "A shared access signature with the permissions `rwdl`.", Sensitive: true},
	{Name: KeyTenant, Doc: "The tenant of a service principal."},
	{Name: KeyClient, Doc: "The client ID of a service principal, or of one of the machine's identities."},
	{Name: KeyClientSecret, Doc: "The secret of the service principal.", Sensitive: true},
	{Name: KeyAuthority, Doc: "Where the service principal logs in. Default: `" + publicAuthority + "`."},
	{Name: KeyIdentity, Doc: "Use only this identity of the machine: `managed` or `workload`."},
	{Name: KeySuffix, Doc: "What follows the account in its host name.", Default: "dfs.core.windows.net"},
	{Name: KeyEndpoint, Doc: "URL of the account's blob service, if it has another host.",
		Example: "http://127.0.0.1:10000/devstoreaccount1"},
}

// Config configures Open.
type Config struct {
	Account, Container string
	Prefix             string // without a slash at its start or end
	Endpoint           string // the URL of the blob service, without a final slash
	OfAdmin            bool   // the node's configuration has these keys, so its policy for jobs does not apply
	Vended             bool   // a catalog has issued the SAS, and issues a new one to a job that restarts

	credentials credentials
}

// URL returns the container's URL for messages.
func (c Config) URL() string { return "az://" + c.Container }

var (
	accountName   = lazyregexp.New(`^[a-z0-9]{3,24}$`)
	containerName = lazyregexp.New(`^\$?[a-z0-9][a-z0-9-]{1,61}[a-z0-9]$`)
	workspaceName = lazyregexp.New(`^[\pL\pN_][\pL\pN_ .-]*$`)
	domainName    = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9.-]*$`)
)

// Parse reads the keys; prefix is the folder in the container. Its errors quote no value, because users paste URLs with a SAS.
func Parse(given map[string]string, prefix string) (Config, *storage.Values) {
	v := storage.ReadKeys(Keys, given)
	matching := func(key string, pattern *lazyregexp.Regexp, expected string) string {
		if v.String(key) != "" && !pattern.MatchString(v.String(key)) {
			v.Fail(key, "expected %s", expected)
		}
		return v.String(key)
	}
	container, expected := containerName, "3 to 63 lowercase letters, digits and hyphens"
	if v.String(KeyAccount) == "onelake" {
		container, expected = workspaceName, "the name or the GUID of a workspace"
	}
	c := Config{
		Account:   matching(KeyAccount, accountName, "3 to 24 lowercase letters and digits"),
		Container: matching(KeyContainer, container, expected),
		Prefix:    strings.Trim(prefix, "/"),
		credentials: credentials{
			accountKey: v.String(KeyAccountKey),
			sas:        v.String(KeySAS),
			tenant:     matching(KeyTenant, domainName, "a GUID or a domain name"),
			client:     v.String(KeyClient),
			secret:     v.String(KeyClientSecret),
			authority:  plainURL(v, KeyAuthority),
			identity:   v.OneOf(KeyIdentity, Managed, Workload),
		},
	}
	suffix := "." + matching(KeySuffix, domainName, "a domain name such as dfs.core.windows.net")
	c.Endpoint = cmp.Or(plainURL(v, KeyEndpoint), "https://"+c.Account+strings.Replace(suffix, ".dfs.", ".blob.", 1))
	c.credentials.check(v)
	return c, v
}

func plainURL(v *storage.Values, key string) string {
	text := strings.TrimRight(v.String(key), "/")
	if text == "" {
		return ""
	}
	u, err := url.Parse(text)
	isHTTP := err == nil && (u.Scheme == "http" || u.Scheme == "https")
	switch {
	case !isHTTP || u.Host == "" || strings.ContainsAny(text, "@?#"):
		v.Fail(key, "expected an http or https URL without a login or parameters; a SAS belongs in %s", KeySAS)
	case key == KeyAuthority && u.Scheme == "http" && !net.ParseIP(u.Hostname()).IsLoopback():
		v.Fail(key, "expected an https URL")
	}
	return text
}

// Schemes begin the URLs of blobs.
var Schemes = []string{"az", "abfss", "abfs", "wasbs", "wasb"}

// Locate returns the keys that the authority of a URL stands for: CONTAINER@ACCOUNT.SUFFIX, or CONTAINER in the account that the
// environment names. Some values may be empty.
func Locate(authority string) map[string]string {
	container, host, _ := strings.Cut(authority, "@")
	account, suffix, _ := strings.Cut(cmp.Or(host, os.Getenv(accountVariable)), ".")
	keys := map[string]string{KeyContainer: container, KeyAccount: account, KeySuffix: suffix}
	if account == os.Getenv(accountVariable) {
		keys[KeyEndpoint] = os.Getenv("AZURE_STORAGE_SERVICE_ENDPOINT")
	}
	return keys
}
