package rest_test

import (
	"context"
	"errors"

	"seikan/engine/manage/submit"
	"seikan/web/rest/resttest"
)

// refusing rejects all jobs, so that fuzzing does not fill the store.
type refusing struct{ *resttest.Backend }

func (*refusing) Submit(context.Context, *submit.Job) (string, error) {
	return "", errors.New("no job is taken")
}
