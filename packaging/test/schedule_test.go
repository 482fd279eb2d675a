package test

import (
	"runtime"
	"testing"
)

// TestTimersStartScheduledJobs for root and for another user, whose systemd this machine has to be told to start. It waits for the
// next minute.
func TestTimersStartScheduledJobs(t *testing.T) {
	asked(t)
	m := boot(t, "schedule")
	m.sh("install " + m.put(program(t, older, runtime.GOARCH)) + ` /usr/bin/seikan
useradd -m ann && install -d -o ann -m 700 /run/user/$(id -u ann)
systemd-run --unit=systemd-of-ann --uid=ann -p Delegate=yes --setenv=HOME=/home/ann --setenv=XDG_RUNTIME_DIR=/run/user/$(id -u ann) /lib/systemd/systemd --user
cat >/usr/bin/ann <<'END'
#!/bin/sh
cd /home/ann && exec runuser -u ann -- env HOME=/home/ann XDG_RUNTIME_DIR=/run/user/$(id -u ann) "$@"
END
chmod +x /usr/bin/ann
cat >/root/good.conf <<'END'
env { job.name = "good" }
source { FakeSource { row.num = 3, schema { fields { id = bigint } } } }
sink { LocalFile { path = "out/${run_date}", file_format_type = csv } }
END
sed 's,good,bad,; s,out/,/dev/null/,' /root/good.conf >/home/ann/bad.conf`)
	m.wait("ann systemctl --user show --property=UnitPath", "/home/ann")
	m.sh("date +%F >first-day") // midnight may pass before or after the planned start
	m.sh(`seikan schedule good.conf "* * * * *"`)
	has(t, m.sh(`ann seikan schedule bad.conf "* * * * *" --on-failure 'cat >>alerts' 2>&1`), "job bad is scheduled", "loginctl enable-linger")
	m.wait("seikan schedule", "FINISHED")
	m.wait("cat /home/ann/alerts", "Seikan job bad on schedule failed: ")
	m.sh("ls out/$(cat first-day)/*.csv || ls out/$(date +%F)/*.csv")
	m.sh("seikan schedule remove good && ann seikan schedule remove bad")
	m.sh(`test -z "$(systemctl list-timers --all --no-legend 'seikan-schedule*')"`)
}
