// Package registry talks to schema registries with the API of Confluent's. They keep the schemas of topics; a message has the number of its
// schema in front.
package registry

import (
	"cmp"
	"net/http"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/sr"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
)

// Options of the formats that can use a registry.
const (
	address  = "schema_registry_url"
	user     = "schema_registry_user"
	password = "schema_registry_password"
	caFile   = "schema_registry_ca_file"
	subject  = "schema_registry_subject"
	register = "schema_registry_register"
)

// Options returns the options of sources and sinks.
func Options() []option.Option {
	return []option.Option{
		{Key: address, Type: option.String, Group: option.Connection,
			Doc: "Address of the schema registry, or several, separated by commas. Messages then begin with a schema ID. `schema.registry.url` in `kafka.config` means the same."},
		{Key: user, Type: option.String, Group: option.Connection, Doc: "User name at the schema registry."},
		{Key: password, Type: option.String, Group: option.Connection, Sensitive: true, Doc: "Password at the schema registry."},
		{Key: caFile, Type: option.String, Path: true, Group: option.Connection,
			Doc:     "PEM file with the CA certificates that verify the schema registry. Default: the system's CA certificates.",
			Example: "/data/ca.pem"},
		{Key: subject, Type: option.String, Group: option.Format,
			Doc: "Name of the schema in the registry. Default: the topic with `-value`, or `-key` for keys."},
	}
}

// WriteOptions returns the options of sinks alone.
func WriteOptions() []option.Option {
	return append(Options(), option.Option{Key: register, Type: option.Bool, Default: true, Group: option.Format,
		Doc: "Whether the sink may add its schema, or a new version with more columns, to the registry. Otherwise the columns must fit the latest version."})
}

// Registry is a schema registry.
type Registry struct {
	client   *sr.Client
	url      string // for messages
	subject  string // "" for the topic's
	Register bool   // whether schemas may be added
	patient  bool   // wait for a registry that does not answer
}

// Open returns the registry that the options of a block name, or nil if they name none. It does not connect.
func Open(job plugin.Job, opts *option.Values) (*Registry, error) {
	java := properties(opts)
	given := cmp.Or(opts.String(address), java["schema.registry.url"])
	urls := strings.FieldsFunc(given, func(r rune) bool { return r == ',' || r == ' ' })
	if len(urls) == 0 {
		return nil, nil
	}
	for _, u := range urls {
		if !strings.HasPrefix(u, "http://") && !strings.HasPrefix(u, "https://") {
			return nil, opts.Problem(address, "expected http://… or https://…", "%q is not a valid schema registry URL", u)
		}
	}
	r := &Registry{url: strings.Join(urls, ","), subject: opts.String(subject), patient: job.Started}
	r.Register = java["auto.register.schemas"] != "false"
	if opts.Given(register) { // which sources do not have
		r.Register = opts.Bool(register)
	}
	client := &http.Client{Timeout: 10 * time.Second}
	options := []sr.ClientOpt{sr.URLs(urls...), sr.HTTPClient(client), sr.UserAgent("seikan"), sr.LogLevel(sr.LogLevelNone)}
	name, secret, _ := strings.Cut(cmp.Or(java["basic.auth.user.info"], java["schema.registry.basic.auth.user.info"]), ":")
	if opts.Given(user) {
		name, secret = opts.String(user), opts.String(password)
	}
	if name != "" {
		options = append(options, sr.BasicAuth(name, secret))
	} else if token := java["bearer.auth.token"]; token != "" {
		options = append(options, sr.BearerToken(token))
	}
	if file := cmp.Or(opts.String(caFile), java["schema.registry.ssl.truststore.location"]); file != "" {
		roots, err := endpoint.ReadTruststore(job, file, java["schema.registry.ssl.truststore.password"])
		if err != nil {
			return nil, opts.Problem(caFile, "expected a file with certificates", "%v", err)
		}
		trust := endpoint.ClientTLS{Roots: roots}.Config()
		client.Transport = &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: trust, IdleConnTimeout: time.Minute}
	}
	var err error
	r.client, err = sr.NewClient(options...)
	return r, err
}

// properties returns the properties of Java clients in kafka.config, if the block has them.
func properties(opts *option.Values) map[string]string {
	const key = "kafka.config"
	out := map[string]string{}
	if opts.Given(key) {
		for _, p := range opts.Properties(key) {
			out[p.Key] = p.Value
		}
	}
	return out
}
