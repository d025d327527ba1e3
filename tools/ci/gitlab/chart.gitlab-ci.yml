# Include this file. It checks every chart, unless CHART names a chart or a folder to search.
# Set CHARTPROOF to the URL of a wheel or a repository: chartproof is not on PyPI.
variables:
  CHART: ""
  CHARTPROOF: ""

.chartproof:
  image: python:3.15 # not slim: pip needs git for a git+https URL
  stage: test
  before_script:
    # -P keeps a pip.py in the repository from being run.
    - python -P -m pip install --quiet "${CHARTPROOF:?set it to git+https://HOST/OWNER/REPO@TAG}"
    - chartproof dependencies ${CHART:+"$CHART"} || echo "The other charts are still checked."

chartproof lint:
  extends: .chartproof
  script:
    - chartproof lint ${CHART:+"$CHART"} --strict --output junit > chartproof-lint.xml
  artifacts:
    when: always
    reports:
      junit: chartproof-lint.xml

chartproof test:
  extends: .chartproof
  script:
    - chartproof test ${CHART:+"$CHART"}
