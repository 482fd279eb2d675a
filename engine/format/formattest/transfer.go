package formattest

import (
	"bytes"
	"context"
	"errors"
	"syscall"
	"testing"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Options parses plugin options, written as in a job file.
func Options(t testing.TB, known []option.Option, text string) *option.Values {
	t.Helper()
	tree, err := conf.Parse("test.conf", []byte(text), conf.Options{})
	if err != nil {
		t.Fatal(err)
	}
	spec := option.Spec{Name: "Test", Kind: "source", Options: known}
	values, problems := spec.Parse(tree)
	if err := problems.Err(); err != nil {
		t.Fatal(err)
	}
	return values
}

// Read reads a piece of f, starting at position at, and calls each for every batch.
func Read(ctx context.Context, task plugin.Task, r plugin.FileReading, f plugin.File, piece plugin.Range, at record.Position, each func(*record.Batch)) error {
	schema, err := r.Schema(ctx, []plugin.File{f})
	if err != nil {
		return err
	}
	split, err := r.Open(ctx, task, plugin.Split{ID: "s", At: at}, f, piece, schema)
	if err != nil {
		return err
	}
	for {
		b, err := split.Next(ctx)
		if err == plugin.ErrEnd {
			return split.Close()
		}
		if err != nil {
			return errors.Join(err, split.Close())
		}
		each(b)
		b.Release()
	}
}

// Write writes batches to a file and returns its content.
func Write(w plugin.FileWriting, batches ...*record.Batch) ([]byte, error) {
	var out bytes.Buffer
	e, err := w.Create(&out)
	if err != nil {
		return nil, err
	}
	for _, b := range batches {
		if err := e.Write(b); err != nil {
			return nil, err
		}
	}
	err = e.Close()
	return out.Bytes(), err
}

// Reading returns the FileReading of a format with the given options.
func Reading(t testing.TB, format plugin.Format, options string, schema *record.Schema, columns ...string) plugin.FileReading {
	t.Helper()
	r, err := format.Reading(Options(t, format.ReadOptions(), options), schema, columns)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// ReadRows reads pieces of a file. It returns the rows as JSON, and the errors of rejected rows.
func ReadRows(t testing.TB, r plugin.FileReading, f plugin.File, pieces ...plugin.Range) (rows, rejected []string) {
	t.Helper()
	task := plugin.Task{Dirty: func(_ context.Context, row plugin.DirtyRow) error {
		rejected = append(rejected, row.Err.Error())
		isUntyped := func(part *advice.Message) bool {
			return part.Kind == advice.KindText || part.Kind == advice.KindUntyped
		}
		if part := advice.Of(row.Err).Find(isUntyped); part != nil {
			t.Errorf("viewers cannot read %q, because %q is untyped", row.Err, part)
		}
		return nil
	}}
	for _, p := range pieces {
		err := Read(context.Background(), task, r, f, p, record.Position{}, func(b *record.Batch) {
			for i := range b.Rows() {
				rows = append(rows, string(AppendRow(nil, b, i)))
			}
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return rows, rejected
}

// Written returns the file that a format writes for b with the given options.
func Written(t testing.TB, format plugin.Format, options string, b *record.Batch) ([]byte, error) {
	t.Helper()
	w, err := format.Writing(Options(t, format.WriteOptions(), options), b.Schema)
	if err != nil {
		return nil, err
	}
	return Write(w, b)
}

// CPU returns the CPU time that this process has used. Unlike elapsed time, it does not depend on the load of the
// machine.
func CPU() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		panic(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
