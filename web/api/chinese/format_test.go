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
		"写入表 t 失败：100% of the target x; 请重新同步该表": advice.New("writing table %s: 100%% of %s; %s",
			advice.Table("t"), value, advice.Do(advice.Resync, "resync it")),
		`a.csv 第 3 行，列 "p"：the target x`:       advice.New("%s, column %q: %s", advice.Place("a.csv, line 3"), advice.Column("p"), value),
		"PostgreSQL 拒绝了这条数据：the job is paused": advice.New("%s rejected the row: %s", "PostgreSQL", advice.Server("the job is paused")),
		`"x y" 不是有效的 INT：应为介于 -8 和 7 之间的整数`: advice.New("%q is not a valid %s: expected %s",
			advice.Value("x y"), "INT", advice.New("a whole number from %d to %d", -8, 7)),
		"如可接受，请在目标端设置 rounding = ALLOW": advice.New("to accept that, %s", advice.Set("rounding", "ALLOW").InSink()),
		"已写入 20 条，public.a 中有 18 条":     advice.New("%s has %d of %d written rows", "public.a", 18, 20),
	} {
		if got := (wording.Reader{Front: advice.Console, Language: Language{}}).Render(m); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
