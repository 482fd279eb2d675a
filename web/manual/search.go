package manual

import (
	"slices"
	"strings"
	"unicode"

	"seikan/engine/foundation/lazyregexp"
)

// Match is a section of the manual that was found.
type Match struct {
	Page    Page
	Section Section
	Line    string // of the text, without markup: the first one with a word that was searched for
	terms   []term
}

// small are words that say nothing about the subject.
var small = strings.Fields("a an and are be can could do does for from how i if in is it me my not of on or should that the there this to we what when where which who why will with without you your")

// chinese has the manual's words for those in which Chinese readers ask. The manual is in English.
var chinese = strings.NewReplacer("检查点", " checkpoint ", "保存点", " savepoint ", "恢复", " restore ", "备份", " backup ", "作业", " job ", "任务", " task ", "节点", " node ",
	"集群", " cluster ", "安装", " install ", "升级", " upgrade ", "卸载", " removal ", "变量", " variables ", "用户", " users ", "角色", " roles ", "权限", " roles ", "令牌", " token ",
	"密码", " password ", "监控", " monitoring ", "指标", " metrics ", "日志", " log ", "事件", " events ", "配置", " configuration ", "存储", " storage ", "脏数据", " rejected rows ",
	"提交", " submit ", "停止", " stop ", "取消", " cancel ", "连接器", " connectors ", "数据源", " source ", "目标端", " sink ", "函数", " functions ", "错误码", " error codes ",
	"错误", " error ", "并行度", " parallelism ", "延迟", " lag ", "吞吐量", " throughput ", "反压", " backpressure ", "查询", " query ", "加密", " encrypt ", "迁移", " migrating ",
	"性能", " performance ", "证书", " certificate ", "精确一次", " exactly-once ", "主节点", " leader ", "快速开始", " quick start ", "入门", " quick start ", "命令行", " command line ",
	"怎么", " ", "如何", " ", "限速", " throttle ", "限流", " throttle ")

var markup = lazyregexp.New("\\[([^\\]]*)\\]\\([^)]*\\)|\\*\\*|`|^[#>|\\s-]+|\\s*\\|\\s*$|\\|[|: -]*\\||^```.*")

// Search returns the sections that have the words of a question, or their synonyms, the best first.
func Search(question string, limit int) []Match {
	terms := termsOf(question)
	found := rank(terms)
	var out []Match
	for _, c := range found[:min(len(found), limit)] {
		out = append(out, Match{Page: *c.page, Section: c.section, Line: lineWith(c.section.text, terms), terms: terms})
	}
	return out
}

// wordsOf returns the words to search for. Endings are cut off, so that "restoring" finds "restore".
func wordsOf(question string) []string {
	fields := strings.FieldsFunc(chinese.Replace(strings.ToLower(question)), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("_-.$", r)
	})
	var out []string
	for _, w := range fields {
		w = strings.Trim(w, "-.")
		if w == "" || slices.Contains(small, w) {
			continue
		}
		for _, ending := range []string{"ing", "ed", "es", "e", "s"} {
			if short, cut := strings.CutSuffix(w, ending); cut && len(short) > 3 && !strings.ContainsAny(w, "_.-") {
				w = short
				if n := len(w); len(ending) > 1 && ending != "es" && w[n-1] == w[n-2] { // skipped, running
					w = w[:n-1]
				}
				break
			}
		}
		if !slices.Contains(out, w) {
			out = append(out, w)
		}
	}
	return out
}

// endings are what may follow a stem in a form of the same word.
var endings = []string{"", "e", "s", "es", "d", "ed", "ing", "ly", "ion", "ions", "ation"}

// presence returns 1 if a lower-case text has a form of a word, asPrefix if only a longer word begins with its stem, and otherwise 0.
func presence(text, stem string) float64 {
	best := 0.0
	for at := begins(text, stem); at >= 0; at = begins(text, stem) {
		text = text[at+len(stem):]
		end := 0
		for end < len(text) && letter(text[end]) {
			end++
		}
		rest, last := text[:end], stem[len(stem)-1:]
		doubled := rest == last+"ed" || rest == last+"ing" // skipped, running
		if doubled || slices.Contains(endings, rest) {
			return 1
		}
		best = asPrefix
		text = text[end:]
	}
	return best
}

// begins returns where a word of the text begins with word, or -1.
func begins(text, word string) int {
	for from := 0; ; {
		i := strings.Index(text[from:], word)
		if i < 0 {
			return -1
		}
		if at := from + i; at == 0 || !letter(text[at-1]) {
			return at
		}
		from += i + len(word)
	}
}

func letter(b byte) bool {
	isDigit := b >= '0' && b <= '9'
	return (b >= 'a' && b <= 'z') || isDigit || b >= 0x80
}

// lineWith returns the first line that has one of the words, or the first line at all, without markup.
func lineWith(text string, terms []term) string {
	first := ""
	for line := range strings.Lines(text) {
		plain := strings.TrimSpace(markup.ReplaceAllString(strings.TrimSpace(line), "$1"))
		if plain == "" {
			continue
		}
		if first == "" {
			first = plain
		}
		if hasAny(plain, terms) {
			return plain
		}
	}
	return first
}
