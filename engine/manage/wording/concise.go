package wording

import (
	"cmp"
	"errors"
	"io/fs"
	"net"
	"slices"
	"strings"
	"syscall"

	"seikan/engine/foundation/advice"
)

// The formats of contexts that have a rule of their own. Like translations, the rules find a context by its format, so they also apply to
// stored messages. A context without a rule is never left out.
const (
	ofOption     = "option %s of %s"
	ofPipeline   = "pipeline %s"
	ofCommit     = "commit of checkpoint %s"
	preparing    = "prepare %s"
	rowRefused   = "%s rejected the row"
	badStatement = "%s statement failed"
	expecting    = "expected %s"
	withAdvice   = "%s; %s"
)

// internalSteps are the contexts that tell a person nothing.
var internalSteps = []string{ofPipeline, ofCommit, preparing, rowRefused}

// The headlines that a rule asks for.
const (
	cannotRead       = "cannot read %s"
	cannotPrepare    = "cannot prepare table %s"
	cannotWriteTable = "cannot write table %s"
	cannotWriteFiles = "cannot write to %s"
	cannotChangePath = "cannot %s %s"
	cannotConnect    = "cannot connect to %s"
)

// headlines has, for each context that says what was attempted, the words with which a sentence begins.
var headlines = map[string]string{
	"read %s":                        cannotRead,
	"open %s":                        cannotRead,
	"opening the workbook %s":        cannotRead,
	cannotRead:                       cannotRead,
	"prepare table %s":               cannotPrepare,
	"writing table %s":               cannotWriteTable,
	"writing to %s":                  cannotWriteFiles,
	"opening the SQLite database %s": cannotConnect,
	"connecting to %s":               cannotConnect,
	"writing with the sink's query":  "the sink's query failed",
}

// locations has the same for the contexts that say where.
var locations = map[string]string{
	"table %s":                               "table %s",
	"column %s":                              "column %s",
	"writing row %s of the sheet, column %s": "row %s, column %s",
}

// pathRemedies are found by the operating system's constant text, because a stored message has no error number.
var pathRemedies = map[string]string{
	syscall.ENOENT.Error():  "check the path",
	syscall.ENOTDIR.Error(): "a part of the path is a file; choose another path",
	syscall.EISDIR.Error():  "name a file",
	syscall.EACCES.Error():  "give this user access, or choose another path",
	syscall.EROFS.Error():   "choose a path on a writable file system",
}

// Concise returns the results of Shorten as one message.
func (r Reader) Concise(err error) *advice.Message {
	sentence, remedy := r.Shorten(err)
	if remedy == nil {
		return sentence
	}
	return withSecondLine(sentence, remedy)
}

// withSecondLine puts a line before those that wrappers have appended to a message.
func withSecondLine(m, line *advice.Message) *advice.Message {
	appendsLine := beginsWithPart(m) && strings.HasPrefix(strings.TrimPrefix(m.Error(), m.Args[0].Error()), "\n")
	if !appendsLine {
		return advice.New("%s\n  %s", m, line)
	}
	return withArg(m, 0, withSecondLine(m.Args[0], line))
}

// Shorten returns an error for a person: where it happened and its cause, without the steps that led there. The error's own advice stays in
// the sentence. remedy is for causes that have none, and may be nil.
func (r Reader) Shorten(err error) (sentence, remedy *advice.Message) {
	s := shortener{reader: r, err: err}
	sentence = s.shorten(r.prepared(advice.Of(err)), scene{})
	return sentence, s.remedy
}

// HasRemedy reports whether a message has an action, or a further clause or line of the program's own.
func HasRemedy(m *advice.Message) bool {
	return m.Find(func(part *advice.Message) bool {
		return part.Action != nil || (part.Kind == advice.KindSentence && strings.ContainsAny(part.Text, ";\n"))
	}) != nil
}

type shortener struct {
	reader Reader
	err    error
	remedy *advice.Message
}

// scene is what the contexts of an error have said so far.
type scene struct {
	owner    *advice.Message // a vertex or an option, or nil
	headline *advice.Message // of the innermost attempt, or nil
	places   []*advice.Message
	advised  bool // the error has advice of its own
}

func (at scene) is(formats ...string) bool {
	return at.headline != nil && slices.Contains(formats, at.headline.Text)
}

func (s *shortener) shorten(m *advice.Message, at scene) *advice.Message {
	context, cause := splitContext(m)
	switch {
	case context == nil && beginsWithPart(m):
		at.advised = at.advised || m.Text == withAdvice
		return withArg(m, 0, s.shorten(m.Args[0], at))
	case context == nil:
		return s.sentence(at, s.withoutDialing(m, at))
	case cause.Text == expecting:
		return advice.New("%s; %s", s.shorten(context, at), cause)
	case cause.Kind != advice.KindValue && pathRemedies[cause.Text] != "":
		s.remedy = advice.Text(pathRemedies[cause.Text])
		if s.absorbSystemCall(m, context, &at) {
			return s.sentence(at, cause)
		}
	}
	isPosition := context.Kind == advice.KindPlain && cause.Text == inOption
	if isPosition || s.absorb(context, &at) {
		return s.shorten(cause, at)
	}
	return s.sentence(at, withArg(m, len(m.Args)-1, s.shorten(cause, scene{})))
}

