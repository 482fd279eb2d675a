package chinese

import (
	"testing"

	"seikan/engine/foundation/advice"
)

func TestFormatsAreTranslatedWithoutTheirArguments(t *testing.T) {
	got := advice.Audience{Translate: Format}.Render(advice.New("the source %s", advice.Value("the target x")))
	if want := "数据源 the target x"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
