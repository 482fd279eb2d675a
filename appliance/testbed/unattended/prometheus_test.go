//go:build processes

package unattended

import (
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

const (
	rulesFile     = "../../../packaging/home/monitoring/prometheus-rules.yml"
	dashboardFile = "../../../packaging/home/monitoring/grafana-dashboard.json"
)

func TestTheRulesPassPromtool(t *testing.T) {
	run(t, parts.Command("prometheus", "promtool", "check", "rules", "--lint-fatal", rulesFile))
	run(t, parts.Command("prometheus", "promtool", "test", "rules", "testdata/rules_test.yml"))
}

type prometheus struct {
	t    *testing.T
	addr string
}

// startPrometheus watches a cluster with the shipped rules. It shortens their waiting times, which promtool tests.
func startPrometheus(t *testing.T, c *testbed.Cluster) prometheus {
	dir := t.TempDir()
	rules := regexp.MustCompile(`for: \d+m`).ReplaceAllString(read(t, rulesFile), "for: 1s")
	write(t, dir, "rules.yml", strings.ReplaceAll(rules, "> 3600", "> 1"))
	var targets []string
	for _, n := range c.Nodes {
		targets = append(targets, `"`+httpAddr(n)+`"`)
	}
	config := write(t, dir, "prometheus.yml", `global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: [rules.yml]
scrape_configs: [{job_name: seikan, static_configs: [{targets: [`+strings.Join(targets, ", ")+`]}]}]`)
	p := prometheus{t, "127.0.0.1:" + freePort(t)}
	serve(t, parts.Command("prometheus", "prometheus", "--config.file", config, "--storage.tsdb.path", dir+"/data", "--web.listen-address", p.addr))
	return p
}

// finds waits until a query has a result.
func (p prometheus) finds(format string, args ...any) {
	p.t.Helper()
	query := fmt.Sprintf(format, args...)
	wait.NoError(p.t, query, func() error {
		text, err := get("http://" + p.addr + "/api/v1/query?query=" + url.QueryEscape(query))
		if err == nil && !strings.Contains(text, `"value":`) {
			return fmt.Errorf("no result: %s", text)
		}
		return err
	})
}

func (p prometheus) fires(alert, label, value string) {
	p.t.Helper()
	p.finds(`ALERTS{alertstate="firing", alertname=%q, %s=%q}`, alert, label, value)
}

// fillsDashboard waits until each query of the dashboard has a result.
func (p prometheus) fillsDashboard() {
	var dashboard struct {
		Panels     []struct{ Targets []struct{ Expr string } }
		Templating struct {
			List []struct{ Type, Query string }
		}
	}
	must(p.t, json.Unmarshal([]byte(read(p.t, dashboardFile)), &dashboard))
	variables := strings.NewReplacer("$cluster", "testbed", "$name", ".*", "$__rate_interval", "1m")
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			p.finds("%s", variables.Replace(target.Expr))
		}
	}
	labelValues := regexp.MustCompile(`label_values\((.*), (\w+)\)`)
	for _, v := range dashboard.Templating.List {
		if v.Type == "query" {
			p.finds("%s", labelValues.ReplaceAllString(variables.Replace(v.Query), "count by ($2) ($1)"))
		}
	}
}

// pauseChanges leaves a paused job "changes", whose slot retains more than a megabyte.
func pauseChanges(t *testing.T, n *testbed.Node) {
	conn, env := startPostgres(t, "CREATE TABLE items (id int PRIMARY KEY); INSERT INTO items VALUES (1); ALTER TABLE items REPLICA IDENTITY FULL")
	save(t, n, fmt.Sprintf(`env { job.name = changes, job.mode = STREAMING, checkpoint.interval = 500 }
source { Postgres-CDC { base-url = %q, username = %q, password = %q, table-names = ["%s.public.items"], slot.name = changes } }
sink { Console {} }`, env["POSTGRES_JDBC_URL"], env["POSTGRES_USER"], env["POSTGRES_PASSWORD"], env["POSTGRES_DB"]), "--trigger", "continuous")
	waitSample(t, n, `seikan_job_written_rows_total.*items"} 1`)
	n.Run("seikan", "job", "pause", "changes")
	waitSample(t, n, `seikan_saved_job_status.*"changes".*"SAVEPOINT_DONE"} 1`)
	_, err := conn.Exec(t.Context(), "INSERT INTO items SELECT generate_series(2, 20000)")
	must(t, err)
}

func TestPrometheusFiresForAFailedJobALateJobAndALostNode(t *testing.T) {
	t.Parallel()
	const name = `订单 "a\b" <i>{{ x }}`
	c := newCluster(t, 3)
	p := startPrometheus(t, c)
	c.StartAll()
	first := c.WaitMaster()
	save(t, first, csvJob("late", write(t, c.Dir, "bad.csv", "x\n")), "--schedule", "* * * * *")
	save(t, first, csvJob(name, write(t, c.Dir, "in.csv", "1\n2\n3\n")))
	pauseChanges(t, first)
	waitSample(t, first, `seikan_saved_job_status.*订单.*"NONE"} 1`)
	first.Run("seikan", "job", "run", name)
	p.finds(`seikan_saved_job_written_rows_total{name=%q} == 3`, name)
	p.finds(`absent(ALERTS{name=%q})`, name)
	success := waitSample(t, first, "seikan_saved_job_last_success.*")

	write(t, c.Dir, "in.csv", "x\n")
	first.Run("seikan", "job", "run", name)
	p.fires("SeikanJobFailed", "name", name)
	if seeds.ReleaseCheck() { // the first start takes up to a minute
		p.fires("SeikanJobLate", "name", "late")
	}

	first.Kill()
	second := c.WaitMaster(c.Others(first)...)
	p.fires("SeikanNodeLost", "node", first.Addr)
	p.fires("SeikanNodeUnreachable", "instance", httpAddr(first))
	waitSample(t, second, regexp.QuoteMeta(success))
	p.finds(`seikan_saved_job_condition{condition="failed", name=%q, instance=%q}`, name, httpAddr(second))
	p.finds(`seikan_saved_job_retained_log_bytes{name="changes"} > 1e6`)
	p.fillsDashboard()

	// Without a master, the last node still answers within the scrape's timeout.
	second.Kill()
	p.fires("SeikanNodeNotReady", "instance", httpAddr(c.Others(first, second)[0]))
}
