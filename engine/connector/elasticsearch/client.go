package elasticsearch

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/plugin/fit"
)

type object = map[string]any

// client sends requests to one node until that node fails. It is safe for concurrent use.
type client struct {
	hosts   []*url.URL
	current atomic.Int64
	header  http.Header
	http    *http.Client
}

func newClient(job plugin.Job, opts *option.Values) (*client, error) {
	config, err := endpoint.TLS(job, opts)
	c := &client{header: http.Header{}, http: endpoint.NewClient(config, endpoint.ConnectTimeout, endpoint.RequestTimeout)}
	for _, host := range opts.List("hosts") {
		if !strings.Contains(host, "://") {
			host = "http://" + host
		}
		u, err := endpoint.ParseURL(strings.TrimSuffix(host, "/"))
		if err != nil {
			return nil, opts.Problem("hosts", "", "%v", err)
		}
		c.hosts = append(c.hosts, u)
	}
	switch {
	case c.hosts == nil:
		return nil, opts.Problem("hosts", "", "expected at least one host")
	case opts.Given("auth.api_key_encoded"):
		c.header.Set("Authorization", "ApiKey "+opts.String("auth.api_key_encoded"))
	case opts.Given("auth.api_key"):
		c.header.Set("Authorization", "ApiKey "+base64.StdEncoding.EncodeToString([]byte(opts.String("auth.api_key_id")+":"+opts.String("auth.api_key"))))
	case opts.String("username") != "":
		c.header.Set("Authorization", endpoint.BasicAuth(opts.String("username"), opts.String("password")))
	}
	return c, err
}

// call sends a request, whose body is nil, bytes or a JSON value, and decodes the response into result unless that is nil.
// It tries another node only if the request cannot have arrived.
func (c *client) call(ctx context.Context, method, path string, body, result any) (err error) {
	r := endpoint.Request{Method: method, Header: c.header}
	r.Body, _ = body.([]byte)
	if body != nil && r.Body == nil {
		if r.Body, err = json.Marshal(body); err != nil {
			return retry.Permanent(err)
		}
	}
	var response endpoint.Response
	for range c.hosts {
		n := c.current.Load()
		r.URL = c.hosts[int(n)%len(c.hosts)].String() + path
		if response, err = r.Send(ctx, c.http); err != nil && !retry.IsPermanent(err) {
			c.current.CompareAndSwap(n, n+1)
		}
		if failure, ok := errors.AsType[*net.OpError](err); !ok || failure.Op != "dial" {
			break
		}
	}
	if err != nil || result == nil {
		return err
	}
	if err := json.Unmarshal(response.Body, result); err != nil {
		return retry.Permanent(advice.Errorf("%s: not a response of Elasticsearch: %w",
			advice.Plain(response.URL.Host), advice.Server(err)))
	}
	return nil
}

func indexPath(index string) string { return "/" + url.PathEscape(index) }

// refresh makes recent writes visible. That takes a privilege which readers often lack, so a failure is ignored.
func (c *client) refresh(ctx context.Context, index string) {
	_ = c.call(ctx, "POST", indexPath(index)+"/_refresh", nil, nil)
}

// system returns the product and its version.
func (c *client) system(ctx context.Context) (string, error) {
	var root struct {
		Version struct{ Number, Distribution string }
	}
	err := c.call(ctx, "GET", "/", nil, &root)
	if endpoint.Status(err) == http.StatusForbidden {
		err = nil
	}
	return strings.TrimSpace(cmp.Or(root.Version.Distribution, "Elasticsearch") + " " + root.Version.Number), err
}

// datasets identifies the indexes behind a name, whatever alias or address leads to them.
func (c *client) datasets(ctx context.Context, index string) (all []plugin.Dataset) {
	var found map[string]struct {
		Settings struct{ Index struct{ UUID string } }
	}
	_ = c.call(ctx, "GET", indexPath(index)+"/_settings/index.uuid", nil, &found) // the name still identifies it
	for _, f := range found {
		all = append(all, plugin.Dataset{Name: "index " + index, Within: []string{"elasticsearch " + f.Settings.Index.UUID}})
	}
	return append(all, plugin.Dataset{Name: "index " + index, Within: []string{"elasticsearch " + c.hosts[0].Host + "/" + index}})
}

func connect(ctx context.Context, job plugin.Job, opts *option.Values, search string) (found plugin.Connection, err error) {
	var indexes map[string]definition
	c, err := newClient(job, opts)
	if err == nil {
		found.System, err = c.system(ctx)
	}
	if err == nil {
		err = c.call(ctx, "GET", "/*/_alias", nil, &indexes)
	}
	for name, index := range indexes { // the name of such an index changes with each swap
		if alias := stagedIndex.ReplaceAllString(name, ""); index.Aliases[alias] != nil {
			delete(indexes, name)
			indexes[alias] = definition{}
		}
	}
	found.Option = "index"
	found.List(slices.DeleteFunc(slices.Collect(maps.Keys(indexes)), func(name string) bool { return strings.HasPrefix(name, ".") || !plugin.MatchesSearch(name, search) }))
	return found, err
}

type hit struct {
	Index   string          `json:"_index"`
	ID      string          `json:"_id"`
	Routing string          `json:"_routing"`
	Source  json.RawMessage `json:"_source"`
}

type searchResult struct {
	ScrollID string `json:"_scroll_id"`
	TimedOut bool   `json:"timed_out"`
	Shards   struct {
		Total, Successful int
		Failures          json.RawMessage
	} `json:"_shards"`
	Hits struct {
		Total *struct{ Value int }
		Hits  []hit
	}
}

