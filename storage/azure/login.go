package azure

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"

	"seikan/engine/foundation/cloud"
	"seikan/engine/foundation/lazyregexp"
	"seikan/storage"
	"seikan/storage/bearer"
)

const accountVariable = "AZURE_STORAGE_ACCOUNT"

// credentials say how to log in. At most one of accountKey, sas, secret and identity is set.
type credentials struct {
	accountKey, sas           string
	tenant, client, authority string
	secret                    string
	identity                  string        // Managed or Workload
	tokenFile                 string        // of Workload
	services                  tokenServices // of Managed
	mayUseCLI                 bool          // az login replaces a missing managed identity
}

func (c credentials) hasSecret() bool { return c.accountKey != "" || c.sas != "" || c.secret != "" }

func (c credentials) check(v *storage.Values) {
	given := func(keys ...string) []string {
		return slices.DeleteFunc(keys, func(key string) bool { return v.String(key) == "" })
	}
	ways := given(KeyAccountKey, KeySAS, KeyClientSecret, KeyIdentity)
	principal := given(KeyTenant, KeyClient)
	switch {
	case len(ways) > 1:
		v.Fail(ways[0], "set either this or %s", ways[1])
	case c.secret != "" && len(principal) < 2:
		v.Fail(KeyClientSecret, "a service principal also needs %s and %s", KeyTenant, KeyClient)
	case c.hasSecret() && c.secret == "" && len(principal) > 0:
		v.Fail(ways[0], "set either this or %s", principal[0])
	case !c.hasSecret() && c.authority != "":
		v.Fail(KeyAuthority, "it applies only with %s; for the machine's identity, set AZURE_AUTHORITY_HOST", KeyClientSecret)
	case c.hasSecret():
		if _, err := c.login(""); err != nil {
			v.Fail(ways[0], "%v", err)
		}
	}
}

// ofMachine completes credentials without a secret from the environment.
func (c credentials) ofMachine(account string) credentials {
	anyWay := c.identity == "" && c.client == ""
	if anyWay && cmp.Or(os.Getenv(accountVariable), account) == account {
		if key := os.Getenv("AZURE_STORAGE_KEY"); key != "" {
			return credentials{accountKey: key}
		}
		if sas := os.Getenv("AZURE_STORAGE_SAS_TOKEN"); sas != "" {
			return credentials{sas: sas}
		}
	}
	c.tenant = cmp.Or(c.tenant, os.Getenv("AZURE_TENANT_ID"))
	c.client = cmp.Or(c.client, os.Getenv("AZURE_CLIENT_ID"))
	c.authority = os.Getenv("AZURE_AUTHORITY_HOST")
	c.tokenFile = os.Getenv("AZURE_FEDERATED_TOKEN_FILE")
	switch secret := os.Getenv("AZURE_CLIENT_SECRET"); {
	case anyWay && secret != "":
		c.secret = secret
	case c.identity == Workload, c.identity == "" && c.tokenFile != "":
		c.identity = Workload
	default:
		c.identity = Managed
		c.services = tokenServicesOfMachine()
		c.mayUseCLI = anyWay && c.client == "" && !cloud.Current().OnNode
	}
	return c
}

// blobHost matches the blob service in Azure's public and national clouds.
var blobHost = lazyregexp.New(
	`^[a-z0-9]+\.(?:(?:privatelink\.)?blob\.core\.(?:windows\.net|chinacloudapi\.cn|usgovcloudapi\.net)|z\d+\.blob\.storage\.azure\.net)$`)

