# The commands of this repository. Each sets up what it needs; only Python 3.11+ and make are assumed.
# Prefer the system's Python: distributions optimize theirs, and pyenv's takes 1.7 times as long.
USABLE := -c 'import ensurepip, sys; assert sys.version_info >= (3, 11)'
PYTHON ?= $(shell /usr/bin/python3 $(USABLE) 2>/dev/null && echo /usr/bin/python3 || echo python3)
BIN := .venv/bin
# Thousands of processes start in the tests: each would compile its modules again.
unexport PYTHONDONTWRITEBYTECODE

.DEFAULT_GOAL := help
.PHONY: help up down test test-all test-code test-cluster programs lint format coverage docs site faults bench-tools bench-render bench-move bench-workers soak-workers mutate-rules

help: ## list the commands
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | awk -F ':.*## ' '{printf "  make %-12s %s\n", $$1, $$2}'

.venv/ready: pyproject.toml apps/pyproject.toml
	$(PYTHON) -m venv --clear .venv || { apt-get update && apt-get install --yes python3-venv && $(PYTHON) -m venv .venv; }
	$(BIN)/python -m pip install --quiet --upgrade 'pip>=25.1'
	$(BIN)/python -m pip install --quiet --editable . --editable apps --group dev
	touch $@

up: .venv/ready ## bring the chart up on a cluster and prove that no message is lost
	$(BIN)/chartproof up chart --set producer.rate=100

down: .venv/ready ## take it away again
	$(BIN)/chartproof down

# GOGC: at Go's default, Helm spends a third of each render collecting garbage.
PYTEST := GOGC=400 $(BIN)/python -m pytest --durations=10 --failed-first
# More processes than cores, since some of them wait. tests/support/schedule.py has the groups.
IN_GROUPS := --dist=loadgroup --no-loadscope-reorder

# Building Kubernetes and the like takes as long again, once.
BEGAN := $(shell date +%s)
TELL_IF_LATE = @minutes=$$((($$(date +%s) - $(BEGAN)) / 60)); [ $$minutes -lt $(MINUTES) ] || \
  echo "make $@ took $$minutes minutes; once all is built it should take $(MINUTES): see tests/README.md"

ifdef ONLY
test: .venv/ready ## lint, and what a change can break, within 10 minutes; ONLY="tests/chart -k tls" for some of it
	$(PYTEST) $(ONLY)
else
test: MINUTES := 10
test: lint
	$(MAKE) --no-print-directory --jobs=2 test-code test-cluster TIER="not slow"
	$(TELL_IF_LATE)
endif

test-all: MINUTES := 30
test-all: lint ## every test, as CI runs them: about 30 minutes
	$(MAKE) --no-print-directory --jobs=2 test-code test-cluster
	$(TELL_IF_LATE)

test-code: .venv/ready
	$(PYTEST) --numprocesses=4 $(IN_GROUPS) --ignore=tests/cluster -m "$(TIER)"

programs: .venv/ready
	nice $(BIN)/python -m tests.support.programs "$(TIER)"

# After test-code where both run: a cluster would starve the tests that watch heartbeats.
test-cluster: programs $(filter test-code,$(MAKECMDGOALS))
	$(PYTEST) --numprocesses=3 $(IN_GROUPS) tests/cluster -m "$(TIER)"

lint: .venv/ready ## ruff, codespell, mypy, and chartproof's own lint of the chart and its tables
	$(BIN)/ruff check .
	$(BIN)/ruff format --check .
	$(BIN)/codespell *.md */README.md docs chart/values.yaml tools/chartproof/cli
	$(BIN)/mypy
	$(BIN)/chartproof lint chart
	$(BIN)/chartproof docs chart --check --strict

format: .venv/ready ## ruff's formatter over the whole tree
	$(BIN)/ruff check --fix .
	$(BIN)/ruff format .

# Without leaks, as what coverage notes down would count as one; and without handlers that cannot be
# interrupted: while one is to be, Python 3.11 does not get on with anything that is traced.
coverage: .venv/ready ## which lines and branches of the workers their tests run, or those named ONLY; needs a broker
	$(BIN)/coverage erase
	$(BIN)/coverage run -m pytest -k "not cannot_be_interrupted" --ignore=tests/apps/amqp/test_leaks.py \
	  $(or $(ONLY),tests/apps tests/pages/test_workers_page.py)
	$(BIN)/coverage combine --quiet
	$(BIN)/coverage report $(if $(ONLY),--fail-under=0)

docs: .venv/ready ## write the pages and tables that are made from what they describe
	$(BIN)/chartproof docs chart
	$(BIN)/python -m tests.pages.rules

site: .venv/ready ## build the documentation site in build/site; fails on a dead link
	$(BIN)/mkdocs build --config-file docs/site/mkdocs.yml

faults: .venv/ready ## break broker, network and workers in every way; ONLY=name for some
	$(PYTEST) tests/apps/faults $(if $(ONLY),-k "$(ONLY)")

mutate-rules: .venv/ready ## break every check in turn, or those in MODULES, and tell which test notices
	$(BIN)/python -m tests.mutation.rules $(MODULES)

bench-tools: .venv/ready ## chartproof beside helm-unittest and helm template; the last line is JSON
	$(BIN)/python -m tests.benchmarks.tools

bench-render: .venv/ready ## how long the chart takes to render, and those in the folders PEERS; the last line is JSON
	$(BIN)/python -m tests.benchmarks.render $(PEERS)

bench-move: .venv/ready ## workers move beside RabbitMQ's shovel; the last line is JSON
	$(BIN)/python -m tests.benchmarks.move

soak-workers: .venv/ready ## random faults for SECONDS from SEED, none with SEED=0; the last line is JSON
	$(BIN)/python -m tests.benchmarks.soak $(or $(SECONDS),600) $(or $(SEED),1)

bench-workers: .venv/ready ## the workers beside other libraries, Go and PerfTest; the last line is JSON
	$(BIN)/python -m tests.benchmarks.workers
