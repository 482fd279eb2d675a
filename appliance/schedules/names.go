package schedules

import (
	"context"
	"errors"
	"fmt"

	"seikan/db/state"
	"seikan/engine/foundation/secret"
)

// StoredName returns the name under which the schedule of a job is stored, or is to be stored. Passwords in names are masked,
// except in schedules of earlier releases that have not been scrubbed yet.
func StoredName(ctx context.Context, jobs *state.Jobs, name string) (string, error) {
	all, err := jobs.SavedJobHeads(ctx)
	stored := secret.Mask(name)
	for _, s := range all {
		if s.Name == name {
			return name, nil
		}
		if secret.Mask(s.Name) == secret.Mask(name) {
			stored = s.Name
		}
	}
	return stored, err
}

// MaskedName returns the name that replaces that of a stored schedule. It ends in a number if another schedule differs only in
// the password.
func MaskedName(ctx context.Context, jobs *state.Jobs, name string) (string, error) {
	masked := secret.Mask(name)
	if masked == name {
		return name, nil
	}
	for n, free := 2, masked; ; n, free = n+1, fmt.Sprintf("%s (%d)", masked, n) {
		switch _, err := jobs.SavedJob(ctx, free); {
		case errors.Is(err, state.ErrNotFound):
			return free, nil
		case err != nil:
			return "", err
		}
	}
}
