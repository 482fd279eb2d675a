package node

import (
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"

	"seikan/db/state"
	"seikan/web"
	consoleapi "seikan/web/api"
)

// TestComparisonsStayInTheHistory: the console compares and repairs, and its list has the results.
func TestComparisonsStayInTheHistory(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	c := newConsoleTest(t)
	c.signIn()
	target := "jdbc:sqlite:" + filepath.Join(t.TempDir(), "target.db")
	job := func(rows int) string {
		return fmt.Sprintf(`env { job.name = copy%[1]d }
			source { FakeSource { seed = %[1]d, row.num = %[1]d, split.num = 1, schema { table = t, fields { id = bigint, name = string }, primaryKey { name = p, columnNames = [id] } } } }
			sink { Jdbc { url = "%[2]s", generate_sink_sql = true, table = t, primary_keys = [id] } }`, rows, target)
	}
	id := c.submit(job(9), state.Finished)
	c.submit(job(5), state.Finished)
	if text := c.comparisons(id, 0); text.RunningSinceMS != nil {
		t.Errorf("a comparison is running: %+v", text)
	}
	post := route("POST", "/jobs/{job}/comparisons")
	c.call(post, "/jobs/"+id+"/comparisons", `{"repair":false}`, 204)
	first := c.comparisons(id, 1).Comparisons[0]
	if first.Error != "" || len(first.Targets) != 1 || first.Targets[0].SourceRows != 9 || first.Targets[0].Extra != 5 || first.Targets[0].Target != "table t" {
		t.Fatalf("%+v", first)
	}
	c.nodes[0].comparing.waitDone() // a comparison records more after its result, and the next one is refused until then
	c.call(post, "/jobs/"+id+"/comparisons", `{"repair":true}`, 204)
	if last := c.comparisons(id, 2).Comparisons[0]; !last.Repaired || last.Error != "" || last.Targets[0].Missing+last.Targets[0].Changed+last.Targets[0].Extra != 0 {
		t.Errorf("after the repair: %+v", last)
	}
	c.call(post, "/jobs/404/comparisons", `{"repair":false}`, 404)
}

// waitDone waits until the comparisons that have begun are done.
func (c *comparing) waitDone() {
	c.mu.Lock()
	all := maps.Clone(c.all)
	c.mu.Unlock()
	for _, one := range all {
		<-one.done
	}
}

// comparisons returns those of a job once there are n.
func (c *consoleTest) comparisons(id string, n int) (out consoleapi.Comparisons) {
	c.t.Helper()
	get := route("GET", "/jobs/{job}/comparisons")
	wait.For(c.t, fmt.Sprintf("%d comparisons", n), func() bool {
		out = consoleapi.Comparisons{}
		text := c.call(get, "/jobs/"+id+"/comparisons", "", 200)
		if err := json.Unmarshal([]byte(text), &out); err != nil {
			c.t.Fatal(err, text)
		}
		return len(out.Comparisons) == n
	})
	return out
}

func route(method, path string) web.APIRoute {
	i := slices.IndexFunc(web.APIRoutes, func(r web.APIRoute) bool { return strings.EqualFold(r.Method, method) && r.Path == path })
	return web.APIRoutes[i]
}
