package catalog

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	ice "github.com/apache/iceberg-go"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/endpoint"
)

// rest is a client of Iceberg's REST catalog API.
type rest struct {
	Config
	root      string  // ends in /v1
	signer    *signer // nil for unsigned requests
	directory string  // the warehouse of a Glue catalog

	mu      sync.Mutex
	session ice.Properties // the configuration with the server's defaults and overrides
	routes  routes         // set once, before session
	token   *oauth2.Token
}

func newREST(c Config, directory string) (Catalog, error) {
	if auth := strings.ToLower(c.Properties["rest.auth.type"]); !slices.Contains([]string{"", "none", "basic", "oauth2", "sigv4"}, auth) {
		return nil, fmt.Errorf("%s authentication is not supported; use token, credential or sigv4", auth)
	}
	uri, err := endpoint.ParseURL(c.Properties["uri"])
	if err != nil {
		return nil, fmt.Errorf("uri: %w", err)
	}
	r := &rest{Config: c, root: strings.TrimRight(c.Properties["uri"], "/") + "/v1", directory: directory}
	if !c.isSigned() {
		return r, nil
	}
	if r.signer, err = newSigner(c.Properties, uri.Hostname()); err != nil {
		return nil, err
	}
	r.Properties = merged(ice.Properties{"client.region": r.signer.region}, c.Properties) // for the files
	return r, nil
}

// login returns the headers of a request, and the configuration.
func (r *rest) login(ctx context.Context) (http.Header, ice.Properties, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p, header := r.Properties, http.Header{}
	for key, value := range p {
		if name, ok := strings.CutPrefix(key, "header."); ok {
			header.Set(name, value)
		}
	}
	switch {
	case p["credential"] != "":
		if err := r.refresh(ctx); err != nil {
			return nil, nil, err
		}
		header.Set("Authorization", "Bearer "+r.token.AccessToken)
	case p["token"] != "":
		header.Set("Authorization", "Bearer "+p["token"])
	case p["rest.auth.basic.username"] != "":
		header.Set("Authorization", endpoint.BasicAuth(p["rest.auth.basic.username"], p["rest.auth.basic.password"]))
	}
	if r.session == nil {
		request := endpoint.Request{Method: http.MethodGet, URL: r.root + "/config", Header: header}
		if p["warehouse"] != "" {
			request.URL += "?warehouse=" + url.QueryEscape(p["warehouse"])
		}
		var given struct{ Defaults, Overrides ice.Properties }
		if err := r.send(ctx, request, &given); endpoint.Status(err) == http.StatusNotFound {
			return nil, nil, retry.Permanent(fmt.Errorf("no catalog was found; check uri and warehouse: %v", err))
		} else if err != nil {
			return nil, nil, err
		}
		session := merged(given.Defaults, p, given.Overrides)
		namespaces, err := r.locate(ctx, header, session)
		if err != nil {
			return nil, nil, err
		}
		r.routes = routes{namespaces, merged(given.Defaults, given.Overrides)["namespace-separator"]}
		r.session = session
	}
	return header, r.session, nil
}

func merged(layers ...ice.Properties) ice.Properties {
	out := ice.Properties{}
	for _, layer := range layers {
		maps.Copy(out, layer)
	}
	return out
}

func (r *rest) refresh(ctx context.Context) (err error) {
	if r.token.Valid() {
		return nil
	}
	p := r.Properties
	c := clientcredentials.Config{TokenURL: p.Get("oauth2-server-uri", r.root+"/oauth/tokens"), Scopes: []string{p.Get("scope", "catalog")}, AuthStyle: oauth2.AuthStyleInParams, EndpointParams: url.Values{}}
	c.ClientID, c.ClientSecret, _ = strings.Cut(p["credential"], ":")
	if c.ClientSecret == "" {
		c.ClientID, c.ClientSecret = "", c.ClientID
	}
	for _, key := range []string{"audience", "resource"} {
		if p[key] != "" {
			c.EndpointParams.Set(key, p[key])
		}
	}
	r.token, err = c.Token(context.WithValue(ctx, oauth2.HTTPClient, r.HTTP))
	if refused, ok := errors.AsType[*oauth2.RetrieveError](err); ok { // its text may repeat the secret
		err = fmt.Errorf("the OAuth server answered %s; check credential and scope", refused.Response.Status)
		if refused.Response.StatusCode < http.StatusTooManyRequests {
			return retry.Permanent(err)
		}
	}
	return err
}

func (r *rest) exchange(ctx context.Context, request endpoint.Request) (endpoint.Response, error) {
	if r.signer != nil {
		return r.signer.send(ctx, request, r.HTTP)
	}
	return request.Send(ctx, r.HTTP)
}

func (r *rest) send(ctx context.Context, request endpoint.Request, result any) error {
	response, err := r.exchange(ctx, request)
	if err == nil && result != nil && json.Unmarshal(response.Body, result) != nil {
		return retry.Permanent(errors.New("the response is not that of an Iceberg REST catalog; check uri"))
	}
	return err
}

