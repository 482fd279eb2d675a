package plan_test

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"seikan/engine/foundation/cause"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

func TestAProblemHasTheSideAndTheConnectionOfItsBlock(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "Code: 516. DB::Exception: u: Authentication failed", http.StatusForbidden)
	}))
	defer server.Close()
	common := plugin.Job{Log: slog.New(slog.DiscardHandler)}
	common.FindConnection = func(context.Context, string) (*option.Spec, *conf.Node, error) {
		values := conf.ObjectOf()
		values.Put("host", server.Listener.Addr().String())
		values.Put("database", "d")
		values.Put("username", "u")
		values.Put("password", "wrong-password")
		source, _ := plugin.FindSource("Clickhouse")
		return source.Spec, values, nil
	}
	const fake = "source { FakeSource { schema { fields { id = int } } } }\n"
	for text, want := range map[string]cause.Facts{
		`source { Clickhouse { connection = wh, sql = "SELECT 1" } }, sink { Console {} }`: {Code: cause.LoginRejected, Side: "source", Connection: "wh"},
		fake + "sink { Clickhouse { connection = wh, table = t, bulk_size = many } }":      {Side: "sink", Connection: "wh"},
		fake + "transform { Sql { query = SELEC } }, sink { Console {} }":                  {Side: "transform"},
		fake + "sink { Console {} }, env { parallelism = many }":                           {},
	} {
		file, err := job.Parse("job.conf", []byte(text), job.Options{})
		if err != nil {
			t.Fatal(err)
		}
		_, err = plan.Build(t.Context(), file, common)
		if !errors.As(err, new(conf.Diagnostics)) || cause.Of(err) != want {
			t.Errorf("%s: got %+v for %v", text, cause.Of(err), err)
		}
	}
}
