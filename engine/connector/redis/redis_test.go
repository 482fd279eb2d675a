//go:build connectors

package redis_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/goflags"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/ports"
	"seikan/appliance/testbed/seeds"
)

func TestMain(m *testing.M) { contract.Main(m) }

type server struct {
	addrs    []string
	password string
}

func (s server) cli(addr string, args ...string) (string, error) {
	host, port, _ := strings.Cut(addr, ":")
	return contract.Client("redis-cli", append([]string{"-c", "-e", "--raw", "-h", host, "-p", port, "-a", s.password}, args...)...)
}

// dump returns the rows of the lists and hashes that match a pattern. A hash has the field row, or the fields id, name and note.
const dump = `local out = {}
local function row(key)
  local whole, id, name, note = unpack(redis.call('HMGET', key, 'row', 'id', 'name', 'note'))
  return whole or cjson.encode({id = tonumber(id) or id, name = name, note = note or nil})
end
for _, key in ipairs(redis.call('KEYS', ARGV[1])) do
  local kind = redis.call('TYPE', key).ok
  out[#out+1] = kind == 'list' and redis.call('LRANGE', key, 0, -1) or kind == 'hash' and row(key) or ''
end
return out`

func (s server) contractCase() contract.Case {
	const block = `Redis { host = "@HOST@", port = @PORT@, auth = "@PASSWORD@", data_type = hash, `
	return contract.Case{Addr: s.addrs[0], Password: s.password, Keyed: true,
		Sink: block + `key = "@TABLE@:{id}", support_custom_key = true, hash_key_field = row`, Source: block + `keys = "@TABLE@:*", hash_key_parse_mode = kv, @SCHEMA@`,
		Rows: func(table string) (rows string, err error) {
			for _, addr := range s.addrs {
				found, failed := s.cli(addr, "EVAL", dump, "0", table+":*")
				rows, err = rows+found, cmp.Or(err, failed)
			}
			return rows, err
		},
		Conditions: `hash_key_field = ""`,
		Accept: func(table string) error {
			_, err := s.cli(s.addrs[0], "DEL", table+":2")
			return err
		},
		Refuse: func(table string) error {
			_, err := s.cli(s.addrs[0], "SET", table+":2", "another type")
			return err
		}}
}

func single(t *testing.T) (server, *parts.Server) {
	own := parts.Own(t, "redis")
	return server{[]string{own.Env["REDIS_ADDR"]}, own.Env["REDIS_PASSWORD"]}, own
}

func TestRedisKeepsTheContract(t *testing.T) {
	s, own := single(t)
	c := s.contractCase()
	c.Restart = func() {
		own.Kill()
		own.Start()
	}
	c.Thorough = true
	contract.Run(t, c)
	t.Run("strings with other fields", s.stringsWithOtherFields)
}

func (s server) stringsWithOtherFields(t *testing.T) {
	sh := contract.NewShell(t)
	sh.Env = []string{"REDISCLI_AUTH=" + s.password}
	load := func(rows string, flags ...string) error {
		return sh.Run(append([]string{"copy", sh.File(".csv", rows), "redis://" + s.addrs[0] + "/0/products", "--key", "id"}, flags...)...)
	}
	sh.Must(load("id,name,price,empty\n1,Lamp,10,\n"))
	sh.Must(load("id,name,price\n1,Lamp,11\n"))
	sh.Fails("would erase the columns name, which", load("id,price\n1,12\n"))
	sh.Must(load("id,price\n1,13\n", "--set", "write_mode=replace"))
	got, err := s.cli(s.addrs[0], "GET", "products:1")
	sh.Must(cmp.Or(err, contract.Equal(got, `{"id":1,"price":13}`)))
}

func TestRedisCluster(t *testing.T) {
	e := parts.Env(t, "rediscluster", "REDISCLUSTER_ADDRS", "REDISCLUSTER_PASSWORD")
	s := server{strings.Split(e["REDISCLUSTER_ADDRS"], ","), e["REDISCLUSTER_PASSWORD"]}
	c := s.contractCase()
	c.Sink = strings.Replace(c.Sink, `host = "@HOST@", port = @PORT@`, `mode = cluster, nodes = ["@ADDR@"]`, 1)
	c.Restart = func() { // slots move instead
		from, _ := s.cli(s.addrs[0], "CLUSTER", "MYID")
		to, _ := s.cli(s.addrs[1], "CLUSTER", "MYID")
		if _, err := s.cli(s.addrs[0], "--cluster", "reshard", s.addrs[0], "--cluster-from", strings.TrimSpace(from), "--cluster-to", strings.TrimSpace(to), "--cluster-slots", "200", "--cluster-yes"); err != nil {
			t.Error(err)
		}
	}
	// The nodes are not behind the proxy.
	further := contract.WithPromises("many tables", "wrong password", "kill")
	contract.Run(t, c, seeds.Plus([]string{"types", "changes", "rejected row", "restart"}, further...)...)
}

