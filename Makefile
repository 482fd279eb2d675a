# Seikan: `make help` lists what there is.
SHELL := /bin/bash
VERSION ?= 0.6.0
COMMIT  := $(shell git rev-parse --short=12 HEAD 2>/dev/null || echo unknown)
LDFLAGS := -s -w -X seikan/appliance/cli.Version=$(VERSION) -X seikan/appliance/cli.Commit=$(COMMIT)
STATICCHECK := honnef.co/go/tools/cmd/staticcheck@v0.8.2
OUT     ?= build/airports
FUZZTIME ?= 30s

# No target adds compiler flags to those of the environment, so make, a plain go test and an editor share Go's cache.
# Only .ci/run and the packages use packaging/goflags. A -tags flag replaces that of GOFLAGS, and so must repeat TAGS.
TAGS := $(patsubst -tags=%,%,$(lastword $(filter -tags=%,$(GOFLAGS))))
PACKAGE_TAGS := $(shell sed -n 's/^-tags=//p' packaging/goflags)
# appliance/testbed/stage/stages.go has the packages, servers and flags of each stage. TESTFLAGS are more flags for go test.
STAGE := go run ./appliance/testbed/stage
# What make test leaves out: make NAME-test runs one, .ci/run all.
STAGES := program race databases cdc kafka files connectors models releases sqlclients processes faults lifecycle browser packages
DESCRIBE := awk -F ':.*\#\# ' '{printf "  make %-16s %s\n", $$1, $$2}'

.DEFAULT_GOAL := help
.PHONY: help build home run test stages $(STAGES:=-test) check cover lint format go-lint comments fuzz release-check vulncheck soak bench generate parts parts-install parts-stop console console-check console-lint browser-ready quick-start-images console-bench clean

