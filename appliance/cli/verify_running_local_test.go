package cli_test

import (
	"context"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"testing"

	_ "github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
)

// live is a table in PostgreSQL with a copy in MariaDB that is always a little behind.
type live struct {
	t      *testing.T
	source *pgx.Conn
	target *sql.DB
	table  string
	job    string // the file that copies it
	cdc    string // the same with change data capture
}

const liveRows = 120_000

// atSource and atTarget run a statement on one side.
func (l *live) atSource(statement string) {
	l.t.Helper()
	if _, err := l.source.Exec(context.Background(), statement); err != nil {
		l.t.Errorf("%s: %v", statement, err)
	}
}

func (l *live) atTarget(statement string) {
	l.t.Helper()
	if _, err := l.target.Exec(statement); err != nil {
		l.t.Errorf("%s: %v", statement, err)
	}
}

// change writes rows whose id does not end in 7 to the source, and some time later to the target, until the test ends.
func (l *live) change(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	type statement string
	late := make(chan statement, 50)
	go func() {
		defer close(late)
		random := rand.New(rand.NewPCG(1, 2))
		for n := 0; ctx.Err() == nil; n++ {
			id := random.IntN(liveRows/10)*10 + random.IntN(7)
			s := fmt.Sprintf("UPDATE %s SET name = 'changed%d' WHERE id = %d", l.table, n, id)
			switch n % 5 {
			case 0:
				s = fmt.Sprintf("DELETE FROM %s WHERE id = %d", l.table, id)
			case 1:
				s = fmt.Sprintf("INSERT INTO %s VALUES (%d, 'new', 1.5, '2024-12-31')", l.table, liveRows+10*n)
			}
			l.atSource(s)
			late <- statement(s)
		}
	}()
	done := make(chan struct{})
	go func() {
		defer close(done)
		for s := range late {
			l.atTarget(string(s))
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

// TestVerifyAJobOfACluster: its ID is enough, because the nodes have the file with its secrets.
func TestVerifyAJobOfACluster(t *testing.T) {
	b := newBench(t)
	c := b.startDev(1)
	copied := func(rows int) string {
		return b.file(fmt.Sprintf("copy%d.conf", rows), fmt.Sprintf(`
env { job.name = copy%[1]d }
source { FakeSource { seed = %[1]d, row.num = %[1]d, split.num = 1, schema { table = t, fields { id = bigint, name = string }, primaryKey { name = p, columnNames = [id] } } } }
sink { Jdbc { url = "jdbc:sqlite:%[2]s/target.db", generate_sink_sql = true, table = t, primary_keys = [id] } }`, rows, b.dir))
	}
	c.run("job", "submit", copied(9), "--job-id", "9", "--wait").check(t, 0, nil, nil)
	c.run("job", "submit", copied(5), "--job-id", "5", "--wait").check(t, 0, nil, nil)
	c.run("verify", "9").check(t, 1, []string{"9 rows in the source, 14 rows in the target, 5 rows with differences", "only in the target"}, nil)
	c.run("verify", "9", "--repair", "--yes").check(t, 0, []string{"no differences"}, []string{"deletes 5"})
	c.run("job", "show", "9").check(t, 0, []string{"COMPARED 5 rows differ between source and target", "COMPARED source and target are equal"}, nil)
	c.run("verify", "404").check(t, 5, nil, []string{"404"})
}