// loginOf chooses the login, within the node's policy if it is the machine's.
func loginOf(c Config) (login, error) {
	given := c.credentials
	if given.hasSecret() {
		return given.login(c.Account)
	}
	if policy := cloud.Current(); policy.OnNode && !c.OfAdmin {
		otherClient := given.client != "" && given.client != os.Getenv("AZURE_CLIENT_ID")
		otherTenant := given.tenant != "" && given.tenant != os.Getenv("AZURE_TENANT_ID")
		if otherClient || otherTenant {
			return login{}, errors.New("jobs cannot choose among the node's identities; omit the client ID and the tenant, " +
				"or ask an admin to set AZURE_CLIENT_ID and AZURE_TENANT_ID for the node")
		}
		// In a pod with a workload identity, the managed one belongs to the host.
		if given.identity == Managed && (credentials{}).ofMachine(c.Account).identity != Managed {
			return login{}, errors.New("the environment of this node selects another identity than the managed one; omit the kind of login")
		}
		if err := policy.CheckEndpoint(c.Endpoint, blobHost.MatchString); err != nil {
			return login{}, err
		}
	}
	found := given.ofMachine(c.Account)
	l, err := found.login(c.Account)
	if err != nil {
		return login{}, fmt.Errorf("read the AZURE_ variables of the environment: %w", err)
	}
	if found.hasSecret() {
		l.name += " from the environment"
		l.remedy = "correct or renew AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN"
	}
	if found.secret != "" {
		l.remedy = "check AZURE_TENANT_ID, AZURE_CLIENT_ID and AZURE_CLIENT_SECRET"
	}
	return l, nil
}

// login authorizes requests by one of key, sas and tokens.
type login struct {
	name   string
	remedy string // if the login is refused
	key    *container.SharedKeyCredential
	sas    url.Values
	tokens *bearer.Source
}

func (c credentials) login(account string) (login, error) {
	switch {
	case c.accountKey != "":
		key, err := container.NewSharedKeyCredential(account, c.accountKey)
		if err != nil {
			return login{}, errors.New("the account key is not in Base64; copy it from the account's access keys")
		}
		return login{name: "Azure key of account " + account, key: key,
			remedy: "check " + KeyAccountKey + " and the clock of this machine"}, nil
	case c.sas != "":
		sas, err := url.ParseQuery(strings.ReplaceAll(c.sas[strings.IndexByte(c.sas, '?')+1:], "+", "%2B"))
		if err != nil || sas.Get("sig") == "" {
			return login{}, errors.New("the SAS is not a list of URL parameters that includes sig")
		}
		name := "Azure SAS for account " + account
		if sas.Has("sp") && sas.Has("se") { // else a stored policy has them
			name += fmt.Sprintf(" with permissions %s until %s", sas.Get("sp"), sas.Get("se"))
		}
		return login{name: name, sas: sas, remedy: "renew " + KeySAS}, nil
	case c.identity == Managed:
		remedy := fmt.Sprintf("assign an identity to the machine, or set %s, %s or AZURE_STORAGE_KEY", KeyAccountKey, KeySAS)
		if c.mayUseCLI {
			remedy = "run az login, " + remedy
		}
		return login{name: managedName, tokens: bearer.For(c, c.machineLogin()), remedy: remedy}, nil
	case c.tenant == "" || c.client == "":
		return login{}, errors.New("AZURE_TENANT_ID or AZURE_CLIENT_ID is not set")
	case c.identity == Workload:
		return login{name: "Azure workload identity " + c.client, tokens: bearer.For(c, c.askEntra),
			remedy: "check AZURE_FEDERATED_TOKEN_FILE and the identity's federated credential"}, nil
	}
	return login{name: "Azure service principal " + c.client, tokens: bearer.For(c, c.askEntra),
		remedy: fmt.Sprintf("check %s, %s and %s", KeyTenant, KeyClient, KeyClientSecret)}, nil
}

// identity is the login's name for users.
func (l login) identity() string { return l.tokens.Describe(l.name) }

// authorize adds the token to a request, and reports the identity. The library signs with a key, and a SAS is in the URL.
func (l login) authorize(r *http.Request) (err error) {
	if l.tokens != nil {
		err = l.tokens.Authorize(r)
	}
	cloud.Report(r.Context(), l.identity())
	return err
}
