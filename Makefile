# You need only Python 3.15 and make. Each target sets up the rest.
NEW_ENOUGH := -c 'import sys; assert sys.version_info >= (3, 15)'
PYTHON ?= $(shell python3 $(NEW_ENOUGH) 2>/dev/null && echo python3 || echo python3.15)
BIN := .venv/bin
# The tests start thousands of processes, so let Python cache bytecode.
unexport PYTHONDONTWRITEBYTECODE

.DEFAULT_GOAL := help
.PHONY: help up load status logs down broker test test-slow test-all test-code test-cluster programs lint lint-shell format docs vendor site
.PHONY: coverage drills chaos soak-workers bench

# Prints the headings (##@) and the described targets (##), in this file's order.
help:
	@awk -F ':.*## ' '/^##@/ {print substr($$0, 5)} /^[a-z-]+:.*## / {printf "  make %-17s %s\n", $$1, $$2}' Makefile

# pip's output goes to a log. If pip fails, only its last error is printed.
PIP = $(BIN)/python -m pip install $(1) >> .venv/pip.log 2>&1
PIP_ERROR = $$(grep -i error .venv/pip.log | grep -v ResolutionImpossible | tail -n 1)
# `make vendor` pins every package in constraints.lock. Another platform may have no wheel for a
# pinned version, so retry without the pins. In CI, don't retry: it would test versions that nobody
# chose.
PINS := constraints.lock
IN_CI = $(CI)$(filter all,$(CHARTPROOF_REQUIRE))
PIP_PINNED = PIP_BUILD_CONSTRAINT=$(PINS) $(call PIP,--constraint $(PINS) $(1))
PIP_UNPINNED = echo "warning: cannot install the versions in $(PINS): $(PIP_ERROR); trying the newest that fit" >&2; $(PIP)
PIP_INSTALL = $(PIP_PINNED) $(if $(IN_CI),,|| { $(PIP_UNPINNED); }) || { \
  echo "cannot install the Python packages: $(PIP_ERROR); check the network or .venv/pip.log, and run again to continue" >&2; \
  exit 1; }

# Without the package python3.15-venv, the Python of Debian and Ubuntu can't put pip into a virtual
# environment. Root installs that package. Any other user unpacks the distribution's wheel of pip,
# with package lists of their own, because the system's lists may be missing or outdated.
CREATE_VENV = $(PYTHON) -m venv --clear .venv > /dev/null || \
  $(if $(filter 0,$(shell id -u)),{ $(INSTALL_VENV_PACKAGE); },( $(UNPACK_PIP) )) || { \
  echo "$(PYTHON) cannot create a virtual environment. Install the package python3.15-venv as root, and run make again." >&2; \
  exit 1; }
INSTALL_VENV_PACKAGE = \
  echo "$(PYTHON) cannot create a virtual environment, so installing python3.15-venv with apt-get" >&2; \
  apt-get update && apt-get install --yes python3.15-venv && $(PYTHON) -m venv .venv
OWN_APT = apt-get -qq -o Dir::State::Lists="$$PWD" -o Dir::Cache="$$PWD"
UNPACK_PIP = \
  echo "$(PYTHON) lacks python3.15-venv, so downloading pip with apt-get, which needs no root" >&2; \
  $(PYTHON) -m venv --clear --without-pip .venv && mkdir -p .venv/apt/partial && cd .venv/apt && \
  { $(OWN_APT) update; $(OWN_APT) download python3-pip-whl; } && dpkg-deb --extract *.deb . && \
  wheel=$$(echo usr/share/python-wheels/pip-*.whl) && \
  ../bin/python $$wheel/pip install --quiet --no-warn-script-location --no-index $$wheel && \
  cd .. && rm -r apt

.venv/runtime: pyproject.toml apps/pyproject.toml $(PINS)
	@$(PYTHON) $(NEW_ENOUGH) 2>/dev/null || { \
	  echo "expected Python 3.15 or newer, but $(PYTHON) is $$($(PYTHON) --version 2>/dev/null || echo missing); install one, and name it as in: make $(MAKECMDGOALS) PYTHON=/path/to/python3.15" >&2; \
	  exit 2; }
	@echo "Installing Python packages in .venv"
	@$(CREATE_VENV)
	@$(call PIP_INSTALL,--upgrade 'pip>=25.3')
	@$(call PIP_INSTALL,--editable . --editable apps --group devcluster)
	@touch $@

