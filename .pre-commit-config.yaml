# Runs the checks of `make lint`, but lints the chart with --quick. It also documents the values.
# All programs come from .venv, so pre-commit installs nothing.
repos:
  - repo: local
    hooks:
      - id: shellcheck
        name: ShellCheck
        entry: make lint-shell
        language: system
        types: [shell]
        pass_filenames: false
      - id: ruff-check
        name: ruff check
        entry: .venv/bin/ruff check --fix
        language: system
        types: [python]
      - id: ruff-format
        name: ruff format
        entry: .venv/bin/ruff format
        language: system
        types: [python]
      - id: codespell
        name: codespell
        entry: .venv/bin/codespell
        language: system
        files: ^([^/]+\.md|tests/README\.md|apps/|chart/|docs/|tools/)
      - id: import-linter
        name: import-linter
        entry: env PYTHONPATH=chart/charts/runtime .venv/bin/lint-imports --no-cache --no-logo
        language: system
        types: [python]
        pass_filenames: false
      - id: mypy
        name: mypy
        entry: .venv/bin/mypy
        language: system
        types: [python]
        pass_filenames: false
      - id: chartproof-lint
        name: chartproof lint
        entry: .venv/bin/chartproof lint chart --quick
        language: system
        files: ^(chart|tools)/
        pass_filenames: false
      - id: values-docs
        name: the page of values, chart/README.md and the schema
        entry: .venv/bin/python -m scripts.values_docs
        language: system
        files: ^(chart/(README|values)|tools/scripts/values)
        pass_filenames: false
