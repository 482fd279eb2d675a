package bearer

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"seikan/storage/transfer"
)

func TestTokensAreRenewedEarlyAndBridgeAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var failure error
		logins := 0
		s := &Source{login: func(context.Context) (Token, error) {
			logins++
			return Token{Value: fmt.Sprint(logins), Expires: time.Now().Add(time.Hour)}, failure
		}}
		for i, step := range []struct {
			after   time.Duration
			failure error
			want    string
		}{
			{0, ErrNoMetadata, "transient: false"},
			{0, nil, "transient: false"}, // without another wait
			{time.Minute, nil, "Bearer 2"},
			{50 * time.Minute, nil, "Bearer 2"},
			{8 * time.Minute, nil, "Bearer 3"},
			{58 * time.Minute, ErrNoMetadata, "Bearer 3"},
			{3 * time.Minute, ErrNoMetadata, "transient: true"},
			{0, &transfer.ResponseError{Status: 429}, "transient: true"},
			{0, &transfer.ResponseError{Status: 401}, "transient: false"},
			{0, nil, "Bearer 8"},
		} {
			<-time.After(step.after)
			failure = step.failure
			r := httptest.NewRequest("GET", "/", nil)
			failed, isFailed := errors.AsType[*Error](s.Authorize(r))
			got := r.Header.Get("Authorization")
			if isFailed {
				got += fmt.Sprint("transient: ", failed.Transient)
			}
			if got != step.want {
				t.Errorf("step %d: %q, want %q", i, got, step.want)
			}
		}
	})
}

func TestOnlyTheFirstLoginGivesUpEarlyOnAMetadataService(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var limit time.Duration
		s := &Source{login: func(ctx context.Context) (Token, error) {
			ctx, cancel := metadataContext(ctx)
			defer cancel()
			deadline, _ := ctx.Deadline()
			limit = time.Until(deadline)
			return Token{Value: "expired", Expires: time.Now()}, nil
		}}
		for _, want := range []time.Duration{firstAnswerTimeout, loginTimeout} {
			if _, err := s.current(); err != nil || limit != want {
				t.Errorf("the limit is %s, want %s (%v)", limit, want, err)
			}
		}
	})
}
