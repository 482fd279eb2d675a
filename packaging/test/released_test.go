package test

import (
	"path/filepath"
	"runtime"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// TestUpgradeFromTheFirstRelease installs the release whose configuration files dpkg managed, with its scripts and its
// unit, changes files as administrators do, and upgrades the running node without a terminal.
func TestUpgradeFromTheFirstRelease(t *testing.T) {
	seeds.Variation(t)
	asked(t)
	m := boot(t, "released")
	program := m.put(program(t, older, runtime.GOARCH))
	first := m.put(abs(t, filepath.Join("testdata", "released")))
	m.sh("cd " + first + ` && install -D ` + program + ` usr/bin/seikan && install -d usr/share/seikan var/log/seikan
ln -s /etc/seikan usr/share/seikan/config && ln -s /var/log/seikan usr/share/seikan/logs
sed -i "s/^Architecture: .*/Architecture: $(dpkg --print-architecture)/" DEBIAN/control
dpkg-deb --root-owner-group -Znone -b . /root/released.deb && dpkg -i /root/released.deb
cd /etc/seikan && chgrp seikan seatunnel.yaml hazelcast.yaml hazelcast-[mw]*.yaml /etc/default/seikan && chmod 640 $(find . /etc/default/seikan -group seikan) # as it was packaged
systemctl enable --now seikan`)
	m.ready("seikan")
	m.sh(`cd /etc/seikan && sed -i 's/^  engine:$/&\n    # by hand/' seatunnel.yaml && sed -i 's/^SEATUNNEL_OPTS=.*/SEATUNNEL_OPTS=-r master_and_worker/' /etc/default/seikan && rm jvm_client_options
md5sum seikan-cluster.key >/root/key`)
	out := m.sh("dpkg -i " + m.put(build(t, "deb", newer)) + " </dev/null 2>&1")
	has(t, out, "/etc/seikan/seatunnel.yaml was changed and is kept", "/etc/default/seikan was changed and is kept")
	m.ready("seikan")
	has(t, m.sh("seikan version; grep -h 'by hand\\|^SEATUNNEL_OPTS' /etc/seikan/seatunnel.yaml /etc/default/seikan"), newer, "# by hand", "-r master_and_worker")
	m.sh(`cd /etc/seikan && md5sum -c /root/key && test ! -e jvm_client_options && cd /usr/share/seikan/defaults/seikan
for f in *; do case $f in seatunnel.yaml | jvm_client_options) ;; *) cmp "$f" "/etc/seikan/$f" ;; esac || exit 1; done`)
	m.quiet()
	has(t, m.sh("seikan doctor --problems-only"), " 0 problems")
}
