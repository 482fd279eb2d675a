package plan

import (
	"path/filepath"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/conf"
)

// A hosted plugin cannot say what it reads or replaces, so this file goes by the names that SeaTunnel's connectors give their options.

var (
	hostedAddressKeys = slices.Concat(addressKeys, []string{"warehouse", "kudu_masters", "zookeeper_quorum", "node_urls"})
	hostedTableKeys   = []string{"table", "table_name", "collection", "index", "stable"}
	hostedParentKeys  = []string{"database", "namespace", "keyspace", "project"}
	hostedQueryKeys   = []string{"query", "sql", "cql"}

	queriedTable = lazyregexp.New(`(?i)(?:\bfrom\s|\bjoin\s|,)\s*([^\s,();]+)`)
	nameWord     = lazyregexp.New(`[\pL\pN_$#-]+`)
)

// checkReplacedHostedInputs is checkReplacedInputs for the pairs with a hosted plugin.
func (b *builder) checkReplacedHostedInputs(plan *Plan) {
	for _, p := range plan.Pipelines {
		for _, s := range preparedSinks(plan, p) {
			for _, reading := range plan.Pipelines {
				if reading.Source.hosted() != nil || s.hosted() != nil {
					b.checkReplacedByName(reading.Source, s)
				}
			}
		}
	}
}

func (b *builder) checkReplacedByName(source *SourceNode, s *SinkNode) {
	var tables []string
	for _, t := range source.Tables {
		tables = append(tables, t.Table())
	}
	for _, t := range s.Tables {
		if namesInput(source.Options.Raw(), tables, t.Options.Raw()) && len(t.replaces(b.ctx)) > 0 {
			b.problems.Add(conf.Diagnostic{Code: "CFG-071", Pos: t.Options.Pos(), Label: "its save mode deletes the old data", Help: swapOrAppend}.
				Saying("%s would replace what %s reads", advice.Vertex(s.Action), advice.Vertex(source.Action)))
			return
		}
	}
}

// namesInput reports whether the block of a sink names data that a source with some tables reads.
func namesInput(source *conf.Node, tables []string, sink *conf.Node) bool {
	if !sameAddress(source, sink) {
		return false
	}
	if from, to := textsOf(source, "path"), textsOf(sink, "path"); from != nil && to != nil {
		input, target := filepath.Clean(from[0])+"/", filepath.Clean(to[0])+"/"
		return strings.HasPrefix(input, target) || strings.HasPrefix(target, input)
	}
	target := wordsOf(textsOf(sink, hostedTableKeys...))
	if target == nil {
		return false
	}
	statement := strings.Join(textsOf(source, hostedQueryKeys...), " ")
	for _, m := range queriedTable.FindAllStringSubmatch(statement, -1) {
		isBare := slices.Equal(wordsOf(m[1:]), target[len(target)-1:])
		if isBare { // its schema is unknown
			return true
		}
	}
	target = append(target, wordsOf(textsOf(sink, hostedParentKeys...))...)
	options := textsOf(source, slices.Concat(hostedTableKeys, hostedParentKeys, hostedQueryKeys, []string{"url", "base-url"})...)
	read := wordsOf(slices.Concat(tables, options))
	return !slices.ContainsFunc(target, func(word string) bool { return !slices.Contains(read, word) })
}

// sameAddress reports whether two blocks have the same addresses, under any names. Blocks without one must be of the same plugin.
func sameAddress(a, b *conf.Node) bool {
	addressOf := func(block *conf.Node) []string {
		texts := textsOf(block, hostedAddressKeys...)
		if texts == nil {
			texts = textsOf(block, "plugin_name")
		}
		for i := range texts {
			texts[i] = withoutLoginAndSettings(strings.TrimPrefix(texts[i], "file:"))
		}
		return wordsOf(texts)
	}
	return slices.Equal(addressOf(a), addressOf(b))
}

// textsOf returns the values that a block has for some keys.
func textsOf(block *conf.Node, keys ...string) (texts []string) {
	for _, key := range keys {
		switch f := block.Lookup(key); {
		case f == nil:
		case f.Value.Scalar():
			texts = append(texts, f.Value.Text)
		default:
			texts = append(texts, string(conf.JSON(f.Value)))
		}
	}
	return texts
}

func wordsOf(texts []string) []string {
	return nameWord.FindAllString(strings.ToLower(strings.Join(texts, " ")), -1)
}
