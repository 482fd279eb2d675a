package cli_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// maskedPeople has the marker in every private value. Row 3 cannot be read, and row 4 has no number as its level.
const maskedPeople = `CREATE TABLE people (id INTEGER PRIMARY KEY, email TEXT NOT NULL DEFAULT 'none',
		phone TEXT, age INTEGER, level TEXT);
	INSERT INTO people VALUES (1, 'MARKER1@x', 'MARKER-0143', 30, '1'), (2, 'MARKER2@x', NULL, 40, '2'),
		(3, 'MARKER3@x', 'MARKER-3', 'MARKER', '3'), (4, 'MARKER4@x', 'MARKER-4', 50, 'high'),
		(5, 'MARKER5@x', 'MARKER-5555', 60, '5');
	SELECT 1`

const maskedJob = `env { job.name = people, dirty.max-count = ${rejected}
  dirty.sink { LocalFile { path = "out/dirty", file_format_type = text } } }
source { Jdbc { url = "jdbc:sqlite:in.db", table_path = people, plugin_output = people } }
transform {
  Sql { plugin_input = people, plugin_output = typed
    query = "select id, email, phone, age, cast(level as int) as level from people" }
  Mask { plugin_input = typed, plugin_output = masked, columns { email = hash, phone = "keep_last:4", age = null } }
}
sink { Jdbc { plugin_input = masked, url = "jdbc:sqlite:out/people.db", table = people
  generate_sink_sql = true, primary_keys = [id] } }`

func TestARunLeavesNoMaskedValueBehind(t *testing.T) {
	h := newHunt(t)
	h.query("in.db", maskedPeople)
	h.file("job.conf", maskedJob)
	if err := os.Mkdir(filepath.Join(h.dir, "out"), 0o700); err != nil {
		t.Fatal(err)
	}
	h.query("out/people.db", `CREATE TABLE people (id INTEGER PRIMARY KEY, email TEXT, phone TEXT, age INTEGER,
		level INTEGER CHECK (level < 5)); SELECT 1`)

	h.says(1, `no hash key`, "verify", "job.conf", "-i", "rejected=0")
	h.says(1, `column age: .*the details are withheld`, "check", "job.conf", "-i", "rejected=0", "--sample", "5")
	h.says(0, `1 \| [0-9a-f]{64} \| \*{4}0143 \| ∅ \| 1`, "check", "job.conf", "-i", "rejected=9", "--sample", "5")
	h.says(1, `column age: the row is invalid`, "run", "job.conf", "-i", "rejected=0")
	h.says(1, `(?s)2 rows rejected.*column level: the row is invalid`, "run", "job.conf", "-i", "rejected=1")
	h.output(0, "run", "job.conf", "-i", "rejected=3")
	const masked = "length(email) || ' ' || ifnull(phone, '-') || ' ' || ifnull(age, '-')"
	h.expect("out/people.db", "SELECT group_concat("+masked+", '; ') FROM people", "64 ****0143 -; 64 - -")
	for _, row := range []string{`id = 3, email = \[withheld\]`, `id = 4, .*withheld.*level = high`, `phone = \*{4}5555`} {
		h.says(0, row, "job", "rejected", "-m", "local", "people", "-o", "json")
	}
	h.searchFiles("local", "out")

	h.query("out/people.db", "UPDATE people SET email = 'MARKER1@x' WHERE id = 1; SELECT 1") // as before the mask
	h.says(1, `(?s)email.*withheld`, "verify", "job.conf", "-i", "rejected=3")
	h.query("in.db", "DELETE FROM people WHERE id > 2; SELECT 1")
	h.output(0, "verify", "job.conf", "-i", "rejected=3", "--repair", "--yes")
	h.expect("out/people.db", "SELECT min(length(email)) FROM people", "64")
	h.searchFiles("local")
}

