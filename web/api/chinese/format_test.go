package chinese

import (
	"testing"

	"seikan/engine/foundation/advice"
	"seikan/engine/manage/wording"
)

func TestFormatsAreTranslatedWithoutTheirArguments(t *testing.T) {
	t.Parallel()
	value := advice.Value("the target x")
	for want, m := range map[string]*advice.Message{
		"数据源 the target x": advice.New("the source %s", value),
		"写入表 t 失败：100% of the target x；请重新同步该表": advice.New("writing table %s: 100%% of %s; %s",
			advice.Table("t"), value, advice.Do(advice.Resync, "resync it")),
		`a.csv 第 3 行，列 "p"：the target x`:       advice.New("%s, column %q: %s", advice.Place("a.csv, line 3"), advice.Column("p"), value),
		"PostgreSQL 拒绝了这条数据：the job is paused": advice.New("PostgreSQL rejected the row: %s", advice.Server("the job is paused")),
		`表 t："a; the job is paused; b"`:        advice.Text(`table t: "a; the job is paused; b"`),
	} {
		if got := (wording.Reader{Front: advice.Console, Language: Language{}}).Render(m); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
