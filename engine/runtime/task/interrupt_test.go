package task

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// hanging is what a plugin waits for that ignores its context, such as a peer that stopped responding.
type hanging struct{ reached, closed chan struct{} }

func newHanging() hanging { return hanging{make(chan struct{}), make(chan struct{})} }

func (h hanging) wait() error {
	close(h.reached)
	<-h.closed
	return errors.New("the connection was closed")
}

func (h hanging) Interrupt() { close(h.closed) }

type (
	hangingSource struct {
		*fakeSource
		in   string
		hang hanging
	}
	hangingReader struct {
		plugin.Reader
		hanging
	}
	hangingEnumerator struct {
		plugin.Enumerator
		hanging
	}
	hangingSink struct {
		*fakeSink
		in   string
		hang hanging
	}
	hangingWriter struct {
		plugin.Writer
		hanging
	}
	hangingCommitter struct {
		plugin.Committer
		hanging
	}
)

func (s hangingSource) Reader(ctx context.Context, task plugin.Task) (plugin.Reader, error) {
	r, err := s.fakeSource.Reader(ctx, task)
	if s.in == "reader" {
		return hangingReader{r, s.hang}, err
	}
	return r, err
}

func (s hangingSource) Enumerator(ctx context.Context, task plugin.Task, state *plugin.State) (plugin.Enumerator, error) {
	e, err := s.fakeSource.Enumerator(ctx, task, state)
	if s.in == "enumerator" {
		return hangingEnumerator{e, s.hang}, err
	}
	return e, err
}

func (r hangingReader) Poll(context.Context) (record.Event, error) { return record.Event{}, r.wait() }

func (e hangingEnumerator) Discover(context.Context) (plugin.Discovery, error) {
	return plugin.Discovery{}, e.wait()
}

func (s hangingSink) Join([]plugin.Sink) plugin.JoinedSink { return s }

func (s hangingSink) Writer(ctx context.Context, task plugin.Task, states [][]plugin.State) (plugin.Writer, error) {
	w, err := s.fakeSink.Writer(ctx, task, states)
	if s.in == "writer" {
		return hangingWriter{w, s.hang}, err
	}
	return w, err
}

func (s hangingSink) Committer(ctx context.Context, task plugin.Task) (plugin.Committer, error) {
	c, err := s.fakeSink.Committer(ctx, task)
	if s.in == "committer" {
		return hangingCommitter{c, s.hang}, err
	}
	return c, err
}

func (w hangingWriter) Write(context.Context, int, *record.Batch) error { return w.wait() }

func (c hangingCommitter) Recover(context.Context, []plugin.State) error { return c.wait() }

// A plugin that ignores its context is interrupted when it does not stop in time, and everything ends and is
// closed.
func TestHungPluginIsInterrupted(t *testing.T) {
	for _, in := range []string{"reader", "enumerator", "writer", "committer"} {
		t.Run(in, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				hang, sink := newHanging(), newSink(plugin.TwoPhaseCommit)
				source := &fakeSource{schema: table("t"), rounds: splits(1, 100)}
				p := newPipeline(t, source, 1, sink)
				pl := p.plan.Pipelines[0]
				pl.Source.ResolvedSource = plugin.ResolveSource(hangingSource{source, in, hang})
				pl.Sinks[0].Tables[0].ResolvedSink = plugin.ResolveSink(hangingSink{sink, in, hang})
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				over := make(chan error, 1)
				go func() {
					_, err := p.next().Run(ctx)
					over <- err
				}()
				<-hang.reached
				cancel()
				time.Sleep(stopsWithin - time.Second)
				select {
				case err := <-over:
					t.Fatalf("it did not hang: %v", err)
				default:
				}
				time.Sleep(2 * time.Second)
				synctest.Wait()
				select {
				case err := <-over:
					if err == nil {
						t.Error("it ended well")
					}
				default:
					close(hang.closed)
					t.Fatal("it hangs for ever")
				}
				if source.open != 0 || sink.open != 0 {
					t.Errorf("%d parts of the source and %d of the sink are open", source.open, sink.open)
				}
			})
		})
	}
}
