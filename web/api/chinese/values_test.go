package chinese

import "testing"

func TestErrorsAboutValuesAreTranslated(t *testing.T) {
	t.Parallel()
	for english, want := range map[string]string{
		`the LocalFile source: in.csv, line 3, column "p": "x y" is not a valid INT: expected a whole number from -8 to 7`: "LocalFile 数据源：" +
			`in.csv 第 3 行，列 "p"："x y" 不是有效的 INT：应为介于 -8 和 7 之间的整数`,
		`column n: "1.234" would be rounded or truncated to fit numeric(10,2); to accept that, set rounding = ALLOW in the sink`: "列 n：" +
			`"1.234" 写入 numeric(10,2) 时会被舍入或截断；如可接受，请在目标端设置 rounding = ALLOW`,
		"public.a has 18 of 20 written rows": "已写入 20 条，public.a 中有 18 条",
	} {
		if got := (Language{}).Untyped(english); got != want {
			t.Errorf("%s: got %q, want %q", english, got, want)
		}
	}
}
