package query_test

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"testing"

	"seikan/db/query"
)

func TestAnotherGatewayRunsTheQuery(t *testing.T) {
	t.Parallel()
	holder := gateway(t, func(c *query.Config) {
		c.Limits.Rows = 2
		c.Ended = func(query.Record) { t.Error("the query is recorded twice") }
	})
	var recorded query.Record
	lostBytes := 0
	g := gateway(t, func(c *query.Config) {
		c.File += ".missing"
		c.Ended = func(r query.Record) { recorded = r }
		c.Remote = func(ctx context.Context, request []byte) (io.ReadCloser, error) {
			var out bytes.Buffer
			err := holder.Answer(ctx, request, &out)
			out.Truncate(out.Len() - lostBytes)
			return io.NopCloser(&out), err
		}
	})
	_, rows, err := read(g, query.Query{SQL: "SELECT :a UNION ALL SELECT NULL UNION ALL SELECT 3", Args: []any{sql.Named("a", "x")}})
	if err != nil || fmt.Sprint(rows) != "[[x] [<nil>]]" || !recorded.Truncated || recorded.Rows != 2 {
		t.Errorf("the rows are %v (%v), recorded as %+v", rows, err, recorded)
	}
	var known *query.Error
	if _, _, err = read(g, query.Query{SQL: "SELECT nothing_here"}); !errors.As(err, &known) || known.Code != query.BadSQL {
		t.Errorf("wrong SQL: %v", err)
	}
	lostBytes = 1
	if _, _, err = read(g, query.Query{SQL: "SELECT 1"}); !errors.As(err, &known) || known.Code != query.NotReady {
		t.Errorf("an incomplete result: %v", err)
	}
}