func TestARetryDoesNotBypassALaterMask(t *testing.T) {
	h := newHunt(t)
	h.query("in.db", "CREATE TABLE t (id INTEGER PRIMARY KEY, email TEXT); INSERT INTO t VALUES (1, 'a@x'); SELECT 1")
	h.query("out.db", "CREATE TABLE t (id INTEGER PRIMARY KEY, email TEXT CHECK (length(email) > 3)); SELECT 1")
	const job = `env { job.name = people, dirty.max-count = 1 }
		source { Jdbc { url = "jdbc:sqlite:in.db", table_path = t } }
		transform { %s }
		sink { Jdbc { url = "jdbc:sqlite:out.db", table = t, generate_sink_sql = true } }`
	for _, transform := range []string{"", "Mask { columns { email = hash } }"} {
		h.file("job.conf", fmt.Sprintf(job, transform))
		h.output(0, "run", "job.conf")
		h.execute("in.db", "UPDATE t SET id = 2") // the next run must not close the row
	}
	h.query("in.db", "UPDATE t SET id = 1, email = 'MARKER@x'; SELECT 1")
	h.says(1, "definition of this table has changed", "job", "rejected", "-m", "local", "people", "--all-runs", "--retry")
	h.expect("out.db", "SELECT length(email) FROM t", "64")
}

func TestAPlanCountsTheRejectedRowsThatAMaskMisses(t *testing.T) {
	h := newHunt(t)
	h.query("in.db", "CREATE TABLE t (id INTEGER PRIMARY KEY, email TEXT); INSERT INTO t VALUES (1, 'a@x'); SELECT 1")
	h.query("out.db", "CREATE TABLE t (id INTEGER PRIMARY KEY, email TEXT CHECK (length(email) > 3)); SELECT 1")
	const job = `env { job.name = people, dirty.max-count = 1 }
		source { Jdbc { url = "jdbc:sqlite:in.db", table_path = t, incremental_column = id } }
		transform { %s }
		sink { Jdbc { url = "jdbc:sqlite:out.db", table = t, generate_sink_sql = true } }`
	h.file("job.conf", fmt.Sprintf(job, ""))
	h.output(0, "run", "job.conf")
	h.file("job.conf", fmt.Sprintf(job, "Mask { columns { email = hash } }"))
	h.says(0, `keeps 1 rejected row without the new masks.*rejected "people" --all-runs --discard`,
		"job", "plan", "job.conf", "-m", "local")
}

func TestAPlanNamesTheMasksThatAreRemoved(t *testing.T) {
	h := newHunt(t)
	node := h.startNode()
	h.query("in.db", "CREATE TABLE t (id INTEGER PRIMARY KEY, email TEXT, phone TEXT); INSERT INTO t VALUES (1, 'a', '5'); SELECT 1")
	const job = `env { job.name = people }
		source { Jdbc { url = "jdbc:sqlite:in.db", table_path = t, incremental_column = id } }
		transform { Mask { columns { %s } } }
		sink { Jdbc { url = "jdbc:sqlite:out.db", table = t, generate_sink_sql = true } }`
	h.file("job.conf", fmt.Sprintf(job, "email = hash, phone = hash"))
	h.output(0, "job", "save", "job.conf")
	h.output(0, "job", "run", "people")
	h.ended(node, 1)
	h.file("job.conf", fmt.Sprintf(job, "email = hash"))
	h.says(0, `no longer masks phone of table`, "job", "plan", "job.conf")
}

func TestARowOfAFileIsWithheldAsAWhole(t *testing.T) {
	h := newHunt(t)
	for format, rows := range map[string]string{
		"csv":  "1,MARKER1\nMARKER2,2\n3,\"MARKER3",
		"json": `{"id": 1, "email": "MARKER1"}` + "\n" + `{"id": "MARKER2"}` + "\n" + `{"id": 3, "email": MARKER3`,
	} {
		h.file("in."+format, rows)
		h.file("job.conf", fmt.Sprintf(`env { job.name = %[1]s, dirty.max-count = ${rejected} }
			source { LocalFile { path = "in.%[1]s", file_format_type = %[1]s, schema { fields { id = int, email = string } } } }
			transform { Mask { columns { email = hash } } }
			sink { Console { } }`, format))
		h.says(1, `the details are withheld`, "run", "job.conf", "-i", "rejected=0")
		h.output(0, "run", "job.conf", "-i", "rejected=2")
		h.says(0, `"\[withheld\]"`, "job", "rejected", "-m", "local", format, "-o", "json")
	}
	h.searchFiles("local")
}

