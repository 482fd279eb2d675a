package plan_test

import (
	"context"
	"errors"
	"log/slog"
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
	common := plugin.Job{Log: slog.New(slog.DiscardHandler)}
	common.FindConnection = func(context.Context, string) (*option.Spec, *conf.Node, error) {
		values := conf.ObjectOf()
		values.Put("url", "no URL")
		source, _ := plugin.FindSource("Jdbc")
		return source.Spec, values, nil
	}
	const fake = "source { FakeSource { schema { fields { id = int } } } }\n"
	for text, want := range map[string]cause.Facts{
		"source { Jdbc { connection = fin, table_path = t } }, sink { Console {} }": {Side: "source", Connection: "fin"},
		fake + "sink { Jdbc { connection = wh, table = t, batch_size = many } }":    {Side: "sink", Connection: "wh"},
		fake + "transform { Sql { query = SELEC } }, sink { Console {} }":           {Side: "transform"},
		fake + "sink { Console {} }, env { parallelism = many }":                    {},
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
