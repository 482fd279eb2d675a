package node

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"strings"

	"seikan/appliance/api"
	"seikan/web"
	"seikan/web/auth"
)

// checkTokenMethods calls every method on the HTTP port. This host, and even the cluster key, count for nothing there.
func (c *teamTest) checkTokenMethods() {
	roles := map[string]auth.Role{}
	for role, methods := range tokenMethods {
		for _, m := range methods {
			roles[m.Name()] = role
		}
	}
	for method, rule := range recordedRules(c.t) {
		url := "http://" + c.nodes[0].HTTPAddr + web.CommandsPath + method
		refused := []string{"", "unknown", withKey}
		switch roles[method] {
		case "":
			refused = append(refused, "in-admin")
		case auth.Admin:
			refused = append(refused, "in-operator")
		case auth.Operator:
			refused = append(refused, "in-analyst")
			c.expectOutside(request{method: "POST", url: url, body: reservedMethods[method], reserved: true}, "out-operator", true)
		default:
			if rule != rowsWithheld && rule != anyClient {
				c.t.Errorf("viewers may call %s", method)
			}
			c.expectOutside(request{method: "POST", url: url, body: `{"id":"$ID","name":"books","limit":100}`}, "out-operator", true)
		}
		for _, user := range refused {
			if status, answer := c.send(user, "POST", url, "{}"); status != http.StatusForbidden || !strings.Contains(answer, "token is refused") {
				c.t.Errorf("%s by %q: %d %.300s", method, user, status, answer)
			}
		}
	}
}

// checkCommands requires that only an operator's token gets the planted value, which the error of the first job has.
func (p *privacyTest) checkCommands(jobs ...string) {
	ask := func(role auth.Role, method, id string) string {
		var answer json.RawMessage
		client := api.NewTokenClient([]string{"http://" + p.nodes[0].HTTPAddr}, p.tokens[role], nil, slog.Default())
		err := client.Ask(p.t.Context(), method, api.JobRequest{ID: id, Run: 1, Limit: 100}, &answer)
		return fmt.Sprint(string(answer), err)
	}
	if answer := ask(auth.Operator, "job", jobs[0]); !strings.Contains(answer, planted) {
		p.t.Errorf("an operator gets %.300s", answer)
	}
	for _, id := range jobs {
		for _, m := range tokenMethods[auth.Viewer] {
			if answer := ask(auth.Analyst, m.Name(), id); strings.Contains(answer, planted) {
				p.t.Errorf("%s shows the value to an analyst: %s", m.Name(), answer)
			}
		}
	}
}