func TestTheContractCatchesBrokenSinks(t *testing.T) {
	seeds.Variation(t) // it builds another program, and tests the contract instead of a connector
	s, _ := single(t)
	program := filepath.Join(t.TempDir(), "seikan")
	const source = "seikan/appliance/testbed/contract/broken"
	if _, err := contract.Client("go", "build", "-ldflags=-s -w", goflags.Tags("failpoints"), "-o", program, source); err != nil {
		t.Fatal(err)
	}
	for _, broken := range []struct{ fault, check, violation string }{
		{"rounds", "types", "rows differ"}, {"drops deletes", "changes", "rows differ"}, {"keeps old keys", "changes", "rows differ"},
		{"swallows errors", "rejected row", "does not fail"}, {"swallows errors", "cut connection", "rows differ"}, {"leaks", "wrong password", "has the password"},
		{"connects per table", "many tables", "connections for"}, {"ignores save modes", "save modes", "does not fail"}, {"claims exactly-once", "cut connection", "rows differ"},
		{"merges two keys", "keys", "merged without a report"},
		{"drops a row in a thousand", "faithful copy", "got 1499, want 1500"},
		{"empties and fails", "failed replace", "has lost the old rows"},
		{"shifts an instant", "meaning", "m_instant has 2024-02-29T13:00"},
	} {
		c := s.contractCase()
		c.Program = program
		c.SaveModes = true
		c.Sink = fmt.Sprintf("Broken%s, batch_size = 100, fault = %q", strings.TrimPrefix(c.Sink, "Redis"), broken.fault)
		if broken.fault == "claims exactly-once" {
			c.Keyed = false
			c.Sink = strings.Replace(c.Sink, "= hash", "= list", 1)
		}
		if broken.check == "meaning" {
			c.Conditions = "" // so that a row is one JSON value
			c.Target = contract.InJSON(c.Rows)
		}
		if err := contract.Check(t, c, broken.check); err == nil || !strings.Contains(err.Error(), broken.violation) {
			t.Errorf("%v: %v", broken, err)
		}
	}

	dir := t.TempDir()
	forgetful := contract.Case{Program: program,
		Sink:   fmt.Sprintf(`Forgetful { file_format_type = json, path = "%s/@TABLE@", tmp_path = "%[1]s/tmp"`, dir),
		Target: contract.InJSON(func(table string) (string, error) { return contract.Files(filepath.Join(dir, table)) })}
	err := contract.Check(t, forgetful, "meaning")
	if err == nil || !strings.Contains(err.Error(), "m_json is stored as string instead of object") {
		t.Errorf("a sink that forgets the meaning: %v", err)
	}
}

