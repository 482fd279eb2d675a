package config

import (
	"fmt"
	"path/filepath"
	"strings"

	"seikan/engine/jobfile/conf"
)

// maxImports is the limit of imported files, including the file itself.
const maxImports = 50

// source reads a configuration file and what it imports, and replaces ${…} in values.
type source struct {
	read     func(string) ([]byte, error)
	lookup   func(name string) (string, bool)
	problems *conf.Diagnostics
	expanded int // bytes inserted by replace
}

// maxExpanded is the limit for the values of ${…} together, bytes.
const maxExpanded = 1 << 20

// tree returns the file's content as { root: … }. The root entry may be missing in the file.
func (s *source) tree(root, path string, data []byte) *conf.Node {
	below := s.content(root, path, data, map[string]bool{filepath.Clean(path): true})
	return &conf.Node{Kind: conf.Object, Pos: below.Pos, Fields: []*conf.Field{{Key: root, KeyPos: below.Pos, Value: below}}}
}

func (s *source) content(root, path string, data []byte, seen map[string]bool) *conf.Node {
	below := &conf.Node{Kind: conf.Object, Pos: conf.Pos{File: path}}
	doc := parse(path, data, s.problems)
	if doc == nil {
		return below
	}
	if f := doc.Get(root); f == nil {
		below = doc
	} else {
		s.strays(root, doc)
		switch f.Value.Kind {
		case conf.Object:
			below = f.Value
		case conf.Null:
		default:
			s.problems.Add(conf.Diagnostic{Code: codeValue, Pos: f.Value.Pos, Message: fmt.Sprintf("%q is %s", root, f.Value.Kind), Label: "expected entries below it"})
		}
	}
	s.imports(root, path, below, seen)
	return below
}

// strays warns about entries next to the root, which are ignored. Most often, a section was pasted without
// its indentation.
func (s *source) strays(root string, doc *conf.Node) {
	for _, f := range doc.Fields {
		if f.Key != root && !strings.HasPrefix(f.Key, "x-") {
			s.problems.Add(conf.Diagnostic{Code: codeValue, Pos: f.KeyPos, Warning: true, Message: fmt.Sprintf("%q is next to %q and is ignored", f.Key, root),
				Label: "move it into " + root, Help: "indent it and everything below it"})
		}
	}
}

// imports merges the files in the list `import` below the root. Maps are joined and lists appended; of two
// values, that of the importing file is used.
func (s *source) imports(root, path string, below *conf.Node, seen map[string]bool) {
	f := below.Get("import")
	if f == nil {
		return
	}
	kept := below.Fields[:0:0]
	for _, e := range below.Fields {
		if e != f {
			kept = append(kept, e)
		}
	}
	below.Fields = kept
	if f.Value.Kind != conf.List {
		s.problems.Add(conf.Diagnostic{Code: codeImport, Pos: f.Value.Pos, Message: fmt.Sprintf("import is %s", f.Value.Kind), Label: "expected a list of files"})
		return
	}
	for _, item := range f.Value.Items {
		s.replace(item)
		data, found, problem := s.imported(path, item, seen)
		if problem != "" {
			s.problems.Add(conf.Diagnostic{Code: codeImport, Pos: item.Pos, Message: problem})
			continue
		}
		merge(below, s.content(root, found, data, seen))
	}
}

func (s *source) imported(from string, item *conf.Node, seen map[string]bool) (data []byte, path, problem string) {
	if item.Kind != conf.String || item.Text == "" {
		return nil, "", "an import must be the name of a file"
	}
	name := item.Text
	for _, scheme := range []string{"file://", "file:", "classpath:"} {
		name = strings.TrimPrefix(name, scheme)
	}
	if strings.Contains(name, "://") {
		return nil, "", fmt.Sprintf("import %q: only files can be imported", item.Text)
	}
	candidates := []string{name}
	if !filepath.IsAbs(name) {
		candidates = []string{filepath.Join(filepath.Dir(from), name), name}
	}
	var first error
	for _, c := range candidates {
		data, err := s.read(c)
		if err != nil {
			if first == nil {
				first = err
			}
			continue
		}
		c = filepath.Clean(c)
		if seen[c] {
			return nil, "", fmt.Sprintf("%s is imported twice", c)
		}
		if len(seen) >= maxImports {
			return nil, "", fmt.Sprintf("more than %d files are imported", maxImports)
		}
		seen[c] = true
		return data, c, ""
	}
	return nil, "", fmt.Sprintf("import %q: %v", item.Text, first)
}

func merge(into, from *conf.Node) {
	for _, f := range from.Fields {
		mine := into.Get(f.Key)
		switch {
		case mine == nil:
			into.Fields = append(into.Fields, f)
		case mine.Value.Kind == conf.Object && f.Value.Kind == conf.Object:
			merge(mine.Value, f.Value)
		case mine.Value.Kind == conf.List && f.Value.Kind == conf.List:
			mine.Value.Items = append(mine.Value.Items, f.Value.Items...)
		}
	}
}

// replace inserts the values of ${name}. Text without a closing brace stays as it is.
func (s *source) replace(v *conf.Node) {
	for _, f := range v.Fields {
		s.replace(f.Value)
	}
	for _, item := range v.Items {
		s.replace(item)
	}
	if v.Kind != conf.String || !strings.Contains(v.Text, "${") {
		return
	}
	var out strings.Builder
	rest := v.Text
	for {
		before, after, ok := strings.Cut(rest, "${")
		name, tail, closed := strings.Cut(after, "}")
		out.WriteString(before)
		if !ok || !closed {
			out.WriteString(rest[len(before):])
			break
		}
		value, known := s.lookup(name)
		s.expanded += len(value)
		switch {
		case known && s.expanded > maxExpanded:
			s.problems.Add(conf.Diagnostic{Code: codeLimit, Pos: v.Pos, Message: "the values of ${…} are too long", Label: fmt.Sprintf("at most %d bytes in all", maxExpanded)})
			return
		case known:
			out.WriteString(value)
		default:
			out.WriteString("${" + name + "}")
			s.problems.Add(conf.Diagnostic{Code: codeSubstitution, Pos: v.Pos, Warning: true, Message: fmt.Sprintf("${%s} is not defined and stays as text", name),
				Help: "define it with -D" + name + "=… or as an environment variable, or use ${file:/path}"})
		}
		rest = tail
	}
	v.Text = out.String()
}