# A separate step, so that the first `make up` doesn't wait for linters and test tools.
# Most of their modules are never imported, so don't compile them.
.venv/ready: .venv/runtime
	@$(call PIP_INSTALL,--no-compile --group dev)
	@touch $@

# Compile the tests once, so that pytest's parallel processes don't each do it. Ignore errors here:
# the real test run reports them.
.venv/compiled: .venv/ready
	@$(BIN)/python -m pytest --collect-only > /dev/null 2>&1; touch $@

.venv/plots: .venv/ready
	@$(call PIP_INSTALL,--group plots)
	@touch $@

##@ Every day:

DEVCLUSTER := $(BIN)/python -m devcluster

up: .venv/runtime ## install the chart on a local cluster and check that no message is lost; see ARGS=--help
	@$(DEVCLUSTER) up $(ARGS)

load: .venv/runtime ## copy your IMAGE from Docker or buildah onto that cluster
	@$(DEVCLUSTER) load "$(IMAGE)"

status: .venv/runtime ## show the pods of the release
	@$(DEVCLUSTER) status $(ARGS)

logs: .venv/runtime ## follow their logs; select with ARGS=consumer
	@$(DEVCLUSTER) logs $(ARGS)

down: .venv/runtime ## remove the release and the local cluster
	@$(DEVCLUSTER) down $(ARGS)

broker: .venv/runtime ## run one RabbitMQ on loopback, as workers dev does without Docker
	@$(DEVCLUSTER) broker $(PORTS)

# GOGC: at Go's default, Helm spends a third of each render collecting garbage.
PYTEST := GOGC=400 $(BIN)/python -m pytest --durations=10 --failed-first
# The targets start more test processes than there are cores, because many tests mostly wait.
# tests/support/schedule.py decides which tests share a process.
IN_GROUPS := --dist=loadgroup --no-loadscope-reorder
# MARKERS narrows test-slow, test-all and their parts by pytest's marks, as in MARKERS=extended.
BY_MARKERS = $(if $(MARKERS), -m "$(MARKERS)")

# Print a warning if a target takes more than its MINUTES. The first run may do so, because it
# downloads and builds what the tests need.
START_TIME := $(shell date +%s)
WARN_IF_SLOW = @minutes=$$((($$(date +%s) - $(START_TIME)) / 60)); [ $$minutes -lt $(MINUTES) ] || \
  echo "make $@ took $$minutes minutes; once all is built it should take less than $(MINUTES): see tests/README.md"

ifdef ONLY
test: .venv/ready ## snapshots and the main tests (3 to 5 minutes); select any tests with ONLY="tests/chart -k ingress"
	$(PYTEST) $(ONLY)
else
# tests/main.txt lists the main tests. If a path in it doesn't exist, pytest fails.
test: MINUTES := 7
test: .venv/ready
	$(PYTEST) --numprocesses=3 $(IN_GROUPS) -m "not slow" @tests/main.txt
	@echo "These were the main tests. Lint, and the detailed and slow tests, were left out:"
	@echo "  make test-slow  adds them (20 to 40 minutes)"
	@echo "  make test-all   also adds the tests on Kubernetes (50 to 90 minutes)"
	$(WARN_IF_SLOW)
endif

# Run the cluster tests after the others: their many Helm releases would starve the heartbeat tests
# of CPU. Run them even if the others failed, so that one run shows every failure.
# mypy uses only one core, so compile the tests at the same time.
test-all: MINUTES := 90
test-all: .venv/ready ## lint and every test, also on Kubernetes (50 to 90 minutes)
	@$(MAKE) --no-print-directory --jobs=2 lint .venv/compiled
	$(MAKE) --no-print-directory --jobs=2 test-code programs; failed=$$?; \
	  $(MAKE) --no-print-directory test-cluster && exit $$failed
	$(WARN_IF_SLOW)

test-code: .venv/compiled
	$(PYTEST) --numprocesses=4 $(IN_GROUPS) --ignore=tests/cluster$(BY_MARKERS)

programs: .venv/ready
	nice $(BIN)/python -m tests.support.go_programs $(PROGRAMS)

# Use Linux's batch scheduling policy. The cluster's nodes and pods inherit it, and it halves their
# context switches.
test-cluster: BATCH = $(if $(shell command -v chrt),chrt --batch 0 env)
test-cluster: programs
	$(BATCH) $(PYTEST) --numprocesses=4 $(IN_GROUPS) tests/cluster$(BY_MARKERS)

