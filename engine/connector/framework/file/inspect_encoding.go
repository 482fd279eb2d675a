package file

import (
	"cmp"
	"context"
	"strconv"

	"seikan/engine/format/charset"
	"seikan/engine/format/compress"
	"seikan/engine/format/delimited"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// chooseEncoding sets the encoding that all files seem to have, and returns what is in doubt about it. It looks at each file, because
// a reader cannot tell that a file is not in an encoding such as windows-1252.
func (l *inspector) chooseEncoding(ctx context.Context) (plugin.Recognized, error) {
	var files charset.Files
	var foreign, unicode string // the first file of each kind
	for f := range l.found.files.all() {
		sample, isUTF8, err := delimited.SampleText(ctx, compress.Detect(l.file(f)))
		if err != nil {
			return plugin.Recognized{}, err
		}
		if isUTF8 && unicode == "" {
			unicode = f.Path
		}
		if !sample.Empty() {
			files.AddFile(f.Path, sample)
			foreign = cmp.Or(foreign, f.Path)
		}
	}
	found := plugin.Recognized{Encoding: "UTF-8"}
	if foreign != "" {
		g := files.Guess()
		best := g.Readings[0].Encoding
		if unicode != "" {
			return found, errTwoEncodings(foreign, best, unicode, "UTF-8")
		}
		if misfit, ok := files.Misfit(best); ok && files.Count > 1 {
			return found, errTwoEncodings("most text", best, misfit.File, misfit.Encoding)
		}
		var err error
		if found, err = acceptGuess(foreign, g); err != nil {
			return found, err
		}
	}
	block := l.opts.Raw().Clone()
	block.Put(delimited.Encoding.Key, found.Encoding)
	return found, l.use(block)
}

func errTwoEncodings(one, oneEncoding, other, otherEncoding string) error {
	return advice.Errorf(
		"the files differ in their encoding: %s looks like %s, and %s like %s; copy them separately, or %s if they have the same",
		advice.Place(one), advice.Plain(oneEncoding), advice.Place(other), advice.Plain(otherEncoding), advice.Set("encoding", ""))
}

// acceptGuess returns the encoding of a guess about a file, with its notes and rivals. A weak guess is an error, unless earlier releases
// made the same one: their users' commands must keep working.
func acceptGuess(file string, g charset.Guess) (plugin.Recognized, error) {
	best := g.Readings[0]
	found := plugin.Recognized{Encoding: best.Encoding}
	var choices []*advice.Message
	for _, r := range g.Readings {
		choose := advice.Set("encoding", strconv.Quote(r.Encoding)).For(advice.Console, "choose %s", advice.Plain(r.Encoding))
		choices = append(choices, advice.New(`for "%s", %s`, advice.Value(r.Example), choose))
	}
	if !g.Sure && !g.Established() {
		text := advice.New("%s is not in UTF-8, and its encoding is uncertain. Choose the text that is right:\n  %s",
			advice.Place(file), joinMessages(choices, ";\n  "))
		return found, retry.Permanent(reworded{text, delimited.ErrNotUTF8})
	}
	found.Notes = []*advice.Message{advice.New("%s is not in UTF-8. The encoding looks like %s. If characters are garbled, %s.",
		advice.Place(file), advice.Plain(best.Encoding), advice.Set("encoding", "").For(advice.Console, "choose another encoding"))}
	if !g.Sure {
		found.Notes = append(found.Notes, advice.New("The encoding is uncertain: %s.", joinMessages(choices, "; ")))
	}
	for _, r := range g.Readings[1:] {
		found.Rivals = append(found.Rivals, plugin.Rival{Key: delimited.Encoding.Key, Value: r.Encoding})
	}
	if !g.Established() {
		found.Rivals = append(found.Rivals, plugin.Rival{Key: delimited.Encoding.Key, Value: g.Former, Former: true})
	}
	return found, nil
}
