package builtin

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"unicode"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/wording"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/catalog"
	"seikan/web/api/chinese"
)

// TestChineseTexts compares web/api/chinese/texts with what the program says: no text of a plugin may be missing, and none may
// be left whose English sentence has changed.
func TestChineseTexts(t *testing.T) {
	t.Parallel()
	formats := formatsOfSource(t)
	formats = append(formats, advice.Set("key", "value").InSink().Text) // this format is put together
	formats = append(formats, syscall.ECONNREFUSED.Error())
	for _, text := range advice.Defined() {
		formats = append(formats, formatsOf(advice.Text(text))...)
	}
	reader := wording.Reader{Front: advice.Console, Language: chinese.Language{}}
	for where, messages := range textsOfSpecs() {
		for _, m := range messages {
			formats = append(formats, formatsOf(m)...)
			for _, line := range untranslated(m, reader.Render(m)) {
				t.Errorf("%s: add a Chinese text to its zh.txt, or to web/api/chinese/texts, for\n%s", where, line)
			}
		}
	}
	for _, english := range chinese.Unused(formats) {
		t.Errorf("no constant text or format of a message has this; correct or remove its translation:\n%s", english)
	}
}

// untranslated returns the lines of a message, and of the sentences in it, that its translation still has.
func untranslated(m *advice.Message, translation string) (out []string) {
	for line := range strings.SplitSeq(m.Error(), "\n") {
		if strings.ContainsFunc(line, unicode.IsLetter) && strings.Contains(translation, line) {
			out = append(out, line)
		}
	}
	for _, arg := range m.Args {
		if arg.Kind == advice.KindText || arg.Kind == advice.KindSentence {
			out = append(out, untranslated(arg, translation)...)
		}
	}
	return out
}

// formatsOf returns the formats by which a constant message and its parts are looked up.
func formatsOf(m *advice.Message) []string {
	out := append(constantFormats(m.Error()), constantFormats(wording.Reader{Front: advice.Console}.Render(m))...)
	out = append(out, m.Text)
	for _, arg := range m.Args {
		out = append(out, formatsOf(arg)...)
	}
	return out
}

func constantFormats(text string) []string {
	return strings.Split(strings.ReplaceAll(text, "%", "%%"), "\n")
}

// textsOfSpecs returns what the console shows of plugins.
func textsOfSpecs() map[string][]*advice.Message {
	out := map[string][]*advice.Message{}
	var add func(where string, options []option.Option, rules []option.Rule)
	add = func(where string, options []option.Option, rules []option.Rule) {
		for _, r := range rules {
			out[where] = append(out[where], r.Message())
		}
		for _, o := range options {
			out[where+" "+o.Key] = append(out[where+" "+o.Key], o.Message(), advice.Text(o.Group))
			add(where+" "+o.Key, o.Fields, o.Rules)
		}
	}
	for _, s := range append(plugin.Specs(""), plan.EnvSpec) {
		out[s.Kind+" "+s.Name] = []*advice.Message{advice.Text(s.Summary), advice.Text(s.Doc)}
		add(s.Kind+" "+s.Name, s.Options, s.Rules)
	}
	for _, e := range catalog.All() {
		out[e.Kind+" "+e.Name] = append(out[e.Kind+" "+e.Name], advice.Text(e.Instead))
	}
	return out
}

// gap stands for what a text has only when the program runs.
const gap = "\x00"

// formatsOfSource returns the constant texts and the formats of messages in the engine, the state store and the console's API.
func formatsOfSource(t *testing.T) (out []string) {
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
			finished := map[ast.Expr]bool{} // formats whose arguments are lost
			ast.Inspect(file, func(n ast.Node) bool {
				e, ok := n.(ast.Expr)
				if !ok {
					return true
				}
				if call, ok := e.(*ast.CallExpr); ok && len(call.Args) > 0 {
					finished[call.Args[0]] = strings.HasPrefix(types.ExprString(call.Fun), "fmt.")
				}
				text, ok := joined(e)
				if ok {
					out = append(out, constantFormats(text)...)
				}
				if ok && !finished[e] {
					out = append(out, verb.ReplaceAllString(text, "%s"))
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
		if e.Op != token.ADD || (!isLeft && !isRight) {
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
