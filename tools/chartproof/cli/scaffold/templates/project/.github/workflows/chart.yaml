name: chart
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5
        with:
          python-version: "3.13"
      - run: python -P -m pip install -r requirements.txt
      - run: chartproof lint chart --strict --output github
      - run: chartproof docs chart --check --strict
      - run: python -m pytest
