package xml

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin"
)

// maxCandidates is the number of other elements that a note offers as rows.
const maxCandidates = 6

// findRows returns the elements that hold the data: the outermost ones, unless those are a preamble.
func findRows(root *element) *element {
	outermost := outermostRows(root)
	if outermost == nil || !outermost.repeats {
		return outermost
	}
	// Products may well have ten reviews each, so only a name or a far greater number shows a preamble.
	factor := 100
	if outermost.isParameter() || outermost.isMetadata() {
		factor = 10
	}
	if most := root.mostFrequent(outermost); most != nil && most.count >= factor*outermost.count {
		return most
	}
	return outermost
}

// outermostRows returns the outermost elements with fields that repeat, or else the innermost ones with fields: a file with one row.
// Release 0.2.0 always read these.
func outermostRows(root *element) *element {
	var single *element
	for level := []*element{root}; len(level) > 0; {
		var next []*element
		var best *element
		for _, e := range level {
			if e.hasFields() {
				if e.repeats && (best == nil || e.count > best.count) {
					best = e
				}
				if single == nil || (len(single.children) < 2 && len(single.attributes) == 0) {
					single = e
				}
			}
			next = append(next, e.children...)
		}
		if best != nil {
			return best
		}
		level = next
	}
	return single
}

// isParameter reports whether the fields of an element are only a name and a value, as in the preamble of an export.
func (e *element) isParameter() bool {
	fields := slices.Clone(e.attributes)
	for _, c := range e.children {
		fields = append(fields, local(c.name))
	}
	if e.text && len(e.children) == 0 {
		fields = append(fields, "value")
	}
	text := strings.ToLower(strings.Join(fields, " "))
	return text == "name value" || text == "key value"
}

var metadataName = lazyregexp.New(`(?i)^(meta|metadata|head|header|schema|legend|(query)?param(eter)?s?|columns?|fields?|links?)$`)

// isMetadata reports whether an element, or one around it, is named like a description of data.
func (e *element) isMetadata() bool {
	for ; e.parent != nil; e = e.parent {
		if metadataName.MatchString(local(e.name)) {
			return true
		}
	}
	return false
}

// mostFrequent returns the most frequent of the outermost elements at or below e that can be rows, apart from some. It may be nil.
func (e *element) mostFrequent(except *element) (most *element) {
	if e == except {
		return nil
	}
	if e.repeats && e.hasFields() {
		return e // its children are parts of rows
	}
	for _, c := range e.children {
		if found := c.mostFrequent(except); found != nil && (most == nil || found.count > most.count) {
			most = found
		}
	}
	return most
}

// repeated returns all elements at or below e that repeat and have fields.
func (e *element) repeated() (all []*element) {
	if e.repeats && e.hasFields() {
		all = append(all, e)
	}
	for _, c := range e.children {
		all = append(all, c.repeated()...)
	}
	return all
}

// addRivals adds the other elements that can be rows to what is known of a file whose rows were guessed as those of a tag.
func addRivals(out *plugin.Recognized, root *element, chosen string) {
	former := outermostRows(root)
	candidates := slices.DeleteFunc(root.repeated(), func(e *element) bool { return e == former })
	slices.SortStableFunc(candidates, func(a, b *element) int { return b.count - a.count })
	var listed []string
	tags := []string{chosen}
	for _, e := range slices.Insert(candidates, 0, former) {
		if len(listed) == maxCandidates {
			break
		}
		tag := e.tag(root)
		path := strings.Split(tag, "/")
		rows := root.find(path)
		if rows == nil || slices.Contains(tags, tag) || rows[0] == root.find(strings.Split(chosen, "/"))[0] {
			continue
		}
		tags = append(tags, tag)
		listed = append(listed, fmt.Sprintf("%s (%d)", tag, rows[0].count))
		columns := describe(root, rows, len(path)-1).Columns
		out.Rivals = append(out.Rivals, plugin.Rival{Key: readRowTag.Key, Value: tag, Columns: columns, Former: e == former && !e.isParameter()})
	}
	if len(listed) > 0 {
		others := advice.New("Other elements that can be rows, with their numbers: %s.", strings.Join(listed, ", "))
		choose := advice.Set(readRowTag.Key, strconv.Quote(tags[1])).For(advice.Console, "choose %s", tags[1])
		out.Notes = append(out.Notes, advice.New("%s %s", others, advice.New("To read one, %s.", choose)))
	}
}