// scroll passes all hits of a search to each, or fails. A request for a further page is never repeated, because that would skip a page.
func (c *client) scroll(ctx context.Context, policy retry.Policy, index, keep string, search object, each func([]hit) error) error {
	var page searchResult
	search["sort"], search["track_total_hits"] = "_doc", true
	err := policy.Do(ctx, func() error {
		return c.call(ctx, "POST", indexPath(index)+"/_search?allow_partial_search_results=false&scroll="+url.QueryEscape(keep), search, &page)
	})
	if err != nil || page.Hits.Total == nil {
		return cmp.Or(err, advice.Errorf("the response has no total"))
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
		defer cancel()
		_ = c.call(ctx, "DELETE", "/_search/scroll", object{"scroll_id": page.ScrollID}, nil) // it also expires
	}()
	for left := page.Hits.Total.Value; ; {
		if page.TimedOut || page.Shards.Successful < page.Shards.Total || (left > 0 && len(page.Hits.Hits) == 0) {
			return advice.Errorf("the search is incomplete, with %d documents unread %.500s", left, advice.Server(page.Shards.Failures))
		}
		if err := each(page.Hits.Hits); err != nil {
			return err
		}
		left -= len(page.Hits.Hits)
		if left <= 0 {
			return nil
		}
		page = searchResult{ScrollID: page.ScrollID}
		err := c.call(ctx, "POST", "/_search/scroll", object{"scroll": keep, "scroll_id": page.ScrollID}, &page)
		if endpoint.Status(err) == http.StatusNotFound {
			return advice.Errorf("the scroll is gone: a node has restarted, or the job paused for longer than scroll_time")
		}
		if err != nil {
			return err
		}
	}
}

// bulk sends actions and checks the result of each.
func (c *client) bulk(ctx context.Context, changes []bulk.Change) error {
	return c.bulkWith(ctx, changes, nil)
}

// bulkWith is bulk, and passes the result of the last action of each change to each, unless that is nil.
func (c *client) bulkWith(ctx context.Context, changes []bulk.Change, each func(change int, last actionResult)) error {
	path := "/_bulk?filter_path=items.*.status,items.*.error"
	if each != nil {
		path += ",items.*._index,items.*.result"
	}
	var body bytes.Buffer
	for i := range changes {
		body.Write(changes[i].Data)
	}
	var result struct{ Items []bulkItem }
	err := c.call(ctx, "POST", path, body.Bytes(), &result)
	if endpoint.Status(err) == http.StatusRequestEntityTooLarge {
		return advice.Errorf("%w; lower max_batch_size", err)
	}
	actions := 0
	for i := range changes {
		actions += max(changes[i].Replies, 1)
	}
	if err != nil || len(result.Items) != actions {
		return cmp.Or(err, advice.Errorf("the response has %d results for %d documents", len(result.Items), actions))
	}
	items := result.Items
	for i := range changes {
		for left := max(changes[i].Replies, 1); left > 0; left-- {
			if err := items[0].judge(&changes[i], left > 1); err != nil {
				return err
			}
			if each != nil && left == 1 {
				each(i, items[0].result())
			}
			items = items[1:]
		}
	}
	return nil
}

// bulkItem is the result of an action, by its name.
type bulkItem map[string]actionResult

type actionResult struct {
	Index  string `json:"_index"`
	Status int
	Result string
	Error  json.RawMessage
}

// updated is the actionResult.Result of an action that has changed an existing document.
const updated = "updated"

func (item bulkItem) result() (only actionResult) {
	for _, only = range item {
	}
	return only
}

// judge sets the error of a change, or returns one that concerns all changes. clears says that the action only removes fields.
func (item bulkItem) judge(c *bulk.Change, clears bool) error {
	for action, r := range item {
		if r.Status/100 == 2 || ((action == "delete" || clears) && r.Status == http.StatusNotFound) {
			continue
		}
		switch err := advice.Errorf("status %d: %.600s", r.Status, advice.Server(r.Error)); {
		case r.Status == http.StatusTooManyRequests || r.Status == http.StatusConflict || r.Status >= 500:
			c.Err = err
		case bytes.Contains(r.Error, []byte(`"reason":"no write index is defined for alias`)):
			return retry.Permanent(advice.Errorf("%w; set is_write_index for one index of the alias, or write to an index", err))
		case r.Status == http.StatusBadRequest && !bytes.Contains(r.Error, []byte(`"index_closed_exception"`)):
			c.Err = retry.Permanent(explain(err, r.Error))
		case r.Status == http.StatusUnauthorized, r.Status == http.StatusForbidden:
			return retry.Permanent(endpoint.CauseOfStatus(r.Status).Mark(advice.AboutSetup(err)))
		default: // no other row would succeed either
			return retry.Permanent(err)
		}
	}
	return nil
}

// beyondRange matches the refusals of numbers and times that the type of their field lacks.
var beyondRange = lazyregexp.New(`(?i)out of range|only finite values|in nanosecond resolution|date field \[[+-]?\d{5,}-`)

// explain adds the way out to the refusal of a document, if one is known.
func explain(err error, response []byte) error {
	switch {
	case beyondRange.Match(response):
		return advice.AddColumnType(err, "%s, or %s", advice.Do(advice.Widen, "give the field a wider type"), fit.ClampOrNull)
	case bytes.Contains(response, []byte("failed to parse date field")):
		return advice.Errorf("%w; only DATE and TIMESTAMP columns get the format of a mapped field, so give the column such a type, or "+
			"convert it with FORMATDATETIME %s",
			err, fit.InSQL)
	case bytes.Contains(response, []byte("op_type of create")):
		return advice.Errorf("%w; a data stream is append-only, so set primary_keys = [] or write to an index", err)
	}
	return err
}
