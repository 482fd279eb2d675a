// Package model is an HTTP client for services that run language models: all services compatible with OpenAI, and
// others that are described in the job file.
package model

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/record/javacompat/jsonpath"
)

// Task is the kind of request that a transform sends.
type Task string

// The tasks.
const (
	Chat       Task = "chat"
	Embeddings Task = "embeddings"
)

const (
	openAI    = "OPENAI"
	doubao    = "DOUBAO"
	qianfan   = "QIANFAN"
	kimi      = "KIMIAI"
	deepseek  = "DEEPSEEK"
	zhipu     = "ZHIPU"
	microsoft = "MICROSOFT"
	custom    = "CUSTOM"
	local     = "LOCAL"
)

// paths are the default URLs of the providers for each task.
var paths = map[Task]map[string]string{
	Chat: {
		openAI:   "https://api.openai.com/v1/chat/completions",
		doubao:   "https://ark.cn-beijing.volces.com/api/v3/chat/completions",
		kimi:     "https://api.moonshot.cn/v1/chat/completions",
		zhipu:    "https://open.bigmodel.cn/api/paas/v4/chat/completions",
		deepseek: "https://api.deepseek.com/chat/completions",
	},
	Embeddings: {
		openAI:  "https://api.openai.com/v1/embeddings",
		doubao:  "https://ark.cn-beijing.volces.com/api/v3/embeddings",
		zhipu:   "https://open.bigmodel.cn/api/paas/v4/embeddings",
		qianfan: "https://aip.baidubce.com/rpc/2.0/ai_custom/v1/wenxinworkshop/embeddings",
	},
}

const oauthPath = "https://aip.baidubce.com/oauth/2.0/token"

// Options returns the options that all transforms with a model for task have.
func Options(task Task) []option.Option {
	out := slices.Clone(shared)
	if task == Embeddings {
		o := &out[slices.IndexFunc(out, func(o option.Option) bool { return o.Key == "process_batch_size" })]
		o.Doc = ""
		o.NoEffect = "a request carries `single_vectorized_input_number` texts."
		out = append(out, option.Option{Key: "dimension", Type: option.Int, Min: 1, Max: 65536, Since: "0.5.0", OnceIgnored: true,
			Doc: "Length of the vectors, which is requested from all providers except QIANFAN and CUSTOM. Another length fails the job."})
	}
	return out
}

var shared = []option.Option{
	{Key: "model_provider", Group: option.Connection, Main: true, Type: option.Enum, Choices: []string{openAI, doubao, qianfan, kimi, deepseek, zhipu, microsoft, custom, local}, Doc: "Model provider. OPENAI with `api_path` works with every OpenAI-compatible service; LOCAL is one without a key; CUSTOM is described by `custom_config`."},
	{Key: "model", Main: true, Type: option.String, Doc: "Name of the model.", Example: "gpt-4o-mini"},
	{Key: "api_key", Group: option.Connection, Main: true, Type: option.String, Sensitive: true, Doc: "Key of the service; none is sent when it is absent."},
	{Key: "secret_key", Group: option.Connection, Type: option.String, Sensitive: true, OnlyWith: "model_provider = QIANFAN", Doc: "Second key."},
	{Key: "api_path", Group: option.Connection, Main: true, Type: option.String, Aliases: []string{"openai.api_path"}, Placeholders: []string{"model"},
		Doc: "Full address of the service, in which `${model}` becomes the model's name. There is a default for OPENAI, DOUBAO, ZHIPU, KIMIAI and DEEPSEEK (chat) and QIANFAN (embeddings)."},
	{Key: "oauth_path", Group: option.Connection, Type: option.String, Default: oauthPath, OnlyWith: "model_provider = QIANFAN", Doc: "Token endpoint of QIANFAN."},
	{Key: "process_batch_size", Type: option.Int, Default: int64(100), Min: 1, Max: 4096, Aliases: []string{"inference_batch_size"}, Doc: "Maximum number of rows per request."},
	{Key: "request_concurrency", Type: option.Int, Default: int64(4), Min: 1, Max: 64, Doc: "Concurrent requests per subtask. Seikan's own option."},
	{Key: "request_timeout_ms", Type: option.Int, Default: int64(120000), Min: 1, Max: 3600000, Doc: "Response timeout, in milliseconds. After that, a request for several rows is retried for each half of them. Seikan's own option."},
	{Key: "request_retries", Type: option.Int, Default: int64(5), Min: 0, Max: 100, Doc: "How many times a request is retried after 429, 5xx or a broken connection. The pauses grow: five take 15 seconds. When the service limits requests, all of them pause for as long as it says; if it says nothing, five pauses take 2 minutes. Seikan's own option."},
	requestOption("model_request_timeout_ms", 1, 3600000, "Response timeout in milliseconds, unless `request_timeout_ms` is set."),
	requestOption("model_retry_max_attempts", 1, 101, "Attempts for each request, including the first, unless `request_retries` is set."),
	requestOption("model_retry_backoff_ms", 0, 3600000, "Milliseconds before the first retry. Each further pause is twice as long."),
	requestOption("model_retry_max_backoff_ms", 0, 3600000, "Longest pause before a retry in milliseconds, unless the service asks for more."),
	{Key: "custom_config", Group: option.Connection, Type: option.Object, OnlyWith: "model_provider = CUSTOM", Doc: "Shape of a CUSTOM service.", Rules: []option.Rule{option.Required("custom_response_parse", "custom_request_body")},
		Fields: []option.Option{
			{Key: "custom_response_parse", Main: true, Type: option.String, Doc: "JsonPath to the result in the response.", Example: "$.choices[*].message.content"},
			{Key: "custom_request_headers", Group: option.Connection, Main: true, Type: option.Map, Sensitive: true, Doc: "Headers of the request."},
			{Key: "custom_request_body", Main: true, Type: option.Any, Placeholders: []string{"model", "prompt", "input"}, Doc: "Body of the request; in its texts ${model}, ${prompt} and ${input} are replaced. A list that holds just \"${input}\" becomes the list of inputs."},
		}},
}

