package registry

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/sr"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// Schema is a schema with all that it refers to.
type Schema struct {
	ID         int
	Type       sr.SchemaType
	Text       string
	References []Reference // each after those that it refers to itself
}

// Reference is a schema that another one refers to.
type Reference struct{ Name, Text string }

// ErrUnknown indicates that the registry does not have a schema or a subject.
var ErrUnknown = errors.New("not found in the schema registry")

// unknown is an ErrUnknown that says what is missing.
type unknown string

func (u unknown) Error() string      { return string(u) }
func (unknown) Is(target error) bool { return target == ErrUnknown }

// maxReferences limits how many schemas one may refer to.
const maxReferences = 200

// ByID returns the schema with a number.
func (r *Registry) ByID(ctx context.Context, id int) (*Schema, error) {
	var found sr.Schema
	err := r.ask(ctx, func() (err error) {
		found, err = r.client.SchemaByID(ctx, id)
		return err
	})
	if errors.Is(err, ErrUnknown) {
		return nil, unknown(fmt.Sprintf("the schema registry at %s has no schema %d", r.url, id))
	}
	if err != nil {
		return nil, err
	}
	return r.complete(ctx, id, found)
}

// Latest returns the newest schema of a subject. The error is ErrUnknown if there is none.
func (r *Registry) Latest(ctx context.Context, subject string) (*Schema, error) {
	var found sr.SubjectSchema
	err := r.ask(ctx, func() (err error) {
		found, err = r.client.SchemaByVersion(ctx, subject, -1)
		return err
	})
	if errors.Is(err, ErrUnknown) {
		return nil, unknown(fmt.Sprintf("the schema registry at %s has no schema %q%s", r.url, subject, r.others(ctx, subject)))
	}
	if err != nil {
		return nil, err
	}
	return r.complete(ctx, found.ID, found.Schema)
}

// others returns subjects whose names are close to one that is missing, for messages.
func (r *Registry) others(ctx context.Context, subject string) string {
	all, err := r.client.Subjects(ctx)
	if err != nil {
		return ""
	}
	var near []string
	stem := strings.TrimSuffix(strings.TrimSuffix(subject, "-value"), "-key")
	for _, s := range all {
		if strings.Contains(strings.ToLower(s), strings.ToLower(stem)) && len(near) < 5 {
			near = append(near, s)
		}
	}
	if near == nil {
		return ""
	}
	return ", but " + strings.Join(near, ", ")
}

// Add adds a schema to a subject and returns its number. If the subject has it already, it returns that one's.
func (r *Registry) Add(ctx context.Context, subject string, t sr.SchemaType, text string) (int, error) {
	id := 0
	err := r.ask(ctx, func() (err error) {
		id, err = r.client.RegisterSchema(ctx, subject, sr.Schema{Type: t, Schema: text}, -1, -1)
		return err
	})
	var answer *sr.ResponseError
	if errors.As(err, &answer) && answer.StatusCode == http.StatusConflict {
		return 0, retry.Permanent(fmt.Errorf("the columns are incompatible with the earlier versions of the schema %q at %s: %w. Change the columns, or the compatibility of the schema in the registry",
			subject, r.url, err))
	}
	return id, err
}

// Subject returns the subject of a topic. part is "key" or "value".
func (r *Registry) Subject(topic string, part plugin.MessagePart) (string, error) {
	switch {
	case r.subject != "" && part != plugin.KeyPart:
		return r.subject, nil
	case topic == "":
		return "", advice.Errorf("the name of the schema in the registry is not known without a fixed topic; %s", advice.Set(subject, ""))
	}
	return topic + "-" + string(part), nil
}

// complete fetches what a schema refers to.
func (r *Registry) complete(ctx context.Context, id int, s sr.Schema) (*Schema, error) {
	out := &Schema{ID: id, Type: s.Type, Text: s.Schema}
	seen := map[string]bool{}
	var add func(s sr.Schema) error
	add = func(s sr.Schema) error {
		for _, ref := range s.References {
			if seen[ref.Name] {
				continue
			}
			seen[ref.Name] = true
			if len(seen) > maxReferences {
				return fmt.Errorf("schema %d refers to more than %d others", id, maxReferences)
			}
			var found sr.SubjectSchema
			err := r.ask(ctx, func() (err error) {
				found, err = r.client.SchemaByVersion(ctx, ref.Subject, ref.Version)
				return err
			})
			if err != nil {
				return fmt.Errorf("schema %d refers to version %d of %q: %w", id, ref.Version, ref.Subject, err)
			}
			if err := add(found.Schema); err != nil {
				return err
			}
			out.References = append(out.References, Reference{ref.Name, found.Schema.Schema})
		}
		return nil
	}
	return out, add(s)
}

// maxWait is how long a running job waits for a registry, which may be restarting, before the task fails and is tried again.
const maxWait = 20 * time.Second

// ask sends a request, repeatedly if the registry does not answer.
func (r *Registry) ask(ctx context.Context, request func() error) error {
	policy := retry.Outage(nil)
	policy.Within = maxWait
	policy.Retryable = func(err error) bool { return r.patient && !errors.Is(err, ErrUnknown) && !retry.IsPermanent(err) }
	return policy.Do(ctx, func() error { return r.explain(request()) })
}

// explain returns what an error means, marked as permanent if a retry cannot help.
func (r *Registry) explain(err error) error {
	var answer *sr.ResponseError
	switch {
	case err == nil:
		return nil
	case !errors.As(err, &answer):
		return fmt.Errorf("the schema registry at %s does not answer: %w", r.url, err)
	case answer.StatusCode == http.StatusUnauthorized:
		return retry.Permanent(advice.AboutSetup(fmt.Errorf("the schema registry at %s refuses the login; check %s and %s",
			r.url, user, password)))
	case answer.StatusCode == http.StatusForbidden:
		return retry.Permanent(advice.AboutSetup(fmt.Errorf("the user is not authorized to do this at the schema registry at %s: %w",
			r.url, err)))
	case answer.StatusCode == http.StatusNotFound && answer.ErrorCode >= 40400:
		return ErrUnknown
	case answer.StatusCode == http.StatusNotFound:
		return retry.Permanent(advice.AboutSetup(fmt.Errorf("there is no schema registry at %s: %w. The address may "+
			"need a path, such as /apis/ccompat/v7", r.url, err)))
	case answer.StatusCode < 500 && answer.StatusCode != http.StatusTooManyRequests && answer.StatusCode != http.StatusRequestTimeout:
		return retry.Permanent(fmt.Errorf("the schema registry at %s: %w", r.url, err))
	}
	return fmt.Errorf("the schema registry at %s: %w", r.url, err)
}
