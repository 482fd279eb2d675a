package test

import (
	"os/exec"
	"path/filepath"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
)

// The job writes Parquet with Snappy, which unpacks a native library into the temporary folder.
func TestAHostedConnectorRunsUnderTheUnit(t *testing.T) {
	seeds.Variation(t) // other stages run hosted connectors without a unit
	asked(t)
	peer := parts.Own(t, "seatunnel").Env["SEATUNNEL_PEER_HOME"]
	dir := t.TempDir()
	java := filepath.Join(dir, "java")
	if out, err := exec.Command("jlink", "--add-modules", "java.se,jdk.unsupported,jdk.security.auth", "--output", java).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	jars := filepath.Join(dir, "jars.tar")
	run(t, peer, nil, "sh", "-ec", "tar -chf "+jars+" starter connectors/plugin-mapping.properties connectors/*file-local* lib/*hadoop*")
	m := boot(t, "hosted", "SYSTEMD_BIND="+java+":/opt/java")
	m.sh("dpkg -i " + m.put(build(t, "deb", older)))
	m.sh("tar -C /usr/share/seikan -xf " + m.put(jars) + `
printf '%s\n' JAVA_HOME=/opt/java SEIKAN_FORCE_HOSTED=LocalFile >>/etc/default/seikan
echo '  seikan: {hosted-connectors: {allow: {LocalFile: ["*"]}}}' >>/etc/seikan/seatunnel.yaml
cat >/root/job.conf <<'END'
env { job.mode = ${mode} }
source { FakeSource { row.num = 7, schema { fields { id = int } } } }
sink { LocalFile { path = /srv/out/rows, tmp_path = /srv/out/tmp, file_format_type = parquet, compress_codec = snappy } }
END
install -d -o seikan /srv/out`)
	m.restart("seikan")
	has(t, m.sh("seatunnel.sh -c /root/job.conf -i mode=BATCH && ls /srv/out/rows"), ".parquet")
	m.wait("pgrep -x java || echo ended", "ended")

	m.sh("seatunnel.sh -c /root/job.conf -i mode=STREAMING --async")
	m.wait("pgrep -x java >/dev/null && echo runs", "runs")
	m.sh("systemctl stop seikan")
	m.wait("pgrep -x java || echo ended", "ended")
}
