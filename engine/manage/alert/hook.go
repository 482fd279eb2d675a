package alert

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"time"

	"seikan/engine/foundation/retry"
)

// HookMessage says how a job has ended. As JSON, it is what a URL receives. Chat programs show its text.
type HookMessage struct {
	Job    string    `json:"job"`
	ID     string    `json:"id,omitempty"` // of the run; empty if it did not start
	Status string    `json:"status"`
	Error  string    `json:"error,omitempty"` // see CauseOf
	Start  time.Time `json:"start"`           // as planned
	Text   string    `json:"text"`
}

// IsURL reports whether a target is a URL rather than a command.
func IsURL(to string) bool {
	return strings.HasPrefix(to, "http://") || strings.HasPrefix(to, "https://")
}

// CheckHook returns an error if a target is neither a URL nor a command.
func CheckHook(to string) error {
	if !IsURL(to) {
		return nil
	}
	if u, err := url.Parse(to); err != nil || u.Host == "" {
		return fmt.Errorf("%q is not a valid URL", to)
	}
	return nil
}

const (
	hookAttempts   = 3
	requestTimeout = 30 * time.Second // of a request
	// commandTimeout is how long a command may take.
	commandTimeout = 5 * time.Minute
)

// SendHook sends a message to a URL, or passes it to a shell command: the text as its input, the rest in variables.
func SendHook(ctx context.Context, to string, m HookMessage) error {
	if !IsURL(to) {
		return runHookCommand(ctx, to, m)
	}
	body, err := json.Marshal(m)
	if err != nil {
		return fmt.Errorf("encode the alert: %w", err)
	}
	return retry.Policy{Pause: retry.Linear(time.Second), Attempts: hookAttempts}.Do(ctx, func() error {
		_, err := post(ctx, http.DefaultClient, to, body, nil)
		if retry.Delay(err) > 0 {
			return retry.After(err, 0) // the caller cannot wait as long as a server may ask
		}
		return err
	})
}

func runHookCommand(ctx context.Context, command string, m HookMessage) error {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	c := exec.CommandContext(ctx, "/bin/sh", "-c", command)
	c.Env = append(os.Environ(),
		"SEIKAN_JOB="+m.Job,
		"SEIKAN_JOB_ID="+m.ID,
		"SEIKAN_STATUS="+m.Status,
		"SEIKAN_ERROR="+strings.ReplaceAll(m.Error, "\x00", ""),
	)
	c.Stdin = strings.NewReader(m.Text + "\n")
	c.WaitDelay = time.Second
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("run the command of the alert: %w: %s", err, bytes.TrimSpace(out[:min(len(out), 300)]))
	}
	return nil
}
