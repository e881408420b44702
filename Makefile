# Futago. `make demo` and `make test` do all the set-up on a fresh Debian
# machine with Go and make.
SHELL := /bin/bash
GO ?= go
export CGO_ENABLED ?= 0
export GOTOOLCHAIN ?= local
BIN := bin
LINT := $(BIN)/golangci-lint
LINT_VERSION := v2.16.0
VERSION ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo dev)
export DESTDIR PREFIX
LDFLAGS := -s -w -X github.com/futago/futago/internal/version.Build=$(VERSION)

.PHONY: help build agent install uninstall image image-test demo lab test test-lab compat check fmt vet lint arch race short bench bench-agents bench-failover bench-groups bench-probes bench-rules profile deps fuzz clean main-test jobs-test soak

# A target's comment begins with its section. An unknown section is an error.
HELP_SECTIONS := 'start:Start here' 'build:Build and package' 'try:Try one system' 'check:Check a change' \
	'lab:Test with real servers' 'faults:Test under faults' 'bench:Benchmarks' 'upkeep:Maintenance'

help: ## upkeep: this list
	@gap=; known=; for section in $(HELP_SECTIONS); do \
		printf "$$gap%s\n" "$${section#*:}"; gap='\n'; known+="|$${section%%:*}"; \
		sed -nE "s/^([a-z-]+):.*## $${section%%:*}: /  \1\t/p" $(MAKEFILE_LIST) | expand -t 18; \
	done; \
	! grep -hE '^[a-z-]+:.*##' $(MAKEFILE_LIST) | grep -vE "## ($${known#|}): "

# The demo, the tests and the checks compile with the same flags, so they share one build cache.
export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath -gcflags=all=-dwarf=false
COMPILE := $(shell integration/compiler.sh)
BUILD := $(COMPILE) $(GO) build -ldflags '$(LDFLAGS)'

build: ## start: bin/futago, one static binary
	$(BUILD) -o $(BIN)/futago ./cmd/futago

# The compiler is told what managers do under load; make profile renews that.
PROFILE_OF := cmd/futago/managers.pgo

.PHONY: optimised
optimised: ## build: bin/futago as packages, images and benchmarks have it: profile-guided, and slow to compile
	$(BUILD) -pgo $(PROFILE_OF) -o $(BIN)/futago ./cmd/futago

PLATFORMS := linux-amd64 linux-arm64 windows-amd64.exe

agent: $(PLATFORMS:%=$(BIN)/futago-%) ## build: the small futago for monitored hosts: Linux, Windows

$(BIN)/futago-%: FORCE
	GOOS=$(word 1,$(subst -, ,$*)) GOARCH=$(basename $(word 2,$(subst -, ,$*))) \
		$(BUILD) -o $@ ./cmd/futago-agent

FORCE:

install: $(BIN)/futago ## start: on this host or into DESTDIR, below PREFIX (/usr/local); see docs/guide/install.md
	packaging/install.sh install

uninstall: ## build: leaves data, configuration and users
	packaging/install.sh uninstall

.PHONY: dist container box test-appliance
dist: ## build: build/dist: deb and rpm for amd64 and arm64, the Windows agent, the Ansible collection, the provider, container images, checksums
	packaging/dist.sh

container: optimised agent ## build: build/futago-container.tar, an image for Podman and Docker; see docs/guide/container.md
	SERVED_DIR=$(BIN) packaging/container.sh $(BIN)/futago $(shell $(GO) env GOARCH) build/futago-container.tar

bin/nfpm:
	env -u GOOS -u GOARCH GOBIN=$(CURDIR)/bin $(COMPILE) $(GO) install github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.49.1

image: optimised ## build: build/futago.qcow2, .ova and .vhdx, a virtual machine with Debian and Futago; see docs/guide/image.md
	packaging/image.sh
	packaging/ova.sh build/futago.qcow2 build/futago.ova
	qemu-img convert -f qcow2 -O vhdx -o subformat=dynamic,block_size=1M build/futago.qcow2 build/futago.vhdx

box: optimised ## build: boxes for libvirt and VirtualBox in build, which the Vagrantfile then uses
	packaging/image.sh
	packaging/box.sh build/futago.qcow2 build/futago.box build/futago-virtualbox.box

# These make an emulated guest faster, and less secure. The tests therefore have an image of their own.
EMULATED := norandmaps mitigations=off highres=off init_on_alloc=0 cryptomgr.notests tsc=reliable

