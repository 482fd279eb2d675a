package pgsql

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"seikan/db/query"
	"seikan/db/views"
	"seikan/db/views/viewstest"
)

var session = Session{User: "ana", Database: "history", PID: 7}

// TestMain lets the test program be the worker in which the gateway runs queries.
func TestMain(m *testing.M) {
	if os.Getenv("SEIKAN_TEST_WORKER") != "" {
		if err := query.Work(); err != nil {
			panic(err)
		}
		return
	}
	os.Exit(m.Run())
}

// history serves a history of two runs.
func history(t testing.TB) *query.Gateway {
	t.Helper()
	path := filepath.Join(t.TempDir(), views.File)
	w, err := views.Create(path, "1.2.3", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	begin := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).UnixMilli()
	rows := int64(50)
	run := func(id, mode, status string, start, finish int64) views.Run {
		return views.Run{StartKey: views.StartKey{JobID: id, StartNo: 1}, JobKey: "orders", Name: "orders", Mode: mode, Status: status, SubmitMS: begin, StartMS: start, FinishMS: finish,
			Config: &views.Config{Format: "json", Masked: "{}"}}
	}
	if err := errors.Join(w.Put(t.Context(), views.Batch{AsOf: time.UnixMilli(begin + 60_000), Nodes: []views.Node{{ID: "n1", Addr: "a:1"}},
		Runs:     []views.Run{run("7", "STREAMING", "RUNNING", begin+100, 0), run("8", "BATCH", "FAILED", begin+200, begin+900)},
		Measures: []views.Measures{{Node: "n1", AtMS: begin, Minute: true, Jobs: []views.Sample{{JobID: "7", Pipeline: 1, Vertex: 2, RowsOut: &rows, Busy: 700}}}},
	}), w.Close()); err != nil {
		t.Fatal(err)
	}
	return gateway(t, path)
}

// gateway runs queries in processes of their own, as a node does.
func gateway(t testing.TB, path string) *query.Gateway {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	g, err := query.New(query.Config{File: path, Limits: query.DefaultLimits, Worker: []string{"env", "SEIKAN_TEST_WORKER=1", program}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = g.Close() })
	return g
}

// ask runs a query of PostgreSQL, and returns its rows as lines with | between the columns.
func ask(g *query.Gateway, text string, args ...any) (string, error) {
	statements, err := Parse(text, session)
	if err != nil {
		return "", err
	}
	out, err := answer(g, query.Query{SQL: statements[0].SQL, Args: args, Dialect: query.Postgres})
	if err != nil {
		return "", fmt.Errorf("%w\nin %s", err, statements[0].SQL)
	}
	return out, nil
}

func answer(g *query.Gateway, q query.Query) (string, error) {
	rows, err := g.Query(context.Background(), q)
	if err != nil {
		return "", err
	}
	var lines []string
	for rows.Next() {
		cells := make([]string, len(rows.Row()))
		for i, v := range rows.Row() {
			cells[i] = fmt.Sprint(v)
		}
		lines = append(lines, strings.Join(cells, "|"))
	}
	return strings.Join(lines, "\n"), errors.Join(rows.Err(), rows.Close())
}

func TestTheSampleQuestionsHaveTheirAnswers(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), views.File)
	past, err := viewstest.Write(path, viewstest.Small(time.Now()))
	if err != nil {
		t.Fatal(err)
	}
	g := gateway(t, path)
	for _, q := range views.Questions() {
		statements, err := Parse(q.SQL, session)
		if err != nil {
			t.Errorf("%s: %v", q.ID, err)
			continue
		}
		rows, err := g.Query(t.Context(), query.Query{SQL: statements[0].SQL, Dialect: query.Postgres})
		if err != nil {
			t.Errorf("%s: %v", q.ID, err)
			continue
		}
		var columns []string
		for _, c := range statements[0].Result {
			columns = append(columns, c.Name)
		}
		var all [][]any
		for rows.Next() {
			all = append(all, rows.Row())
		}
		if err := errors.Join(past.Answer(q.ID).Check(columns, all), rows.Err(), rows.Close()); err != nil {
			t.Errorf("%s: %v", q.ID, err)
		}
	}
}
