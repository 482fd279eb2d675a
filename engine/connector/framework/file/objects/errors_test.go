package objects

import (
	"errors"
	"strings"
	"testing"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/storage"
	"seikan/storage/transfer"
)

func TestACopyLearnsHowToSetTheOptionOfAHint(t *testing.T) {
	s := &System{names: strings.NewReplacer("fs.s3a.access.key", "access_key")}
	err := s.wrap(&storage.Error{Op: "get", Path: "a", Err: errors.New("no login"), Hint: "set fs.s3a.access.key"})
	forCopy := advice.Audience{Front: advice.Copy}.Render(err)
	if err.Error() != "get a: no login (set access_key)" || !strings.Contains(forCopy, "--set") {
		t.Errorf("%v\n%s", err, forCopy)
	}
}

func TestTheStatusAndNotTheHintMakesAnErrorPermanent(t *testing.T) {
	s := &System{names: strings.NewReplacer()}
	for status, want := range map[int]bool{400: true, 409: true, 412: false, 429: false, 503: false} {
		for _, hint := range []string{"", "a hint"} {
			err := s.wrap(&storage.Error{Op: "get", Path: "a", Err: &transfer.ResponseError{Status: status}, Hint: hint})
			if retry.IsPermanent(err) != want {
				t.Errorf("%v: permanent is %v, want %v", err, !want, want)
			}
		}
	}
}
