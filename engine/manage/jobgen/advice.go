package jobgen

import (
	"fmt"

	"seikan/engine/foundation/advice"
	"seikan/engine/manage/wording"
	"seikan/engine/record/infer"
)

// withFlags returns an error with advice that the console leaves out, because it has no such choice.
func withFlags(err error, format string, args ...any) error {
	return advice.New("%w; %s", err, advice.New(format, args...)).For(advice.Console, "%s", err)
}

// setText returns the advice to set an option to a text.
func setText(key, text string) *advice.Message { return advice.Set(key, fmt.Sprintf("%q", text)) }

// useType returns the advice to read a column as a type.
func useType(column, typeName string) *advice.Message {
	flag := advice.Plain(infer.ShellWord(column + "=" + typeName))
	return advice.ChangeType(typeName).Worded("use --type %s", flag).For(advice.Copy, "use --type %s", flag)
}

// forWizard returns an error of a copy with the words of the console.
func forWizard(err error) error {
	text := wording.Reader{Front: advice.Console}.Render(err)
	if text == err.Error() {
		return err
	}
	return advice.New("%s", text).For(advice.Console, "%s", err) // which can be translated
}
