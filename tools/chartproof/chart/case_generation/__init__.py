"""Generated cases: values that turn a chart's features on, for `lint`, `diff` and `coverage`.

`usage` reads how the templates use each value. `choices` and `samples` propose other settings for
each value, and `goals` picks those that reach a given template branch. `search` combines them into
a few cases that the chart accepts. Nothing is random.
"""
