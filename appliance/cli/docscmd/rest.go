package docscmd

import (
	"fmt"
	"net/http"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/web"
	"seikan/web/rest"
	"seikan/web/rqlite"
)

const restIntroduction = `
# REST API

Every node answers every call, whichever node is master. A node without a replica forwards the calls that read jobs; its health,
metrics and logs are its own. There are two versions of SeaTunnel's API:

| | V1 | V2 |
|---|---|---|
| Address | ` + "`http://NODE:5801/hazelcast/rest/maps/…`" + ` | ` + "`http://NODE:8080/…`" + ` |
| Turned on by | ` + "`network.rest-api`" + ` and its ` + "`endpoint-groups`" + ` in ` + "`hazelcast.yaml`" + ` | ` + "`seatunnel.engine.http.enable-http`" + ` in ` + "`seatunnel.yaml`" + ` |

` + "```sh" + `
curl 'http://localhost:8080/submit-job?jobName=orders' -d @orders.json
curl 'http://localhost:8080/submit-job?format=hocon' --data-binary @orders.conf
curl http://localhost:8080/submit-job/upload -F config_file=@orders.conf
curl http://localhost:8080/running-jobs
` + "```" + `

**Who may call.** [Trusted hosts](../access.md#what-needs-a-login), such as the node's own, without a login.
[Other hosts](../access.md#rest-calls-from-other-hosts) send an [API token](../access.md#api-tokens), and get status 403 without one.
With a token, a call requires the role in the table below, from every host. Health checks are open to everyone.

**Errors** have the form ` + "`{\"status\": \"fail\", \"message\": \"…\", \"detail\": \"…\"}`; `detail` is optional. Every call can answer with:" + `

| Status | Meaning |
|---|---|
| 400 | The query string is not valid |
| 403 | This host may not call, or the endpoint group is off; the message says how to change it |
| 404, 405 | No such path, or it needs the other method |
| 408, 413 | The body took more than two minutes to arrive, or is larger than ` + "`seatunnel.seikan.max-body-bytes`" + ` (default 64 MB) or a million values |
| 500 | The call failed. If the message says that it is not known whether it took effect, check before you repeat it |
| 503 | The node is starting or stopping, the cluster has no master, or too many large requests arrive at once. Repeat the call later |

While the cluster has no master, a GET is answered from the node's own copy of the state, with the header ` + "`Seikan-Stale: true`" + `.
`

const rqliteIntroduction = `
## rqlite's API

Clients of rqlite 8 can query the history of jobs, but not change it. These calls are on the HTTP port, whatever the context path, and
require a login with the analyst role from every host.

| Call | |
|---|---|
`

// restPage has every call of the REST API, from the table that answers them.
func restPage() string {
	var b strings.Builder
	b.WriteString(generated + restIntroduction + "\n## Calls\n\n| Call | V1 | V2 | Role | |\n|---|---|---|---|---|\n")
	for i := range web.Routes {
		r := &web.Routes[i]
		name := r.Name + r.Path
		title := "`" + r.Method + " " + name + "`"
		if a := anchor(name); a != "" {
			title = "[" + title + "](#" + a + ")"
		}
		who := string(r.Role)
		if r.Open {
			who = "none"
		}
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %s |\n", title, tick(r.V1), tick(r.V2), who, cell(r.Doc().Summary))
	}
	for i := range web.Routes {
		routeSection(&b, &web.Routes[i])
	}
	b.WriteString(rqliteIntroduction)
	for _, r := range rqlite.Routes {
		fmt.Fprintf(&b, "| `%s %s` | %s |\n", strings.Join(r.Methods, ", "), r.Path, cell(r.Summary))
	}
	return b.String()
}

func tick(on bool) string {
	if on {
		return "✓"
	}
	return ""
}

var notInAnchor = lazyregexp.New(`[^a-z0-9 _-]`)

// anchor is the one that GitHub gives a heading.
func anchor(heading string) string {
	return strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(heading), ""), " ", "-")
}

func routeSection(b *strings.Builder, r *web.Route) {
	d := r.Doc()
	fmt.Fprintf(b, "\n### %s\n\n%s\n\n", r.Name+r.Path, d.Summary)
	v1, v2 := r.Path, r.Path
	if r.Name != "" {
		v1, v2 = rest.V1Prefix+"/"+r.Name, "/"+r.Name
	}
	if r.V1 {
		fmt.Fprintf(b, "- V1: `%s %s%s`", r.Method, v1, d.Arg)
		if r.Group != "" {
			fmt.Fprintf(b, ", endpoint group `%s`", r.Group)
		}
		b.WriteString("\n")
	}
	if r.V2 {
		fmt.Fprintf(b, "- V2: `%s %s%s`\n", r.Method, v2, d.Arg)
	}
	if r.Open {
		b.WriteString("- Who may call: everyone\n")
	}
	fmt.Fprintf(b, "- Answer: %s\n", d.Answer)
	paramTable(b, "Query parameter", d.Query)
	paramTable(b, "Field of the body", d.Body)
	paramTable(b, "Field of `params`", d.Params)
	if len(d.Status) > 0 {
		b.WriteString("\n| Status | When |\n|---|---|\n")
		for _, s := range d.Status {
			fmt.Fprintf(b, "| %d %s | %s |\n", s.Code, http.StatusText(s.Code), cell(s.When))
		}
	}
}

func paramTable(b *strings.Builder, title string, params []web.Param) {
	if len(params) == 0 {
		return
	}
	fmt.Fprintf(b, "\n| %s | |\n|---|---|\n", title)
	for _, p := range params {
		name := ""
		if p.Name != "" {
			name = "`" + p.Name + "`"
		}
		fmt.Fprintf(b, "| %s | %s |\n", name, cell(p.Doc))
	}
}
