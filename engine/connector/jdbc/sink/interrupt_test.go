package sink

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"testing"

	"seikan/engine/plugin/plugintest"
)

// silentServer is a database that rejects all rows and never responds to a rollback.
type silentServer struct {
	driver.Conn
	rollback chan struct{} // closed when a rollback starts
}

var errSilent = errors.New("the server takes no rows")

func (s *silentServer) Connect(context.Context) (driver.Conn, error) { return s, nil }
func (s *silentServer) Driver() driver.Driver                        { return nil }
func (s *silentServer) Close() error                                 { return nil }

func (s *silentServer) ExecContext(ctx context.Context, query string, _ []driver.NamedValue) (driver.Result, error) {
	switch query {
	case "SAVEPOINT seikan_rows":
		return nil, errSilent
	case "ROLLBACK":
		close(s.rollback)
		<-ctx.Done() // like a real driver
		return nil, ctx.Err()
	}
	return driver.RowsAffected(0), nil
}

// TestAWriterWhoseRollbackIsNotAnsweredIsCutOff: it continues after the task was stopped, but not in
// spite of an interrupt.
func TestAWriterWhoseRollbackIsNotAnsweredIsCutOff(t *testing.T) {
	t.Parallel()
	s := mustSink(t, t.TempDir()+"/out.db", plugintest.Schema(), generated+"batch_size = 1").(*sink)
	server := &silentServer{rollback: make(chan struct{})}
	db := sql.OpenDB(server)
	defer db.Close()
	conn, err := db.Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	session := &session{d: s.Dialect, task: plugintest.Task(t, 1), conn: conn}
	w := &writer{session: session, first: s, tables: []*tableWriter{{session: session, s: s, described: true}}, open: map[*tableWriter]bool{}}
	w.rollbackCtx, w.cutOff = context.WithCancel(t.Context())
	ctx, stop := context.WithCancel(t.Context())
	over := make(chan error, 1)
	go func() {
		b := plugintest.Batch(plugintest.Schema(), "s", 0, 2)
		defer b.Release()
		over <- w.Write(ctx, 0, b)
	}()
	<-server.rollback
	stop()
	select {
	case err := <-over:
		t.Fatalf("the stop left a transaction open: %v", err)
	default:
	}
	w.Interrupt()
	if err := <-over; !errors.Is(err, errSilent) {
		t.Error(err)
	}
}
