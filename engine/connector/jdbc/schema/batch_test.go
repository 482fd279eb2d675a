package schema

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/dialect"
)

// echoingPipeline answers each statement with its text.
type echoingPipeline struct {
	unusedDriver
	dialect.PipelineSession
	last []string
}

func (p *echoingPipeline) Connect(context.Context) (driver.Conn, error) { return p, nil }
func (*echoingPipeline) Close() error                                   { return nil }
func (*echoingPipeline) Pipelines() bool                                { return true }

func (p *echoingPipeline) RunAll(_ context.Context, statements []string) (out []dialect.TextRows, _ error) {
	p.last = statements
	for _, statement := range statements {
		out = append(out, dialect.TextRows{{statement}})
	}
	return out, nil
}

func TestABatchHasEachMissingObjectAndAdditionOnce(t *testing.T) {
	pipeline := new(echoingPipeline)
	pool := sql.OpenDB(pipeline)
	defer pool.Close()
	conn, err := pool.Conn(t.Context())
	must(t, err)
	defer conn.Close()
	var objects []dialect.Object
	for _, exists := range []string{"t", "f", "true", "f", "1", "0", ""} {
		objects = append(objects, dialect.Object{Exists: exists, SQL: "<" + exists + ">"})
	}
	_, err = createObjects(t.Context(), conn, inPostgres, objects)
	must(t, err)
	expect(t, "the created objects", strings.Join(pipeline.last, " "), "<f> <0> <>")

	g := &design{table: oneColumn(t, inPostgres, "int"), defined: new(Definitions)}
	additions := []addition{{constraint: "a"}, {statement: "index"}, {constraint: "b"}}
	must(t, addToAll(t.Context(), conn, []*design{g}, func(*design) []addition { return additions }))
	expect(t, "the additions", actions(inPostgres, pipeline.last), "ADD a, ADD b; index")
}

func TestSharesOfTablesCoverEachTableOnce(t *testing.T) {
	db := newSQLite(t)
	for _, parallelism := range []int{0, 1, 2} {
		c := &Completion{Conn: db.conn, Parallelism: parallelism}
		db.log = nil
		var want []string
		for i := range 2*sharesPerConnection + 1 {
			statement := fmt.Sprint("SELECT ", i)
			c.designs = append(c.designs, &design{table: oneColumn(t, db.d, "int"), defined: new(Definitions), indexes: []addition{{statement: statement}}})
			want = append(want, "| "+statement)
		}
		must(t, c.addIndexes(t.Context()))
		expect(t, fmt.Sprint("the statements with the parallelism ", parallelism), fmt.Sprint(db.log), fmt.Sprint(want))
	}
}
