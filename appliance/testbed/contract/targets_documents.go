package contract

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"seikan/appliance/testbed/pymongo"
)

// InMongoDB returns the Target for the database of a session. The types are the classes of PyMongo.
func InMongoDB(py *pymongo.Session) *Target {
	return &Target{
		Rows: func(table string) (string, error) {
			return py.Try(fmt.Sprintf(`for d in db[%q].find({}, {"_id": 0}):
    print(json.dumps(d, default=lambda v: str(v.as_uuid() if isinstance(v, Binary) else v)))`, table))
		},
		Types: func(table string) (string, error) {
			return py.Try(fmt.Sprintf(`types = {}
for d in db[%q].find():
    for name in d:
        types.setdefault(name, set()).add(type(d[name]).__name__)
for name in types:
    print(name, *sorted(types[name]))`, table))
		},
		Ask: func(table, question string) (string, error) {
			return py.Try(fmt.Sprintf(`for d in db[%q].find(%s): print(d["id"])`, table, question))
		},
		Options: "rounding = ALLOW", // a date has no microseconds
		Native: map[string]string{"m_decimal": "Decimal128", "m_int64": "Int64", "m_date": "datetime", "m_local": "datetime",
			"m_instant": "datetime", "m_uuid": "Binary", "m_json": "dict", "m_array": "list"},
		Questions: map[string]string{
			"m_decimal": `{"m_decimal": {"$gt": 100}}`,
			"m_int64":   `{"m_int64": {"$gt": 9223372036854775806}}`,
			"m_date":    `{"m_date": datetime.datetime(2024, 2, 29)}`,
			"m_local":   `{"m_local": datetime.datetime(2024, 3, 1, 12, 0, 0, 123000)}`,
			"m_instant": `{"m_instant": DatetimeMS(` + firstInstant + `)}`,
			"m_uuid":    `{"m_uuid": Binary.from_uuid(uuid.UUID("` + firstUUID + `"))}`,
			"m_json":    `{"m_json.to.city": "Oslo"}`,
			"m_array":   `{"m_array": 30}`,
		}}
}

// elasticsearch is the address of a server.
type elasticsearch string

// InElasticsearch returns the Target for the server at an address. A type is followed by those of its subfields.
func InElasticsearch(addr string) *Target {
	e := elasticsearch(addr)
	return &Target{Ranged: true, Types: e.types,
		Rows: func(index string) (string, error) { return e.search(index, `{"match_all":{}}`) },
		Ask: func(index, question string) (ids string, _ error) {
			text, err := e.search(index, question)
			rows, invalid := decodeRows(text)
			for _, row := range rows {
				ids += fmt.Sprintln(row["id"])
			}
			return ids, cmp.Or(err, invalid)
		},
		Native: map[string]string{"m_decimal": "double", "m_int64": "long", "m_date": "date", "m_local": "date( date_nanos)?",
			"m_micro": "date date_nanos", "m_instant": "date( date_nanos)?", "m_uuid": "keyword",
			"m_json": "flattened|flat_object|object", "m_array": "long"},
		Questions: map[string]string{
			"m_decimal": `{"range":{"m_decimal":{"gt":100}}}`,
			"m_int64":   `{"term":{"m_int64":"9223372036854775807"}}`,
			"m_date":    `{"term":{"m_date":"2024-02-29"}}`,
			"m_local":   `{"term":{"m_local":"2024-03-01T12:00:00.123"}}`,
			"m_micro":   `{"range":{"m_micro.nanos":{"lt":"2024-03-01T12:00:00.123457"}}}`,
			"m_instant": fmt.Sprintf(`{"range":{"m_instant":{"gte":%s,"lte":%[1]s,"format":"epoch_millis"}}}`, firstInstant),
			"m_uuid":    `{"term":{"m_uuid":"` + firstUUID + `"}}`,
			"m_json":    `{"match":{"m_json.to.city":"Oslo"}}`,
			"m_array":   `{"term":{"m_array":30}}`,
		}}
}

func (e elasticsearch) call(into any, path string, arguments ...string) error {
	fixed := []string{"-sS", "--fail-with-body", "-H", "Content-Type: application/json", "http://" + string(e) + "/" + path}
	text, err := Client("curl", append(fixed, arguments...)...)
	return cmp.Or(err, json.Unmarshal([]byte(text), into))
}

// search returns the documents that match a query.
func (e elasticsearch) search(index, query string) (documents string, _ error) {
	var result struct {
		Hits struct {
			Hits []struct {
				Source json.RawMessage `json:"_source"`
			}
		}
	}
	err := cmp.Or(e.call(new(any), index+"/_refresh"), e.call(&result, index+"/_search?size=100", "-d", `{"query":`+query+`}`))
	for _, hit := range result.Hits.Hits {
		documents += string(hit.Source)
	}
	return documents, err
}

func (e elasticsearch) types(index string) (lines string, _ error) {
	type field struct {
		Type   string
		Fields map[string]field
	}
	var indexes map[string]struct {
		Mappings struct{ Properties map[string]field }
	}
	err := e.call(&indexes, index+"/_mapping")
	for _, found := range indexes {
		for name, f := range found.Mappings.Properties {
			lines += name + " " + cmp.Or(f.Type, "object")
			for _, sub := range slices.Sorted(maps.Keys(f.Fields)) {
				lines += " " + f.Fields[sub].Type
			}
			lines += "\n"
		}
	}
	return lines, err
}

// InJSON returns the Target for rows that are stored as JSON. Its client is a parser, so the types stand for the questions.
func InJSON(rows func(table string) (string, error)) *Target {
	types := func(table string) (lines string, _ error) {
		text, err := rows(table)
		decoded, invalid := decodeRows(text)
		found := map[string][]string{}
		for _, row := range decoded {
			for name, v := range row {
				found[name] = append(found[name], jsonType(v))
			}
		}
		for name, types := range found {
			slices.Sort(types)
			lines += name + " " + strings.Join(slices.Compact(types), " ") + "\n"
		}
		return lines, cmp.Or(err, invalid)
	}
	return &Target{Schemaless: true, Rows: rows, Types: types,
		Native: map[string]string{"m_decimal": "number", "m_int64": "number", "m_date": "string", "m_local": "string",
			"m_micro": "string", "m_instant": "instant", "m_uuid": "string", "m_json": "object", "m_array": "array"}}
}

var endsWithOffset = regexp.MustCompile(`:\d\d[.\d]*(Z|[+-]\d\d:\d\d)$`)

func jsonType(value any) string {
	switch v := value.(type) {
	case json.Number:
		return "number"
	case map[string]any:
		return "object"
	case []any:
		return "array"
	case string:
		if endsWithOffset.MatchString(v) {
			return "instant"
		}
	}
	return fmt.Sprintf("%T", value)
}
