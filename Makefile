# Everything needs only Go, but for race (a C compiler) and record (Java 25 and Maven).

.PHONY: answer-check default test test-all race golden fuzz tune-check bench pgo bench-peers bench-growth bench-workloads skip-check fidelity reproduction docs record lab

default:
	@unformatted=$$(gofmt -l .); test -z "$$unformatted" || { echo "gofmt would change:" $$unformatted; exit 1; }
	go vet -pgo=off -tags browser ./...
	go test ./...

test:
	go test ./...

# Adds the long replays and searches, and the tests in a browser, whose driver is slow to compile.
# The command's tests take longest. They change the working directory, so only separate processes can run them in parallel.
LONG = SIMULATE_TEST_ALL=1 go test -timeout 90m
FIRST_HALF = '^Test[A-O]'
.PHONY: long-packages long-command-1 long-command-2
test-all:
	$(MAKE) -k -j3 long-packages long-command-1 long-command-2
	$(LONG) -tags browser ./internal/browser

long-packages:
	$(LONG) $$(go list ./... | grep -v '/cmd/simulate$$')

long-command-1:
	$(LONG) ./cmd/simulate -run $(FIRST_HALF)

long-command-2:
	$(LONG) ./cmd/simulate -skip $(FIRST_HALF)

# The race detector makes a simulation about ten times slower, so it gets the tests that start goroutines in different
# ways, and not the tables of answers that repeat them. internal/runner runs every client model in parallel.
# By default, each command that a test starts would sleep for a second before it exits.
RACE = GORACE=atexit_sleep_ms=10 go test -race -pgo=off -timeout 60m
race:
	$(RACE) ./check ./incident/logs ./internal/runner
	$(RACE) ./advice -run 'TestVerify(Interrupted|Unfinished)|TestOptionsDoNotDependOnTiming'
	$(RACE) ./tuning -run 'TestEvaluate|TestSearch(Sampled|Interrupted)|TestUntilCI|TestStateIsLocked|TestCuresDescribe'
	$(RACE) ./cmd/simulate -run 'TestScripts/^(check|diff|explain|replications|sweep|ties)$$|TestStatus|TestEdits|TestInitKeeps'

golden docs tune-check skip-check reproduction: export SIMULATE_TEST_ALL = 1

# Writes the expected outputs anew; commit only the differences that you understand.
golden:
	go test -timeout 60m ./cmd/simulate ./reports/internal/*report ./scenarios ./sim/scenario -update
	go test ./advice ./internal/runner ./clientconfig ./incident/logs ./incident/logs/internal/messages ./internal/fidelity ./lint ./reproduce ./sim $(dir $(wildcard ./sim/consumers/internal/*/testdata)) ./sim/coordinator ./sim/metrics ./sim/offsetslog ./sim/scenario ./starter ./timeline ./tuning -rewrite