build: ## build bin/seikan, stamped with version and commit, with SeaTunnel's names for it beside it
	GOGC=400 go build -ldflags '$(LDFLAGS)' -o bin/seikan ./appliance
	install -m 0755 packaging/home/bin/*seatunnel*.sh bin/

home: build ## build/home: a ready SEATUNNEL_HOME
	rm -rf build/home && mkdir -p build/home && cp -r packaging/home/. build/home && cp -r db/views/questions build/home/sql
	install -m 0755 bin/seikan build/home/bin/seikan
	(umask 077 && od -An -vtx1 -N32 /dev/urandom | tr -d ' \n' >build/home/config/seikan-cluster.key && echo >>build/home/config/seikan-cluster.key)

run: build ## move real data: airports.csv into Parquet files and an SQLite database; on a terminal, watch it in the web console
	@mkdir -p $(OUT); [ ! -t 1 ] || { console=--console; trap : INT; }; \
	SEIKAN_STATE_DIR=build/state bin/seikan run packaging/home/examples/airports.conf -o summary $$console \
	  -i data=packaging/home/examples/data -i out=$(OUT) && \
	echo && echo "The result is in $(OUT):" && find $(OUT) -type f ! -name '*-wal' ! -name '*-shm' | sort | sed 's/^/  /'

test: ## the unit tests, which need only Go; lists the other tests at its end
	@$(STAGE) unit $(TESTFLAGS)
	@printf '\nAll passed. These tests have targets of their own; most need root on Debian 12:\n'
	@grep -hE '^[a-z]+-test:.*## ' $(MAKEFILE_LIST) | $(DESCRIBE)

stages:
	@echo $(STAGES)

program-test: ## commands, nodes, their state and all plugins together; needs only Go
race-test: ## the engine's concurrent packages with the race detector
databases-test: ## Jdbc, copy and verify on PostgreSQL, MySQL and MariaDB
cdc-test: ## change data capture from them
kafka-test: ## Kafka and a schema registry
files-test: ## files, checkpoints and backups on S3, OSS, HDFS, Swift, FTP and SFTP
connectors-test: ## the connector contract; Http, Elasticsearch, Redis and the other connectors of the kit
models-test: ## the LLM and Embedding transforms on llama.cpp
releases-test: ## what the releases stored and offered still works
sqlclients-test: ## rqlite's clients, psql, DuckDB and others query a node's history
processes-test: ## jobs and clusters of real processes, killed and restored
faults-test: ## clusters in network namespaces, under every fault once
lifecycle-test: ## seeded jobs and sequences of events, judged by a model
$(filter-out browser-test packages-test,$(STAGES:=-test)):
	@$(STAGE) $(@:-test=) $(TESTFLAGS)

parts: ## start all servers and leave them running, for go test -tags STAGE (root, Debian 12)
	@appliance/testbed/parts/all.sh start >/dev/null
	@echo "the servers are running; make parts-stop ends them" >&2

parts-install: ## install the servers of all stages, and Chromium (root, Debian 12)
	@status=0; $(STAGE) -install || status=1; appliance/testbed/parts/browser.sh install && exit $$status

parts-stop: ## end what make parts started
	@appliance/testbed/parts/all.sh stop

check: lint ## make lint and the quick tests: what every commit must pass
	@$(STAGE) unit program -short

cover: ## statement coverage by package, into build/cover; COVER="unit cdc ./engine/..." chooses stages and packages
	@$(STAGE) -cover $(COVER) $(TESTFLAGS)

lint: ## gofmt, go mod tidy, go vet, staticcheck, a type check for macOS; of the web console: tsc, Prettier, eslint, unit tests
	@command -v node >/dev/null && console=console-lint || echo "Node is not installed: the web console is not checked"; \
	$(MAKE) --no-print-directory -j2 go-lint $$console
	@[ "$$(web/console/sources.sh)" = "$$(cat web/console/dist/sources.sha256 2>/dev/null)" ] || \
	  echo "warning: web/console/dist is not built from the current sources (make console)" >&2

format: web/console/node_modules/.package-lock.json ## gofmt, and Prettier for new and changed TypeScript
	@gofmt -l -w $$(git ls-files -co --exclude-standard '*.go')
	$(CONSOLE) format

# The compiler and the analyzers spend much of their time collecting garbage.
go-lint: export GOGC = 400
go-lint: export GOMEMLIMIT = 3GiB
go-lint:
	@bad=$$(gofmt -l $$(git ls-files -co --exclude-standard '*.go')); [ -z "$$bad" ] || { echo "not gofmt-ed:"; echo "$$bad"; exit 1; }
	@go mod tidy -diff || { echo "go.mod is not tidy: run go mod tidy"; exit 1; }
	go vet -tags $(TAGS),$$($(STAGE) -tags) ./...
	go run ./appliance/testbed/typecheck -tags $(PACKAGE_TAGS) ./appliance
	go run $(STATICCHECK) -tags $(TAGS),$$($(STAGE) -tags) ./...

comments: ## list exported names without a doc comment
	@go test -count=1 -run ExportedNames ./appliance/testbed/conventions | sed -n 's/^ *comments_test.go:[0-9]*: //p' | sort -V

# One program for all fuzz targets of a package. Mutations are guided by the coverage of Seikan's own packages:
# go test -fuzz would compile every dependency once more for it, which takes 8 minutes of CPU time. Inputs are not minimized,
# which would use up the count.
fuzz: ## every fuzz target with new inputs, for FUZZTIME each (a count or a time); make test runs the stored ones
	@set -e; mkdir -p build/fuzz; found=$$(go env GOCACHE)/fuzz/seikan; \
	for p in $$(git ls-files -co --exclude-standard '*_test.go' | xargs grep -l '^func Fuzz' | xargs -n1 dirname | sort -u); do \
	  go test -c -vet=off '-gcflags=seikan/...=-dwarf=false -d=libfuzzer' -o build/fuzz/test ./$$p; \
	  for f in $$(grep -ho '^func Fuzz[A-Za-z0-9_]*' $$p/*_test.go | cut -c6-); do \
	    echo "$$p $$f"; \
	    (cd $$p && $(CURDIR)/build/fuzz/test -test.run '^$$' -test.fuzz "^$$f$$" -test.fuzztime $(FUZZTIME) -test.fuzzminimizetime 0x -test.fuzzcachedir $$found/$$p) || \
	      { echo "--- FAIL: $$p $$f, with the input"; git ls-files -o $$p/testdata/fuzz/$$f | xargs -r cat; exit 1; }; done; done

release-check: ## .ci/run with the variations: arm64, reproducible packages, older releases, more servers and storages; make vulncheck
	@status=0; SEIKAN_RELEASE_CHECK=1 .ci/run || status=1; $(MAKE) --no-print-directory vulncheck && exit $$status

vulncheck: ## known vulnerabilities that the program can reach, if the database VULN_DB (default vuln.go.dev) answers
	@packaging/vulncheck.sh -tags $(PACKAGE_TAGS) ./appliance

soak: ## all stages with the variations, new seeds and large counts, then make fuzz (hours)
	SEIKAN_SOAK=1 $(MAKE) --keep-going test $(STAGES:=-test) fuzz TESTFLAGS=-count=1

bench: build ## the figures beside the peers, into build/bench (BENCHFLAGS=-help), then a cluster's (root)
	go run ./appliance/testbed/bench $(BENCHFLAGS)
	go test -tags $(TAGS),faults -run '^$$' -bench . -benchtime 3x -timeout 60m ./appliance/testbed/faults
	SEIKAN_BIN=$(CURDIR)/bin/seikan go test -tags $(TAGS),processes -run '^$$' -bench . -benchtime 1x -v -timeout 90m ./appliance/testbed/growth
	go test -tags $(TAGS),cdc -run '^$$' -bench 'Balance|Crowd' -benchtime 1x -timeout 60m ./appliance/testbed/endtoend
	go test -tags $(TAGS),cdc -run '^$$' -bench SaveAChange -benchtime 3x ./appliance/testbed/resync
	go test -run '^$$' -bench RestartWithLongHistory -benchtime 3x ./appliance/node
	go test -run '^$$' -bench 'Questions|KeepHistory' -benchtime 5x ./db/views/viewstest ./appliance/history

generate: build ## reference pages, the OpenAPI document and the console's types
	bin/seikan docs web/docs/reference
	go test ./web/manual -run UpToDate -update
	mkdir -p build
	go run ./web/api/openapi >build/openapi.json && mv build/openapi.json web/api/openapi.json
	[ ! -d web/console/node_modules ] || npm --prefix web/console run generate

# ---- the web console. make build embeds what is in web/console/dist and needs no Node.
CONSOLE := npm --prefix web/console run

web/console/node_modules/.package-lock.json: web/console/package-lock.json
	cd web/console && npm ci --ignore-scripts --no-audit --no-fund
	@touch $@

console: web/console/node_modules/.package-lock.json ## build the web console (Node 26 or newer)
	$(CONSOLE) types
	$(CONSOLE) build
	web/console/sources.sh >web/console/dist/sources.sha256

console-lint: web/console/node_modules/.package-lock.json
	$(CONSOLE) types
	$(CONSOLE) lint
	$(CONSOLE) test

console-check: web/console/node_modules/.package-lock.json ## build the web console again and compare it with web/console/dist
	$(CONSOLE) build -- --outDir $(CURDIR)/build/console --emptyOutDir
	@diff build/console/files.sha256 web/console/dist/files.sha256 || \
	  { echo "web/console/dist is not built from the current sources: run make console and commit the result"; exit 1; }

# Both use the console that is built into the program.
browser-test: browser-ready ## the web console in Chromium, with a real cluster (root installs Chromium)
	$(BROWSER) $(CONSOLE) browser-test

console-bench: browser-ready ## the web console's figures in web/docs/performance.md
	$(BROWSER) $(CONSOLE) bench && SEIKAN_RELEASE_CHECK=1 $(CONSOLE) browser-test incidents

quick-start-images: browser-ready ## take the screenshots of the manual again
	$(BROWSER) export SEIKAN_SHOTS=$(CURDIR)/web/docs/images; $(CONSOLE) walk && $(CONSOLE) browser-test newjob

# Without a browser, the tests are skipped, in CI they fail.
BROWSER = browser=$$(appliance/testbed/parts/browser.sh) || { [ -z "$$CI" ] && echo "SKIPPED $@: no Chromium" && exit; exit 1; }; eval "$$browser";

browser-ready: build web/console/node_modules/.package-lock.json
	@[ "$$(web/console/sources.sh)" = "$$(cat web/console/dist/sources.sha256 2>/dev/null)" ] || \
	  { echo "web/console/dist is not built from the current sources: run make console" >&2; exit 1; }

# ---- what is handed out, in build/dist: the same bytes from the same commit
ARCHS  ?= $(shell go env GOHOSTARCH)
# Between releases, the version of packages grows with each commit: apt and dnf install nothing over the same one.
ifeq ($(origin VERSION),file)
GROWTH := $(shell git describe --exact-match --match 'v$(VERSION)' >/dev/null 2>&1 || TZ=UTC git log -1 --date=format-local:%Y%m%d.%H%M%S --format=+git%cd.%h 2>/dev/null)
endif
DISTDO := VERSION='$(VERSION)$(GROWTH)' COMMIT='$(COMMIT)' packaging/build.sh
SIGN   := VERSION='$(VERSION)$(GROWTH)' SIGNING_KEY='$(SIGNING_KEY)' packaging/sign.sh
.PHONY: static sbom deb rpm tarball image image-files packages signing-key packages-ready packages-test

static: ## one static program for each of ARCHS (default this machine's; or "amd64 arm64"), in build/dist
	@set -e; for a in $(ARCHS); do $(DISTDO) static $$a; done

sbom: static ## what each program is made of, as SPDX
	@set -e; for a in $(ARCHS); do $(DISTDO) sbom $$a; done

deb: sbom ## Debian packages
	@set -e; for a in $(ARCHS); do $(DISTDO) deb $$a; done

rpm: sbom ## rpm packages
	@set -e; for a in $(ARCHS); do $(DISTDO) rpm $$a; done

tarball: sbom ## a SEATUNNEL_HOME to unpack anywhere, with bin/install.sh
	@set -e; for a in $(ARCHS); do $(DISTDO) tarball $$a; done

image: ## a container image as an OCI archive, without a daemon (buildah)
image image-files: sbom
	@set -e; for a in $(ARCHS); do $(DISTDO) $@ $$a; done

# The key is tried first, so that a wrong one costs no build.
packages: $(if $(SIGNING_KEY)$(REPOSITORY),signing-key) deb rpm tarball ## deb, rpm, tarball and checksums; SIGNING_KEY=ID signs them, REPOSITORY=DIR publishes them
	@[ -z '$(SIGNING_KEY)' ] || $(SIGN) packages
	@$(DISTDO) sums
	@[ -z '$(SIGNING_KEY)' ] || $(SIGN) sums
	@[ -z '$(REPOSITORY)' ] || $(SIGN) repository '$(REPOSITORY)'

signing-key:
	@$(SIGN) check

# Only the release check tests the profile-guided build.
ifndef SEIKAN_RELEASE_CHECK
packages-ready packages-test: export PGO = off
endif

packages-ready: web/console/node_modules/.package-lock.json ## make ahead of time what packages-test links, calls and boots
	@$(DISTDO) tools
	@command -v gpg >/dev/null && command -v apt-ftparchive >/dev/null || { apt-get update -qq && apt-get install -y -qq gnupg apt-utils; }
	@SYSTEMD_EXTRA="rpm rpmlint lintian openssh-server openssh-client" appliance/testbed/parts/systemd.sh install
	@set -e; for a in $(ARCHS); do $(DISTDO) compile $$a; done

packages-test: ## packages and units in machines with a systemd (root, Debian 12)
	@SEIKAN_PACKAGING=1 $(STAGE) packages -count=1 $(TESTFLAGS)

clean: ## remove what the targets above made
	rm -rf bin build

help: ## this list
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | $(DESCRIBE)
