# Nothing builds this file. It lists the chart's default images in a form that Dependabot can read.
#
# When Dependabot changes a tag here, tests/chart/test_default_images.py fails until the chart
# follows. Find the old version with `git grep`, replace it, and run `chartproof test chart --update`.
FROM rabbitmq:4.3.9-management
FROM python:3.15.3-slim