# FUZZTIME=10m make fuzz
FUZZTIME ?= 1m
fuzz:
	go test ./sim/scenario -run '^$$' -fuzz FuzzLoad -fuzztime $(FUZZTIME) -fuzzminimizetime 100x
	go test ./sim/scenario -run '^$$' -fuzz FuzzExpectation -fuzztime $(FUZZTIME) -fuzzminimizetime 100x
	go test ./starter -run '^$$' -fuzz FuzzEveryFormat -fuzztime $(FUZZTIME) -fuzzminimizetime 100x
	go test ./clientconfig -run '^$$' -fuzz FuzzSource -fuzztime $(FUZZTIME) -fuzzminimizetime 100x
	go test ./clientconfig -run '^$$' -fuzz FuzzDirectory -fuzztime $(FUZZTIME) -fuzzminimizetime 100x
	go test ./lint -run '^$$' -fuzz FuzzCheck -fuzztime $(FUZZTIME) -fuzzminimizetime 100x
	go test ./tuning -run '^$$' -fuzz FuzzMerge -fuzztime $(FUZZTIME) -fuzzminimizetime 100x
	go test ./tuning -run '^$$' -fuzz FuzzParam -fuzztime $(FUZZTIME) -fuzzminimizetime 100x
	go test ./sim/trace -run '^$$' -fuzz FuzzRead -fuzztime $(FUZZTIME) -fuzzminimizetime 100x
	go test ./reproduce -run '^$$' -fuzz FuzzFrom -fuzztime $(FUZZTIME) -fuzzminimizetime 100x
	for target in .:FuzzLines .:FuzzSamples internal/timestamp:FuzzStamp internal/messages:FuzzMessage internal/messages:FuzzClientMessage; do \
		go test ./incident/logs/$${target%:*} -run '^$$' -fuzz $${target#*:}'$$' -fuzztime $(FUZZTIME) -fuzzminimizetime 100x || exit 1; done
	for target in FuzzRead FuzzPrinted; do \
		go test ./internal/snapshot -run '^$$' -fuzz $$target -fuzztime $(FUZZTIME) -fuzzminimizetime 100x || exit 1; done
	for reader in FuzzProperties FuzzYAML FuzzLibrdkafka; do \
		go test ./starter -run '^$$' -fuzz $$reader -fuzztime $(FUZZTIME) -fuzzminimizetime 100x || exit 1; done

# Checks 40 searches on each of five fleets against 2,000 other seeds, and the coverage of intervals. Takes minutes.
# Checks tune's advice for generated fleets: make fleet-check FLEETS=20 FIRST=1
FLEETS ?= 200
FIRST ?= 101
.PHONY: fleet-check
fleet-check:
	go test ./tuning -count=1 -run TestGeneratedFleets -fleets $(FLEETS) -first-fleet $(FIRST) -v -timeout 2h

tune-check:
	SIMULATE_TEST_ALL=1 go test ./tuning -count=1 -run 'TestRecommendationsHold|TestCountIntervalCoverage' -whole -v -timeout 2h

# The laws of the answers, on COUNT scenarios with planted causes from seed FROM. OUT=DIR keeps those that fail. Ten minutes.
# OF=REGEXP takes only the scenarios whose client, faults or members match.
answer-check:
	go test ./cmd/simulate -count=1 -v -timeout 2h -run TestAnswerCheck -answers-from $(or $(FROM),1) -answers-count $(or $(COUNT),500) \
		$(if $(OUT),-answers-dir $(abspath $(OUT))) $(if $(OF),-answers-of '$(OF)') $(if $(CUSTOM),-answers-custom)

bench:
	go test ./... -run '^$$' -bench . -benchmem

# The profile from which the compiler learns what is to be fast: of analyses and of runs step by step, without where
# they were built. Two minutes.
pgo:
	@dir=$$(mktemp -d) && trap 'rm -rf "$$dir"' EXIT && \
	go test ./cmd/simulate -trimpath -run '^$$' -bench Analyze -benchtime 30x -cpuprofile $$dir/analyze -o $$dir/analyze.test && \
	go test ./cmd/simulate -trimpath -run '^$$' -bench 'BenchmarkRun$$' -benchtime 1x -cpuprofile $$dir/run -o $$dir/run.test && \
	go tool pprof -proto $$dir/analyze $$dir/run | gunzip | perl -pe 's{/[\w/.-]*/(?=\w+\.test)}{"." x length $$&}ge' | gzip -9n >cmd/simulate/default.pgo

# What others need for the same, side by side, as in docs/performance.md; takes some minutes. SimPy is installed
# apart from everything, and left out where there is no Python for it. MARKDOWN=1 prints tables for a page.
CACHE ?= $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/simulate-bench
bench-peers:
	@$(CACHE)/bin/python -c 'import simpy' 2>/dev/null || \
		{ python3 -m venv $(CACHE) && $(CACHE)/bin/pip install --quiet simpy==4.1.2; } || echo "SimPy could not be installed"
	@cd bench && go test -run TestPeers -timeout 90m -full -python $(CACHE)/bin/python $(if $(MARKDOWN),-markdown)

# This build against the last release on production-like scenarios. Twelve minutes. BASELINE=BINARY saves building the release.
RELEASE ?= $(lastword $(shell sed -n 's/^releases=(\(.*\))/\1/p' .ci/lib.sh))
bench-workloads:
	@dir=$$(mktemp -d) && trap 'rm -rf $$dir' EXIT && go build -o $$dir/current ./cmd/simulate && \
	$(if $(BASELINE),cp $(BASELINE) $$dir/baseline,git archive $(RELEASE) | tar -xC $$dir && go build -C $$dir -o baseline ./cmd/simulate) && \
	cd bench && go test -run TestWorkloads -timeout 90m -baseline $$dir/baseline -current $$dir/current $(if $(MARKDOWN),-markdown)

# --skip-quiet against exact runs, 200 seeds for each scenario. Four minutes.
skip-check:
	go test ./sim -v -timeout 60m -run 'SkipQuiet(Agrees|Comparison)' -skip-seeds 200

# What fast-forward saves, and how the cost of a run grows. Two processes, because a child inherits its parent's peak memory.
bench-growth:
	@cd bench && for test in TestGrowth TestFastForward; do go test -run $$test -timeout 90m -full $(if $(MARKDOWN),-markdown) || exit 1; done

# One row a recorded case; LIVE_DIR=DIR for other recordings, FIDELITY_CASE=NAME for one case line by line.
fidelity:
	go run ./internal/fidelity/cmd/fidelity

# Accuracy of `simulate reproduce` on the recordings in LIVE_DIR=DIR:DIR and on the built-in scenarios. About four CPU-minutes.
reproduction:
	LIVE_DIR=$(or $(LIVE_DIR),$(wildcard $(abspath ../shared/live))$(addprefix :,$(wildcard $(abspath ../shared/live-clients)))$(addprefix :,$(wildcard $(abspath ../shared/live-consumer)))) \
		SIMULATE_TEST_ALL=1 go test ./reproduce -count=1 -timeout 30m -run 'TestLive|TestRoundTrips|TestClientSamples' -v | \
		awk 'sub(/^ *[a-z]*_test.go:[0-9]*: /, "") || /^panic/; /^ok/ { ok = 1 } END { exit !ok }'

# Writes docs/reference/fidelity.md, docs/reference/clients.md, docs/reference/studies.md, docs/reference/lint.md and docs/reference/presets.md anew.
docs:
	go run ./internal/fidelity/cmd/fidelity -markdown docs/reference/fidelity.md
	go test ./scenarios -count=1 -run 'TestClientsPage|TestStudiesPage' -update
	go test ./sim/scenario -count=1 -run TestReference -update
	go run ./cmd/simulate lint --list --format markdown > docs/reference/lint.md
	go run ./cmd/simulate presets --format markdown > docs/reference/presets.md
	go test ./docs -count=1 -run TestExamples -update

# Exports the picture that the README and docs/reports.md show.
.PHONY: images
images:
	dir=$$(mktemp -d) && go run ./cmd/simulate run slow-poll --no-verify --quiet --out "$$dir" --formats plots >/dev/null && \
		cp "$$dir/states.png" docs/images/timeline.png && rm -r "$$dir"

# make record OUT=FILE.jsonl.gz SEED=7: COUNT=10 traces of the real coordinator of KAFKA=4.4.0, of FAMILY=all.
record:
	mvn -q -B -f sim/coordinator/conformance/record compile exec:exec -Dkafka.version=$(or $(KAFKA),4.4.0) \
		-Dfamily=$(or $(FAMILY),all) -Dseed=$(SEED) -Dcount=$(or $(COUNT),10) -Dout=$(abspath $(OUT))

# make lab SCENARIO=FILE: runs the scenario against a real broker and compares it with its simulation (docs/lab.md).
# SET='KEY=VALUE KEY=VALUE' runs it before and after that change.
lab:
	go run ./internal/lab $(if $(OUT),-out $(OUT)) $(foreach setting,$(SET),-set '$(setting)') $(SCENARIO)

DIST ?= dist
PLATFORMS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64 windows/arm64
PORT ?= 8080
.PHONY: dist playground serve

# Release archives. VERSION=v1.2.0 overrides the version from git describe.
dist:
	go run ./internal/dist archives "$(DIST)" $(PLATFORMS)

playground:
	go run ./internal/dist playground "$(DIST)/playground"

serve: playground
	go run ./cmd/playground -dir "$(DIST)/playground" -port $(PORT)