lint: .venv/ready lint-shell ## run ShellCheck, ruff, codespell, import-linter and mypy, and check the chart
	$(BIN)/ruff check .
	$(BIN)/ruff format --check .
	$(BIN)/codespell *.md tests/README.md apps chart docs tools
	PYTHONPATH=chart/charts/runtime $(BIN)/lint-imports --no-cache --no-logo
	$(BIN)/mypy
	$(BIN)/chartproof lint chart

# These options aren't directives in the scripts, because any change to a broker's script restarts
# users' brokers. join.sh is checked as a part of start.sh, which sources it. It passes a command
# with a $ to `bash -c` on purpose (SC2016). RabbitMQ sources environment.sh with sh, not bash.
SCRIPTS = $(shell find chart tools -name '*.sh' ! -name join.sh ! -name environment.sh) .ci/run
lint-shell: .venv/ready
	$(BIN)/shellcheck --check-sourced --source-path=SCRIPTDIR --external-sources --exclude=SC2016 $(SCRIPTS)
	$(BIN)/shellcheck --shell=sh chart/charts/runtime/broker/environment.sh

format: .venv/ready ## fix and format the code with ruff
	$(BIN)/ruff check --fix .
	$(BIN)/ruff format .

docs: .venv/ready ## regenerate the values tables, the references of rules, commands and the API, and a picture
	$(BIN)/python -m scripts.values_docs
	$(BIN)/python -m scripts.rules_page
	$(BIN)/python -m scripts.command_pages
	$(BIN)/python -m scripts.api_page
	$(BIN)/python -m scripts.snapshot_picture

vendor: .venv/ready ## copy apps/rabbitmq_workers into the chart; ARGS=--upgrade also renews all pinned packages
	$(BIN)/python -m scripts.vendor $(ARGS)

##@ Now and then:

test-slow: lint test-code ## lint and every test that needs no cluster (20 to 40 minutes); skips those that lack a privilege

site: .venv/ready ## build the documentation site in build/site; fails on a dead link
	$(BIN)/python -m scripts.docs_site

# These tests can't run under coverage. The leak tests take coverage's growing data for a leak. A
# file that shadows an import breaks coverage's own imports too.
UNTRACEABLE := test_leaks.py or shadows_an_import
coverage: .venv/ready ## measure worker coverage; select tests with ONLY
	$(BIN)/coverage erase
	$(BIN)/coverage run -m pytest -k "not ($(UNTRACEABLE))" $(or $(ONLY),tests/rabbitmq_workers tests/chart/workers/test_app.py tests/docs/test_workers_page.py)
	$(BIN)/coverage combine --quiet
	$(BIN)/coverage report $(if $(ONLY),--fail-under=0)

drills: .venv/ready ## try other clients, Docker, old dependencies, the runbooks and mistakes (about 4 hours); select with ONLY=name
	$(PYTEST) tests/clients/drills.py tests/devcluster/drills.py tests/drills/*.py tests/cluster/drills/*.py $(if $(ONLY),-k "$(ONLY)")

##@ Benchmarks, which end with a line of JSON:

chaos: .venv/plots ## inject random faults into three Kubernetes nodes for SECONDS
	$(BIN)/python -m tests.benchmarks.chaos $(or $(SECONDS),600) $(or $(SEED),1) $(FAULTS)

soak-workers: .venv/ready ## inject random faults into workers and their broker for SECONDS (SEED=0: none)
	$(BIN)/python -m tests.benchmarks.soak $(or $(SECONDS),600) $(or $(SEED),1)

# Each name is a module in tests/benchmarks. tests/README.md says what it measures.
BENCHMARKS := interfaces workers bad-deploy failures sizing costs recall
BENCH_ARGS_recall = $(CLONES)
BENCH_NEEDS_workers := .venv/plots

bench: .venv/ready $(BENCH_NEEDS_$(NAME)) ## run one benchmark, such as NAME=workers; without NAME, list them
	$(if $(filter $(BENCHMARKS),$(NAME)),,$(error NAME is "$(NAME)", expected one of: $(BENCHMARKS)))
	$(BIN)/python -m tests.benchmarks.$(subst -,_,$(NAME)) $(BENCH_ARGS_$(NAME)) $(ARGS)
