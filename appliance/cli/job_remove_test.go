//go:build cdc

package cli_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"strings"
	"testing"
)

// signIn returns a function that calls the console's API as an operator.
func (h *hunt) signIn() func(method, path, body string) (status int, answer string) {
	const password = "a-long-password-1"
	add := h.command("user", "add", "ana", "--role", "operator")
	add.Stdin = strings.NewReader(password + "\n")
	h.finish(add).check(h.t, 0, nil, nil)
	jar, _ := cookiejar.New(nil) // it never fails
	call := func(method, path, body string) (int, string) {
		h.t.Helper()
		r, err := http.NewRequestWithContext(h.t.Context(), method, fmt.Sprintf("http://127.0.0.1:%d/api/v1%s", h.home.HTTP, path), strings.NewReader(body))
		if err != nil {
			h.t.Fatal(err)
		}
		r.Header.Set("Content-Type", "application/json")
		response, err := (&http.Client{Jar: jar}).Do(r)
		if err != nil {
			h.t.Fatal(err)
		}
		defer response.Body.Close()
		answer, _ := io.ReadAll(response.Body)
		return response.StatusCode, string(answer)
	}
	call("POST", "/session", fmt.Sprintf(`{"name": "ana", "password": %q}`, password))
	return call
}

func TestRemovingAJobDropsOnlyItsOwnSlot(t *testing.T) {
	h := newHunt(t)
	source := newPostgres(t, "removal", "CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1), (2)")
	node := h.startNode()
	save := func(name, slot, options string, flags ...string) {
		h.file(name+".conf", fmt.Sprintf(`env { job.name = %[1]s, job.mode = STREAMING, checkpoint.interval = 100 }
source { Postgres-CDC { %[2]s, table-names = ["public.orders"], slot.name = %[3]s_%[4]s, %[5]s } }
sink { Jdbc { url = "jdbc:sqlite:%[1]s.db", generate_sink_sql = true, table = t } }`, name, source.options, source.name, slot, options))
		h.output(0, append([]string{"job", "save", name + ".conf"}, flags...)...)
	}
	remove := func(pattern, name string, flags ...string) {
		t.Helper()
		h.says(0, pattern, append([]string{"job", "remove", name, "-m", "cluster"}, flags...)...)
	}
	names := []string{"plain", "kept", "shared", "unowned"}
	for _, name := range names {
		save(name, name, "", "--trigger", "continuous")
	}
	for _, name := range names {
		node.waitFor("the rows of "+name, func() bool { return h.query(name+".db", "SELECT count(*) FROM t") == "2" })
	}
	save("borrower", "shared", "startup.mode = earliest")
	source.exec("COMMENT ON PUBLICATION " + source.name + "_unowned IS NULL")

	remove(`_plain on \S+ was dropped, so these savepoints can no longer be restored: savepoint \d+ of job \d+`, "plain")
	remove(`_kept .* was not dropped.*pg_drop_replication_slot\('\w+_kept'\)`, "kept", "--keep-slot")
	remove(`job borrower uses it.*pg_drop_replication_slot`, "shared")
	remove(`startup.mode = earliest.*pg_drop_replication_slot`, "borrower")
	save("borrower", "shared", "startup.mode = earliest")
	call := h.signIn()
	if status, answer := call("DELETE", "/saved-jobs/unowned", ""); status != http.StatusOK || !strings.Contains(answer, "no recorded owner") {
		t.Errorf("status %d: %s", status, answer)
	}
	if status, answer := call("DELETE", "/saved-jobs/borrower?keep_slot=true", ""); status != http.StatusOK || !strings.Contains(answer, "to keep it") {
		t.Errorf("status %d: %s", status, answer)
	}
	const left = `SELECT (SELECT string_agg(split_part(slot_name, '_', 3), ' ' ORDER BY slot_name) FROM pg_replication_slots WHERE database = current_database())
		|| ', ' || (SELECT count(*) FROM pg_publication)`
	if got := source.value(left); got != "kept shared unowned, 3" {
		t.Errorf("slots and publications: %s", got)
	}
	h.says(0, `^\[\]`, "job", "saved", "-m", "cluster", "-o", "json")
}