test-appliance: deps optimised ## lab: clusters of two images under QEMU and Vagrant, as root: RUN=TestAppliance or TestVagrantUp
	KERNEL_ARGS='$(EMULATED)' packaging/image.sh build/emulated.qcow2
	packaging/test-appliance.sh $(RUN)

image-test: ## lab: test-appliance without Vagrant
	$(MAKE) test-appliance RUN=TestAppliance

# An installation by root takes what an ordinary user has built.
$(BIN)/futago:
	$(MAKE) build

demo: build ## start: two managers, a witness, a failover group and sample traps on loopback
	$(BIN)/futago demo

lab: ## try: two managers and a witness in three virtual machines; vagrant up alone starts two
	FUTAGO_LAB_WITNESS=vm vagrant up

.PHONY: demo-lb demo-winrm deps-vm
demo-lb: deps-vm build ## try: the IPVS load balancer in a virtual machine: a real server dies and returns, and the director fails over
	@FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(COMPILE) $(GO) test ./integration/internal/lbtest -vet=off -count=1 -v -timeout 15m -run TestDemo -cluster

# Without a package argument, go test prints the narration at once, and needs no -v.
demo-winrm: ## try: a command over WinRM on a simulated Windows host; needs only Go and no root
	@echo 'Compiling Futago with the simulated Windows host of its tests.'
	@$(COMPILE) $(GO) test -C cmd/futago -vet=off -count=1 -run '^TestScripts$$/^winrmdemo$$' -narrate

deps: ## upkeep: the Debian packages that the lab tier uses
	@integration/deps.sh

deps-vm:
	@integration/deps.sh vm

test: ## start: the quick tier, which needs only Go and no root: PKGS="./internal/manager ./store"
	integration/test.sh quick $(PKGS)

.PHONY: test-long test-flakes
test-long: ## check: the long simulations, model checks and property tests, which also need only Go: PKGS="./store"
	integration/test.sh long $(PKGS)

test-flakes: ## faults: make test repeated, as root, unprivileged and beside a busy core: ROUNDS=10 FIRST=1
	integration/flakes.sh $(or $(ROUNDS),10) $(or $(FIRST),1)

test-lab: deps build ## lab: all other tests, as root: namespaces, real servers, virtual machines, model checks: MINUTES=20
	@integration/deps.sh lab
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago integration/test.sh lab $(PKGS)
	$(if $(PKGS),,$(MAKE) test-peers)

.PHONY: test-peers
CURRENT := $(CURDIR)/build/current/usr/bin
test-peers: deps ## lab: Active Directory, LemonLDAP::NG, Prometheus 3, and a current Alertmanager and VictoriaMetrics; part of test-lab
	integration/peers.sh
	FUTAGO_TEST_PEERS=$(CURRENT) PATH="$(CURRENT):$$PATH" go test -vet=off -count=1 -p 1 \
		./internal/manager ./internal/metric/server/history ./internal/alert/notify ./internal/monitoring/destination ./internal/site/importer/alertmanager \
		-run '^Test(RealPeer_.*|BesidePrometheus|SameAsPrometheus|Alertmanager|RoutesAgreeWithAmtool)$$'

.PHONY: test-features
test-features: deps build ## lab: the part of test-lab that CI runs: at least one test for each feature
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago integration/test.sh features

compat: ## check: compare the REST API and the command line with the last release
	$(COMPILE) integration/compat.sh

# The release that bench-site and bench-reads compare with: 0.8.0.
BASELINE ?= build/release/6e1e58e4/bin/futago

build/release/%/bin/futago:
	source=$$(mktemp -d) && trap 'rm -rf "$$source"' EXIT && git archive $* | tar -x -C "$$source" && \
		$(MAKE) -C "$$source" optimised VERSION=$* && install -D "$$source/bin/futago" $@

BESIDE_BASELINE = FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration/internal/checkbench -v -run '^$$' -benchtime 1x -timeout 0 -baseline '$(abspath $(BASELINE))'

.PHONY: bench-site bench-reads
bench-site: deps optimised $(BASELINE) ## bench: CPU, memory and disk writes of four sites, beside Prometheus, as root: LENGTH=1m SITE=300-hosts BASELINE=binary
	$(BESIDE_BASELINE) -bench 'BenchmarkSite/$(SITE)' -length $(or $(LENGTH),1m)

bench-reads: deps optimised $(BASELINE) ## bench: every page of an old site, and PromQL beside Prometheus and VictoriaMetrics: BASELINE=binary
	$(BESIDE_BASELINE) -bench OldSite
	$(BESIDE_BASELINE) -bench OldSite -sizes 3000 -days 2 -routes=false -open 6000
	go test ./internal/metric/server/history -run '^$$' -bench NewSeries -benchtime 1x
	go test ./internal/metric/server/history -run '^$$' -bench Dashboard -benchtime 41x

