package config

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"gopkg.in/yaml.v3"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/conf"
)

// The codes of problems in configuration files, in addition to those of package option.
const (
	codeSyntax       = "CFG-101"
	codeLimit        = "CFG-102"
	codeDuplicate    = "CFG-103"
	codeFile         = "CFG-104"
	codeImport       = "CFG-105"
	codeSubstitution = "CFG-106"
	codeValue        = "CFG-110"
	codeStorage      = "CFG-111"
	codeMember       = "CFG-112"
	codeConflict     = "CFG-113"
	codeNoEffect     = "CFG-114"
	codeUnsafe       = "CFG-115"
)

// The limits of a file. An alias counts each time it is used.
const (
	maxFileBytes = 256 << 10
	maxNodes     = 10_000
	maxDepth     = 64
	maxKeyBytes  = 128
)

// parse reads a YAML file into a tree with positions. It returns nil for an empty file, and after errors
// that leave no tree.
func parse(file string, data []byte, ps *conf.Diagnostics) *conf.Node {
	if len(data) > maxFileBytes {
		ps.Add(conf.Diagnostic{Code: codeLimit, Pos: conf.Pos{File: file}, Message: fmt.Sprintf("the file has %d bytes", len(data)), Label: fmt.Sprintf("at most %d", maxFileBytes)})
		return nil
	}
	dec := yaml.NewDecoder(bytes.NewReader(data))
	var doc yaml.Node
	if err := dec.Decode(&doc); errors.Is(err, io.EOF) {
		return nil
	} else if err != nil {
		ps.Add(syntaxProblem(file, data, err))
		return nil
	}
	if len(doc.Content) != 1 {
		return nil
	}
	t := &treeReader{file: file, problems: ps}
	tree := t.value(doc.Content[0], 0)
	var second yaml.Node
	switch err := dec.Decode(&second); {
	case errors.Is(err, io.EOF):
	case err != nil:
		ps.Add(syntaxProblem(file, data, err))
	default:
		t.add(&second, codeSyntax, "expected the end of the file", "the file has a second YAML document; only the first one is read")
	}
	if tree.Kind == conf.Null {
		return nil
	}
	if tree.Kind != conf.Object {
		t.add(doc.Content[0], codeSyntax, "expected key: value", "the file contains %s", tree.Kind)
		return nil
	}
	return tree
}

var yamlLine = lazyregexp.New(`^yaml: (?:line (\d+): )?(.*)$`)

func syntaxProblem(file string, data []byte, err error) conf.Diagnostic {
	p := conf.Diagnostic{Code: codeSyntax, Pos: conf.Pos{File: file}, Message: "invalid YAML: " + err.Error(), Help: "indent with spaces, and align the entries of one level"}
	m := yamlLine.FindStringSubmatch(err.Error())
	if m == nil {
		return p
	}
	p.Message = "invalid YAML: " + m[2]
	lines := bytes.SplitAfter(data, []byte("\n"))
	n := brokenLine(lines)
	if n == 0 {
		if n, err = strconv.Atoi(m[1]); err != nil || n < 1 || n > len(lines) {
			return p
		}
	}
	line := string(lines[n-1])
	indent := len(line) - len(strings.TrimLeft(line, " \t"))
	p.Pos.Line, p.Pos.Col = n, indent+1
	if strings.Contains(line[:indent], "\t") {
		p.Label = "a tab; YAML requires spaces"
	}
	return p
}

// brokenLine returns the line at which a text stops being valid YAML, or 0. The parser reports only the
// start of the surrounding mapping or list, if any. Each line needs another parse, so large files are skipped.
func brokenLine(lines [][]byte) int {
	const maxLines, maxBytes = 500, 32 << 10
	text := bytes.Join(lines, nil)
	if len(lines) > maxLines || len(text) > maxBytes {
		return 0
	}
	for n, line := range slices.Backward(lines) {
		text = text[:len(text)-len(line)]
		if isYAML(text) {
			return n + 1
		}
	}
	return 0
}

