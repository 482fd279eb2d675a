package unit

import (
	"bytes"
	"context"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// BackupTimer makes a daily copy of the newest backup.
const BackupTimer = "seikan-backup.timer"

// Status is what systemd reports about one of the packages' units.
type Status struct {
	Name    string // seikan-worker
	Load    string // LoadState: loaded, masked, bad-setting
	Enabled string // UnitFileState
	Active  string // ActiveState
	Sub     string // SubState
	Result  string // of the last run
	Exit    string // ExecMainStatus of the last run
	Text    string // StatusText
}

// Starts reports whether the unit starts at boot.
func (s Status) Starts() bool { return strings.HasPrefix(s.Enabled, "enabled") }

// Used reports whether the unit is enabled, running, failed or masked.
func (s Status) Used() bool {
	return s.Starts() || s.Load == "masked" || (s.Active != "inactive" && s.Active != "")
}

// Statuses asks systemd for the packages' units, the configured instances and BackupTimer. It returns nil on a host
// without systemd.
func (i Installation) Statuses(ctx context.Context) (out []Status) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	names := []string{"seikan", "seikan-master", "seikan-worker"}
	for _, instance := range i.Instances() {
		names = append(names, "seikan@"+instance)
	}
	args := []string{"show", "--property=Id,LoadState,UnitFileState,ActiveState,SubState,Result,ExecMainStatus,StatusText"}
	for _, n := range names {
		args = append(args, n+".service")
	}
	names = append(names, BackupTimer)
	args = append(args, BackupTimer)
	text, err := exec.CommandContext(ctx, "systemctl", args...).Output()
	if err != nil {
		return nil
	}
	for block := range bytes.SplitSeq(text, []byte("\n\n")) {
		if s := parseStatus(string(block)); slices.Contains(names, s.Name) {
			out = append(out, s)
		}
	}
	return out
}

// parseStatus reads the properties of one unit as `systemctl show` prints them.
func parseStatus(text string) Status {
	var s Status
	fields := map[string]*string{"Id": &s.Name, "LoadState": &s.Load, "UnitFileState": &s.Enabled, "ActiveState": &s.Active, "SubState": &s.Sub,
		"Result": &s.Result, "ExecMainStatus": &s.Exit, "StatusText": &s.Text}
	for line := range strings.Lines(text) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		if field := fields[key]; field != nil {
			*field = value
		}
	}
	s.Name = strings.TrimSuffix(s.Name, ".service")
	return s
}
