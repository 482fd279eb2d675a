//go:build cdc

package differential

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/pymongo"
	"seikan/appliance/testbed/seeds"
)

// store is a target that keeps documents, with a client of its own.
type store struct {
	name, address string
	followsKeys   bool // a mirror continues when the primary key changes
	// jsonText returns the text of a JSON value outside the key, which is part of the document. It is nil if such values are strings.
	jsonText func(embedded json.RawMessage) string
	// read returns the documents of a table as JSON objects, and nothing if it does not exist.
	read func(table string) (string, error)
	// put writes the document of a row, in JSON.
	put func(table string, id int, document string) error
	// repeat adds a second document with the key of a row. It is nil if a key is always unique.
	repeat func(table string, id int) error
	// bookkeeping returns the names of the sets in which resyncs record keys.
	bookkeeping func() (string, error)
	target      *contract.Target
	// asSource, unless nil, checks the store's own log of changes.
	asSource func(*testing.T)
}

func TestChangesArriveInElasticsearch(t *testing.T) {
	seeds.Variation(t) // MongoDB and Redis stand for the stores of documents
	eachStoreStream(t, startElasticsearch)
}

func TestChangesArriveInMongoDB(t *testing.T) { eachStoreStream(t, startMongoDB) }

// eachStoreStream runs mirrorAndRepair and the checks of meaning, and in a release check also the generated workloads, each
// with a new server.
func eachStoreStream(t *testing.T, start func(*testing.T) store) {
	t.Parallel()
	if !seeds.Replaying() {
		t.Run("one_server", func(t *testing.T) {
			to := start(t)
			t.Run("one_command", func(t *testing.T) { mirrorAndRepair(t, to) })
			if to.name == "Elasticsearch" {
				t.Run("swap", func(t *testing.T) { swapIndexes(t, to) })
			}
			sqlFeedsKeepMeaning(t, "postgres", to.address, to.target)
			if to.asSource != nil {
				to.asSource(t)
			}
		})
		if !seeds.ReleaseCheck() {
			return
		}
	}
	total := countStreams(t)
	seeds.Each(t, 3, 12, func(t *testing.T, seed uint64) {
		to := start(t)
		total.jobs.Add(1)
		from := plainSource{newServer(t, "postgres", fmt.Sprint("s", streamDatabases.Add(1)))}
		s := scenario{mirror: true, keepsTypes: true, duringCopy: seed%2 == 1}
		follow(t, rand.New(rand.NewPCG(seed, 56)), from, &documentTables{store: to, from: from}, s, total)
	})
}

func startElasticsearch(t *testing.T) store {
	address := parts.Own(t, "elasticsearch8").Env["ELASTICSEARCH8_ADDR"]
	curl := func(method, path, body string) (string, error) {
		return tryClient(body, nil, "curl", "--fail", "-sS", "-X", method, "-H", "Content-Type: application/json",
			"http://"+address+path, "--data-binary", "@-")
	}
	s := store{name: "Elasticsearch", address: "elasticsearch://" + address, followsKeys: true, jsonText: unescapedJSON}
	s.target = contract.InElasticsearch(address)
	s.read = func(index string) (documents string, err error) {
		var result struct {
			Hits struct {
				Hits []struct {
					Source json.RawMessage `json:"_source"`
				}
			}
		}
		_, stale := curl("POST", "/"+index+"/_refresh?ignore_unavailable=true", "")
		const search = "/_search?ignore_unavailable=true&allow_partial_search_results=false"
		text, err := curl("POST", "/"+index+search, `{"size":10000}`)
		err = cmp.Or(stale, err, json.Unmarshal([]byte(text), &result))
		for _, h := range result.Hits.Hits {
			documents += string(h.Source)
		}
		return documents, err
	}
	s.put = func(index string, id int, document string) error {
		_, err := curl("PUT", fmt.Sprintf("/%s/_doc/%d", index, id), document)
		return err
	}
	s.bookkeeping = func() (string, error) { return curl("GET", "/_cat/indices/seikan*?h=index", "") }
	return s
}

// unescapedJSON undoes the two forms in which Elasticsearch gets a JSON value that its field cannot take.
func unescapedJSON(embedded json.RawMessage) string {
	var text string
	if json.Unmarshal(embedded, &text) == nil && strings.HasPrefix(text, "_json:") {
		return strings.TrimPrefix(text, "_json:")
	}
	var object map[string]string
	if json.Unmarshal(embedded, &object) == nil && len(object) == 1 && object["_json"] != "" {
		return object["_json"]
	}
	return string(embedded)
}

