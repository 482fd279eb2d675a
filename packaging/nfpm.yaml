# The deb and rpm packages; `make deb rpm` fills build/stage, under a name of its own, first. Every file is listed here, with
# the owner and mode that differ from root 0644 or 0755.
name: seikan
arch: ${GOARCH}
platform: linux
version: ${VERSION}
release: "1"
section: database
priority: optional
maintainer: ${MAINTAINER}
description: |-
  data integration engine that runs SeaTunnel job files
  Moves data between files, databases and queues, alone or as a cluster
  of equal nodes. It takes Apache SeaTunnel 2.3.9's job files,
  configuration files, command lines and REST calls as they are.
license: Apache-2.0
umask: 0o022
recommends: [ca-certificates]
changelog: packaging/changelog.yaml
scripts:
  preinstall: build/stage/scripts/preinstall.sh
  postinstall: build/stage/scripts/postinstall.sh
  preremove: build/stage/scripts/preremove.sh
  postremove: build/stage/scripts/postremove.sh
contents:
- {src: build/stage/seikan, dst: /usr/bin/seikan, file_info: {mode: 0755}}

# SEATUNNEL_HOME. Links have a mode, or nfpm would take that of what they lead to on the machine that
# builds, and make directories of them.
- {dst: /usr/share/seikan, type: dir, file_info: {mode: 0755}}
- {dst: /usr/share/seikan/bin, type: dir, file_info: {mode: 0755}}
- {src: ../../../bin/seikan, dst: /usr/share/seikan/bin/seikan, type: symlink, file_info: {mode: 0777}}
- {src: packaging/home/bin/seatunnel.sh, dst: /usr/share/seikan/bin/seatunnel.sh, file_info: {mode: 0755}}
- {src: packaging/home/bin/seatunnel-cluster.sh, dst: /usr/share/seikan/bin/seatunnel-cluster.sh, file_info: {mode: 0755}}
- {src: packaging/home/bin/stop-seatunnel-cluster.sh, dst: /usr/share/seikan/bin/stop-seatunnel-cluster.sh, file_info: {mode: 0755}}
- {src: packaging/home/bin/seatunnel-connector.sh, dst: /usr/share/seikan/bin/seatunnel-connector.sh, file_info: {mode: 0755}}
- {src: packaging/home/bin/install-plugin.sh, dst: /usr/share/seikan/bin/install-plugin.sh, file_info: {mode: 0755}}
# sudo, cron and `ssh HOST seatunnel.sh` search /usr/bin, not what profile.d adds.
- {src: ../share/seikan/bin/seatunnel.sh, dst: /usr/bin/seatunnel.sh, type: symlink, file_info: {mode: 0777}}
- {src: ../share/seikan/bin/seatunnel-cluster.sh, dst: /usr/bin/seatunnel-cluster.sh, type: symlink, file_info: {mode: 0777}}
- {src: ../share/seikan/bin/stop-seatunnel-cluster.sh, dst: /usr/bin/stop-seatunnel-cluster.sh, type: symlink, file_info: {mode: 0777}}
- {src: /etc/seikan, dst: /usr/share/seikan/config, type: symlink, file_info: {mode: 0777}}
- {src: /var/log/seikan, dst: /usr/share/seikan/logs, type: symlink, file_info: {mode: 0777}}
- {src: packaging/home/examples, dst: /usr/share/seikan/examples, type: tree}
- {src: packaging/home/monitoring, dst: /usr/share/seikan/monitoring, type: tree}
- {src: db/views/questions, dst: /usr/share/seikan/sql, type: tree}
- {src: packaging/home/lib, dst: /usr/share/seikan/lib, type: tree}
- {src: packaging/home/plugins, dst: /usr/share/seikan/plugins, type: tree}

