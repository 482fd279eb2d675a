package test

import (
	"strings"
	"testing"
)

// TestTarballLifecycle installs, upgrades and removes without a package manager, and finds
// every file that was there before and none that was not.
func TestTarballLifecycle(t *testing.T) {
	asked(t)
	m := boot(t, "tar")
	unpack := func(version string) string {
		m.sh("tar -xzf " + m.put(build(t, "tarball", version)) + " -C /opt")
		return "/opt/seikan-" + version
	}
	files := "find /etc /usr /var/lib /var/log -xdev ! -type d ! -path '/var/log/journal/*' ! -path '*/systemd/*' ! -name 'passwd*' ! -name 'group*' ! -name '*shadow*' ! -name '*.tar.gz' ! -name 'sub?id*' ! -name lastlog ! -name faillog | sort"
	home := unpack(older)
	m.sh(files + " >/tmp/before")
	has(t, m.sh(home+"/bin/install.sh"), "edit    /etc/seikan", "enable  systemctl enable --now seikan", "open    http://localhost:8080/", "seikan setup --remote login")
	m.sh("timeout 60 systemctl enable --now seikan")
	has(t, m.get(8080, "/"), "200 OK", "cluster seatunnel")
	has(t, m.sh(". /etc/profile; seatunnel.sh -c $SEATUNNEL_HOME/examples/fake.conf 2>&1"), "FINISHED")
	has(t, m.sh("seikan doctor || [ $? = 1 ]"), "0 problems")

	newerHome := unpack(newer)
	m.sh("echo '# by hand' >>/etc/seikan/seatunnel.yaml")
	has(t, m.sh(newerHome+"/bin/install.sh"), "seatunnel.yaml was changed and is kept")
	m.ready("seikan")
	has(t, m.sh("seikan version; tail -n 1 /etc/seikan/seatunnel.yaml; seikan cluster status"), newer, "# by hand")
	if out := m.sh("readlink /proc/$(systemctl show seikan -p MainPID --value)/exe"); strings.Contains(out, "deleted") {
		t.Errorf("the old program still runs: %s", out)
	}

	has(t, m.sh(newerHome+"/bin/install.sh --remove"), "are still there")
	if out, err := m.try("pgrep -x seikan"); err == nil {
		t.Errorf("after removal there still runs %s", out)
	}
	left := "(" + files + ") | comm -13 /tmp/before - | grep -vE '^(/etc/seikan/|/var/lib/seikan/|/var/log/seikan/|/etc/default/seikan$)' || true"
	if out := m.sh(left); out != "" {
		t.Errorf("removal leaves %s", out)
	}
	m.sh("test -e /etc/seikan/seatunnel.yaml && test -e /var/lib/seikan/cluster.json")
	m.sh(newerHome + "/bin/install.sh && " + newerHome + "/bin/install.sh --purge")
	if out := m.sh("(" + files + ") | comm -3 /tmp/before -; ls -d /etc/seikan /var/lib/seikan /var/log/seikan 2>/dev/null || true"); out != "" {
		t.Errorf("a purge leaves, or took, %s", out)
	}
	m.ordinaryUser(home)
}

// ordinaryUser runs two clusters out of two homes, as the tarball unpacks them, and stops one.
func (m machine) ordinaryUser(home string) {
	m.t.Helper()
	m.sh("useradd -m joe && for n in one two; do cp -r " + home + " /home/joe/$n && chown -R joe: /home/joe/$n; done")
	joe := func(script string) string {
		m.t.Helper()
		return m.sh("su - joe -c '" + script + "' 2>&1")
	}
	m.sh(`cd /home/joe/two/config && sed -i 's/port: 8080/port: 8090/; $a\  seikan: {state-dir: /home/joe/two/state}' seatunnel.yaml
sed -i 's/port: 5801/port: 5901/' hazelcast.yaml && sed -i 's/localhost:5801/localhost:5901/' hazelcast-client.yaml`)
	joe("one/bin/seatunnel-cluster.sh -d; two/bin/seatunnel-cluster.sh -d")
	for _, name := range []string{"one", "two"} {
		m.wait("su - joe -c '"+name+"/bin/seatunnel.sh -c "+name+"/examples/fake.conf' 2>&1", "FINISHED")
	}
	runs := "for p in $(pgrep -u joe -f 'seatunnel-cluste[r]|seikan'); do readlink /proc/$p/exe; done | sort -u"
	has(m.t, m.sh(runs), "/home/joe/one/bin/seikan", "/home/joe/two/bin/seikan")
	joe("one/bin/stop-seatunnel-cluster.sh")
	m.wait("("+runs+") | grep -c /one/ || true", "0\n")
	has(m.t, m.sh(runs), "/home/joe/two/bin/seikan")
	has(m.t, joe("two/bin/seatunnel.sh -l"), "FINISHED")
	joe("two/bin/stop-seatunnel-cluster.sh")
	m.wait("pgrep -u joe -c -f seikan || true", "0\n")
}