func startMongoDB(t *testing.T) store {
	env := parts.Own(t, "mongodb").Env
	py := pymongo.Open(t, env, "shop")
	py.Run(`def plain(v):
    if isinstance(v, dict): return "{%s}" % ",".join(json.dumps(name) + ":" + plain(member) for name, member in v.items())
    if isinstance(v, list): return "[%s]" % ",".join(map(plain, v))
    if isinstance(v, Decimal128): return str(v)
    return json.dumps(str(v.as_uuid()) if isinstance(v, Binary) else v, default=str)`)
	s := store{name: "MongoDB", address: env["MONGODB_URL"] + "/shop?authSource=admin", followsKeys: true}
	s.jsonText = func(embedded json.RawMessage) string { return string(embedded) }
	s.target = contract.InMongoDB(py)
	s.asSource = func(t *testing.T) { mongoDBKeepsMeaning(t, env, s) }
	s.read = func(collection string) (string, error) {
		return py.Try(fmt.Sprintf(`for d in db[%q].find({}, {"_id": 0}): print(plain(d))`, collection))
	}
	s.put = func(collection string, id int, document string) error {
		_, err := py.Try(fmt.Sprintf(`db[%q].replace_one({"id": %d}, %s, upsert=True)`, collection, id, document))
		return err
	}
	s.repeat = func(collection string, id int) error {
		_, err := py.Try(fmt.Sprintf(`db[%q].insert_one({"id": %d})`, collection, id))
		return err
	}
	s.bookkeeping = func() (string, error) {
		return py.Try(`print(*(name for name in db.list_collection_names() if "seikan" in name))`)
	}
	return s
}

// plainSource has only the names and types that documents keep as they are.
type plainSource struct{ server }

func (d plainSource) types(t *testing.T, r *rand.Rand) ([]columnType, string) {
	plain := strings.Fields("bool int2 int4 int8 float8 numeric(10,2) text varchar varchar(5000) uuid jsonb")
	all, script := d.server.types(t, r)
	for i, c := range all {
		if c.name == "jsonb" { // a document has only one kind of null
			all[i].values = slices.DeleteFunc(slices.Clone(c.values), func(v string) bool { return v == quoteText("null") })
		}
	}
	return slices.DeleteFunc(all, func(c columnType) bool { return !slices.Contains(plain, c.name) }), script
}

// documentTables presents documents as tables. A missing field is null, so each table has the columns of the source, and any
// other field that one of its documents has. It lacks the methods of a source.
type documentTables struct {
	server
	store store
	from  server
	rows  map[string][]map[string]json.RawMessage // by table, as the last catalog has read them
}

func (d *documentTables) product() string { return d.store.name }
func (d *documentTables) family() string  { return d.store.name }
func (d *documentTables) url() string     { return d.store.address }
func (*documentTables) catalog() string   { return "catalog" }

func (d *documentTables) documents(table string) (all []map[string]json.RawMessage, err error) {
	text, err := d.store.read(table)
	for decoder := json.NewDecoder(strings.NewReader(text)); err == nil && decoder.More(); {
		all = append(all, nil)
		err = decoder.Decode(&all[len(all)-1])
	}
	return all, err
}

// try answers the query for the progress and the catalog. Any other script is the output of selectRows.
func (d *documentTables) try(script string) (string, error) {
	switch script {
	case d.catalog():
		return d.readCatalog()
	case "SELECT mark FROM progress":
		rows, err := d.documents("progress")
		if len(rows) != 1 {
			return "", err
		}
		return string(rows[0]["mark"]) + "\n", err
	}
	return strings.ReplaceAll(script, ";", ""), nil
}

func (d *documentTables) readCatalog() (catalog string, _ error) {
	declared, err := d.from.try(d.from.catalog())
	if err != nil {
		return "", err
	}
	columns := map[string]map[string]bool{} // whether it has embedded JSON, by table and column, in hexadecimal
	for line := range strings.FieldsSeq(declared) {
		fields := strings.Split(line, ",")
		if columns[fields[0]] == nil {
			columns[fields[0]] = map[string]bool{}
		}
		inKey := strings.Contains(fields[3], hex.EncodeToString([]byte("key ")))
		columns[fields[0]][fields[1]] = d.store.jsonText != nil && fields[2] == hex.EncodeToString([]byte("jsonb")) && !inKey
	}
	d.rows = map[string][]map[string]json.RawMessage{}
	for table, names := range columns {
		name, _ := hex.DecodeString(table) // dump checks it
		if d.rows[string(name)], err = d.documents(string(name)); err != nil {
			return "", err
		}
		for _, row := range d.rows[string(name)] {
			for field, value := range row {
				column := hex.EncodeToString([]byte(field))
				embedded := names[column]
				names[column] = embedded
				if embedded && string(value) != "null" {
					row[field], _ = json.Marshal(d.store.jsonText(value)) // a string always succeeds
				}
			}
		}
		for column := range maps.Keys(names) {
			catalog += table + "," + column + ",,\n"
		}
	}
	return catalog, nil
}

func (d *documentTables) selectRows(number int, table *content) string {
	var lines strings.Builder
	for _, row := range d.rows[table.name] {
		fields := mapped(table.columns, func(c storedColumn) string {
			if value := row[c.name]; value != nil && string(value) != "null" {
				return hex.EncodeToString(value)
			}
			return "N"
		})
		fmt.Fprintf(&lines, "%d,%s\n", number, strings.Join(fields, ","))
	}
	return lines.String()
}

func (*documentTables) decode(_ string, field []byte) value {
	v := value{class: number, text: string(field), printed: string(field)}
	if json.Unmarshal(field, &v.text) == nil {
		v.class = text
	} else if digit, isBool := map[string]string{"true": "1", "false": "0"}[v.text]; isBool {
		v.text = digit
	}
	return v
}