func TestRedisDataTypes(t *testing.T) {
	s, _ := single(t)
	sh := contract.NewShell(t)
	redis := func(command string) string {
		out, err := s.cli(s.addrs[0], strings.Fields(command)...)
		sh.Must(err)
		return strings.Join(strings.Fields(out), " ")
	}
	redis("ACL SETUSER ann on >her-secret ~* +@all -keys")
	block := fmt.Sprintf(`Redis { nodes = [%q], user = ann, auth = her-secret, db_num = 2, batch_size = 1, `, s.addrs[0])
	changes := contract.Changes("+I 1 a", "+I 2 b", "+I 3 c", "-U 1 a", "+U 1 z", "-D 2 b")
	const rows, names, schema = `{"id":1,"name":"z"} {"id":3,"name":"c"}`, `{"content":"z"} {"content":"c"}`, "schema { fields { id = int, name = string } }"
	for _, c := range []struct{ kind, sink, command, stored, source, read string }{
		{"key", "key = id", "MGET 1 2", `{"id":1,"name":"z"}`, schema, rows},
		{"string", `key = id, format = text, field_delimiter = "|"`, "GET 1", "1|z", `format = text, field_delimiter = "|", ` + schema, rows},
		{"string", "key = id, value_field = name, expire = 999", "PERSIST 1", "1", "read_key_enabled = true, key_field_name = id, single_field_name = name, " + schema, rows},
		{"hash", "key = id", "HGETALL 1", "id 1 name z", schema, rows},
		{"hash", "key = k, hash_key_field = id, hash_value_field = name", "HGETALL k", "1 z 3 c", `schema { fields { hash_key = string, "3" = string } }`, `{"hash_key":"k","3":"c"}`},
		{"list", "key = k, value_field = name", "LRANGE k 0 -1", "z c", "", names},
		{"set", "key = k", "SCARD k", "2", schema, rows},
		{"zset", "key = k, value_field = name", "ZRANGE k 0 -1 WITHSCORES", "c 1 z 1", "", names},
	} {
		redis("FLUSHALL")
		sh.Must(sh.Run("run", sh.Job("", changes, block+"data_type = "+c.kind+", "+c.sink+" }")))
		if got := redis("-n 2 " + c.command); got != c.stored {
			t.Errorf("%s, %s: got %s", c.kind, c.sink, got)
		}
		sh.Must(sh.Reads("", block+`keys = "*", data_type = `+c.kind+", "+c.source+" }", c.read))
	}
	sh.Must(sh.Reads("", block+`keys = "*", data_type = list }`, ""))
	sh.Says("another type")

	redis("-n 2 ZADD scored 1 a 2.5 b")
	redis("-n 2 EXPIRE scored 999")
	sortedSets := func(keys string) string {
		return sh.Job("strict = true", block+"data_type = zset, keys = "+keys+" }", block+"data_type = set, key = members }")
	}
	sh.Must(sh.Run("run", sortedSets("k")))
	sh.Fails("scores of sorted sets", sh.Run("run", sortedSets("scored")))
	sh.Says("expiry times")

	example := func(n int) string {
		return contract.Example(t, "redis.md", n, `host = "localhost"`, fmt.Sprintf("nodes = [%q], auth = %q", s.addrs[0], s.password))
	}
	sh.Must(cmp.Or(sh.Run("run", sh.Job("", changes, example(0))), sh.Reads("", example(1), rows)))

	url := "redis://:" + s.password + "@" + s.addrs[0] + "/0/city"
	sh.Must(cmp.Or(sh.Run("copy", sh.File(".csv", "zip,n\n01067,1\n"), url, "--key", "zip"), sh.Run("copy", url+":*", "out/a.json")))
	got, err := contract.Files(sh.Dir + "/out")
	sh.Must(cmp.Or(err, contract.Equal(got, `{"_key":"city:01067","zip":"01067","n":1}`)))
	sh.Fails("cannot keep the keys", sh.Run("copy", url+":*", url+"-list"))
	sh.Must(cmp.Or(sh.Run("copy", url+":*", url+"-list", "--set", "sink.data_type=list"), sh.Run("copy", url+":*", url+"-row", "--key", "zip")))
	sh.Must(cmp.Or(sh.Run("copy", sh.File(".csv", "a,b\np:q,r\n"), "sqlite:a.db/t", "-k", "a", "-k", "b"), sh.Run("copy", "sqlite:a.db/t", url)))
	sh.Says("overwrite each other")

	sh.Must(sh.Run("copy", "sqlite:a.db", strings.TrimSuffix(url, "/city"))) // each table gets its name and its key
	keyed := fmt.Sprintf(`Redis { nodes = [%q], auth = %q, keys = "*", keys_regex = "t:.*", data_type = string,
		read_key_enabled = true, schema { fields { key = string, b = string } } }`, s.addrs[0], s.password)
	sh.Must(sh.Reads("", keyed, `{"key":"t:p\\:q:r","b":"r"}`))
}

func TestRedisOverTLS(t *testing.T) {
	s, _ := single(t)
	sh := contract.NewShell(t)
	free, err := ports.Free(1)
	pem, failed := os.CreateTemp("", "redis-*.pem") // the server runs as another user
	sh.Must(cmp.Or(err, failed))
	defer os.Remove(pem.Name())
	cert, key, err := contract.Certificate("another.example")
	_, failed = pem.Write(append(cert, key...))
	sh.Must(cmp.Or(err, failed, pem.Chmod(0o644), pem.Close()))
	_, err = s.cli(s.addrs[0], "CONFIG", "SET", "tls-cert-file", pem.Name(), "tls-key-file", pem.Name(), "tls-auth-clients", "no", "tls-port", fmt.Sprint(free[0]))
	sh.Must(err)
	read := func(options string) error {
		return sh.Reads("", fmt.Sprintf(`Redis { host = "127.0.0.1", port = %d, auth = %q, keys = k, data_type = key, tls = true, %s }`, free[0], s.password, options), "")
	}
	trusted := fmt.Sprintf("tls_truststore_path = %q, ", pem.Name())
	sh.Fails("unknown authority", read("tls_verify_hostname = false"))
	sh.Fails("IP SANs", read(trusted))
	sh.Must(cmp.Or(read(trusted+"tls_verify_hostname = false"), read("tls_verify_certificate = false")))
}

func TestThePlanOfAStreamPromisesNoFence(t *testing.T) {
	t.Parallel()
	sh := contract.NewShell(t)
	env := parts.Own(t, "redis").Env
	sink := fmt.Sprintf(`Redis { nodes = [%q], auth = %q, data_type = key, key = "late:${id}" }`, env["REDIS_ADDR"], env["REDIS_PASSWORD"])
	source := "FakeSource { " + contract.SimpleSchema + " }"
	sh.Must(sh.Run("check", sh.Job("job.mode = STREAMING", source, sink)))
	sh.Says("guarantee: at-least-once.*delayed may replace a newer row")
}
