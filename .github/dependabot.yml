# A new version waits a week, because most compromised releases are withdrawn within days.
version: 2
updates:
  - package-ecosystem: github-actions
    directories:
      - /
      - /tools/ci/github
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      actions:
        patterns: ["*"]
  # It changes only the ranges in pyproject.toml: run `make vendor` on its pull requests.
  # `make vendor ARGS=--upgrade` renews the pins.
  - package-ecosystem: pip
    directories: [/, /apps]
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    # Both are libraries: keep their lower bounds.
    versioning-strategy: increase-if-necessary
  # It skips a base image that comes from an ARG: dependabot/dependabot-core#2057.
  - package-ecosystem: docker
    directories: [/apps]
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
