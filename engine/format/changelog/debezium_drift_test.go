package changelog

import (
	"fmt"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

func TestMessagesThatOutgrowTheInferredTableAreReported(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "id int")
	schema.PrimaryKey = &record.PrimaryKey{Columns: []string{"id"}}
	const id, other = `{"field":"id","type":"int64"}`, `,{"field":"b","type":"string"}`
	with := func(fields string) []byte {
		return []byte(`{"schema":{"type":"struct","fields":[` + fields + `]},"payload":{"id":1}}`)
	}
	for _, c := range []struct{ key, value, want string }{
		{id, id, ""},
		{id, id + other, "column_omitted"},
		{id, `{"field":"id","type":"double"}`, "schema_differs"},
		{id + other, id, "keys_may_merge"},
	} {
		out, err := decoderOf(t, Debezium{}, "", schema).Decode(t.Context(), []plugin.Message{{Key: with(c.key), Value: with(c.value)}})
		if err != nil {
			t.Fatal(err)
		}
		out.Data.Release()
		got := ""
		for _, d := range out.Differences {
			got += fmt.Sprint(d.Code)
		}
		if got != c.want {
			t.Errorf("%v: reported %q", c, got)
		}
	}
}
