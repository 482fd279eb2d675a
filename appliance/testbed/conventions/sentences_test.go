package conventions

import (
	"go/ast"
	"slices"
	"strings"
	"testing"
)

var (
	// sentenceFields hold only Seikan's own sentences. Message and Reason are missing, because drivers have such fields too.
	sentenceFields = []string{"Cause", "Remedy", "Help", "Label"}
	searches       = []string{"Contains", "HasPrefix", "HasSuffix", "Index", "Cut", "CutPrefix", "CutSuffix", "Replace", "ReplaceAll"}
)

// searchesSentences are the files that have nothing but the text, with the reason.
var searchesSentences = map[string]string{
	"engine/connector/jdbc/schema/omitted.go": "refused definitions are stored in the target as text",
}

// TestSentencesAreNotSearched keeps the wording of causes and advice from becoming a protocol.
func TestSentencesAreNotSearched(t *testing.T) {
	t.Parallel()
	for _, source := range sources(t) {
		supportsTests := source.isTest() || strings.HasSuffix(source.folder(), "test") || within(source.folder(), "appliance/testbed")
		if supportsTests || searchesSentences[source.path] != "" {
			continue
		}
		for node := range ast.Preorder(source.syntax) {
			call, ok := node.(*ast.CallExpr)
			if !ok || !slices.Contains(searches, memberOf(call.Fun, "strings")) {
				continue
			}
			if field, ok := call.Args[0].(*ast.SelectorExpr); ok && slices.Contains(sentenceFields, field.Sel.Name) {
				t.Errorf("%s: decide by a code or by the parts of the message (package advice), not by its words", source.at(call))
			}
		}
	}
}
