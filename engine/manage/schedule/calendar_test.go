package schedule

import (
	"os/exec"
	"strings"
	"testing"
	"time"
)

func TestCalendarOfSystemd(t *testing.T) {
	t.Parallel()
	from := time.Date(2026, 12, 24, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct{ times, zone, want string }{
		{"0 2 * * *", "UTC", "*-*-* 02:00:00 UTC"},
		{"*/15 * * * *", "Asia/Tokyo", "*-*-* *:00,15,30,45:00 Asia/Tokyo"},
		{"0 6 * * mon-fri", "UTC", "Mon,Tue,Wed,Thu,Fri *-*-* 06:00:00 UTC"},
		{"0 0 13 * 5", "UTC", "*-*-13 00:00:00 UTC|Fri *-*-* 00:00:00 UTC"},
		{"30 4 1 1,7 *", "UTC", "*-01,07-01 04:30:00 UTC"},
		{"0 2 * * *", "Europe/Berlin", "*-*-* 02:00:00 Europe/Berlin|Sun *-03-25..31 01:00:00 UTC"},
		{"*/30 * * * *", "Europe/Berlin", "*-*-* *:00,30:00 Europe/Berlin|Sun *-03-25..31 01:00,30:00 UTC|Sun *-10-25..31 01:00,30:00 UTC"},
		{"0 4 * * *", "Europe/Berlin", "*-*-* 04:00:00 Europe/Berlin"},
	} {
		lines := parsed(t, c.times, c.zone).Calendar(from)
		if got := strings.Join(lines, "|"); got != c.want {
			t.Errorf("%s in %s:\n%s\nnot\n%s", c.times, c.zone, got, c.want)
		}
		if analyze, err := exec.LookPath("systemd-analyze"); err == nil { // it needs no running systemd
			if out, err := exec.Command(analyze, append([]string{"calendar"}, lines...)...).CombinedOutput(); err != nil {
				t.Errorf("%q: %v\n%s", lines, err, out)
			}
		}
	}
}
