package builtin

import (
	"go/ast"
	"go/parser"
	"go/token"
	"index/suffixarray"
	"io/fs"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"unicode"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/catalog"
	"seikan/web/api/chinese"
)

// TestChineseTexts compares web/api/chinese/texts with what the program says: no text of a plugin may be missing, and none may
// be left whose English sentence has changed.
func TestChineseTexts(t *testing.T) {
	t.Parallel()
	said := textsOfSpecs()
	for where, texts := range said {
		for _, text := range texts {
			for _, line := range strings.Split(text, "\n") {
				if strings.ContainsFunc(line, unicode.IsLetter) && chinese.Text(line) == line {
					t.Errorf("%s: add a Chinese text to its zh.txt, or to web/api/chinese/texts, for\n%s", where, line)
				}
			}
		}
	}
	all := textsOfSource(t)
	for _, texts := range said {
		all = append(all, texts...)
	}
	all = append(all, advice.Defined()...)
	source := suffixarray.New([]byte("\n" + strings.Join(all, "\n")))
	phrases := phrasesOf(all)
	name := regexp.MustCompile(`([^$]|^)\{[a-z]+\}`)
	for _, english := range chinese.English() {
		// The first letter and the full stop are added to some.
		text := strings.Trim(name.ReplaceAllString(english, "$1"+gap), "."+gap)
		isSaid := len(text) <= 1 || len(source.Lookup([]byte(text[1:]), 1)) > 0
		if !isSaid && !consistsOf(wordsOf(text), phrases, maxPhrases) {
			t.Errorf("the program no longer says this; correct or remove it in web/api/chinese/texts:\n%s", english)
		}
	}
}

// maxPhrases is how many phrases a message with its actions may have. With many more, single words would make up any sentence.
const maxPhrases = 8

// phrasesOf returns the words between the arguments of texts.
func phrasesOf(texts []string) map[string]bool {
	phrases := map[string]bool{}
	for _, text := range texts {
		for phrase := range strings.SplitSeq(text, gap) {
			phrases[strings.Join(wordsOf(phrase), " ")] = true
		}
	}
	return phrases
}

func wordsOf(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// consistsOf reports whether words are a sequence of up to limit phrases, as those of nested messages are.
func consistsOf(words []string, phrases map[string]bool, limit int) bool {
	for n := len(words); n > 0 && limit > 0; n-- {
		if phrases[strings.Join(words[:n], " ")] && consistsOf(words[n:], phrases, limit-1) {
			return true
		}
	}
	return len(words) == 0
}

// textsOfSpecs returns what the console shows of plugins.
func textsOfSpecs() map[string][]string {
	out := map[string][]string{}
	var add func(where string, options []option.Option, rules []option.Rule)
	add = func(where string, options []option.Option, rules []option.Rule) {
		for _, r := range rules {
			out[where] = append(out[where], r.Text())
		}
		for _, o := range options {
			out[where+" "+o.Key] = append(out[where+" "+o.Key], o.Description(), o.Group)
			add(where+" "+o.Key, o.Fields, o.Rules)
		}
	}
	for _, s := range append(plugin.Specs(""), plan.EnvSpec) {
		out[s.Kind+" "+s.Name] = []string{s.Summary, s.Doc}
		add(s.Kind+" "+s.Name, s.Options, s.Rules)
	}
	for _, e := range catalog.All() {
		out[e.Kind+" "+e.Name] = append(out[e.Kind+" "+e.Name], e.Instead)
	}
	return out
}

// gap stands for what a text has only when the program runs.
const gap = "\x00"

// textsOfSource returns the texts in the source code of the engine, the state store and the console's API.
func textsOfSource(t *testing.T) (out []string) {
	verb := regexp.MustCompile(`%[.0-9]*[a-z]`)
	for _, dir := range []string{"../../engine", "../../web/api", "../../web/auth", "../../db/state"} {
		err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			ast.Inspect(file, func(n ast.Node) bool {
				e, ok := n.(ast.Expr)
				if !ok {
					return true
				}
				text, ok := joined(e)
				if ok {
					text = strings.ReplaceAll(text, "%q", `"`+gap+`"`)
					out = append(out, verb.ReplaceAllString(text, gap))
				}
				return !ok
			})
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return out
}

// joined returns the text of a literal, or of literals and values that are joined with +.
func joined(e ast.Expr) (string, bool) {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(e.Value)
		return text, e.Kind == token.STRING && err == nil
	case *ast.BinaryExpr:
		left, isLeft := joined(e.X)
		right, isRight := joined(e.Y)
		if e.Op != token.ADD || !isLeft && !isRight {
			return "", false
		}
		if !isLeft {
			left = gap
		}
		if !isRight {
			right = gap
		}
		return left + right, true
	}
	return "", false
}
