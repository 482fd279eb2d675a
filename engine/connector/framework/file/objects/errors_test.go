package objects

import (
	"errors"
	"strings"
	"testing"

	"seikan/engine/foundation/advice"
	"seikan/storage"
)

func TestACopyLearnsHowToSetTheOptionOfAHint(t *testing.T) {
	s := &System{names: strings.NewReplacer("fs.s3a.access.key", "access_key")}
	err := s.wrap(&storage.Error{Op: "get", Path: "a", Err: errors.New("no login"), Hint: "set fs.s3a.access.key"})
	forCopy := advice.Audience{Front: advice.Copy}.Render(err)
	if err.Error() != "get a: no login (set access_key)" || !strings.Contains(forCopy, "--set") {
		t.Errorf("%v\n%s", err, forCopy)
	}
}
