package kafka

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"

	krb "github.com/jcmturner/gokrb5/v8/client"
	krbconfig "github.com/jcmturner/gokrb5/v8/config"
	"github.com/twmb/franz-go/pkg/sasl"

	"seikan/engine/plugin"
	"seikan/engine/plugin/pathguard"
	"seikan/storage/kerberos"
)

// kerberosLogin is what Krb5LoginModule is configured with. Each connection reads the keytab or ticket cache again and gets its own
// ticket, so nothing has to be renewed, and either file can be replaced while a job runs.
type kerberosLogin struct {
	config        *krbconfig.Config
	service       string // first part of the brokers' principals
	name, realm   string // name is "" for the owner of the ticket cache
	keytab, cache string // paths, or ""
	guard         pathguard.Paths
}

// kerberos checks the properties for GSSAPI. It does not contact the KDC.
func (c *connection) kerberos(job plugin.Job, module loginModule) (sasl.Mechanism, error) {
	const jaas, service, krb5 = "sasl.jaas.config", "sasl.kerberos.service.name", "java.security.krb5.conf"
	k := &kerberosLogin{service: cmp.Or(c.config.text(service), module.options["servicename"]), guard: job.Guard}
	if err := k.setCredentials(module.options); err != nil {
		return nil, c.config.problem(jaas, "", "%v", err)
	}
	if k.service == "" {
		return nil, c.config.problem(service, "", "it must be the first part of the brokers' principals, usually kafka")
	}
	path := cmp.Or(c.config.text(krb5), os.Getenv("KRB5_CONFIG"), "/etc/krb5.conf")
	err := job.Guard.Path("open", path)
	if err == nil {
		k.config, err = kerberos.LoadConfig(path)
	}
	if err != nil {
		return nil, c.config.problem(krb5, "", "%v", err)
	}
	k.realm = cmp.Or(k.realm, k.config.LibDefaults.DefaultRealm)
	client, err := k.client()
	if err != nil {
		return nil, c.config.problem(jaas, "", "%v", err)
	}
	c.user, _, _ = strings.Cut(client.Credentials.UserName(), "/") // the brokers' default mapping
	return k, nil
}

// setCredentials applies the options of the login module.
func (k *kerberosLogin) setCredentials(options map[string]string) error {
	k.name, k.realm, _ = strings.Cut(options["principal"], "@")
	if strings.EqualFold(options["usekeytab"], "true") {
		k.keytab = filePath(options["keytab"])
		if k.keytab == "" || k.name == "" {
			return errors.New("useKeyTab=true needs keyTab and principal")
		}
	}
	if strings.EqualFold(options["useticketcache"], "true") {
		k.cache = filePath(cmp.Or(options["ticketcache"], os.Getenv("KRB5CCNAME"), fmt.Sprintf("/tmp/krb5cc_%d", os.Getuid())))
	}
	if k.keytab == "" && k.cache == "" {
		return errors.New(`it needs useKeyTab=true or useTicketCache=true, as in com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true keyTab="..." principal="...";`)
	}
	return nil
}

func filePath(name string) string {
	return strings.TrimPrefix(strings.TrimPrefix(name, "FILE:"), "file:")
}

// client reads the credentials. As in Java, a valid ticket in the cache takes precedence over the keytab.
func (k *kerberosLogin) client() (*krb.Client, error) {
	if k.cache != "" {
		if client, err := k.cachedClient(); err == nil || k.keytab == "" {
			return client, err
		}
	}
	if err := k.guard.Keytab(k.keytab); err != nil {
		return nil, err
	}
	keys, err := kerberos.LoadKeytab(k.keytab)
	if err != nil {
		return nil, err
	}
	for _, entry := range keys.Entries {
		if strings.Join(entry.Principal.Components, "/") == k.name && entry.Principal.Realm == k.realm {
			return krb.NewWithKeytab(k.name, k.realm, keys, k.config, krb.DisablePAFXFAST(true)), nil
		}
	}
	return nil, fmt.Errorf("%s has no key for %s@%s; klist -k lists its principals", k.keytab, k.name, k.realm)
}

// errNoTicket means that the ticket cache is unusable until somebody fills it.
var errNoTicket = errors.New("run kinit with a ticket cache of the type FILE, or use a keytab")

func (k *kerberosLogin) cachedClient() (*krb.Client, error) {
	if err := k.guard.Path("open", k.cache); err != nil {
		return nil, err
	}
	cache, err := kerberos.LoadCache(k.cache)
	if err != nil {
		return nil, fmt.Errorf("%w; %w", err, errNoTicket)
	}
	name := cache.GetClientPrincipalName().PrincipalNameString()
	realm := cache.GetClientRealm()
	if k.name != "" && (name != k.name || realm != k.realm) {
		return nil, fmt.Errorf("%s belongs to %s@%s, not to %s@%s; %w", k.cache, name, realm, k.name, k.realm, errNoTicket)
	}
	client, err := krb.NewFromCCache(cache, k.config, krb.DisablePAFXFAST(true))
	if err == nil {
		err = client.Login() // without a key, this only checks the expiry
	}
	if err != nil {
		return nil, fmt.Errorf("%s has no valid ticket (%w); %w", k.cache, err, errNoTicket)
	}
	return client, nil
}

// kerberosError is a failure to get a ticket for a broker.
type kerberosError struct {
	broker string // its principal
	error
}

func (e kerberosError) Unwrap() error { return e.error }

// explain is connection.explain. gokrb5 passes on the causes of its errors only as text.
func (e kerberosError) explain() (text string, lasting bool) {
	text = "no Kerberos ticket for " + e.broker + ": "
	switch cause := e.Error(); {
	case strings.Contains(cause, "KDC_ERR_S_PRINCIPAL_UNKNOWN"):
		return text + "the KDC does not know this principal; check sasl.kerberos.service.name, and use the brokers' full host names in bootstrap.servers", true
	case strings.Contains(cause, "KDC_ERR_PREAUTH_FAILED"), strings.Contains(cause, "Decrypting_Error"):
		return text + "the KDC refuses the key; the keytab may be outdated", true
	case strings.Contains(cause, "Networking_Error"):
		return text + "no KDC answers; check krb5.conf (" + cause + ")", false
	default:
		return text + cause, !errors.Is(e, errNoTicket)
	}
}
