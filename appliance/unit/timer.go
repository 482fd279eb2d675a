package unit

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// Timer runs a command at certain times.
type Timer struct {
	Name        string // of its units
	Description string
	Calendar    []string // as in OnCalendar=
	Dir         string   // in which the command runs
	Environment []string // NAME=VALUE
	Command     []string
	After       []string // a command that runs when the other has ended, however it ended
}

// Timers are the timers of a systemd: that of the host if root asks, otherwise that of the user.
type Timers struct {
	User bool
	dir  string // for units
}

// ErrNoTimers indicates that no systemd runs timers for this user.
var ErrNoTimers = errors.New("systemd does not run timers for this user")

// OwnTimers returns the timers of this user.
func OwnTimers(ctx context.Context) (*Timers, error) {
	t := &Timers{User: os.Geteuid() != 0}
	paths, err := t.systemctl(ctx, "show", "--property=UnitPath", "--value")
	if errors.Is(err, exec.ErrNotFound) {
		return nil, fmt.Errorf("%w: local schedules require systemd, which is not installed; a cluster runs schedules without it", ErrNoTimers)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoTimers, err)
	}
	for dir := range strings.FieldsSeq(paths) { // the first one for units that users write
		if base := filepath.Base(dir); base == "system" || base == "user" {
			t.dir = dir
			return t, nil
		}
	}
	return nil, fmt.Errorf("%w: it has no directory for units", ErrNoTimers)
}

func (t *Timers) systemctl(ctx context.Context, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	if t.User {
		args = append([]string{"--user"}, args...)
	}
	c := exec.CommandContext(ctx, "systemctl", args...)
	var problem bytes.Buffer
	c.Stderr = &problem
	out, err := c.Output()
	if err != nil {
		if text := strings.TrimSpace(problem.String()); text != "" {
			err = errors.New(text)
		}
		return "", fmt.Errorf("systemctl %s: %w", strings.Join(args, " "), err)
	}
	return string(out), nil
}

// Install writes the units of a timer, which replace earlier ones of this name, and starts it.
func (t *Timers) Install(ctx context.Context, r Timer) error {
	if err := os.MkdirAll(t.dir, 0o755); err != nil {
		return fmt.Errorf("create the directory for units: %w", err)
	}
	for kind, text := range map[string]string{".service": r.service(t.User), ".timer": r.timer()} {
		if err := os.WriteFile(filepath.Join(t.dir, r.Name+kind), []byte(text), 0o644); err != nil {
			return fmt.Errorf("write the unit: %w", err)
		}
	}
	if _, err := t.systemctl(ctx, "daemon-reload"); err != nil {
		return err
	}
	if _, err := t.systemctl(ctx, "enable", r.Name+".timer"); err != nil {
		return err
	}
	_, err := t.systemctl(ctx, "restart", r.Name+".timer")
	return err
}

// Start starts a timer, now and after each boot.
func (t *Timers) Start(ctx context.Context, name string) error {
	_, err := t.systemctl(ctx, "enable", "--now", name+".timer")
	return err
}

// Stop stops a timer until Start. A command that it has started runs to its end.
func (t *Timers) Stop(ctx context.Context, name string) error {
	_, err := t.systemctl(ctx, "disable", "--now", name+".timer")
	return err
}

// Remove stops a timer and deletes its units.
func (t *Timers) Remove(ctx context.Context, name string) error {
	if _, err := os.Stat(filepath.Join(t.dir, name+".timer")); err == nil {
		if err := t.Stop(ctx, name); err != nil {
			return err
		}
	}
	for _, kind := range []string{".service", ".timer"} {
		if err := os.Remove(filepath.Join(t.dir, name+kind)); err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("delete the unit: %w", err)
		}
	}
	_, err := t.systemctl(ctx, "daemon-reload")
	return err
}

// RunsWithoutLogin reports whether the timers run while the user is logged out.
func (t *Timers) RunsWithoutLogin(ctx context.Context) bool {
	if !t.User {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	out, err := exec.CommandContext(ctx, "loginctl", "show-user", "--property=Linger", fmt.Sprint(os.Getuid())).Output()
	return err == nil && strings.TrimSpace(string(out)) == "Linger=yes"
}

func (r Timer) timer() string {
	var b strings.Builder
	fmt.Fprintf(&b, "[Unit]\nDescription=%s\n\n[Timer]\n", specifiers(r.Description))
	for _, line := range r.Calendar {
		fmt.Fprintf(&b, "OnCalendar=%s\n", line)
	}
	b.WriteString("AccuracySec=1s\nPersistent=yes\n\n[Install]\nWantedBy=timers.target\n")
	return b.String()
}

func (r Timer) service(user bool) string {
	var b strings.Builder
	fmt.Fprintf(&b, "[Unit]\nDescription=%s\n", specifiers(r.Description))
	if !user { // the user's systemd does not have this target
		b.WriteString("Wants=network-online.target\nAfter=network-online.target\n")
	}
	fmt.Fprintf(&b, "\n[Service]\nType=oneshot\nWorkingDirectory=%s\n", specifiers(r.Dir))
	for _, v := range r.Environment {
		fmt.Fprintf(&b, "Environment=%s\n", quoted(v))
	}
	fmt.Fprintf(&b, "ExecStart=%s\nExecStopPost=%s\n", command(r.Command), command(r.After))
	return b.String()
}

// command writes a command as in ExecStart=, where $NAME is a variable.
func command(args []string) string {
	out := make([]string, len(args))
	for i, a := range args {
		out[i] = quoted(a)
		if i > 0 { // the program itself may not have variables
			out[i] = strings.ReplaceAll(out[i], "$", "$$")
		}
	}
	return strings.Join(out, " ")
}

func quoted(text string) string {
	return `"` + specifiers(strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(text)) + `"`
}

// specifiers protects text from being replaced, as %h is.
func specifiers(text string) string {
	return strings.ReplaceAll(strings.ReplaceAll(text, "%", "%%"), "\n", " ")
}