// absorb adds a context to a scene. It returns false if there is no rule for it.
func (s *shortener) absorb(context *advice.Message, at *scene) bool {
	reworded := func(format string) *advice.Message { return &advice.Message{Text: format, Args: context.Args} }
	switch {
	case context.Kind == advice.KindVertex:
		at.owner = context
	case beginsWithPlace(context), context.Kind == advice.KindPlain:
		at.places = append(at.places, context)
	case context.Kind != advice.KindSentence:
		return false
	case context.Text == ofOption:
		at.owner = context
	case context.Text == "", slices.Contains(internalSteps, context.Text):
	case headlines[context.Text] != "":
		at.headline = reworded(headlines[context.Text])
	case context.Text == "%s %s" && context.Args[1].Kind == advice.KindPlace: // a file sink's verb and path
		at.headline = reworded(cannotChangePath)
	case locations[context.Text] != "":
		at.places = append(at.places, reworded(locations[context.Text]))
	case context.Text == "%s: %s" && context.Args[0].Text == badStatement:
		isGenerated := at.is(cannotWriteTable) // and may name a staging table
		if !isGenerated && !at.advised {
			s.remedy = advice.New("check the statement: %s", context.Args[1])
		}
	default:
		return false
	}
	return true
}

// absorbSystemCall is absorb for the call and the path with which an error of the operating system begins.
func (s *shortener) absorbSystemCall(whole, call *advice.Message, at *scene) bool {
	switch {
	case call.Kind == advice.KindSentence:
		return false
	case at.is(cannotWriteFiles, cannotChangePath): // the call may have a staging path
		return true
	case at.is(cannotRead) && strings.HasSuffix(call.Text, " "+at.headline.Args[0].Text):
		return true
	}
	failed, ok := errors.AsType[*fs.PathError](s.err)
	if !ok || failed.Error() != whole.Error() {
		return false
	}
	at.headline = advice.New("cannot access %s", advice.Place(failed.Path))
	return true
}

// withoutDialing replaces a driver's account of a refused connection.
func (s *shortener) withoutDialing(cause *advice.Message, at scene) *advice.Message {
	dial, ok := errors.AsType[*net.OpError](s.err)
	// With several addresses, a driver lists its attempts, of which another one may have got further.
	isOnlyCause := ok && strings.HasSuffix(cause.Error(), dial.Error())
	if !isOnlyCause || !at.is(cannotConnect) || !errors.Is(dial, syscall.ECONNREFUSED) {
		return cause
	}
	s.remedy = advice.New("check that the server is running and listens at %s", advice.Plain(dial.Addr))
	return advice.Text(syscall.ECONNREFUSED.Error())
}

// sentence puts a scene before a cause, without naming anything twice.
func (s *shortener) sentence(at scene, cause *advice.Message) *advice.Message {
	names := cmp.Or(s.reader.Names, &Names{})
	if at.is(cannotWriteFiles) && names.Target != "" { // the sink knows only the directory
		at.headline = advice.New(cannotWriteFiles, advice.Place(names.Target))
	}
	parts := at.places
	isRepeated := at.is(cannotRead, cannotPrepare) && mentions(cause, at.headline.Args[0])
	if at.headline != nil && !isRepeated {
		parts = slices.Insert(parts, 0, at.headline)
	}
	isLocated := at.headline != nil || slices.ContainsFunc(at.places, beginsWithPlace) || beginsWithPlace(cause)
	if at.owner != nil && (!isLocated || names.distinguishes(at.owner)) {
		parts = slices.Insert(parts, 0, at.owner)
	}
	if len(parts) == 0 {
		return cause
	}
	return &advice.Message{Text: strings.Repeat("%s, ", len(parts)-1) + "%s: %s", Args: append(parts, cause)}
}

// distinguishes reports whether a vertex says more than a file or a table does: it is a transform, or one of several sources or targets.
func (n Names) distinguishes(owner *advice.Message) bool {
	v, ok := parseVertex(owner.Text)
	return ok && (v.kind == "Transform" || v.kind == "Dirty" || v.index > 0 || len(v.systems(n.Flows)) > 1)
}

// splitContext returns the halves of a message with the format "…: %s", or nil.
func splitContext(m *advice.Message) (context, cause *advice.Message) {
	if m.Text == "%s%s" && len(m.Args) == 2 { // an optional context has its own colon
		prefix := *m.Args[0]
		if text, found := strings.CutSuffix(prefix.Text, ": "); found || text == "" {
			prefix.Text = text
			return &prefix, m.Args[1]
		}
	}
	format, found := strings.CutSuffix(m.Text, ": %s")
	if !found || len(m.Args) == 0 || m.Action != nil {
		return nil, nil
	}
	last := len(m.Args) - 1
	if format == "%s" {
		return m.Args[0], m.Args[last]
	}
	return &advice.Message{Text: format, Args: m.Args[:last]}, m.Args[last]
}

// beginsWithPart reports whether a message only appends to another one.
func beginsWithPart(m *advice.Message) bool {
	return len(m.Args) > 0 && m.Action == nil && strings.HasPrefix(m.Text, "%s")
}

func beginsWithPlace(m *advice.Message) bool {
	return m.Kind == advice.KindPlace || (beginsWithPart(m) && beginsWithPlace(m.Args[0]))
}

func mentions(m, name *advice.Message) bool {
	return m.Find(func(part *advice.Message) bool { return len(part.Args) == 0 && part.Text == name.Text }) != nil
}

func withArg(m *advice.Message, i int, arg *advice.Message) *advice.Message {
	out := *m
	out.Args = slices.Clone(m.Args)
	out.Args[i] = arg
	return &out
}