// call sends a request for a path below /namespaces.
func (r *rest) call(ctx context.Context, method, path string, body, result any) (ice.Properties, error) {
	header, session, err := r.login(ctx)
	if err != nil {
		return nil, err
	}
	request := endpoint.Request{Method: method, URL: r.routes.url(path), Header: header}
	if body != nil {
		request.Body, err = json.Marshal(body)
	}
	if err != nil {
		return nil, err
	}
	err = r.send(ctx, request, result)
	switch endpoint.Status(err) {
	case http.StatusNotFound:
		err = ErrNotFound
	case http.StatusConflict:
		err = ErrConflict
	case http.StatusUnauthorized, 419: // the token has expired early
		r.mu.Lock()
		if r.token != nil {
			r.token, err = nil, retry.Transient(err)
		}
		r.mu.Unlock()
	}
	return session, err
}

func escape(name string) string { return strings.ReplaceAll(url.QueryEscape(name), "+", "%20") }

func namespacePath(namespace string) string {
	return "/" + escape(strings.ReplaceAll(namespace, ".", "\x1f"))
}

func tablesPath(namespace string) string { return namespacePath(namespace) + "/tables" }

func tablePath(n Name) string { return tablesPath(n.Namespace) + "/" + escape(n.Table) }

func (r *rest) Tables(ctx context.Context, namespace string) (names []string, _ error) {
	for query := ""; ; {
		var page struct {
			Identifiers []struct{ Name string }
			Next        string `json:"next-page-token"`
		}
		if _, err := r.call(ctx, http.MethodGet, tablesPath(namespace)+query, nil, &page); err != nil && !errors.Is(err, ErrNotFound) {
			return nil, err
		}
		for _, id := range page.Identifiers {
			names = append(names, id.Name)
		}
		query = "?pageToken=" + url.QueryEscape(page.Next)
		if page.Next == "" {
			return names, nil
		}
	}
}

func (r *rest) Load(ctx context.Context, n Name) (*Table, error) {
	m, properties, err := r.fetch(ctx, n)
	if err != nil {
		return nil, err
	}
	return &Table{Metadata: m, Name: n, Catalog: r, Files: r.filesOf(n, properties)}, nil
}

// fetch returns the metadata of a table, and the properties of its storage.
func (r *rest) fetch(ctx context.Context, n Name) (*Metadata, ice.Properties, error) {
	var loaded struct {
		Metadata    json.RawMessage
		Config      ice.Properties
		Credentials []struct {
			Prefix string
			Config ice.Properties
		} `json:"storage-credentials"`
	}
	session, err := r.call(ctx, http.MethodGet, tablePath(n), nil, &loaded)
	if err != nil {
		return nil, nil, err
	}
	m, err := Parse(loaded.Metadata)
	if err != nil {
		return nil, nil, retry.Permanent(err)
	}
	properties := merged(session, loaded.Config)
	longest := 0
	for _, c := range loaded.Credentials {
		if strings.HasPrefix(m.Location+"/", c.Prefix) && len(c.Prefix) >= longest {
			longest = len(c.Prefix)
			maps.Copy(properties, c.Config)
		}
	}
	return m, properties, nil
}

func (r *rest) Create(ctx context.Context, n Name, d Definition) error {
	create := func() error {
		location, err := r.newLocation(ctx, n)
		if err != nil {
			return err
		}
		request := object{"name": n.Table, "schema": d.Schema, "partition-spec": d.Spec, "properties": d.Properties, "stage-create": false}
		if location != "" {
			request["location"] = location
		}
		_, err = r.call(ctx, http.MethodPost, tablesPath(n.Namespace), request, nil)
		return err
	}
	if err := create(); !errors.Is(err, ErrNotFound) {
		return err
	}
	levels := strings.Split(n.Namespace, ".")
	for i := range levels {
		if _, err := r.call(ctx, http.MethodPost, "", object{"namespace": levels[:i+1], "properties": object{}}, nil); err != nil && !errors.Is(err, ErrConflict) {
			return err
		}
	}
	return create()
}

func (r *rest) Commit(ctx context.Context, base *Table, u *Update) (*Table, error) {
	var committed struct{ Metadata json.RawMessage }
	_, err := r.call(ctx, http.MethodPost, tablePath(base.Name), u.request(base.Metadata), &committed)
	if err != nil {
		return nil, err
	}
	next := *base
	next.Metadata, err = Parse(committed.Metadata)
	return &next, err
}

func (r *rest) Drop(ctx context.Context, t *Table) error {
	path := tablePath(t.Name)
	if t.IsManaged() { // its files cannot exist without it
		path += "?purgeRequested=true"
	}
	_, err := r.call(ctx, http.MethodDelete, path, nil, nil)
	return err
}
