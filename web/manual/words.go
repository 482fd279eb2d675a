package manual

import (
	"strings"
	"unicode"
)

// small are words that say nothing about the subject.
var small = func() map[string]bool {
	out := map[string]bool{}
	for w := range strings.FieldsSeq(`a about am an and any are as at be been but by can could did do does doesn don during for from get gets happen
		happens has have how i if in into is it its me my not of on or our s seikan should so some t that the their them then there these they
		this to use using via want was way we were what when where whether which who why will with without would you your automatically just possible won instead
		still halfway mean`) {
		out[w] = true
	}
	return out
}()

// chinese has the manual's words for those in which Chinese readers ask. The manual is in English.
var chinese = strings.NewReplacer("检查点", " checkpoint ", "保存点", " savepoint ", "恢复", " restore ", "备份", " backup ", "作业", " job ", "任务", " task ", "节点", " node ",
	"集群", " cluster ", "安装", " install ", "升级", " upgrade ", "卸载", " removal ", "变量", " variables ", "用户", " users ", "角色", " roles ", "权限", " roles ", "令牌", " token ",
	"密码", " password ", "监控", " monitoring ", "指标", " metrics ", "日志", " log ", "事件", " events ", "配置", " configuration ", "存储", " storage ", "脏数据", " rejected rows ",
	"提交", " submit ", "停止", " stop ", "取消", " cancel ", "连接器", " connectors ", "数据源", " source ", "目标端", " sink ", "函数", " functions ", "错误码", " error codes ",
	"错误", " error ", "并行度", " parallelism ", "延迟", " lag ", "吞吐量", " throughput ", "反压", " backpressure ", "查询", " query ", "加密", " encrypt ", "迁移", " migrating ",
	"性能", " performance ", "证书", " certificate ", "精确一次", " exactly-once ", "主节点", " leader ", "快速开始", " quick start ", "入门", " quick start ", "命令行", " command line ",
	"怎么", " ", "如何", " ", "限速", " throttle ", "限流", " throttle ")

// stems is a text as the search sees it: the stems of its words, each between two blanks of its own. A phrase is thus a substring.
type stems string

func stemsOf(text string) stems {
	var b strings.Builder
	for w := range strings.FieldsFuncSeq(strings.ToLower(text), separates) {
		if !small[w] {
			b.WriteString(" " + stem(w) + " ")
		}
	}
	return stems(b.String())
}

func separates(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }

func (s stems) has(phrase stems) bool { return strings.Contains(string(s), string(phrase)) }

func (s stems) words() int { return strings.Count(string(s), " ") / 2 }

// endings are replaced one after the other, if at least keep letters precede them.
var endings = []struct {
	from, to string
	keep     int
}{
	{"ing", "", 3}, {"ed", "", 3}, {"ly", "", 4}, {"ment", "", 6}, {"ion", "", 5},
	{"e", "", 3}, {"at", "", 4}, {"ific", "ifi", 3}, {"is", "iz", 5}, {"y", "i", 2},
}

// stem returns what the forms of a lower-case word share, so that "migrating" finds "migration".
func stem(w string) string {
	if len(w) < 3 || !strings.ContainsAny(w, "aeiouy") { // an abbreviation, such as https
		return w
	}
	if !strings.HasSuffix(w, "ss") && !strings.HasSuffix(w, "us") {
		w = strings.TrimSuffix(w, "s")
	}
	for _, e := range endings {
		if short, cut := strings.CutSuffix(w, e.from); cut && len(short) >= e.keep {
			w = short + e.to
		}
	}
	if n := len(w); n > 3 && w[n-1] == w[n-2] && w[2:] != "ll" { // "skipped" is "skip", but "roll" is not "role"
		return w[:n-1]
	}
	return w
}