# Configuration: kept on upgrade. What may hold passwords of storage is for the nodes alone; what the
# command line needs is for everyone. dpkg would ask about changed files, and stop without a terminal: the deb has
# defaults, which postinstall.sh copies.
- {src: packaging/home/config, dst: /usr/share/seikan/defaults/seikan, type: tree, packager: deb}
- {src: packaging/profile.sh, dst: /usr/share/seikan/defaults/profile.d/seatunnel.sh, packager: deb, file_info: {mode: 0644}}
- {src: packaging/default, dst: /usr/share/seikan/defaults/default/seikan, packager: deb, file_info: {mode: 0644}}
- {dst: /etc/seikan, type: dir, file_info: {mode: 0755}}
- {dst: /etc/seikan/instances, type: dir, file_info: {mode: 0755}}
- {src: packaging/home/config/seatunnel.yaml, dst: /etc/seikan/seatunnel.yaml, type: config|noreplace, packager: rpm, file_info: {mode: 0640, group: seikan}}
- {src: packaging/home/config/hazelcast.yaml, dst: /etc/seikan/hazelcast.yaml, type: config|noreplace, packager: rpm, file_info: {mode: 0640, group: seikan}}
- {src: packaging/home/config/hazelcast-master.yaml, dst: /etc/seikan/hazelcast-master.yaml, type: config|noreplace, packager: rpm, file_info: {mode: 0640, group: seikan}}
- {src: packaging/home/config/hazelcast-worker.yaml, dst: /etc/seikan/hazelcast-worker.yaml, type: config|noreplace, packager: rpm, file_info: {mode: 0640, group: seikan}}
- {src: packaging/home/config/hazelcast-client.yaml, dst: /etc/seikan/hazelcast-client.yaml, type: config|noreplace, packager: rpm, file_info: {mode: 0644}}
- {src: packaging/home/config/jvm_options, dst: /etc/seikan/jvm_options, type: config|noreplace, packager: rpm, file_info: {mode: 0644}}
- {src: packaging/home/config/jvm_master_options, dst: /etc/seikan/jvm_master_options, type: config|noreplace, packager: rpm, file_info: {mode: 0644}}
- {src: packaging/home/config/jvm_worker_options, dst: /etc/seikan/jvm_worker_options, type: config|noreplace, packager: rpm, file_info: {mode: 0644}}
- {src: packaging/home/config/jvm_client_options, dst: /etc/seikan/jvm_client_options, type: config|noreplace, packager: rpm, file_info: {mode: 0644}}
- {src: packaging/home/config/plugin_config, dst: /etc/seikan/plugin_config, type: config|noreplace, packager: rpm, file_info: {mode: 0644}}
- {src: packaging/home/config/seatunnel-env.sh, dst: /etc/seikan/seatunnel-env.sh, type: config|noreplace, packager: rpm, file_info: {mode: 0644}}
- {src: packaging/home/config/v2.batch.config.template, dst: /etc/seikan/v2.batch.config.template, type: config|noreplace, packager: rpm, file_info: {mode: 0644}}
- {src: packaging/home/config/v2.streaming.conf.template, dst: /etc/seikan/v2.streaming.conf.template, type: config|noreplace, packager: rpm, file_info: {mode: 0644}}
- {src: packaging/profile.sh, dst: /etc/profile.d/seatunnel.sh, type: config|noreplace, packager: rpm, file_info: {mode: 0644}}
- {src: packaging/default, dst: /etc/sysconfig/seikan, type: config|noreplace, packager: rpm, file_info: {mode: 0640, group: seikan}}

- {src: systemd/seikan.service, dst: /usr/lib/systemd/system/seikan.service}
- {src: systemd/seikan-master.service, dst: /usr/lib/systemd/system/seikan-master.service}
- {src: systemd/seikan-worker.service, dst: /usr/lib/systemd/system/seikan-worker.service}
- {src: systemd/seikan-backup.service, dst: /usr/lib/systemd/system/seikan-backup.service}
- {src: systemd/seikan-backup.timer, dst: /usr/lib/systemd/system/seikan-backup.timer}
- {src: systemd/seikan@.service, dst: /usr/lib/systemd/system/seikan@.service}
- {src: systemd/seikan.sysusers, dst: /usr/lib/sysusers.d/seikan.conf}
- {src: systemd/seikan.tmpfiles, dst: /usr/lib/tmpfiles.d/seikan.conf}

- {src: build/stage/pages/man1, dst: /usr/share/man/man1, type: tree}
- {src: build/stage/pages/man5, dst: /usr/share/man/man5, type: tree}
- {src: build/stage/pages/man8, dst: /usr/share/man/man8, type: tree}
- {src: build/stage/pages/completions/bash/seikan, dst: /usr/share/bash-completion/completions/seikan}
- {src: build/stage/pages/completions/fish/seikan.fish, dst: /usr/share/fish/vendor_completions.d/seikan.fish}
- {src: build/stage/pages/completions/zsh/_seikan, dst: /usr/share/zsh/vendor-completions/_seikan, packager: deb}
- {src: build/stage/pages/completions/zsh/_seikan, dst: /usr/share/zsh/site-functions/_seikan, packager: rpm}

- {src: systemd/hardening.conf.example, dst: /usr/share/doc/seikan/hardening.conf.example, packager: deb}
- {src: systemd/hardening.conf.example, dst: /usr/share/doc/seikan/hardening.conf.example, type: doc, packager: rpm}
- {src: build/stage/sbom.spdx.json, dst: /usr/share/doc/seikan/sbom.spdx.json, packager: deb}
- {src: build/stage/sbom.spdx.json, dst: /usr/share/doc/seikan/sbom.spdx.json, type: doc, packager: rpm}
- {src: build/stage/third-party-notices.txt.gz, dst: /usr/share/doc/seikan/third-party-notices.txt.gz, packager: deb}
- {src: build/stage/third-party-notices.txt.gz, dst: /usr/share/licenses/seikan/third-party-notices.txt.gz, type: license, packager: rpm}
- {src: packaging/copyright, dst: /usr/share/doc/seikan/copyright, packager: deb}
- {src: LICENSE, dst: /usr/share/licenses/seikan/LICENSE, type: license, packager: rpm}
- {src: packaging/lintian-overrides, dst: /usr/share/lintian/overrides/seikan, packager: deb}
overrides:
  deb:
    depends: [passwd]
  rpm:
    depends: [shadow-utils]
deb:
  compression: gzip:@GZIP_LEVEL@ # Debian 11 has no zstd, xz takes a minute for a tenth less
rpm:
  compression: gzip:@GZIP_LEVEL@ # RHEL 8 before 8.2 reads no zstd
  group: Applications/Databases
  summary: Data integration engine that runs SeaTunnel job files
