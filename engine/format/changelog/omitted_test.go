package changelog

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/plugin"
)

func TestOmittedColumnsWarnOnce(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "id int", "v string")
	for f, update := range map[plugin.MessageFormat]string{
		Canal{}:    `{"type":"UPDATE","data":[%s,{"id":3,"v":null}],"old":[{"id":1}]}`,
		Maxwell{}:  `{"type":"update","data":%s,"old":{"v":"a"}}`,
		Debezium{}: `{"op":"u","before":{"id":1},"after":%s}`,
	} {
		for row, want := range map[string]int{`{"id":2}`: 1, `{"id":2,"w":{"v":null}}`: 1, `{"id":2,"v":null}`: 0, `{"V" : null,"id":2}`: 0, `{"id":2,"\u0076":null}`: 0} {
			d, log := loggedDecoder(t, f, "", schema)
			m := value(fmt.Sprintf(update, row))
			decode(t, d, schema, value(fmt.Sprintf(update, `{"id":"rejected"}`)), m, m)
			if strings.Count(log.String(), "column=v") != want {
				t.Errorf("%s with %s: the log is %q", f.Name(), row, log)
			}
		}
	}
}
