//go:build connectors

package elasticsearch_test

import (
	"cmp"
	"testing"

	"seikan/appliance/testbed/contract"
)

func (s server) otherFields(t *testing.T) {
	sh := contract.NewShell(t)
	load := func(extension, rows string, flags ...string) error {
		return sh.Run(append([]string{"copy", sh.File(extension, rows), "elasticsearch://" + string(s) + "/products", "--key", "id"}, flags...)...)
	}
	sh.Must(load(".json", `{"id":1,"name":"Lamp","price":10,"size":{"w":1,"h":2}}`))
	sh.Must(cmp.Or(load(".csv", "id,price\n1,12\n"), s.holds("products", `{"id":1,"name":"Lamp","price":12,"size":{"w":1,"h":2}}`)))
	const other = `{"id":2,"name":"Desk","price":90,"size":{"w":5,"h":6}}`
	sh.Must(load(".json", `{"id":1,"size":{"w":3}}`+"\n"+other))
	sh.Must(s.holds("products", `{"id":1,"name":"Lamp","price":12,"size":{"w":3,"h":2}}`+other))
	const schema = "schema { fields { id = bigint, name = string, price = bigint, size { w = bigint, h = bigint } } }"
	job := func(first string) string {
		return sh.Job("defaults = copy", sh.Input(schema, first+"\n"+other), s.block("index = products, primary_keys = [id]"))
	}
	sh.Must(sh.Run("verify", job(`{"id":1,"size":{"w":3}}`)))
	sh.Must(sh.Run("verify", job(`{"id":1,"size":{"w":4}}`), "--repair", "--yes"))
	sh.Must(s.holds("products", `{"id":1,"name":"Lamp","price":12,"size":{"w":4,"h":2}}`+other))
	sh.Must(cmp.Or(load(".csv", "id,price\n1,13\n", "--set", "write_mode=replace"), s.holds("products", `{"id":1,"price":13}`+other)))
}

func (s server) missingFields(t *testing.T) {
	sh := contract.NewShell(t)
	const full = `{"a":1,"o":{"x":1,"y":2}}`
	sh.Must(cmp.Or(s.put("/sparse/_doc/1", full), s.put("/sparse/_doc/2", `{"a":null,"o":{"y":null}}`), s.put("/sparse/_doc/3", `{}`)))
	has := func(index, id, want string) {
		t.Helper()
		if got, err := s.call("GET", "/"+index+"/_source/"+id, ""); got != want {
			t.Fatalf("document %s of %s is %s, want %s: %v", id, index, got, want, err)
		}
	}
	url := "elasticsearch://" + string(s)
	merge := sh.Job("", s.block(`index = sparse, source = [_id, "*"]`), s.block("index = sparse_merged, primary_keys = [_id]"))
	copyBoth := func() {
		sh.Must(cmp.Or(sh.Run("copy", url+"/sparse", url+"/sparse_copied", "--strict"), sh.Run("run", merge)))
		for _, index := range []string{"sparse_copied", "sparse_merged"} {
			has(index, "2", `{"a":null,"o":{"y":null}}`)
			has(index, "3", `{}`)
		}
	}
	copyBoth()
	sh.Must(s.put("/sparse/_doc/1", `{"o":{"x":1}}`))
	sh.Fails("(?i)differ", sh.Run("verify", merge))
	copyBoth()
	has("sparse_copied", "1", `{"o":{"x":1}}`)
	has("sparse_merged", "1", `{"a":null,"o":{"x":1,"y":null}}`) // a merge cannot remove a field
}
