# Wait a week before proposing a new version: most compromised releases are withdrawn within days.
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
  # Dependabot changes only the ranges in pyproject.toml, so run `make vendor` on its pull requests.
  # `make vendor ARGS=--upgrade` renews the pins.
  - package-ecosystem: pip
    directories: [/, /apps]
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    # chartproof and the workers are libraries, so keep their lower bounds.
    versioning-strategy: increase-if-necessary
  # Dependabot skips a base image that comes from an ARG: dependabot/dependabot-core#2057.
  - package-ecosystem: docker
    directories: [/apps]
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
