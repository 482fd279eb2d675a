package conventions

import (
	"go/ast"
	"strings"
	"testing"
	"unicode"
)

// TestExportedNamesHaveComments checks functions, types, methods of exported types, constants and
// variables. One comment on a group of constants or variables is enough.
func TestExportedNamesHaveComments(t *testing.T) {
	t.Parallel()
	for _, source := range sources(t) {
		if source.isTest() || source.syntax.Name.Name == "main" || ast.IsGenerated(source.syntax) {
			continue
		}
		for name, problem := range commentProblems(source.syntax) {
			t.Errorf("%s: %s %s", source.at(name), name.Name, problem)
		}
	}
}

// TestPackagesHaveComments checks that each package says what it is for.
func TestPackagesHaveComments(t *testing.T) {
	t.Parallel()
	documented := map[string]bool{}
	for _, source := range sources(t) {
		if !source.isTest() {
			documented[source.folder()] = documented[source.folder()] || source.syntax.Doc != nil
		}
	}
	for folder, hasComment := range documented {
		if !hasComment {
			t.Errorf("%s has no package comment", folder)
		}
	}
}

// commentProblems finds exported names without a doc comment. That of a function or type starts
// with the name, after an article at most: a rename that leaves the comment behind is found, too.
func commentProblems(file *ast.File) map[*ast.Ident]string {
	problems := map[*ast.Ident]string{}
	named := func(name *ast.Ident, doc *ast.CommentGroup) {
		words := strings.FieldsFunc(doc.Text(), func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) })
		if len(words) > 1 && (words[0] == "A" || words[0] == "An" || words[0] == "The") {
			words = words[1:]
		}
		switch {
		case !name.IsExported():
		case len(words) == 0:
			problems[name] = "has no doc comment"
		case words[0] != name.Name:
			problems[name] = "has a doc comment that starts with " + words[0]
		}
	}
	for _, decl := range file.Decls {
		switch d := decl.(type) {
		case *ast.FuncDecl:
			if d.Recv == nil || receiver(d.Recv.List[0].Type).IsExported() {
				named(d.Name, d.Doc)
			}
		case *ast.GenDecl:
			for _, spec := range d.Specs {
				switch s := spec.(type) {
				case *ast.TypeSpec:
					if d.Lparen.IsValid() {
						named(s.Name, s.Doc)
					} else {
						named(s.Name, d.Doc)
					}
				case *ast.ValueSpec:
					for _, name := range s.Names {
						if name.IsExported() && d.Doc.Text()+s.Doc.Text()+s.Comment.Text() == "" {
							problems[name] = "has no doc comment"
						}
					}
				}
			}
		}
	}
	return problems
}

// receiver returns the name of a method's type.
func receiver(of ast.Expr) *ast.Ident {
	switch e := of.(type) {
	case *ast.Ident:
		return e
	case *ast.StarExpr:
		return receiver(e.X)
	case *ast.IndexExpr:
		return receiver(e.X)
	case *ast.IndexListExpr:
		return receiver(e.X)
	}
	return ast.NewIdent("_")
}