func isYAML(text []byte) bool {
	dec := yaml.NewDecoder(bytes.NewReader(text))
	for {
		var doc yaml.Node
		if err := dec.Decode(&doc); err != nil {
			return errors.Is(err, io.EOF)
		}
	}
}

type treeReader struct {
	file     string
	problems *conf.Diagnostics
	nodes    int
	full     bool
}

func (t *treeReader) pos(n *yaml.Node) conf.Pos {
	p := conf.Pos{File: t.file, Line: n.Line, Col: n.Column, EndCol: n.Column + 1}
	if n.Kind == yaml.ScalarNode && !strings.Contains(n.Value, "\n") {
		p.EndCol = n.Column + max(1, utf8.RuneCountInString(n.Value))
		if n.Style&(yaml.DoubleQuotedStyle|yaml.SingleQuotedStyle) != 0 {
			p.EndCol += 2
		}
	}
	return p
}

func (t *treeReader) add(n *yaml.Node, code, label, format string, args ...any) {
	t.problems.Add(conf.Diagnostic{Code: code, Pos: t.pos(n), Label: label, Message: fmt.Sprintf(format, args...)})
}

func (t *treeReader) value(n *yaml.Node, depth int) *conf.Node {
	v := &conf.Node{Pos: t.pos(n)}
	t.nodes++
	if t.nodes > maxNodes || depth > maxDepth {
		if !t.full {
			t.full = true
			t.add(n, codeLimit, fmt.Sprintf("at most %d values, nested %d deep", maxNodes, maxDepth), "the file is too large or nested too deeply")
		}
		return v
	}
	switch n.Kind {
	case yaml.AliasNode:
		return t.value(n.Alias, depth+1)
	case yaml.SequenceNode:
		v.Kind = conf.List
		for _, item := range n.Content {
			v.Items = append(v.Items, t.value(item, depth+1))
		}
	case yaml.MappingNode:
		v.Kind = conf.Object
		t.mapping(v, n, depth)
	case yaml.ScalarNode:
		v.Text = n.Value
		v.Quoted = n.Style&(yaml.DoubleQuotedStyle|yaml.SingleQuotedStyle) != 0
		switch n.ShortTag() {
		case "!!null":
			v.Kind = conf.Null
		case "!!bool":
			v.Kind = conf.Bool
		case "!!int", "!!float":
			v.Kind = conf.Number
		default:
			v.Kind = conf.String
		}
	}
	return v
}

func (t *treeReader) mapping(v *conf.Node, n *yaml.Node, depth int) {
	fields := map[string]*conf.Field{}
	var merged []*yaml.Node
	for i := 0; i+1 < len(n.Content) && !t.full; i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		for key.Kind == yaml.AliasNode {
			key = key.Alias
		}
		switch {
		case key.Kind != yaml.ScalarNode:
			t.add(key, codeSyntax, "expected text", "a key is a list or a map")
		case len(key.Value) > maxKeyBytes:
			t.add(key, codeLimit, fmt.Sprintf("at most %d bytes", maxKeyBytes), "a key has %d bytes", len(key.Value))
		case key.ShortTag() == "!!merge":
			merged = append(merged, value)
		case fields[key.Value] != nil:
			first := fields[key.Value].KeyPos
			t.add(key, codeDuplicate, fmt.Sprintf("the first one is at %d:%d", first.Line, first.Col), "Duplicate '%s' definition found in the configuration.", key.Value)
		default:
			f := &conf.Field{Key: key.Value, KeyPos: t.pos(key), Value: t.value(value, depth+1)}
			fields[key.Value] = f
			v.Fields = append(v.Fields, f)
		}
	}
	for _, m := range merged { // <<: the mapping's own keys take precedence
		base := t.value(m, depth+1)
		maps := []*conf.Node{base}
		if base.Kind == conf.List {
			maps = base.Items
		}
		for _, b := range maps {
			for _, f := range b.Fields {
				if fields[f.Key] == nil {
					fields[f.Key] = f
					v.Fields = append(v.Fields, f)
				}
			}
		}
	}
}