// hashOf returns what Mask makes of a text with a key.
func hashOf(key, text string) string {
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write([]byte(text))
	return fmt.Sprintf("%x", mac.Sum(nil))
}

const ownHashKey = marker + "-0123456789abcdef0123456789"

func TestHashedKeysJoinAndAreRepaired(t *testing.T) {
	h := newHunt(t)
	h.query("in.db", `CREATE TABLE people (id INTEGER PRIMARY KEY, name TEXT);
		CREATE TABLE orders (id INTEGER PRIMARY KEY, person TEXT);
		INSERT INTO people VALUES (7, 'Ana'), (8, 'Bo'); INSERT INTO orders VALUES (1, '7'); SELECT 1`)
	h.file("job.conf", `env { }
		source { Jdbc { url = "jdbc:sqlite:in.db"
			table_list = [{ table_path = main.people }, { table_path = main.orders }] } }
		transform { Mask { hash_key = "${key}", table_transform = [
			{ table_path = main.people, columns { id = hash } }, { table_path = main.orders, columns { person = hash } } ] } }
		sink { Jdbc { url = "jdbc:sqlite:out.db", table = "${table_name}", generate_sink_sql = true } }`)
	for range 2 {
		h.output(0, "run", "job.conf", "-i", "key="+ownHashKey, "--strict")
	}
	const joined = "SELECT name || ' ' || person FROM orders JOIN people ON people.id = person"
	h.expect("out.db", joined, "Ana "+hashOf(ownHashKey, "7"))
	h.output(0, "verify", "job.conf", "-i", "key="+ownHashKey)
	h.query("in.db", "DELETE FROM people WHERE id = 7; UPDATE people SET name = 'Cy'; SELECT 1")
	h.output(0, "verify", "job.conf", "-i", "key="+ownHashKey, "--repair", "--yes")
	h.expect("out.db", "SELECT group_concat(name) FROM people", "Cy")
	h.searchFiles("local")
}

func TestTheHashKeyOutlastsTheClusterKey(t *testing.T) {
	seeds.Variation(t)
	h := newHunt(t)
	h.query("in.db", "CREATE TABLE t (email TEXT); INSERT INTO t VALUES ('MARKER'); SELECT 1")
	h.file("job.conf", fmt.Sprintf(`env { }
		source { Jdbc { url = "jdbc:sqlite:%[1]s/in.db", table_path = t } }
		transform { Mask { columns { email = hash } } }
		sink { Jdbc { url = "jdbc:sqlite:%[1]s/out.db", table = t, generate_sink_sql = true } }`, h.dir))
	node := h.startNode()
	h.output(0, "job", "submit", "job.conf")
	h.ended(node, 1)
	node.signal(syscall.SIGTERM)
	node.wait()

	key := filepath.Join(h.dir, "seikan-cluster.key")
	if err := os.Rename(key, key+".old"); err != nil {
		t.Fatal(err)
	}
	h.file("seikan-cluster.key", strings.Repeat("k", 44))
	node = h.startNode()
	h.output(0, "job", "submit", "job.conf")
	h.ended(node, 2)
	h.output(0, "cluster", "key", "reseal")
	if err := os.Remove(key + ".old"); err != nil {
		t.Fatal(err)
	}
	h.output(0, "job", "submit", "job.conf")
	h.ended(node, 3)

	for _, step := range []string{"add", "add", "reseal", "retire", "retire", "status"} {
		h.output(0, "cluster", "key", step)
	}
	if file, err := os.ReadFile(key); err != nil || strings.Count(string(file), "\n") != 2 || strings.Contains(string(file), "a2tra2tr") {
		t.Errorf("the key file does not have only a new key (%v)", err)
	}
	h.output(0, "job", "submit", "job.conf")
	h.ended(node, 4)
	h.expect("out.db", "SELECT count(*) || ' ' || count(DISTINCT email) || ' ' || min(length(email)) FROM t", "4 1 64")
	h.searchFiles("node")
}
