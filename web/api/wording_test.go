package api

import (
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/plan"
)

func TestOnlyTheConsoleGetsRewordedMessages(t *testing.T) {
	failure := advice.New("%s: table %s: %s rejected the row: %s",
		advice.Vertex("Sink[0]-Jdbc-MultiTableSink"), advice.Table("orders"), "PostgreSQL", advice.Server("ERROR: too long"))
	stored := failure.Error()
	flowsOf := func(jobID string) []plan.Flow {
		return map[string][]plan.Flow{"7": {{To: plan.System{Plugin: "Jdbc", Connection: "warehouse"}}}}[jobID]
	}
	for language, want := range map[string]string{
		"":      stored,
		"en-US": "the target warehouse: table orders: PostgreSQL rejected the row: ERROR: too long",
		"zh-CN": "目标端 warehouse：表 orders：PostgreSQL 拒绝了这条数据：ERROR: too long",
	} {
		w := reworder{language: language, flowsOf: flowsOf}
		if got := w.text(stored, "", "7", false); got != stored {
			t.Errorf("%q: a text without parts became %q", language, got)
		}
		w.stored = func(string, string) advice.Packed { return advice.Pack(failure) }
		shared := &Overview{Issues: []Issue{{JobID: "7", JobName: stored, Detail: stored}}}
		got := w.answer(shared, "").(*Overview).Issues[0]
		if got.Detail != want || got.JobName != stored {
			t.Errorf("%q: got %+v, want the detail %q", language, got, want)
		}
		if shared.Issues[0].Detail != stored {
			t.Errorf("%q: the original answer has changed", language)
		}
		if line := w.answer(LogLine{Message: stored}, "7").(LogLine); line.Message != stored {
			t.Errorf("%q: the log says %q", language, line.Message)
		}
		if version := w.answer(state.JobVersion{Note: stored}, "").(state.JobVersion); version.Note != stored {
			t.Errorf("%q: the user's note says %q", language, version.Note)
		}
	}
}

func TestAListShowsAnErrorByItsRecordedParts(t *testing.T) {
	cause := advice.New("%q is wrong; %s", advice.Value("Sink[0]-Jdbc in the sink"), advice.Do(advice.Resync, "run seikan job resync"))
	failure := advice.New("%s%w", advice.New("pipeline %d: ", 1), cause)
	w := reworder{
		language: "en",
		flowsOf:  func(string) []plan.Flow { return nil },
		stored:   func(string, string) advice.Packed { return advice.Pack(failure) },
	}
	got := w.answer(Job{JobID: "7", Error: failure.Error()}, "").(Job).Error
	if want := `"Sink[0]-Jdbc in the sink" is wrong; copy the table again`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestProblemsHaveWhatTheFormShows(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]string{`"5k"`: `"brief":"应为整数，而不是 \"5k\""`, `"${rows}"`: `"variable":"rows"`} {
		file := JobFile{Format: "hocon", Text: `env {}, source { FakeSource { row.num = ` + value + ` } }, sink { Console {} }`}
		if got := askIn(t, "zh", &CheckJobFile, file); !strings.Contains(got, want) || strings.Contains(got, "_parts") {
			t.Errorf("no %s, or parts, in %s", want, got)
		}
	}
}

func TestAProblemListsTheMissingOptions(t *testing.T) {
	t.Parallel()
	file := JobFile{Format: "hocon", Text: `env {}, source { LocalFile {} }, sink { Console {} }`}
	if got := askIn(t, "zh", &CheckJobFile, file); !strings.Contains(got, `"options":["path","tables_configs"]`) {
		t.Error(got)
	}
}

func TestOnlyKeysOfOptionsArePiecesOfARefusal(t *testing.T) {
	p := Problem{}.because(advice.New("option %q cannot be %q", advice.Option("url"), "user"))
	if got := strings.Join(p.pieces(consoleWording(""), p.Detail), "|"); got != `Option "|url|" cannot be "user".` {
		t.Error(got)
	}
}

func TestThePlaceOfAnErrorRepeatsNothing(t *testing.T) {
	source := advice.Vertex("Source[0]-LocalFile")
	inFile := advice.New("%s: %s: broken", source, advice.Place("/in/a.csv"))
	named := []plan.Flow{{From: plan.System{Plugin: "LocalFile", Connection: "exports"}}}
	w := reworder{language: "en", flowsOf: func(string) []plan.Flow { return named }}
	for want, place := range map[string]*advice.Message{
		"":                              placeOfError(advice.New("%s: broken", source), "broken", "LocalFile", nil),
		"/in/a.csv":                     placeOfError(inFile, "broken", "LocalFile", nil),
		"the source exports: /in/a.csv": placeOfError(inFile, "broken", "LocalFile", named),
	} {
		if got := w.render(place, "7"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheLineOfAFileIsTranslated(t *testing.T) {
	m := advice.New("%s: %s", advice.Place("a.csv, line 3"), advice.Value("b.csv, line 4"))
	if got := consoleWording("zh").render(m, ""); got != "a.csv 第 3 行：b.csv, line 4" {
		t.Error(got)
	}
}