// requestOption returns an option of later SeaTunnel releases that times requests.
func requestOption(key string, low, high float64, doc string) option.Option {
	return option.Option{Key: key, Type: option.Int, Min: low, Max: high, Doc: doc, Since: "0.5.0", Defines: change.Nothing}
}

// readRequestOptions applies those of requestOption.
func (c *Client) readRequestOptions(opts *option.Values) {
	duration := func(key string, otherwise time.Duration) time.Duration {
		if !opts.Given(key) {
			return otherwise
		}
		return time.Duration(opts.Int(key)) * time.Millisecond
	}
	if !opts.Given("request_timeout_ms") {
		c.http.Timeout = duration("model_request_timeout_ms", c.http.Timeout)
	}
	if opts.Given("model_retry_max_attempts") && !opts.Given("request_retries") {
		c.retries = int(opts.Int("model_retry_max_attempts")) - 1
	}
	c.backoff = backoff{
		first:        duration("model_retry_backoff_ms", firstPause),
		firstLimited: duration("model_retry_backoff_ms", firstLimited),
		longest:      duration("model_retry_max_backoff_ms", maxPause),
	}
}

// Rules are the rules for Options.
var Rules = []option.Rule{
	option.Required("model_provider", "model"),
	option.RequiredIf("model_provider", []string{custom}, "custom_config", "api_path"),
	option.RequiredIf("model_provider", []string{microsoft, local}, "api_path"),
	option.RequiredIf("model_provider", []string{qianfan}, "api_key", "secret_key"),
}

// Open returns a client for the options of a transform. It does not connect.
func Open(task Task, opts *option.Values, log *slog.Logger) (*Client, error) {
	c := &Client{
		task: task, provider: opts.String("model_provider"), model: opts.String("model"),
		apiKey:  opts.String("api_key"),
		retries: int(opts.Int("request_retries")), concurrency: int(opts.Int("request_concurrency")), log: log,
		http: &http.Client{Timeout: time.Duration(opts.Int("request_timeout_ms")) * time.Millisecond},
	}
	c.readRequestOptions(opts)
	if opts.Given("dimension") {
		c.dimension = int(opts.Int("dimension"))
	}
	if t, ok := http.DefaultTransport.(*http.Transport); ok { // keep as many connections as are used
		t = t.Clone()
		t.MaxIdleConnsPerHost = c.concurrency
		c.http.Transport = t
	}
	c.url = opts.String("api_path")
	if c.url == "" {
		c.url = paths[task][c.provider]
	}
	c.url = strings.ReplaceAll(c.url, "${model}", strings.ReplaceAll(url.PathEscape(c.model), "%2F", "/"))
	if c.provider == qianfan && task == Chat {
		return nil, opts.Problem("model_provider", "OPENAI with api_path", "QIANFAN gives embeddings only; its OpenAI-compatible chat service is reached with OPENAI and api_path")
	}
	if c.url == "" {
		return nil, opts.Problem("model_provider", "give api_path too", "%s has no default address for %s", c.provider, task)
	}
	addresses := map[string]string{"api_path": c.url}
	if c.provider == qianfan {
		c.secretKey = opts.String("secret_key")
		c.oauth = opts.String("oauth_path")
		addresses["oauth_path"] = c.oauth
	}
	for key, address := range addresses {
		u, err := url.Parse(address)
		if err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https") {
			return nil, opts.Problem(key, "", "must be an http:// or https:// address with a host, not %q", address)
		}
	}
	if c.provider != custom {
		return c, nil
	}
	shape := opts.Object("custom_config")
	var err error
	if c.parse, err = jsonpath.Parse(shape.String("custom_response_parse")); err != nil {
		return nil, shape.Problem("custom_response_parse", "a JSONPath", "%v", err)
	}
	c.headers = map[string]string{}
	for _, h := range shape.Map("custom_request_headers") {
		if strings.ContainsAny(h.Key+h.Value, "\r\n") {
			return nil, shape.Problem("custom_request_headers", "text of one line", "header %q holds a line break", h.Key)
		}
		c.headers[h.Key] = h.Value
	}
	c.body = shape.Tree("custom_request_body")
	if !strings.Contains(string(conf.JSON(c.body)), "${prompt}") {
		opts.Ignore("prompt", "custom_request_body does not contain ${prompt}")
	}
	opts.Ignore("api_key", "a CUSTOM service gets its key in custom_request_headers")
	return c, nil
}

// String returns the provider and model, for messages.
func (c *Client) String() string { return fmt.Sprintf("%s model %s", c.provider, c.model) }