.PHONY: bench-objects
bench-objects: optimised ## bench: what work on one object costs as a site grows: NODES=200,2000 ROWS=pattern PROFILES=directory
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration/internal/checkbench -v -run '^$$' -bench OneObject -benchtime 1x -timeout 0 \
		-site-nodes '$(NODES)' -rows '$(ROWS)' -profiles '$(abspath $(PROFILES))'

.PHONY: bench-jobs
bench-jobs: optimised $(BIN)/futago-linux-amd64 ## bench: CPU time of each job in a chain, beside make
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration/internal/checkbench -run '^$$' -bench JobChain -benchtime 1x -agent $(CURDIR)/$(BIN)/futago-linux-amd64

.PHONY: cross test-sim
cross: ## check: go vet for the Windows agent, and a type check for arm64
	$(COMPILE) integration/cross.sh

test-sim: deps ## check: the simulated tests under the race detector
	SKIP="^($$(grep -v '^#' integration/slowsims.txt | paste -sd '|'))$$" \
	RUN='^TestSim' THREADS=1 integration/race.sh $$(grep -rl --include='*_test.go' '^func TestSim' ./internal/*/server ./internal/manager/story ./internal/task | xargs dirname | sort -u)

.PHONY: test-year
test-year: ## faults: simulated stories under failovers and over years: SEEDS=200 FIRST=1
	$(GO) test ./internal/manager/story -count=1 -timeout 0 -seeds $(or $(SEEDS),200) -first-seed $(or $(FIRST),1)

.PHONY: test-console
test-console: deps build ## lab: a shift in Chromium with axe-core (needs npm); screenshots go to build/console, the README's to docs
	npm install --silent --no-save --prefix build/console axe-core@4 oidc-provider@9
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago FUTAGO_AXE=$(CURDIR)/build/console/node_modules/axe-core/axe.min.js FUTAGO_NODE_MODULES=$(CURDIR)/build/console/node_modules FUTAGO_SCREENSHOTS=$(CURDIR)/build/console $(GO) test ./internal/manager ./httpapi -count=1 -timeout 30m -run TestConsole
	cp build/console/en-demo-overview.png docs/console-alerts.png
	cp build/console/en-demo-node.png docs/console-node.png

.PHONY: console-vendor
console-vendor: ## upkeep: refresh the console's pinned libraries and icons (needs npm)
	httpapi/console/vendor.sh

.PHONY: test-openapi
test-openapi: build ## lab: lint the OpenAPI document and drive the demo with a generated client; needs npm
	integration/openapi.sh

.PHONY: generate check-generated
generate: ## check: refresh every generated file
	$(COMPILE) integration/generated.sh -update

check-generated: ## check: fail if a generated file is stale
	$(COMPILE) integration/generated.sh

check: fmt vet lint race ## check: format, vet, lint, race tests with the architecture test

fmt: $(LINT)
	@out=$$($(LINT) fmt --diff ./... ); if [ -n "$$out" ]; then echo "$$out"; exit 1; fi

vet:
	$(GO) vet ./...

lint: $(LINT) ## start: go build, go vet and golangci-lint on files added since the first release, and lint-console
	$(COMPILE) integration/lint.sh $(LINT) $(PKGS)
	$(if $(PKGS),,$(MAKE) lint-console)

.PHONY: lint-console fmt-console
lint-console: ## check: Prettier, ESLint and the unit tests of the console's scripts; needs Node.js 26
	httpapi/console/scripts/check.sh

fmt-console: ## upkeep: format the console's scripts
	httpapi/console/scripts/check.sh format

.PHONY: lint-packaging
lint-packaging: deps $(LINT) ## check: the same and the tests for the provider and the image's builder; flake8 and mypy for the Ansible collection
	$(COMPILE) packaging/lint.sh $(LINT)

$(LINT):
	GOBIN=$(CURDIR)/$(BIN) CGO_ENABLED=0 $(COMPILE) $(GO) install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$(LINT_VERSION)

race: deps ## check: the tests under the race detector, with the product's own processes: PKGS="./internal/manager ./store"
	integration/race.sh $(PKGS)

short: ## check: the quick tier without its clusters
	$(GO) test -short ./...

main-test: build ## faults: traps under faults: SEEDS=n FIRST=seed SECONDS=s JOBS=n
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration -count=1 -timeout 0 -run TestTrapsUnderFaults -v \
		-parallel $(or $(JOBS),2) -seeds $(or $(SEEDS),1) -first $(or $(FIRST),1) -seconds $(or $(SECONDS),60)

jobs-test: build ## faults: nets of 200 jobs under faults: SEEDS=n FIRST=seed JOBS=n
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration -count=1 -timeout 0 -run TestJobsUnderFaults -v \
		-parallel $(or $(JOBS),2) -jobseeds $(or $(SEEDS),1) -first $(or $(FIRST),1)

.PHONY: revert-test
revert-test: build ## faults: reverted and renumbered managers: SEEDS=n FIRST=seed JOBS=n
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration -count=1 -timeout 0 -run TestRevertsAndRenumbering -v \
		-parallel $(or $(JOBS),2) -revertseeds $(or $(SEEDS),20) -first $(or $(FIRST),1)
	$(GO) test ./internal/manager -count=1 -run TestManager_EachFileDamaged -alldamage

.PHONY: alerts-test bench-alerts
alerts-test: build ## faults: 1,000 alerts under faults: SEEDS=n FIRST=seed JOBS=n
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration -count=1 -timeout 0 -run TestAlertsUnderFaults -v \
		-parallel $(or $(JOBS),2) -alertseeds $(or $(SEEDS),20) -first $(or $(FIRST),1)

build/zabbix-agent2:
	mkdir -p $@.new && cd $@.new && apt-get download -qq zabbix-agent2 && dpkg-deb -x ./*.deb . && mv ../$(@F).new ../$(@F)

.PHONY: bench-agent
bench-agent: deps build build/zabbix-agent2 ## bench: one agent with linux-host beside the node exporter and Zabbix agent 2, as root: MINUTES=10
	$(GO) test ./cmd/futago-agent -run '^$$' -bench Memory -benchtime 3x
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./packaging -run '^$$' -bench Agent -benchtime 1x -timeout 0 -minutes $(or $(MINUTES),10)

.PHONY: bench-winrm
bench-winrm: deps ## bench: CPU time of a command on simulated Windows hosts, beside pywinrm: HOSTS=200
	$(GO) test ./internal/manager -count=1 -v -run TestWinRMCost -winrmhosts $(or $(HOSTS),200)

.PHONY: test-mirror
test-mirror: deps build ## lab: a file server on DRBD in two virtual machines, through power cuts and failed disks, as root: PAIR=name
	[ build/mirrorlab.ext4 -nt build/kernel ] || integration/internal/mirrorlab/system.sh
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration/internal/mirrorlab -count=1 -v -timeout 1h -mirror -pair '$(PAIR)'

.PHONY: lb-test bench-lb
lb-test: deps build ## lab: the load balancer with a whole cluster in a virtual machine: PAIR=name
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration/internal/lbtest -count=1 -v -timeout 15m -run TestLoadBalancer -cluster -pair '$(PAIR)'

bench-lb: deps optimised ## bench: how long a killed real server stays in the IPVS table, beside keepalived: ROUNDS=30
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration/internal/lbtest -count=1 -v -run TestRemovalTime -rounds $(or $(ROUNDS),30)

.PHONY: bench-checks
bench-checks: deps optimised ## bench: TCP, ping, HTTP, HTTPS and SNMP checks beside Zabbix (install zabbix-server-pgsql), and their capacity, about 45 minutes
	@test -d /usr/share/zabbix-server-pgsql || { echo 'install the Debian package zabbix-server-pgsql first' >&2; exit 1; }
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration/internal/checkbench -v -run '^$$' -bench 'Checks|Capacity' -benchtime 1x -timeout 90m

.PHONY: bench-metrics
bench-metrics: deps optimised ## bench: storage of samples beside Prometheus and Zabbix (install zabbix-server-pgsql), about six minutes
	@test -d /usr/share/zabbix-server-pgsql || { echo 'install the Debian package zabbix-server-pgsql first' >&2; exit 1; }
	$(GO) test ./internal/metric/server/history -run '^$$' -bench 'Month|ExporterSize'
	$(GO) test ./agent/internal/hostchecks -run '^$$' -bench StoredSize -benchtime 1x
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration/internal/checkbench -v -run '^$$' -bench Samples -benchtime 1x

bench-alerts: deps optimised ## bench: the time from a trap to its webhook, then event rules and checks
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration -run '^$$' -bench AlertLatency -benchtime 1x
	$(MAKE) -k bench-rules bench-checks

soak: build ## faults: every load at once on small disks, as root: LENGTH=30m AGENTS=2000
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration/bench -count=1 -timeout 0 -run TestSoak -v \
		-soak $(or $(LENGTH),30m) -soakagents $(or $(AGENTS),2000)

# Benchmarks write their tables into a copy of the page that has their methods.
REPORT := build/bench/report.md

$(REPORT):
	install -D -m 644 integration/bench/README.md $@

bench: optimised ## bench: events, writes, idle cost, search and series; see integration/bench/README.md
	integration/bench.sh

bench-agents: optimised $(REPORT) ## bench: 10,000 agents at two managers, some five minutes: AGENTS=n PARTS=idle,kill
	$(GO) build -o build/bench/bench ./integration/bench
	build/bench/bench $(if $(PARTS),-loads $(PARTS),-doc $(REPORT)) -suites agents $(if $(AGENTS),-agents $(AGENTS))

bench-rules: optimised ## bench: trap throughput with and without 1,000 event rules, about a minute
	$(GO) run ./integration/bench -suites rules -heartbeat 1500ms

profile: build ## upkeep: what the compiler is told of managers, from loads of traps and of 10,000 agents
	mkdir -p build/bench/profile
	$(GO) build -o build/bench/bench ./integration/bench
	build/bench/bench -suites traps -loads sustained,snmp-v2c -seconds 20 -heartbeat 1500ms -profile build/bench/profile
	build/bench/bench -suites agents -loads many -seconds 20 -heartbeat 1500ms -profile build/bench/profile
	$(GO) tool pprof -proto build/bench/profile/*.profile >$(PROFILE_OF)

bench-failover: deps optimised $(REPORT) ## bench: how long faults interrupt the service: ROUNDS=n PROFILE=fast
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration/failover -count=1 -timeout 0 -v -rounds $(or $(ROUNDS),50) \
		-profile $(or $(PROFILE),standard) -out $(CURDIR)/build/bench -doc $(CURDIR)/$(REPORT)

bench-probes: deps $(REPORT) ## bench: 1,000 monitors of groups on one host, and how soon they hear of an end, some two minutes
	$(GO) test ./integration/monitors -count=1 -timeout 5m -v -monitors 1000 -seconds 8 -kills 200 -out $(CURDIR)/build/bench -doc $(CURDIR)/$(REPORT)

bench-groups: deps optimised $(REPORT) ## bench: how long faults interrupt a file server in a failover group: ROUNDS=n
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration -run 'TestGroups_(Samba|Hosts|NFS|PortMapper|Moves)$$' -count=1 -parallel 1 -timeout 0 -v -grouprounds $(or $(ROUNDS),5) \
		-groupout $(CURDIR)/build/bench -groupdoc $(CURDIR)/$(REPORT)
	$(MAKE) bench-pacemaker

.PHONY: bench-pacemaker
bench-pacemaker: deps optimised ## bench: the end of bench-groups: outages of nginx beside Pacemaker (install pacemaker and pacemaker-cli-utils): ROUNDS=1
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./packaging -v -run '^$$' -bench Outages -benchtime 1x -timeout 0 -rounds $(or $(ROUNDS),1)

.PHONY: bench-pairs
bench-pairs: optimised ## bench: what 100 idle pairs cost the leader, and a change of leader under them
	FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration/internal/checkbench -v -run '^$$' -bench IdlePairs -benchtime 1x

.PHONY: guest demo-guest bench-guest test-guests
GUESTLAB := FUTAGO_BIN=$(CURDIR)/$(BIN)/futago $(GO) test ./integration/internal/guestlab -count=1 -timeout 20m -v

guest: ## build: bin/futago-guest, which runs the probes inside a virtual machine
	$(BUILD) -o $(BIN)/futago-guest ./cmd/futago-guest

demo-guest: deps-vm build ## try: two virtual machines fail over when a probe sees their web server die, as root
	@[ "$$(id -u)" -eq 0 ] || { echo 'make demo-guest needs root, because it creates network namespaces' >&2; exit 1; }
	@$(GUESTLAB) -vet=off -run TestEvaluation

bench-guest: deps ## bench: detection time, overhead and throughput of guest probes, as root
	$(GUESTLAB) -run '^$$' -bench . -benchtime 1x

test-guests: deps build ## lab: the lab tier's tests of guest probes, plus a reboot, a move and libvirt, as root
	$(GUESTLAB) -long

fuzz: ## check: each fuzz target for FUZZTIME (default 20s)
	integration/fuzz.sh $(or $(FUZZTIME),20s)

clean:
	rm -rf $(BIN) build
