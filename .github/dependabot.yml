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
  # Dependabot reads neither Helm templates nor a base image that comes from an ARG
  # (dependabot/dependabot-core#2057), so this folder repeats the chart's two images.
  - package-ecosystem: docker
    directories: [/.github/images]
    # Otherwise a new release series would hide the patches of the series that the chart uses.
    ignore:
      - dependency-name: "*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
