# Include this file, and set CHART if the chart is in a different folder.
# Set CHARTPROOF to the URL of a wheel or a repository: chartproof is not on PyPI.
variables:
  CHART: chart
  CHARTPROOF: ""

.chartproof:
  image: python:3.13 # not slim: pip needs git for a git+https URL
  stage: test
  variables:
    PIP_CACHE_DIR: $CI_PROJECT_DIR/.cache/pip
  cache:
    key: chartproof
    paths: [.cache/pip]
  before_script:
    - python -m pip install --quiet "${CHARTPROOF:?set it to git+https://HOST/OWNER/REPO@TAG}"

chartproof lint:
  extends: .chartproof
  script:
    - chartproof lint "$CHART" --strict --output junit > chartproof-lint.xml
  artifacts:
    when: always
    reports:
      junit: chartproof-lint.xml

chartproof test:
  extends: .chartproof
  script:
    - chartproof test "$CHART"

chartproof docs:
  extends: .chartproof
  script:
    - chartproof docs "$CHART" --check --strict
